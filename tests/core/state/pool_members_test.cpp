// Pools with members: labels, draining, waiters that follow changes, rights, quotas and groups.
#include "core/state/snapshot/image.hpp"
#include "core/state/snapshot/merge.hpp"
#include "founding.hpp"
#include "world.hpp"

namespace lock {
namespace {

class PoolMembers : public testing::Test {
 protected:
  using Members = std::vector<std::string>;

  static Acquire from_pool(std::uint32_t count = 1, MemberChoice choice = {}) {
    Acquire request;
    request.locks = {{"rigs"}};
    request.any = count;
    request.members = std::move(choice);
    return request;
  }
  static ChangePool change(PoolAction action, Members members, std::optional<Labels> labels = {}) {
    return {"rigs", action, std::move(members), std::move(labels), action == PoolAction::drain ? "fan" : ""};
  }
  Reply add(Members members, std::optional<Labels> labels = {}) {
    return world.ask(admin, change(PoolAction::add, std::move(members), std::move(labels)));
  }
  Reply alter(PoolAction action, Members members) {
    return world.ask(admin, change(action, std::move(members)));
  }
  static Members names(const std::optional<Reply>& reply) {
    const auto* grant = reply ? base::get_if<Granted>(&*reply) : nullptr;
    return grant == nullptr ? Members() : grant->names;
  }
  Members late_names(SessionId session) const { return names(world.late(session, Sequence(1))); }
  static std::optional<Code> code(const Reply& reply) {
    const auto* refused = base::get_if<Refused>(&reply);
    return refused == nullptr ? std::nullopt : std::optional(refused->code);
  }
  static Machine read(const Image& image) {
    ImageReader reader{Limits{}};
    std::string cursor;
    do {
      const auto piece = image.piece(cursor, 1);
      const auto fed = reader.feed(piece.bytes);
      EXPECT_TRUE(fed.ok()) << fed.error();
      cursor = piece.next;
    } while (!cursor.empty());
    return reader.finish().value();
  }
  SessionId open_as(const std::string& account) {
    return base::get<SessionOpened>(world.apply(OpenSession{Millis(10'000), account, {}, {}, {}, {account}}))
        .session;
  }
  Reply ask_by(const std::string& account, SessionId session, std::uint64_t sequence,
               const Operation& operation) {
    return world.apply(Sequenced{session, Sequence(sequence), {}, operation, {account}});
  }

  World world;
  SessionId admin = world.open(), a = world.open(), b = world.open(), c = world.open();
};

TEST_F(PoolMembers, AreSelectedByLabels) {
  add({"r1"}, Labels{{"gpu", "t4"}});
  add({"r2", "r3"}, Labels{{"gpu", "a100"}, {"linux", ""}});
  EXPECT_EQ(names(world.ask(a, from_pool(1, {{{"gpu", "a100"}}}))), Members{"r2"});
  EXPECT_EQ(names(world.ask(b, from_pool(2, {{{"gpu", ""}}}))), (Members{"r1", "r3"}));
  EXPECT_EQ(code(world.ask(c, from_pool(1, {{{"gpu", "h100"}}}))), Code::too_few_members);
}

TEST_F(PoolMembers, NeitherExpireNorDependOnStatusRecords) {
  add({"r1"});
  world.ask(a, write("r1", "failed"));
  world.ask(a, ClearStatus{"r1", {}});
  world.pass(Millis(400LL * 24 * 3600 * 1000));
  EXPECT_EQ(names(world.ask(world.open(), from_pool())), Members{"r1"});
}

TEST_F(PoolMembers, ThatAreDrainedKeepTheirHoldersAndAreNotGranted) {
  add({"r1"});
  const auto token = base::get<Granted>(world.ask(a, from_pool())).token;
  EXPECT_THAT(world.ask(b, from_pool()), is<Queued>());
  EXPECT_EQ(alter(PoolAction::drain, {"r1"}), Reply(Updated{1}));
  EXPECT_EQ(world.holder("r1")->token, token);
  EXPECT_EQ(base::get<Granted>(world.ask(a, from_pool())).token, token);
  world.apply(CloseSession{a});
  EXPECT_FALSE(world.has(b));
  EXPECT_EQ(world.machine.view("r1", world.now).member->drained, "fan");
  EXPECT_EQ(world.machine.view("r1", world.now).pool_waiters, 1u);

  // The waiter does not delay maintenance under the member's own name.
  const auto maintenance = world.take(c, "r1");
  alter(PoolAction::enable, {"r1"});
  EXPECT_FALSE(world.has(b));
  world.ask(c, Release{"r1", maintenance});
  EXPECT_EQ(late_names(b), Members{"r1"});
}

TEST_F(PoolMembers, ThatAreAddedOrRelabeledGoToTheFirstMatchingWaiter) {
  add({"r1"}, Labels{{"gpu", ""}});
  world.ask(a, from_pool());
  world.ask(b, from_pool(1, {{{"gpu", ""}}}));
  world.ask(c, from_pool());
  add({"r2", "r3"});
  EXPECT_FALSE(world.has(b));
  EXPECT_EQ(late_names(c), Members{"r2"});
  add({"r3"}, Labels{{"gpu", "t4"}});
  EXPECT_EQ(late_names(b), Members{"r3"});
}

TEST_F(PoolMembers, CanAllBeReplacedWhileARequestWaits) {
  add({"r1"});
  world.ask(a, from_pool());
  world.ask(b, from_pool());
  alter(PoolAction::remove, {"r1"});
  world.apply(CloseSession{a});
  EXPECT_EQ(code(world.ask(c, from_pool())), Code::no_such_pool);
  EXPECT_THAT(world.ask_as(b, 1, from_pool()), is<Queued>());
  add({"r2"});
  EXPECT_EQ(late_names(b), Members{"r2"});
}

TEST_F(PoolMembers, AreNotGrantedOneByOneToARequestForTwo) {
  add({"r1", "r2"});
  alter(PoolAction::drain, {"r2"});
  const auto token = world.take(a, "r1");
  world.ask(b, from_pool(2));
  world.ask(a, Release{"r1", token});
  EXPECT_FALSE(world.has(b));
  alter(PoolAction::enable, {"r2"});
  EXPECT_EQ(late_names(b), (Members{"r1", "r2"}));
}

TEST_F(PoolMembers, AreNotKeptIdleByARequestForMoreThanAreEnabled) {
  add({"r1", "r2", "r3"});
  alter(PoolAction::drain, {"r2", "r3"});
  EXPECT_THAT(world.ask(a, from_pool(2)), is<Queued>());
  const auto reply = world.ask(b, from_pool());
  ASSERT_EQ(names(reply), Members{"r1"});
  alter(PoolAction::enable, {"r2"});
  EXPECT_THAT(world.ask(c, from_pool()), is<Queued>());
  alter(PoolAction::drain, {"r1"});
  ASSERT_EQ(late_names(c), Members{"r2"});

  // The request has kept its place.
  world.apply(CloseSession{b});
  world.ask(admin, from_pool());
  alter(PoolAction::enable, {"r1", "r3"});
  EXPECT_EQ(late_names(a), (Members{"r1", "r3"}));
}

TEST_F(PoolMembers, AreFreedWhenANewerRequestWithOtherRightsReplacesTheirWaiter) {
  add({"r1", "r2", "r3"});
  world.take(a, "r1");
  world.take(a, "r3");
  const auto may_lock = [](const std::string& who, const std::string& name) {
    return Allow{who, name, {Right::lock}};
  };
  world.apply(ChangePolicy{{Allow{"root", "*", {Right::administer}}, may_lock("ci", "*"),
                            may_lock("web", "rigs"), may_lock("web", "r1"), may_lock("web", "r3")},
                           {"root"}});
  auto newest = from_pool(2);
  newest.queueing = Newest{};
  const auto older = open_as("ci"), by_name = open_as("ci"), newer = open_as("web");
  ask_by("ci", older, 1, newest);
  EXPECT_THAT(ask_by("ci", by_name, 1, wait_for("r2")), is<Queued>());
  ask_by("web", newer, 1, newest);
  EXPECT_TRUE(world.has(by_name));
}

TEST_F(PoolMembers, AreChangedOnlyWithThePermissionToWriteThem) {
  world.apply(ChangePolicy{{Allow{"root", "*", {Right::administer}}, Allow{"ci", "rigs", {Right::write}},
                            Allow{"ci", "r1", {Right::write}}, Allow{"ci", "r2", {Right::see}}},
                           {"root"}});
  const auto session = open_as("ci");
  EXPECT_THAT(ask_by("ci", session, 1, ChangePool{"rigs", PoolAction::add, {"r1"}}), is<Updated>());
  EXPECT_THAT(ask_by("ci", session, 2, ChangePool{"rigs", PoolAction::add, {"r2"}}), is<Refused>());
}

TEST_F(PoolMembers, AreUsedEvenlyOnRequest) {
  add({"r1", "r2", "r3"});
  Members used;
  for (int i = 0; i < 6; ++i) {
    const auto grant = base::get<Granted>(world.ask(a, from_pool(1, {{}, i != 5})));
    used.push_back(grant.names.front());
    world.ask(a, Release{grant.names.front(), grant.token});
  }
  EXPECT_EQ(used, (Members{"r1", "r2", "r3", "r1", "r2", "r1"}));
  EXPECT_EQ(world.machine.view("r1", world.now).member->grants, 3u);
}

TEST_F(PoolMembers, ThatAreDrainedCanRevealADeadlock) {
  add({"r1", "r2"});
  world.take(c, "r2");
  world.take(b, "r1");
  world.take(a, "db");
  world.ask(b, wait_for("db"));
  EXPECT_THAT(world.ask(a, from_pool()), is<Queued>());
  alter(PoolAction::drain, {"r2"});
  EXPECT_THAT(world.late(a, Sequence(2)), testing::Optional(is<Deadlock>()));
}

TEST_F(PoolMembers, ChangeAllTogetherOrNotAtAll) {
  add({"r1"});
  world.ask(admin, ChangePool{"other", PoolAction::add, {"x"}});
  EXPECT_EQ(code(add({"r2", "x"})), Code::in_another_pool);
  EXPECT_EQ(code(alter(PoolAction::drain, {"r1", "x"})), Code::not_in_pool);
  EXPECT_EQ(alter(PoolAction::remove, {"x", "none"}), Reply(Updated{0}));
  EXPECT_EQ(add({"r1", "r1"}), Reply(Updated{0}));
  EXPECT_EQ(world.machine.pool_members().size(), 2u);
  EXPECT_EQ(world.machine.view("r1", world.now).member, PoolMember{"rigs"});
}

TEST_F(PoolMembers, AreRefusedIfMalformedOrTooMany) {
  EXPECT_EQ(code(add({})), Code::bad_member_count);
  EXPECT_EQ(code(add({"a b"})), Code::name_has_space);
  EXPECT_EQ(code(add({"r"}, Labels{{"", "x"}})), Code::bad_label);
  EXPECT_EQ(code(add({"r"}, Labels{{"k", std::string(64, 'x')}})), Code::bad_label);
  EXPECT_EQ(code(world.ask(admin, ChangePool{"rigs", PoolAction::drain, {"r"}})), Code::drain_needs_reason);
  EXPECT_EQ(code(world.ask(a, from_pool(0))), Code::bad_pool_request);
  Members all;
  for (int i = 0; i < 256; ++i) all.push_back("r" + std::to_string(i));
  EXPECT_EQ(add(all), Reply(Updated{256}));
  EXPECT_EQ(code(add({"more"})), Code::pool_is_full);
}

TEST_F(PoolMembers, ChangeInSmallerStepsWhileManyRequestsWait) {
  world.checks_each_command = false;
  Members all;
  for (int i = 0; i < 256; ++i) all.push_back("r" + std::to_string(i));
  add(all);
  alter(PoolAction::drain, all);
  for (int i = 0; i < 512; ++i) world.ask(world.open(), from_pool());
  EXPECT_THAT(alter(PoolAction::enable, all), refused_because("1 to 64 members"));
  all.resize(64);
  EXPECT_EQ(alter(PoolAction::enable, all), Reply(Updated{64}));
  EXPECT_EQ(world.machine.holds().size(), 64u);
  world.machine.check();
}

TEST_F(PoolMembers, CountAgainstQuotasThatNeverPreventDraining) {
  Quota quota;
  quota.records = 2;
  world.apply(ChangePolicy{{SetQuota{"r*", quota}}});
  EXPECT_EQ(code(add({"r1", "r2", "r3"})), Code::quota_records);
  add({"r1", "r2"});
  EXPECT_EQ(code(world.ask(a, write("r9", "ready"))), Code::quota_records);
  EXPECT_EQ(alter(PoolAction::drain, {"r1"}), Reply(Updated{1}));
  const auto trail = world.machine.audit(GetAudit{"r1"}, world.now).entries;
  EXPECT_EQ(trail.front().what + ": " + trail.front().why, "pool: drained: fan");
  EXPECT_EQ(world.machine.audit(GetAudit{"rigs"}, world.now).entries.front().why, "drained 1 member: fan");
}

TEST_F(PoolMembers, ThatAreDrainedDoNotLetWaitersBypassTheirQuota) {
  Quota quota;
  quota.waiters = 1;
  world.apply(ChangePolicy{{SetQuota{"r*", quota}}});
  add({"r1"});
  alter(PoolAction::drain, {"r1"});
  EXPECT_THAT(world.ask(a, from_pool()), is<Queued>());
  EXPECT_EQ(code(world.ask(b, from_pool())), Code::quota_waiters);
}

TEST_F(PoolMembers, AreGrantedAndShownAsTheRulesAllow) {
  add({"r1", "r2", "r3"});
  const Identity root{"root"};
  const auto allow = [&](const std::string& who, const std::string& name) {
    world.apply(ChangePolicy{{Allow{who, name, {Right::lock}}}, root});
  };
  world.apply(ChangePolicy{{Allow{"root", "*", {Right::administer}}}, root});
  allow("ci", "r2");
  const List all{{}, {}, false, NameKind::members}, of_pool{{}, {}, false, NameKind::members, "rigs"};
  EXPECT_EQ(world.machine.list(all, world.now, {"ci"}).names.at(0).member->pool, "");
  EXPECT_THAT(world.machine.list(of_pool, world.now, {"ci"}).names, testing::IsEmpty());
  const auto first = open_as("ci"), second = open_as("ci"), third = open_as("ci");
  EXPECT_EQ(code(ask_by("ci", first, 1, from_pool())), Code::lacks_right);

  allow("ci", "rigs");
  EXPECT_EQ(world.machine.list(of_pool, world.now, {"ci"}).names.size(), 1u);
  EXPECT_EQ(code(ask_by("ci", first, 2, change(PoolAction::drain, {"r2"}))), Code::lacks_right);
  EXPECT_EQ(names(ask_by("ci", first, 3, from_pool())), Members{"r2"});
  ask_by("ci", second, 1, from_pool());
  ask_by("ci", third, 1, from_pool());
  allow("guest", "r2");
  EXPECT_EQ(world.machine.list(all, world.now, {"ci"}).names.at(0).pool_waiters, 2u);
  EXPECT_EQ(world.machine.list(all, world.now, {"guest"}).names.at(0).pool_waiters, 0u);
  allow("ci", "r3");
  EXPECT_EQ(late_names(second), Members{"r3"});
  world.apply(ChangePolicy{{Disallow{"ci", "r2", {Right::lock}}}, root});
  EXPECT_FALSE(world.late(third, Sequence(1)));
  world.apply(ChangePolicy{{Disallow{"ci", "rigs", {Right::lock}}}, root});
  EXPECT_EQ(code(world.late(third, Sequence(1)).value()), Code::lacks_right);
}

TEST_F(PoolMembers, SurviveASnapshotAndABackup) {
  add({"r1"}, Labels{{"gpu", "t4"}});
  alter(PoolAction::drain, {"r1"});
  world.ask(a, from_pool());
  EXPECT_EQ(read(Image(world.machine)).digest(), world.machine.digest());
  EXPECT_EQ(read(Image::of_backup(world.machine)).digest(), world.machine.digest());
}

TEST_F(PoolMembers, MoveBetweenGroupsWithTheirPoolAndItsWaiters) {
  Machine second = add_group(world.machine);
  add({"a1", "z1"});
  alter(PoolAction::drain, {"a1", "z1"});
  world.ask(a, from_pool());
  world.apply(MoveNames{only("z1"), second.group()});
  deliver_messages(world.machine, second);
  world.machine.check();
  second.check();
  EXPECT_EQ(second.pool_members().size(), 2u);
  EXPECT_EQ(second.view("a1", second.stamp()).pool_waiters, 1u);
  EXPECT_THAT(world.ask(b, from_pool()), is<Elsewhere>());

  const auto merged = merge_groups({read(Image::of_backup(world.machine)), read(Image::of_backup(second))});
  ASSERT_TRUE(merged.ok()) << merged.error();
  EXPECT_EQ(read(Image(merged->machine)).pool_members().size(), 2u);
}

TEST_F(PoolMembers, MoveInStepsIfTheMembersOfManyLargePoolsAreInterleaved) {
  world.checks_each_command = false;
  Machine second = add_group(world.machine);
  for (int pool = 0; pool < 20; ++pool) {
    Members members;
    for (int i = 0; i < 256; ++i) members.push_back("m" + std::to_string(i) + "-" + std::to_string(pool));
    world.ask(admin, ChangePool{"pool" + std::to_string(pool), PoolAction::add, members});
  }
  for (bool all = false; !all;) {
    const auto reply = world.apply(MoveNames{{"m", "n"}, second.group()});
    ASSERT_THAT(reply, is<NamesMoved>());
    all = base::get<NamesMoved>(reply).all;
  }
  deliver_messages(world.machine, second);
  second.check();
  EXPECT_EQ(second.pool_members().size(), 20u * 256);
}

}  // namespace
}  // namespace lock
