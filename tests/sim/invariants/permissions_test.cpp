// The access checker is given rules that the servers lack, or the reverse, so that the servers wrongly allow
// or deny a request.
#include "sim/invariants/permissions.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace check {
namespace {

using lock::Right;
using testing::HasSubstr;

constexpr lock::LogTime kNow{1'000};

class PermissionsTest : public testing::Test {
 protected:
  // Returns "" if the checker finds nothing wrong.
  std::string apply(const lock::Command& command) {
    const auto before = machine;
    const auto applied = machine.apply(kNow, {command});
    reply = applied.answers.front().reply;
    return checker.check_applied(kNow, &command, applied, before, machine).value_or("");
  }
  static lock::ChangePolicy change_of(std::vector<lock::PolicyChange> changes) {
    return {std::move(changes), {"root"}};
  }
  void only_the_checker_knows(std::vector<lock::PolicyChange> changes) {
    const lock::Command command = change_of(std::move(changes));
    lock::Applied applied;
    applied.answers.push_back({0, {}, {}, lock::PolicyChanged{}});
    ASSERT_EQ(checker.check_applied(kNow, &command, applied, machine, machine), std::nullopt);
  }
  void only_the_servers_know(std::vector<lock::PolicyChange> changes) {
    machine.apply(kNow, {change_of(std::move(changes))});
  }
  void both_know(std::vector<lock::PolicyChange> changes) {
    ASSERT_EQ(apply(change_of(std::move(changes))), "");
    ASSERT_TRUE(base::holds_alternative<lock::PolicyChanged>(reply));
  }
  lock::SessionId open(const std::string& account) {
    EXPECT_EQ(apply(lock::OpenSession{lock::Millis(10'000), account, {}, {}, {}, {account}}), "");
    return base::get<lock::SessionOpened>(reply).session;
  }
  std::string send(const std::string& account, lock::SessionId session, lock::Operation operation) {
    return apply(lock::Sequenced{session, lock::Sequence(++sequence), {}, std::move(operation), {account}});
  }
  static lock::Acquire acquire(const std::string& name) {
    lock::Acquire request;
    request.locks = {{name}};
    return request;
  }

  const lock::Allow administered{"root", "*", {Right::administer}};
  lock::Machine machine;
  Permissions checker;
  lock::Reply reply;
  std::uint64_t sequence = 0;
};

TEST_F(PermissionsTest, SeesAGrantThatNoRuleAllows) {
  const auto session = open("ci");
  only_the_checker_knows({administered, lock::Allow{"ci", "a", {Right::lock}}});
  EXPECT_EQ(send("ci", session, acquire("a")), "");
  EXPECT_THAT(send("ci", session, acquire("b")), HasSubstr("ci lacks the permission 'lock' on b"));
}

TEST_F(PermissionsTest, SeesARangeThatIncludesAHiddenName) {
  both_know({administered, lock::Allow{"ci", "a*", {Right::see}}, lock::Allow{"ci", "b*", {Right::see}},
             lock::Allow{"ci", "k*", {Right::see}}});
  const auto is_accepted = [&](const lock::KeyRange& names) {
    lock::Groups groups;
    groups.groups.emplace_back().names = {names};
    const bool in_reply = !check_ranges(*checker.rules(), kNow, {"ci"}, groups, std::nullopt);
    EXPECT_EQ(!check_ranges(*checker.rules(), kNow, {"ci"}, lock::Groups{}, lock::Location{names, "s1"}),
              in_reply);
    return in_reply;
  };
  EXPECT_TRUE(is_accepted({"a/1", "c"}));
  EXPECT_FALSE(is_accepted({"a/1", "c/secret"}));
  EXPECT_FALSE(is_accepted({"", "b"}));
  EXPECT_TRUE(is_accepted({"k", "kv:"}));
  EXPECT_FALSE(is_accepted({"k", "l"}));
}

TEST_F(PermissionsTest, SeesThatAReadShowsTheAbsenceOfAHiddenKey) {
  both_know({administered, lock::Allow{"ci", "kv:a", {Right::see}}});
  const lock::Query query = lock::GetKeys{.range = lock::only("a"), .also = {"b"}};
  EXPECT_EQ(check_read(*checker.rules(), kNow, {"ci"}, query, lock::Keys{}), std::nullopt);
  EXPECT_THAT(check_read(*checker.rules(), kNow, {"ci"}, query, lock::Keys{{}, false, 1}).value_or(""),
              HasSubstr("has read the key b"));
}

TEST_F(PermissionsTest, SeesARefusalOfWhatIsAllowed) {
  const auto session = open("ci");
  only_the_servers_know({administered});
  EXPECT_THAT(send("ci", session, acquire("a")), HasSubstr("an allowed request was refused"));
}

TEST_F(PermissionsTest, SeesAQuotaThatIsOverrunAndOneThatHasRoom) {
  const auto session = open("ci");
  only_the_checker_knows({lock::SetQuota{"a/*", {.locks = 1}}});
  EXPECT_EQ(send("ci", session, acquire("a/1")), "");
  EXPECT_THAT(send("ci", session, acquire("a/2")), HasSubstr("2 locks under a/*, but the quota is 1"));
  only_the_servers_know({lock::SetQuota{"b/*", {.locks = 0}}});
  EXPECT_THAT(send("ci", session, acquire("b/1")), HasSubstr("a request within the quota was refused"));
}

TEST_F(PermissionsTest, SeesWhoseSessionAndTokenItIs) {
  const auto session = open("ci");
  EXPECT_EQ(apply(lock::CloseSession{session, {"eve"}}), "") << "it is refused";
  EXPECT_EQ(checker.take_counts().at("foreign_sessions_refused"), 1u);
  ASSERT_EQ(send("ci", session, acquire("a")), "");
  const auto token = base::get<lock::Granted>(reply).token;
  const auto eves = open("eve");
  EXPECT_EQ(send("eve", eves, lock::Release{"a", token}), "");
  EXPECT_EQ(checker.take_counts().at("foreign_tokens_refused"), 1u);
  // This simulates servers that treat the session as unowned, as at level 1.
  const lock::Command close = lock::CloseSession{session, {"eve"}};
  lock::Applied applied;
  applied.answers.push_back({0, session, {}, lock::SessionClosed{}});
  EXPECT_THAT(checker.check_applied(kNow, &close, applied, machine, machine).value_or(""),
              HasSubstr("is ci's, not eve's, but the reply was session_closed"));
}

lock::Transaction put_of(const std::string& key, lock::SessionId session = {}) {
  return {{}, {}, {lock::PutKey{key, base::Bytes("v"), std::nullopt, session}}};
}

TEST_F(PermissionsTest, SeesATransactionThatNoRuleAllows) {
  const auto session = open("ci");
  only_the_checker_knows(
      {administered, lock::Allow{"ci", "kv:a/*", {Right::write}}, lock::Allow{"ci", "k*", {Right::write}}});
  EXPECT_EQ(send("ci", session, put_of("a/1")), "");
  EXPECT_THAT(send("ci", session, put_of("b")), HasSubstr("lacks the permission 'write' on kv:b"));
  auto compares = put_of("a/1");
  compares.keys = {{"c", {}}};
  EXPECT_THAT(send("ci", session, compares), HasSubstr("lacks the permission 'see' on kv:c"));
  auto scans = put_of("a/1");
  scans.ranges = {{{"a/", "a0"}, 0, {}}};
  EXPECT_EQ(send("ci", session, scans), "");
  scans.ranges = {{{"a/", "a00"}, 0, {}}};
  EXPECT_THAT(send("ci", session, scans), HasSubstr("may not see all keys from 'a/'"));
}

TEST_F(PermissionsTest, CountsKeysTowardAQuota) {
  const auto session = open("ci");
  both_know({lock::SetQuota{"kv:a/*", {.records = 0}}});
  EXPECT_EQ(send("ci", session, put_of("a/1")), "");
  only_the_checker_knows({lock::SetQuota{"kv:b/*", {.bytes = 3}}});
  EXPECT_THAT(send("ci", session, put_of("b/1")), HasSubstr("4 record bytes under kv:b/*"));
}

TEST_F(PermissionsTest, SeesAKeyThatIsBoundToTheSessionOfAnotherAccount) {
  const auto victim = open("ci"), own = open("eve");
  EXPECT_EQ(send("eve", own, put_of("a", victim)), "");
  const lock::Command put = lock::Sequenced{own, lock::Sequence(9), {}, put_of("a", victim), {"eve"}};
  lock::Applied applied;
  applied.answers.push_back({0, own, {}, lock::Committed{}});
  EXPECT_THAT(checker.check_applied(kNow, &put, applied, machine, machine).value_or(""),
              HasSubstr("eve bound a key to a session of ci"));
}

TEST_F(PermissionsTest, SeesAReadOfKeysGroupsOrABackupThatNoRuleAllows) {
  both_know({administered, lock::Allow{"ci", "kv:a/*", {Right::see}}});
  const auto read = [&](const std::string& account, const lock::Query& query, const lock::Reply& shown) {
    return check_read(*checker.rules(), kNow, {account}, query, shown).value_or("");
  };
  EXPECT_EQ(read("ci", lock::GetKeys{lock::beginning_with("a/")}, lock::Keys{}), "");
  EXPECT_NE(read("ci", lock::GetKeys{lock::beginning_with("a")}, lock::Keys{}), "");
  EXPECT_NE(read("ci", lock::Watch{"kv:", {}}, lock::Reset{}), "");
  EXPECT_NE(read("ci", lock::GetBackup{}, lock::BackupPiece{}), "");
  EXPECT_EQ(read("ci", lock::GetGroups{}, lock::Groups{}), "");
  EXPECT_NE(read("eve", lock::GetGroups{}, lock::Groups{}), "");
}

TEST_F(PermissionsTest, LetsACallerWithoutPermissionsSeeOnlyTheLeadersOfGroups) {
  both_know({administered});
  lock::Groups leaders;
  leaders.groups.push_back({.id = {}, .leader = "a:1", .names = {}, .servers = {base::NodeId(1)}});
  auto with_names = leaders, with_counts = leaders, with_moves = leaders;
  with_names.groups.front().names = {lock::beginning_with("a/")};
  with_counts.groups.front().locks = 1;
  with_moves.moves.emplace_back();
  const lock::Query only_leaders = lock::GetGroups{.only_leaders = true}, everything = lock::GetGroups{};
  const lock::Identity without_rules{"eve"}, with_unknown_key{"", std::string(32, 'k')};
  for (const auto& by : {without_rules, with_unknown_key}) {
    const auto read = [&](const lock::Query& query, const lock::Groups& shown) {
      return check_read(*checker.rules(), kNow, by, query, shown).value_or("");
    };
    EXPECT_EQ(read(only_leaders, leaders), "");
    EXPECT_NE(read(everything, leaders), "");
    for (const auto& more : {with_names, with_counts, with_moves}) EXPECT_NE(read(only_leaders, more), "");
  }
}

TEST_F(PermissionsTest, KnowsWhichAccessKeysOpen) {
  const std::string digest(32, 'k');
  both_know({administered, lock::Allow{"ci", "*", {Right::lock}}, lock::AddKey{"ci", digest, {}, ""}});
  const lock::OpenSession open{lock::Millis(10'000), "", {}, {}, {}, {"", digest}};
  EXPECT_EQ(apply(open), "");
  only_the_checker_knows({lock::RevokeKey{1}});
  EXPECT_THAT(apply(open), HasSubstr("the presented access key is not valid"));
}

TEST_F(PermissionsTest, SeesWhatEachAccountIsShown) {
  both_know({administered, lock::Allow{"@staff", "a/*", {Right::lock}}, lock::JoinGroup{"staff", "ci"}});
  const auto read = [&](const std::string& account, const lock::Query& query, const lock::Reply& shown) {
    return check_read(*checker.rules(), kNow, {account}, query, shown).value_or("");
  };
  lock::NameView one, other;
  one.name = "a/1";
  other.name = "b";
  const lock::Listing both{{one, other}};
  EXPECT_EQ(read("root", lock::List{}, both), "");
  EXPECT_THAT(read("ci", lock::List{}, both), HasSubstr("ci received the name b"));
  EXPECT_THAT(read("eve", lock::GetStatus{"a/1", {}}, one), HasSubstr("may not see a/1"));
  EXPECT_THAT(read("ci", lock::GetStatus{"a/1", {}}, refusal(lock::Code::lacks_right, "ci", "see", "a/1")),
              HasSubstr("has permission for this request, but was refused"));
  lock::PolicyView view;
  view.account = "ci";
  view.rules["@staff"];
  EXPECT_EQ(read("ci", lock::GetPolicy{}, view), "");
  view.rules["root"];
  EXPECT_THAT(read("ci", lock::GetPolicy{}, view), HasSubstr("received the rules of root"));
}

}  // namespace
}  // namespace check
