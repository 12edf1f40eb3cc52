// Atomic transactions on keys, and the expiry of keys.
#include "core/api/policy.hpp"
#include "world.hpp"

namespace lock {
namespace {

PutKey put(const std::string& key, const std::string& value) {
  return {key, base::Bytes(value), {}, {}, false};
}
Transaction writing(std::vector<KeyWrite> writes) {
  return {{}, {}, std::move(writes)};
}
Transaction where(const std::string& key, Revision revision, KeyWrite write) {
  return {{{key, revision}}, {}, {std::move(write)}};
}

class KeysTest : public testing::Test {
 protected:
  Reply ask(const Transaction& transaction) {
    auto reply = world.ask(session, transaction);
    world.machine.check();
    return reply;
  }
  std::vector<KeyView> all(const std::string& prefix = "") {
    return world.machine.keys({beginning_with(prefix)}, world.now).keys;
  }
  std::optional<std::string> value(const std::string& key) {
    const auto found = world.machine.keys({only(key)}, world.now).keys;
    if (found.empty()) return std::nullopt;
    return std::string(found.front().value.view());
  }

  World world;
  SessionId session = world.open(Millis(60'000));
};

TEST_F(KeysTest, KeepWhateverBytesWereWritten) {
  const std::string key("a\0\xFF", 3), bytes("\0\x80\n", 3);
  EXPECT_EQ(ask(writing({put(key, bytes)})), Reply(Committed{Revision(1), 0, {}}));
  EXPECT_EQ(ask(writing({put(key, "b")})), Reply(Committed{Revision(2), 0, {}}));
  EXPECT_EQ(all(), (std::vector<KeyView>{{key, base::Bytes("b"), Revision(2), Revision(1), 2, {}, {}}}));
  EXPECT_EQ(ask(writing({EraseKey{key}, EraseKey{"none"}})), Reply(Committed{Revision(), 1, {}}));
  EXPECT_TRUE(all().empty());
}

TEST_F(KeysTest, AreWrittenTogetherOrNotAtAll) {
  ask(writing({put("a", "1"), put("b", "2")}));
  const auto conflict = ask({{{"a", Revision(1)}, {"b", Revision(1)}}, {}, {put("a", "x"), put("c", "x")}});
  EXPECT_EQ(conflict, Reply(Conflict{"b", Revision(2)}));
  EXPECT_THAT(ask(writing({put("a", "x"), AddToKey{"b", 1}, put("d", std::string(521'000, 'x'))})),
              refused_because("the value is too long"));
  EXPECT_EQ(value("a"), "1");
  EXPECT_EQ(all().size(), 2u);
}

TEST_F(KeysTest, ReportAnExistingKeyToALaterCreator) {
  EXPECT_THAT(ask(where("leader", Revision(0), put("leader", "a"))), is<Committed>());
  EXPECT_EQ(ask(where("leader", Revision(0), put("leader", "b"))), Reply(Conflict{"leader", Revision(1)}));
  EXPECT_EQ(ask(where("leader", Revision(1), EraseKey{"leader"})), Reply(Committed{Revision(), 1, {}}));
  EXPECT_THAT(ask(where("leader", Revision(0), put("leader", "b"))), is<Committed>());
}

TEST_F(KeysTest, AreWrittenWhereWhatIsToBeThereIsThere) {
  ask(writing({put("owner", "alice")}));
  const auto where_it_is = [&](const std::string& key, std::optional<base::Bytes> is) {
    return ask({{}, {}, {EraseKey{"none"}}, {{key, std::move(is)}}});
  };
  EXPECT_THAT(where_it_is("owner", base::Bytes("alice")), is<Committed>());
  EXPECT_THAT(where_it_is("owner", {}), is<Committed>());
  EXPECT_EQ(where_it_is("owner", base::Bytes("bob")), Reply(Conflict{"owner", Revision(1)}));
  EXPECT_EQ(where_it_is("nobody", {}), Reply(Conflict{"nobody", Revision(0)}));
}

TEST_F(KeysTest, ConflictIfAnAbsentKeyWasCreatedAndErasedMeanwhile) {
  const auto unless_written = [&](const std::string& key, Revision since) {
    return ask({{{key, Revision(), since}}, {}, {}});
  };
  ask(writing({put("a", "1")}));
  ask(writing({EraseKey{"a"}}));
  EXPECT_EQ(unless_written("a", Revision(0)), Reply(Conflict{"a", Revision()}));
  EXPECT_THAT(unless_written("a", Revision(1)), is<Committed>());
  EXPECT_THAT(unless_written("b", Revision(0)), is<Committed>());
  ask(writing({EraseKey{"b", "set del"}}));
  EXPECT_THAT(unless_written("b", Revision(1)), is<Conflict>());
}

TEST(ErasedKeysTest, CannotRuleOutAnyKeyBeyondTheirLimit) {
  ErasedKeys erased;
  for (std::uint64_t i = 1; i <= 3; ++i) erased.add("k" + std::to_string(i), Revision(i), 3);
  EXPECT_FALSE(erased.may_have("other", Revision(0)));
  erased.add("k4", Revision(4), 3);
  EXPECT_EQ(erased.rows().size(), 3u);
  EXPECT_TRUE(erased.may_have("k1", Revision(0)));
  EXPECT_TRUE(erased.may_have("k2", Revision(1)));
  EXPECT_FALSE(erased.may_have("other", Revision(2)));
}

TEST_F(KeysTest, ARangeIsAsItWasReadOnlyWhereNothingInItChanged) {
  ask(writing({put("a/1", "x"), put("a/2", "x"), put("b", "x")}));
  const auto range = beginning_with("a/");
  const auto still = [&](std::uint64_t keys, Revision newest) {
    return base::holds_alternative<Committed>(ask({{}, {{range, keys, newest}}, {}}));
  };
  EXPECT_TRUE(still(2, Revision(2)));
  ask(writing({put("b", "y")}));
  EXPECT_TRUE(still(2, Revision(2)));
  ask(writing({EraseKey{"a/1"}}));
  EXPECT_FALSE(still(2, Revision(2)));
  EXPECT_TRUE(still(1, Revision(2)));
  ask(writing({put("a/0", "x")}));
  EXPECT_FALSE(still(2, Revision(2))) << "one went and another came";
}

TEST_F(KeysTest, CountersGiveEachCallerAUniqueNumber) {
  EXPECT_EQ(ask(writing({AddToKey{"n", 1}})), Reply(Committed{Revision(1), 0, {1}}));
  EXPECT_EQ(ask(writing({AddToKey{"n", 10}, AddToKey{"m", -3}})), Reply(Committed{Revision(3), 0, {11, -3}}));
  EXPECT_EQ(value("n"), "11");
  ask(writing({put("n", "9223372036854775807"), put("word", "one"), put("empty", "")}));
  for (const auto* key : {"n", "word", "empty"})
    EXPECT_THAT(ask(writing({AddToKey{key, 1}})), is<Refused>()) << key;
}

TEST_F(KeysTest, EndInTimeWithTheirSessionOrAsTheValueBefore) {
  auto brief = put("brief", "x");
  brief.ttl = Millis(1'000);
  auto bound = put("bound", "x");
  bound.session = world.open(Millis(3'000));
  EXPECT_THAT(ask(writing({brief, bound, put("stays", "x")})), is<Committed>());
  world.pass(Millis(500));
  auto again = put("brief", "y");
  again.keeps_end = true;
  ask(writing({again}));
  EXPECT_EQ(all("brief").at(0).left, Millis(500));
  world.pass(Millis(500));
  world.machine.check();
  EXPECT_EQ(value("brief"), std::nullopt);
  EXPECT_EQ(value("bound"), "x");
  world.pass(Millis(2'500));
  world.machine.check();
  EXPECT_EQ(all().size(), 1u);
  const auto erased = world.events_of<KeyErased>();
  ASSERT_EQ(erased.size(), 2u);
  EXPECT_EQ(erased.at(0).reason, KeyErased::Reason::expired);
  EXPECT_EQ(erased.at(1).reason, KeyErased::Reason::session_ended);
  EXPECT_THAT(ask(writing({bound})), refused_because("has ended"));
}

TEST_F(KeysTest, AreBoundedInNumberLengthAndParts) {
  EXPECT_THAT(ask(writing({put("", "x")})), refused_because("a key must have 1 to 1024 bytes"));
  EXPECT_THAT(ask(writing({put(std::string(1'025, 'k'), "x")})), refused_because("not 1025"));
  EXPECT_THAT(ask(writing({put("a", "x"), EraseKey{"a"}})), refused_because("the same key twice"));
  std::vector<KeyWrite> many;
  for (std::size_t i = 0; i <= kTransactionPartsMax; ++i) many.emplace_back(put(std::to_string(i), "x"));
  EXPECT_THAT(ask(writing(many)), refused_because("the limits are 256 writes"));
  world.apply(Configure{{{"records", 2}}});
  EXPECT_THAT(ask(writing({put("a", "x"), put("b", "x")})), is<Committed>());
  EXPECT_THAT(ask(writing({put("c", "x")})), refused_because("0 status records and 2 keys"));
  EXPECT_THAT(world.ask(session, write("name", "done")), is<Refused>());
  EXPECT_THAT(ask(writing({put("c", "x"), EraseKey{"a"}})), is<Committed>()) << "no more than before";
}

TEST_F(KeysTest, AreMadeAnewOnlyWhenNobodyCanBelieveInALostOne) {
  ask(writing({put("kept", "x")}));
  world.apply(Recover{100, Millis(1'000), "note"});
  EXPECT_THAT(ask(writing({put("lock", "me")})), refused_because("after a forced recovery"));
  EXPECT_THAT(ask(writing({put("kept", "y")})), is<Committed>());
  world.pass(Millis(1'000));
  EXPECT_THAT(ask(writing({put("lock", "me")})), is<Committed>());
  EXPECT_GT(all("lock").at(0).created, Revision(100));
}

TEST_F(KeysTest, OnAFullDiskShrinkAndGo) {
  ask(writing({put("a", "long"), put("b", "x")}));
  world.apply(FullDisks{{base::NodeId(1)}});
  EXPECT_THAT(ask(writing({put("c", "")})), refused_because("is full"));
  EXPECT_THAT(ask(writing({put("a", "longer")})), is<Refused>());
  EXPECT_THAT(ask(writing({put("a", "less"), EraseKey{"b"}})), is<Committed>());
}

TEST(KeyRights, AreGrantedWithinTheKeyScope) {
  EXPECT_TRUE(covers("kv:a/*", "kv:a/b"));
  EXPECT_TRUE(covers("*", "kv:a/b"));
  EXPECT_FALSE(covers("k*", "kv:a/b"));
  EXPECT_FALSE(covers_all("k*", "kv:*"));
  EXPECT_FALSE(covers("kv:*", "kv"));
  EXPECT_TRUE(check_pattern("kv:a b/*").ok());
  EXPECT_FALSE(check_pattern("kv:").ok());
  EXPECT_FALSE(check_pattern("kv:\x07").ok());
  EXPECT_EQ(pattern_of(only("a")), "kv:a");
  EXPECT_EQ(pattern_of(beginning_with("a/")), "kv:a/*");
  EXPECT_EQ(pattern_of(beginning_with("")), "kv:*");
  EXPECT_EQ(pattern_of({"a/b", "a/d"}), "kv:a/*");
}

TEST_F(KeysTest, AreReadAndWrittenAsTheRulesAllow) {
  const auto as = [&](const std::string& who, const Transaction& transaction) {
    const auto opened =
        base::get<SessionOpened>(world.apply(OpenSession{Millis(60'000), who, {}, {}, {}, {who}}));
    return world.apply(Sequenced{opened.session, Sequence(1), {}, transaction, {who}});
  };
  const Identity root{std::string(kLocalRoot)};
  world.apply(ChangePolicy{{Allow{"root", "*", {Right::administer}}, Allow{"ci", "kv:a/*", {Right::write}},
                            Allow{"ci", "k*", {Right::write}}, Allow{"eve", "kv:a/*", {Right::see}}},
                           root});
  EXPECT_THAT(as("ci", writing({put("a/x", "1")})), is<Committed>());
  EXPECT_THAT(as("ci", writing({put("a/y", "1"), put("b", "1")})),
              refused_because("write permission on kv:b"));
  EXPECT_THAT(as("eve", writing({put("a/x", "1")})), is<Refused>());
  EXPECT_THAT(as("eve", {{{"a/x", Revision(1)}}, {}, {}}), is<Committed>());
  EXPECT_EQ(all().size(), 1u);
  EXPECT_TRUE(world.machine.access().refuse({"eve"}, Right::see, pattern_of(beginning_with("a")), world.now));
}

TEST_F(KeysTest, HaveTheirBeginningAndEndInTheAuditTrail) {
  ask(writing({put("lock", "me")}));
  ask(writing({put("lock", "still me")}));
  ask(writing({EraseKey{"lock"}}));
  auto brief = put("lock", "you");
  brief.ttl = Millis(1'000);
  ask(writing({brief}));
  world.pass(Millis(2'000));
  std::string story;
  for (const auto& entry : world.machine.audit({"kv:lock"}, world.now).entries)
    story += entry.what + " " + std::to_string(entry.token.value) + ", ";
  EXPECT_EQ(story, "expired 3, created 3, erased 1, created 1, ");
}

// A refusal is stored in the audit trail and in the session, and so in every snapshot.
TEST_F(KeysTest, AreNotRepeatedWhereTheyAreTooLong) {
  world.apply(ChangePolicy{{Allow{"root", "*", {Right::administer}}, Allow{"ci", "a", {Right::lock}}},
                           Identity{std::string(kLocalRoot)}});
  const auto opened =
      base::get<SessionOpened>(world.apply(OpenSession{Millis(60'000), "ci", {}, {}, {}, {"ci"}}));
  const std::string endless(100'000, 'k');
  std::uint64_t sequence = 0;
  for (const Transaction& one : {writing({EraseKey{endless}}), Transaction{{{endless, {}}}, {}, {}},
                                 Transaction{{}, {{{endless, endless}, 0, {}}}, {}}}) {
    const auto reply = world.apply(Sequenced{opened.session, Sequence(++sequence), {}, one, {"ci"}});
    ASSERT_THAT(reply, is<Refused>());
    EXPECT_LT(base::get<Refused>(reply).text().size(), 200u);
  }
}

TEST_F(KeysTest, CountForTheQuotasOfTheirScope) {
  world.apply(ChangePolicy{{SetQuota{"kv:a/*", {.records = 1, .bytes = 10}}}, {}});
  EXPECT_THAT(ask(writing({put("a/1", "12345")})), is<Committed>());
  EXPECT_THAT(ask(writing({put("a/2", "")})), refused_because("for kv:a/* (keys: at most 1)"));
  EXPECT_THAT(ask(writing({put("a/1", "12345678")})), refused_because("bytes of keys"));
  EXPECT_THAT(ask(writing({put("b", "12345678")})), is<Committed>());
  EXPECT_THAT(ask(writing({put("a/2", ""), EraseKey{"a/1"}})), is<Committed>());
}

}  // namespace
}  // namespace lock
