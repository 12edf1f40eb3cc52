// The ownership of sessions and tokens, and what the rules allow.
#include "world.hpp"

namespace lock {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

std::string digest_of(char c) {
  return std::string(32, c);
}
Once once(const std::string& name) {
  Once request;
  request.name = name;
  return request;
}
FinishOnce finish(const std::string& name, Token token) {
  FinishOnce request;
  request.name = name;
  request.token = token;
  return request;
}

class Access : public testing::Test {
 protected:
  SessionId open(const std::string& account, SessionId parent = {}, std::vector<Token> shown = {}) {
    const auto reply = open_as({account, {}}, parent, std::move(shown));
    const auto session = base::get<SessionOpened>(reply).session;
    accounts[session] = account;
    return session;
  }
  Reply open_as(const Identity& by, SessionId parent = {}, std::vector<Token> shown = {}) {
    return world.apply(OpenSession{Millis(10'000), "a client", parent, {}, std::move(shown), by});
  }
  Reply ask(SessionId session, const Operation& operation) {
    return ask_as(accounts.at(session), session, operation);
  }
  Reply ask_as(const std::string& account, SessionId session, const Operation& operation) {
    return world.apply(Sequenced{session, Sequence(++sequence), {}, operation, {account, {}}});
  }
  Token take(SessionId session, const std::string& name) {
    return base::get<Granted>(ask(session, try_for(name))).token;
  }
  Reply change(const std::string& account, std::vector<PolicyChange> changes) {
    return world.apply(ChangePolicy{std::move(changes), {account, {}}});
  }
  void allow(const std::string& who, Rights rights, const std::string& names) {
    ASSERT_THAT(change("root", {Allow{who, names, rights}}), is<PolicyChanged>());
  }
  void administered_by_root() { allow("root", {Right::administer}, "*"); }
  std::vector<std::string> listed(const std::string& account, const std::string& prefix = "") {
    std::vector<std::string> names;
    for (const auto& row : world.machine.list({prefix, ""}, world.now, {account, {}}).names)
      names.push_back(row.name);
    return names;
  }

  World world;
  std::map<SessionId, std::string> accounts;
  std::uint64_t sequence = 0;
};

TEST_F(Access, ARuleForAllAccountsLeavesOutAnonymousClients) {
  administered_by_root();
  allow("@*", {Right::lock}, "*");
  EXPECT_THAT(ask(open("ci"), try_for("x")), is<Granted>());
  EXPECT_TRUE(world.machine.policy({"ci", {}}, world.now).rules.contains("@*"));
  EXPECT_THAT(open_as({}), is<Refused>());
  EXPECT_THAT(world.machine.policy({}, world.now).rules, IsEmpty());
}

TEST_F(Access, ARuleForAllAccountsIsRefusedBelowLevel6) {
  world.machine = Machine({}, base::kLevelFifth);
  administered_by_root();
  EXPECT_THAT(change("root", {Allow{"@*", "*", {Right::lock}}}), is<Refused>());
  EXPECT_THAT(change("root", {Disallow{"@*", "*", {Right::lock}}}), is<Refused>());
}

TEST_F(Access, AnOwnerOfAnotherAccountIsReportedOnlyToAClientThatMaySeeTheName) {
  administered_by_root();
  allow("alice", {Right::lock}, "*");
  allow("ci", {Right::see}, "*");
  auto request = detached("x", Millis(5'000));
  request.terms.owner = base::Bytes("freeze");
  ASSERT_THAT(ask(open("alice"), request), is<Granted>());
  const auto reply_to = [&](const std::string& account, const std::string& owner) {
    return world.machine.missing_entries({"x", {}, owner}, {account, {}}, world.now);
  };
  EXPECT_THAT(reply_to("ci", "freeze"), refused_because("belongs to another account"));
  EXPECT_THAT(reply_to("ci", "other"), is<NotHeld>());
  EXPECT_THAT(reply_to("eve", "other"), is<Refused>());
  EXPECT_EQ(reply_to("eve", "freeze"), reply_to("eve", "other"));
}

TEST_F(Access, OnlyAnAccountThatMayBreakReplacesOtherWaiters) {
  administered_by_root();
  allow("alice", {Right::lock}, "*");
  take(open("alice"), "x");
  ask(open("alice"), wait_for("x"));
  const auto preemption = acquire({{"x"}}, Newest{.replaces_all = true});
  ask(open("alice"), preemption);
  EXPECT_EQ(world.machine.view("x", world.now).waiters, 2u);
  ask(open("root"), preemption);
  EXPECT_EQ(world.machine.view("x", world.now).waiters, 1u);
}

class TwoTeams : public Access {
 protected:
  void SetUp() override {
    administered_by_root();
    allow("ann", {Right::lock, Right::break_holds}, "a/*");
  }
  Reply request_both() { return ask(open("root"), acquire({{"a/x"}, {"b/y"}})); }
};

TEST_F(TwoTeams, ABreakNeedsThePermissionOnEveryNameOfTheHold) {
  const auto token = base::get<Granted>(request_both()).token;
  const auto anns = open("ann");
  for (const bool now : {false, true})
    EXPECT_THAT(ask(anns, Break{"a/x", token, "stuck", now}), refused_because("permission on another name"));
  allow("ann", {Right::see}, "b/*");
  EXPECT_THAT(ask(anns, Break{"a/x", token, "stuck"}), refused_because("break permission on b/y"));
  EXPECT_TRUE(world.holder("b/y"));
  allow("ann", {Right::break_holds}, "b/*");
  EXPECT_THAT(ask(anns, Break{"a/x", token, "stuck"}), is<Broken>());
}

TEST_F(TwoTeams, FreeingABrokenHoldNeedsThePermissionOnEveryName) {
  const auto token = base::get<Granted>(request_both()).token;
  ASSERT_THAT(ask(open("root"), Break{"a/x", token, "stuck"}), is<Broken>());
  EXPECT_THAT(ask(open("ann"), Break{"a/x", token, "dead", true}), refused_because("break permission"));
  EXPECT_TRUE(world.machine.view("b/y", world.now).blocked_for);
}

TEST_F(TwoTeams, APreemptionNeedsThePermissionOnEveryNameOfAWaiter) {
  take(open("root"), "b/y");
  ASSERT_THAT(request_both(), is<Queued>());
  const auto preemption = acquire({{"a/x"}}, Newest{.replaces_all = true});
  EXPECT_THAT(ask(open("ann"), preemption), refused_because("break permission on another name"));
  EXPECT_EQ(world.machine.view("b/y", world.now).waiters, 1u);
  allow("ann", {Right::break_holds}, "b/*");
  EXPECT_THAT(ask(open("ann"), preemption), is<Granted>());
  EXPECT_EQ(world.machine.view("b/y", world.now).waiters, 0u);
}

TEST_F(TwoTeams, ABreakBelowLevel6ReplaysWithThePermissionOnOneName) {
  world.machine = Machine({}, base::kLevelFifth);
  SetUp();
  const auto token = base::get<Granted>(request_both()).token;
  EXPECT_THAT(ask(open("ann"), Break{"a/x", token, "stuck"}), is<Broken>());
}

TEST_F(Access, ASessionIsAsIfItWerentThereToAnybodyElse) {
  const auto alices = open("alice");
  take(alices, "x");
  EXPECT_THAT(world.apply(CloseSession{alices, {"eve", {}}}), is<SessionExpired>());
  EXPECT_THAT(world.apply(KeepAlive{alices, {"eve", {}}}), is<SessionExpired>());
  EXPECT_THAT(ask_as("eve", alices, Cancel{Sequence(1)}), is<SessionExpired>());
  EXPECT_THAT(world.apply(CloseSession{alices, {}}), is<SessionExpired>());
  EXPECT_TRUE(world.holder("x"));
  EXPECT_THAT(world.apply(CloseSession{alices, {"alice", {}}}), is<SessionClosed>());
}

TEST_F(Access, AnAnonymousSessionPassesToTheFirstAccountThatUsesIt) {
  const auto session = base::get<SessionOpened>(open_as({})).session;
  EXPECT_THAT(world.apply(KeepAlive{session, {"alice", {}}}), is<KeptAlive>());
  EXPECT_THAT(world.apply(KeepAlive{session, {"eve", {}}}), is<SessionExpired>());
  EXPECT_THAT(world.apply(KeepAlive{session, {}}), is<SessionExpired>());
}

TEST_F(Access, NobodyRunsUnderAnothersSessionOrHold) {
  const auto alices = open("alice");
  const auto token = take(alices, "x");
  EXPECT_THAT(open_as({"eve", {}}, alices), refused_because("parent session 1 belongs to another account"));
  EXPECT_THAT(open_as({"eve", {}}, {}, {token}), refused_because("token 1 belongs to another account"));
  EXPECT_EQ(take(open("alice", alices), "x"), token);
}

TEST_F(Access, AChildOfAnAnonymousSessionReacquiresNothingOnceThatHasAnAccount) {
  const auto session = base::get<SessionOpened>(open_as({})).session;
  const auto eves = open("eve", session);
  accounts[session] = "alice";
  take(session, "x");
  EXPECT_THAT(ask(eves, try_for("x")), is<Held>());
}

// The hold may be one that is granted later.
TEST_F(Access, ATokenThatIsGuessedBeforeItIsGrantedOpensNothing) {
  const auto eves = open("eve", {}, {Token(1)});
  const auto alices = open("alice");
  ASSERT_THAT(ask(alices, detached("x", Millis(5'000))), is<Granted>());
  EXPECT_THAT(ask(eves, try_for("x")), is<Held>());
}

TEST_F(Access, AnothersTokenIsOfNoUse) {
  const auto alices = open("alice"), eves = open("eve");
  const auto token = base::get<Granted>(ask(alices, detached("x", Millis(5'000)))).token;
  auto write_with = write("x", "done");
  write_with.token = token;
  for (const Operation& operation :
       {Operation(Release{"x", token}), Operation(Renew{"x", token, Millis(9'000)}),
        Operation(Downgrade{"x", token}), Operation(write_with), Operation(finish("x", token))})
    EXPECT_THAT(ask(eves, operation), refused_because("token 1 belongs to another account"))
        << name_of(operation);
  // Another session of the same account may.
  EXPECT_THAT(ask(open("alice"), Release{"x", token}), is<Released>());
}

TEST_F(Access, ABrokenHoldIsLetGoByItsAccountAlone) {
  const auto alices = open("alice"), eves = open("eve");
  const auto token = base::get<Granted>(ask(alices, detached("x", Millis(5'000)))).token;
  ASSERT_THAT(ask(eves, Break{"x", token, "in the way"}), is<Broken>());
  EXPECT_THAT(ask(eves, Release{"x", token}), refused_because("belongs to another account"));
  EXPECT_THAT(ask(eves, try_for("x")), is<Held>());
  EXPECT_THAT(ask(alices, Release{"x", token}), is<Released>());
  EXPECT_THAT(ask(eves, try_for("x")), is<Granted>());
}

TEST_F(Access, WithoutARuleEverythingIsAllowedAndWithOneNothingElse) {
  const auto alices = open("alice");
  EXPECT_THAT(ask(alices, write("x", "done")), is<StatusSet>());
  administered_by_root();
  EXPECT_THAT(ask(alices, write("x", "done")),
              refused_because("alice does not have the write permission on x"));
  EXPECT_THAT(ask(open("alice"), try_for("x")), refused_because("alice does not have the lock permission"));
  EXPECT_THAT(open_as({}), refused_because("anonymous clients"));
}

TEST_F(Access, EachRightOpensItsOwnDoor) {
  administered_by_root();
  allow("locker", {Right::lock}, "a/*");
  allow("writer", {Right::write}, "a/*");
  allow("breaker", {Right::break_holds}, "a/*");
  allow("watcher", {Right::see}, "a/*");
  const auto locker = open("locker"), writer = open("writer"), breaker = open("breaker"),
             watcher = open("watcher");
  const auto token = take(locker, "a/x");
  for (const auto other : {writer, breaker, watcher}) {
    EXPECT_THAT(ask(other, wait_for("a/x")), refused_because("the lock permission on a/x"));
    EXPECT_THAT(ask(other, once("a/y")), refused_because("the lock permission on a/y"));
  }
  for (const auto other : {locker, breaker, watcher})
    EXPECT_THAT(ask(other, ClearStatus{"a/x", {}}), refused_because("write permission on a/x"));
  for (const auto other : {locker, writer, watcher})
    EXPECT_THAT(ask(other, Break{"a/x", token, "why not"}), refused_because("break permission on a/x"));
  EXPECT_THAT(ask(locker, try_for("b")), refused_because("lock permission on b"));
  EXPECT_THAT(ask(writer, write("a/x", "done")), is<StatusSet>());
  EXPECT_THAT(ask(breaker, Break{"a/x", token, "stuck", true}), is<Broken>());
}

TEST_F(Access, OfSeveralNamesEachHasToBeAllowed) {
  administered_by_root();
  allow("ci", {Right::lock}, "a");
  const auto session = open("ci");
  EXPECT_THAT(ask(session, acquire({{"a", Exclusive{}}, {"b", Exclusive{}}})),
              refused_because("lock permission on b"));
  auto pool = acquire({{"a", Exclusive{}}, {"b", Exclusive{}}});
  pool.any = 1;
  EXPECT_THAT(ask(session, pool), refused_because("lock permission on b"));
}

TEST_F(Access, AnAccountThatLosesARightCanStillRelease) {
  administered_by_root();
  allow("ci", {Right::lock}, "*");
  const auto session = open("ci");
  const auto token = take(session, "x");
  ASSERT_THAT(ask(session, once("job")), is<Granted>());
  ASSERT_THAT(change("root", {Disallow{"ci", "*", {Right::lock}}}), is<PolicyChanged>());
  EXPECT_THAT(ask(session, try_for("y")), refused_because("lock permission on y"));
  EXPECT_THAT(ask(session, Release{"x", token}), is<Released>());
  EXPECT_THAT(ask(session, finish("job", Token(token.value + 1))), is<OnceFinished>());
}

TEST_F(Access, AnAccountWithoutAnyRightOpensASessionToRelease) {
  administered_by_root();
  allow("ci", {Right::lock}, "a");
  auto request = try_for("a");
  request.detached = Millis(5'000);
  const auto token = base::get<Granted>(ask(open("ci"), request)).token;
  ASSERT_THAT(change("root", {Disallow{"ci", "a", {Right::lock}}}), is<PolicyChanged>());
  EXPECT_THAT(ask(open("ci"), Release{"a", token}), is<Released>());
  EXPECT_EQ(open_as({}), Reply(refusal(Code::anonymous_has_no_rights)));
}

TEST_F(Access, NoAccountTakesAllSessionsAndEachCanStillRelease) {
  administered_by_root();
  allow("greedy", {Right::lock}, "a");
  allow("modest", {Right::lock}, "b");
  allow("*", {Right::see}, "public");
  ASSERT_THAT(world.apply(Configure{{{"sessions", 40}}, {"root"}}), is<Settings>());
  const auto open_all = [&](const std::string& account, bool is_for_release) {
    const OpenSession request{
        .ttl = Millis(10'000), .who = "", .by = {account}, .is_for_release = is_for_release};
    int opened = 0;
    while (opened < 100 && base::holds_alternative<SessionOpened>(world.apply(request))) ++opened;
    return opened;
  };
  EXPECT_EQ(open_all("", false), 2);
  EXPECT_EQ(open_all("", true), 0);
  EXPECT_EQ(open_all("greedy", false), 34);
  EXPECT_EQ(open_as({"greedy"}), Reply(refusal(Code::session_share_used, 34, 40)));
  EXPECT_EQ(open_all("greedy", true), 2);
  EXPECT_EQ(open_all("modest", false), 1);
}

TEST_F(Access, WithoutRulesOneAccountTakesAllSessionsAndCanStillRelease) {
  ASSERT_THAT(world.apply(Configure{{{"sessions", 3}}, {"root"}}), is<Settings>());
  for (int i = 0; i < 3; ++i) open("ci");
  EXPECT_EQ(open_as({"ci"}), Reply(refusal(Code::too_many_sessions, 3)));
  const OpenSession release{.ttl = Millis(10'000), .who = "", .by = {"ci"}, .is_for_release = true};
  EXPECT_THAT(world.apply(release), is<SessionOpened>());
  EXPECT_THAT(world.apply(release), is<Refused>());
}

TEST_F(Access, AnAccountThatLosesARightStopsWaiting) {
  administered_by_root();
  allow("ci", {Right::lock}, "*");
  const auto holder = open("ci"), waiter = open("ci"), roots = open("root");
  const auto token = take(holder, "x");
  ASSERT_THAT(ask(waiter, wait_for("x")), is<Queued>());
  const Sequence waits(sequence);
  ASSERT_THAT(ask(roots, wait_for("x")), is<Queued>());
  const Sequence stays(sequence);
  ASSERT_THAT(change("root", {Disallow{"ci", "*", {Right::lock}}, Allow{"ci", "y", {Right::lock}}}),
              is<PolicyChanged>());
  EXPECT_THAT(world.late(waiter, waits),
              testing::Optional(refused_because("ci does not have the lock permission on x")));
  EXPECT_THAT(ask(holder, Release{"x", token}), is<Released>());
  EXPECT_TRUE(world.has(roots, stays));
}

TEST_F(Access, ALateResultWithoutTheRightToRunIsNotStored) {
  administered_by_root();
  allow("ci", {Right::lock}, "job");
  allow("eve", {Right::see}, "*");
  ASSERT_THAT(ask(open("ci"), once("job")), is<Granted>());
  EXPECT_THAT(ask(open("eve"), finish("job", Token(77))), is<StaleToken>());
  EXPECT_THAT(world.machine.view("job", world.now).record->late, IsEmpty());
}

TEST_F(Access, GroupsAndEverybodyHaveRightsToo) {
  administered_by_root();
  allow("@ci", {Right::lock}, "build/*");
  allow("*", {Right::see}, "public/*");
  ASSERT_THAT(change("root", {JoinGroup{"ci", "runner-7"}}), is<PolicyChanged>());
  EXPECT_THAT(ask(open("runner-7"), try_for("build/1")), is<Granted>());
  EXPECT_TRUE(world.machine.access().refuse({"runner-8", {}}, Right::lock, "build/1", world.now));
  EXPECT_FALSE(world.machine.access().refuse({}, Right::see, "public/x", world.now));
  ASSERT_THAT(change("root", {LeaveGroup{"ci", "runner-7"}}), is<PolicyChanged>());
  EXPECT_TRUE(world.machine.access().refuse({"runner-7", {}}, Right::lock, "build/1", world.now));
}

TEST_F(Access, AnAccountNameCannotPoseAsAGroupOrAsEverybody) {
  administered_by_root();
  allow("@admins", {Right::administer}, "*");
  EXPECT_TRUE(world.machine.access().refuse({"@admins", {}}, Right::see, "x", world.now));
  EXPECT_TRUE(world.machine.access().refuse({"*", {}}, Right::see, "x", world.now));
}

TEST_F(Access, AListingHasWhatTheAskerMaySee) {
  const auto session = open("root");
  for (const char* name : {"a", "a/1", "a/2", "b", "b/1", "c"}) take(session, name);
  administered_by_root();
  allow("ci", {Right::lock}, "a/*");
  allow("ci", {Right::see}, "c");
  EXPECT_THAT(listed("ci"), ElementsAre("a/1", "a/2", "c"));
  EXPECT_THAT(listed("ci", "a"), ElementsAre("a/1", "a/2"));
  EXPECT_THAT(listed("ci", "a/2"), ElementsAre("a/2"));
  EXPECT_THAT(listed("ci", "b"), IsEmpty());
  EXPECT_THAT(listed("nobody"), IsEmpty());
  EXPECT_EQ(listed("root").size(), 6u);
}

TEST_F(Access, AListingGoesOnWhereItEnded) {
  Limits limits;
  limits.listed = 1;
  world = World(limits);
  const auto session = open("root");
  for (const char* name : {"a", "b/1", "b/2", "c"}) take(session, name);
  administered_by_root();
  allow("ci", {Right::see}, "a");
  allow("ci", {Right::see}, "b/*");
  std::vector<std::string> names;
  for (std::string after;; after = names.back()) {
    const auto page = world.machine.list({"", after}, world.now, {"ci", {}});
    for (const auto& row : page.names) names.push_back(row.name);
    if (!page.more) break;
  }
  EXPECT_THAT(names, ElementsAre("a", "b/1", "b/2"));
}

TEST_F(Access, AHoldOfSeveralNamesTellsThoseThatAreSeen) {
  ask(open("root"), acquire({{"a", Exclusive{}}, {"secret", Exclusive{}}}));
  administered_by_root();
  allow("ci", {Right::see}, "a");
  auto row = world.machine.view("a", world.now);
  world.machine.hide_unseen(row, {"ci", {}}, world.now);
  EXPECT_THAT(row.holders.front().with, IsEmpty());
  EXPECT_EQ(row.holders.front().by, "root");
}

TEST_F(Access, ADeadlockIsReportedWithoutHiddenNames) {
  administered_by_root();
  allow("ci", {Right::lock}, "a");
  allow("ci", {Right::lock}, "b");
  const auto ci = open("ci"), root = open("root");
  take(ci, "a");
  take(root, "b");
  take(root, "secret");
  const auto third = open("root");
  take(third, "c");
  ASSERT_THAT(ask(root, wait_for("c")), is<Queued>());
  ASSERT_THAT(ask(third, wait_for("a")), is<Queued>());
  const auto deadlock = base::get<Deadlock>(ask(ci, wait_for("b")));
  for (const auto& link : deadlock.cycle) EXPECT_NE(link.waits_for, "c");
}

TEST_F(Access, SomebodyAdministersTheClusterAsLongAsThereIsARule) {
  EXPECT_THAT(change("root", {Allow{"ci", "a", {Right::lock}}}),
              refused_because("would have no administrator"));
  EXPECT_THAT(change("root", {Allow{"other", "*", {Right::administer}}}),
              refused_because("root would lose the permission to administer"));
  administered_by_root();
  EXPECT_THAT(change("root", {Disallow{"root", "*", {Right::administer}}}), is<PolicyChanged>())
      << "the last rule: everything is open again";
  EXPECT_TRUE(world.machine.policy().is_open());
  EXPECT_THAT(change("", {Allow{"root", "*", {Right::administer}}}),
              refused_because("anonymous and would lose the permission to administer"));
}

TEST_F(Access, AnAdministratorOfSomeNamesGrantsRightsOnlyOnThem) {
  administered_by_root();
  allow("lead", {Right::administer}, "team/*");
  EXPECT_THAT(change("lead", {Allow{"ci", "team/web", {Right::lock}}}), is<PolicyChanged>());
  EXPECT_THAT(change("lead", {Allow{"ci", "*", {Right::lock}}}),
              refused_because("administer permission on *;"));
  EXPECT_THAT(change("lead", {SetQuota{"team/*", {}}}), refused_because("administer permission on *;"));
  EXPECT_THAT(change("ci", {Allow{"ci", "team/web", {Right::write}}}),
              refused_because("administer permission on team/web"));
  EXPECT_THAT(world.apply(Configure{{{"listed", 10}}, {"lead", {}}}),
              refused_because("administer permission on *;"));
  EXPECT_THAT(world.apply(Configure{{{"listed", 10}}, {"root", {}}}), is<Settings>());
}

TEST_F(Access, AChangeIsMadeWhollyOrNotAtAll) {
  administered_by_root();
  const auto before = world.machine.digest();
  EXPECT_THAT(change("root", {Allow{"ci", "a", {Right::lock}}, Allow{"ci", "b//c", {Right::lock}}}),
              refused_because("b//c"));
  EXPECT_EQ(world.machine.digest(), before);
}

TEST_F(Access, TheUserRootOfAServersMachineMayDoEverything) {
  administered_by_root();
  EXPECT_THAT(change(std::string(kLocalRoot), {Allow{"ci", "a", {Right::lock}}}), is<PolicyChanged>());
}

TEST_F(Access, AnAccessKeyActsForItsAccountUntilItIsRevokedOrOver) {
  administered_by_root();
  allow("ci", {Right::lock}, "*");
  ASSERT_EQ(base::get<PolicyChanged>(change("root", {AddKey{"ci", digest_of('a'), {}, "GitLab"}})).last_key,
            1u);
  change("root", {AddKey{"ci", digest_of('b'), Millis(60'000), ""}});
  // A retry finds that the key exists.
  EXPECT_EQ(base::get<PolicyChanged>(change("root", {AddKey{"ci", digest_of('a'), {}, "GitLab"}})).last_key,
            2u);
  const Identity first{"", digest_of('a')}, second{"", digest_of('b')};
  const auto session = base::get<SessionOpened>(open_as(first)).session;
  EXPECT_THAT(world.apply(KeepAlive{session, second}), is<KeptAlive>());
  EXPECT_THAT(open_as({"root", digest_of('x')}), refused_because("the access key is unknown"));
  world.pass(Millis(5'000));
  world.apply(KeepAlive{session, first});
  ASSERT_THAT(change("root", {RevokeKey{1}}), is<PolicyChanged>());
  EXPECT_THAT(world.apply(KeepAlive{session, first}), is<SessionExpired>());
  EXPECT_THAT(open_as(second), is<SessionOpened>());
  world.pass(Millis(60'000));
  EXPECT_THAT(open_as(second), refused_because("revoked or expired"));
}

TEST_F(Access, AViewOfTheRulesHasWhatConcernsTheAsker) {
  administered_by_root();
  allow("ci", {Right::lock}, "a");
  allow("other", {Right::lock}, "b");
  change("root", {AddKey{"ci", digest_of('a'), {}, ""}, AddKey{"other", digest_of('b'), {}, ""}});
  const auto its = world.machine.policy({"ci", {}}, world.now);
  EXPECT_EQ(its.account, "ci");
  EXPECT_FALSE(its.is_whole);
  EXPECT_EQ(its.rules.size(), 1u);
  EXPECT_EQ(its.keys.size(), 1u);
  const auto all = world.machine.policy({"root", {}}, world.now);
  EXPECT_TRUE(all.is_whole);
  EXPECT_EQ(all.rules.size(), 3u);
  EXPECT_EQ(all.keys.size(), 2u);
}

TEST_F(Access, TheAuditTrailNamesWhoActedAndHasRefusalsAndChanges) {
  administered_by_root();
  allow("ci", {Right::lock}, "a");
  const auto session = open("ci");
  for (int i = 0; i < 3; ++i) ask(session, try_for("b"));
  ask(open("root"), Break{"a", take(session, "a"), "stuck", true});
  world.apply(Configure{{{"listed", 10}}, {"root", {}}});
  std::vector<std::string> told;
  for (const auto& entry : world.machine.audit({"", 0, 0}, world.now).entries)
    told.push_back(entry.name + " " + entry.what + " by " + entry.by);
  EXPECT_THAT(told, ElementsAre(" policy by root", " policy by root", "b refused by ci", "a granted by ci",
                                "a broken by root", " limits by root"));
}

// Snapshots with longer reasons are refused.
TEST_F(Access, ARefusalOfEndlessNamesIsShort) {
  const std::string endless(20'000, 'x');
  EXPECT_THAT(change("root", {LeaveGroup{endless, "x"}}), refused_because("1 to 128 bytes"));
  administered_by_root();
  allow("ci", {Right::lock}, "a");
  const auto session = open("ci");
  std::vector<Reply> refusals = {change("ci", {Allow{"x", endless, {Right::see}}}),
                                 change("ci", {Disallow{endless, "a", {Right::see}}}),
                                 ask(session, acquire({{endless, Exclusive{}}, {"a", Exclusive{}}})),
                                 ask(session, write(endless, "done"))};
  for (const auto& refusal : refusals) EXPECT_LT(base::get<Refused>(refusal).text().size(), 500u);
  for (const auto& entry : world.machine.audit({"", 0, 0}, world.now).entries)
    EXPECT_LT(entry.why.size(), 500u);
}

TEST_F(Access, RepeatedRefusalsDisplaceNoOtherAuditEntry) {
  administered_by_root();
  allow("ci", {Right::lock}, "a");
  const auto session = open("ci");
  for (int i = 0; i < 100; ++i) ask(session, try_for("b" + std::to_string(i)));
  EXPECT_EQ(world.machine.audit({"", 0, 0}, world.now).entries.size(), 2u + 8u);
}

TEST_F(Access, RepeatedRefusalsDisplaceNoAuditEntryWithSeveralGroups) {
  ASSERT_THAT(world.apply(AddGroup{.servers = {NodeId(1)}}), is<GroupAdded>());
  administered_by_root();
  allow("ci", {Right::lock}, "a");
  const auto entries = [&] { return world.machine.audit({"", 0, 0}, world.now).entries.size(); };
  const auto before = entries();
  const auto session = open("ci");
  for (int i = 0; i < 100; ++i) ask(session, try_for("b" + std::to_string(i)));
  EXPECT_EQ(entries(), before + 8u);
}

TEST_F(Access, ARefusalIsWrittenDownUnderTheNameThatItIsFor) {
  administered_by_root();
  allow("ci", {Right::lock}, "a");
  ask(open("ci"), acquire({{"a", Exclusive{}}, {"b", Exclusive{}}}));
  EXPECT_THAT(world.machine.audit({"a"}, world.now).entries, IsEmpty());
  EXPECT_EQ(world.machine.audit({"b"}, world.now).entries.size(), 1u);
}

TEST_F(Access, AnAccountThatTakesOverASessionGetsItsHolds) {
  const auto session = base::get<SessionOpened>(open_as({})).session;
  accounts[session] = "";
  const auto token = base::get<Granted>(ask(session, once("job"))).token;
  ASSERT_THAT(world.apply(KeepAlive{session, {"alice", {}}}), is<KeptAlive>());
  EXPECT_THAT(ask(open("mallory"), finish("job", token)), refused_because("belongs to another account"));
  EXPECT_THAT(ask_as("alice", session, finish("job", token)), is<OnceFinished>());
}

TEST_F(Access, AnUnauthenticatedClientIsServedOnlyIfRulesAllowIt) {
  const Identity stranger{.is_unauthenticated = true};
  EXPECT_THAT(open_as(stranger), refused_because("provide a client certificate"));
  EXPECT_THAT(world.apply(ChangePolicy{{Allow{"*", "*", {Right::administer}}}, stranger}),
              refused_because("provide a client certificate"));
  const auto session = base::get<SessionOpened>(open_as({})).session;
  EXPECT_THAT(world.apply(CloseSession{session, stranger}), is<SessionExpired>());
  administered_by_root();
  allow("*", {Right::lock}, "public");
  EXPECT_THAT(open_as(stranger), is<SessionOpened>());
}

TEST_F(Access, Level1DoesNotAuthenticate) {
  world = World({}, base::kLevelFirst);
  const auto session = world.open();
  EXPECT_THAT(world.apply(KeepAlive{session, {"alice", {}}}), is<KeptAlive>());
  EXPECT_THAT(world.apply(CloseSession{session, {"eve", {}}}), is<SessionClosed>());
}

}  // namespace
}  // namespace lock
