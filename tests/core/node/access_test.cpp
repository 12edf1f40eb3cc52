// These tests cover the access checks of a server, beside those of the state machine.
#include <gtest/gtest.h>

#include "tests/core/node/servers.hpp"

namespace node_test {
namespace {

using lock::Right;

struct AccessTest : testing::Test {
  Servers servers{3};
  const lock::Identity root{"root", {}}, ci{"ci", {}}, anonymous{};

  AccessTest() {
    servers.elect(1);
    for (const std::uint64_t id : {1, 2, 3})
      servers.announce(id, node::Announcement{base::kLevelNewest, false, ""});
    servers.run(1s);
    change({lock::Allow{"root", "*", {Right::administer}}, lock::Allow{"ci", "a/*", {Right::lock}}});
  }
  lock::Reply ask(const lock::Identity& by, lock::Request request) {
    return servers.ask(1, std::move(request), lock::Consistency::linearizable, by);
  }
  void change(std::vector<lock::PolicyChange> changes) {
    ASSERT_TRUE(is<lock::PolicyChanged>(ask(root, lock::Admin(lock::ChangePolicy{std::move(changes), {}}))));
  }
  Ticket submit(const lock::Identity& by, lock::Query query) {
    const auto ticket = servers.submit(1, std::move(query), lock::Consistency::linearizable, by);
    servers.settle();
    return ticket;
  }
};

TEST_F(AccessTest, QueriesNeedTheRightToSeeTheName) {
  const std::vector<lock::Query> about_b = {
      lock::GetStatus{"b"}, lock::WaitStatus{"b", {}}, lock::CheckHold{"b", {}}, lock::GetAudit{"b"},
      lock::Watch{"b", {}}, lock::Watch{"b/", {}},     lock::Watch{"", {}},      lock::GetAudit{""}};
  for (const auto& query : about_b) EXPECT_TRUE(is<lock::Refused>(ask(ci, query))) << query.index();
  EXPECT_TRUE(is<lock::NameView>(ask(ci, lock::Query(lock::GetStatus{"a/x"}))));
  EXPECT_TRUE(is<lock::Reset>(ask(ci, lock::Query(lock::Watch{"a/", {}}))));
  EXPECT_TRUE(is<lock::AuditTrail>(ask(root, lock::Query(lock::GetAudit{""}))));
  EXPECT_TRUE(is<lock::Health>(ask(anonymous, lock::Query(lock::GetHealth{}))));
}

TEST_F(AccessTest, OnlyTheHoldersAccountMayListTheEntriesOfAHold) {
  const auto opened = ask(ci, lock::Command(lock::OpenSession{lock::Millis(10'000), "ci", {}, {}, {}}));
  lock::Acquire acquire;
  acquire.locks = {{"a/x"}};
  const auto session = base::get<lock::SessionOpened>(opened).session;
  const auto granted = ask(ci, lock::Command(lock::Sequenced{session, lock::Sequence(1), {}, acquire}));
  const lock::Query query = lock::GetEntries{"a/x", base::get<lock::Granted>(granted).token};
  EXPECT_TRUE(is<lock::NotHeld>(ask(root, query)));
  EXPECT_TRUE(is<lock::NotHeld>(ask(anonymous, query)));
  EXPECT_TRUE(is<lock::EntryList>(ask(ci, query)));
}

TEST_F(AccessTest, TheIdentityInACommandIsIgnored) {
  const lock::OpenSession open{lock::Millis(10'000), "eve", {}, {}, {}, root};
  EXPECT_TRUE(is<lock::Refused>(ask(anonymous, lock::Command(open))));
  const lock::ChangePolicy change{{lock::Allow{"eve", "*", {Right::administer}}}, root};
  EXPECT_TRUE(is<lock::Refused>(ask(ci, lock::Admin(change))));
}

TEST_F(AccessTest, OperatorsAdministerTheClusterAndItsServersMayJoinIt) {
  const lock::Admin remove = lock::ChangeMembers{{}, {base::NodeId(3)}, {}};
  const lock::Admin join =
      lock::AddMember{.address = "host4:1", .incarnation = 11, .newest = base::kLevelNewest};
  for (const auto& request :
       {remove, join, lock::Admin(lock::TransferLeadership{}), lock::Admin(lock::TakeSnapshot{})})
    EXPECT_TRUE(is<lock::Refused>(ask(ci, request))) << request.index();
  EXPECT_TRUE(is<lock::Members>(ask(ci, lock::Admin(lock::GetMembers{}))));
  EXPECT_TRUE(is<lock::Refused>(ask(anonymous, lock::Admin(lock::GetMembers{}))));
  EXPECT_TRUE(is<lock::MemberAdded>(ask({"host4", {}, true}, join)));
  EXPECT_TRUE(is<lock::MembersChanged>(ask(root, remove)));
}

TEST_F(AccessTest, AClientThatCouldAuthenticateAndDoesNotIsServedByRulesAlone) {
  lock::Identity stranger;
  stranger.is_unauthenticated = true;
  const lock::Request status = lock::Query(lock::GetStatus{"public"});
  EXPECT_TRUE(is<lock::Refused>(ask(stranger, status)));
  change({lock::Allow{"*", "public", {Right::see}}});
  EXPECT_TRUE(is<lock::NameView>(ask(stranger, status)));
  change({lock::Disallow{"*", "public", {Right::see}}, lock::Disallow{"ci", "a/*", {Right::lock}},
          lock::Disallow{"root", "*", {Right::administer}}});
  EXPECT_TRUE(is<lock::Refused>(ask(stranger, status)));
  EXPECT_TRUE(is<lock::NameView>(ask(anonymous, status)));
  EXPECT_TRUE(is<lock::Health>(ask(stranger, lock::Query(lock::GetHealth{}))));
}

TEST_F(AccessTest, WatchesAndWaitsEndWithTheRightToSee) {
  const auto watch = submit(ci, lock::Watch{"a/", {}}), wait = submit(ci, lock::WaitStatus{"a/x", {}});
  const auto of_root = submit(root, lock::Watch{"a/", {}});
  change({lock::Allow{"other", "a/*", {Right::lock}}});
  ASSERT_EQ(servers.replies(1, watch).size(), 1u);
  change({lock::Disallow{"ci", "a/*", {Right::lock}}});
  EXPECT_TRUE(is<lock::Refused>(servers.replies(1, watch).back()));
  ASSERT_EQ(servers.replies(1, wait).size(), 1u);
  EXPECT_TRUE(is<lock::Refused>(servers.replies(1, wait)[0]));
  EXPECT_EQ(servers.replies(1, of_root).size(), 1u);
  EXPECT_TRUE(is<lock::Refused>(ask(ci, lock::Query(lock::Watch{"a/", {}}))));
}

TEST_F(AccessTest, AWatchEndsWithItsAccessKey) {
  const std::string digest(32, 'k');
  change({lock::AddKey{"ci", digest, lock::Millis(5'000), ""}});
  const auto watch = submit({"", digest}, lock::Watch{"a/", {}});
  ASSERT_TRUE(is<lock::Reset>(servers.replies(1, watch).back()));
  const auto session =
      base::get<lock::SessionOpened>(ask(ci, lock::Command(lock::OpenSession{lock::Millis(60'000), "ci"})))
          .session;
  servers.run(5s);
  ask(ci, acquire(session, 1, "a/x"));
  ASSERT_EQ(servers.replies(1, watch).size(), 2u);
  EXPECT_TRUE(is<lock::Refused>(servers.replies(1, watch).back()));
}

TEST_F(AccessTest, OnlyRequestsForNamesWithAQuotaAreRateLimited) {
  change({lock::SetQuota{"a/*", {.requests = 5}}});
  const auto busy = [&](const std::string& name) {
    return is<lock::Busy>(ask(root, lock::Query(lock::GetStatus{name})));
  };
  int admitted = 0;
  while (admitted < 100 && !busy("a/x")) ++admitted;
  EXPECT_EQ(admitted, 5);
  EXPECT_FALSE(busy("b"));
  // A client without the right uses no quota.
  EXPECT_TRUE(is<lock::Refused>(ask(anonymous, lock::Query(lock::GetStatus{"a/x"}))));
  const auto limited = base::get<lock::Busy>(ask(root, lock::Query(lock::GetStatus{"a/y"})));
  EXPECT_EQ(limited.why, lock::refusal(lock::Code::quota_requests, "a/*", 5));
  servers.run(limited.again);
  EXPECT_FALSE(busy("a/x"));
  EXPECT_TRUE(busy("a/x"));
}

TEST_F(AccessTest, UrgentRequestsHaveTheirOwnAllowance) {
  change({lock::SetQuota{"kv:*", {.requests = 5}}});
  for (const bool is_urgent : {false, true}) {
    const lock::GetKeys read{.range = lock::only("lock"), .is_urgent = is_urgent};
    int admitted = 0;
    while (admitted < 100 && !is<lock::Busy>(ask(root, lock::Query(read)))) ++admitted;
    EXPECT_EQ(admitted, 5);
  }
}

}  // namespace
}  // namespace node_test
