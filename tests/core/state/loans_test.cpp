// Tests that a member of a pool or a slot of a semaphore is lent to one nested caller at a time.
#include "world.hpp"

namespace lock {
namespace {

class Loans : public testing::Test {
 protected:
  static Acquire members(std::uint32_t count = 1) {
    auto request = wait_for("rigs");
    request.any = count;
    request.members = MemberChoice{};
    return request;
  }
  static Acquire slot(std::uint32_t limit) { return acquire({{"x", Counted{limit}}}); }
  void add_members(std::vector<std::string> names) {
    world.ask(world.open(), ChangePool{"rigs", PoolAction::add, std::move(names)});
  }
  SessionId under(SessionId parent) { return world.open(Millis(10'000), "child", parent); }
  Granted take(SessionId session, const Acquire& request) {
    return base::get<Granted>(world.ask(session, request));
  }

  World world;
  SessionId outer = world.open(), first = under(outer), second = under(outer);
};

TEST_F(Loans, GiveASecondCallerAnotherMember) {
  add_members({"rig1", "rig2", "rig3"});
  const auto token = take(outer, members()).token;
  EXPECT_EQ(take(first, members()).token, token);
  const auto other = take(second, members());
  EXPECT_THAT(other.names, testing::ElementsAre("rig2"));
  EXPECT_EQ(take(under(first), members()).token, token);
  EXPECT_EQ(take(under(second), members()).token, other.token);
}

TEST_F(Loans, DivideTheMembersOfOneHold) {
  add_members({"rig1", "rig2", "rig3"});
  take(outer, members(2));
  EXPECT_THAT(take(first, members()).names, testing::ElementsAre("rig1"));
  EXPECT_THAT(take(second, members()).names, testing::ElementsAre("rig2"));
}

TEST_F(Loans, GiveASecondCallerAnotherSlot) {
  take(outer, slot(2));
  EXPECT_EQ(take(first, slot(2)).slots.at("x"), 0u);
  EXPECT_EQ(take(second, slot(2)).slots.at("x"), 1u);
}

TEST_F(Loans, PassToAWaitingSiblingAheadOfOtherClients) {
  add_members({"rig1"});
  for (const Acquire& request : {members(), slot(1), acquire({{"a"}, {"y", Counted{1}}})}) {
    const auto parent = world.open(), one = under(parent), two = under(parent), unrelated = world.open();
    const auto token = take(parent, request).token;
    take(one, request);
    ASSERT_THAT(world.ask(unrelated, request), is<Queued>());
    ASSERT_THAT(world.ask(two, request), is<Queued>());
    world.apply(CloseSession{one});
    EXPECT_EQ(base::get<Granted>(world.late(two, Sequence(1)).value()).token, token);
    EXPECT_FALSE(world.has(unrelated));
  }
}

TEST_F(Loans, ThatCannotBeReturnedAreADeadlock) {
  take(outer, slot(1));
  take(first, slot(1));
  world.take(second, "y");
  ASSERT_THAT(world.ask(first, wait_for("y")), is<Queued>());
  EXPECT_THAT(world.ask(second, slot(1)), is<Deadlock>());
}

TEST_F(Loans, OfADetachedHoldGoToOneCallerWithItsToken) {
  auto request = slot(3);
  request.detached = Millis(5'000);
  const auto token = take(outer, request).token;
  const auto borrow = [&] {
    const auto opened = world.apply(OpenSession{.ttl = Millis(1'000), .who = "job", .shown = {token}});
    return base::get<Granted>(world.ask_as(base::get<SessionOpened>(opened).session, 1, request)).token;
  };
  EXPECT_EQ(borrow(), token);
  EXPECT_NE(borrow(), token);
}

TEST_F(Loans, DoNotHideTheMemberThatAnOwnerHas) {
  add_members({"rig1", "rig2", "rig3"});
  take(outer, members());
  take(first, members());
  auto request = members();
  request.detached = Millis(5'000);
  request.terms.owner = base::Bytes("a");
  const auto token = take(second, request).token;
  EXPECT_EQ(take(under(outer), request).token, token);
}

TEST_F(Loans, DoNotLimitAnOrdinaryLockOrLevelFive) {
  const auto token = world.take(outer, "y");
  EXPECT_EQ(world.take(first, "y"), token);
  EXPECT_EQ(world.take(second, "y"), token);
  World old({}, base::kLevelFifth);
  const auto parent = old.open();
  old.ask(parent, slot(2));
  for (int child = 0; child < 2; ++child) old.ask(old.open(Millis(1'000), "child", parent), slot(2));
  EXPECT_EQ(old.holder("x")->entries, 3u);
}

}  // namespace
}  // namespace lock
