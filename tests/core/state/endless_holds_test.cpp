// Tests detached entries without expiry.
#include "core/state/snapshot/image.hpp"
#include "world.hpp"

namespace lock {
namespace {

class EndlessHolds : public testing::Test {
 protected:
  static constexpr Millis kYear = std::chrono::days(365);

  static Acquire owned_by(const std::string& owner, const std::string& name, Millis ttl = kNoExpiry) {
    auto request = detached(name, ttl);
    request.terms.owner = base::Bytes(owner);
    request.wait = true;
    return request;
  }
  Reply ask(const Operation& operation) { return world.ask(world.open(), operation); }
  Token take(const Acquire& request) { return base::get<Granted>(ask(request)).token; }
  Reply release(const std::string& owner) {
    return ask(release_of_owner("x", world.machine.entries({"x", {}, owner}, {}, world.now).value()));
  }
  void join_with_lease(Token token, Millis ttl) {
    const OpenSession open{.ttl = Millis(1'000), .who = "step", .shown = {token}};
    const auto session = base::get<SessionOpened>(world.apply(open)).session;
    const auto granted = base::get<Granted>(world.ask_as(session, 1, detached("x", ttl)));
    ASSERT_EQ(granted.token, token);
    ASSERT_EQ(granted.lease.end, world.now + ttl);
  }

  World world;
};

TEST_F(EndlessHolds, LastUntilTheyAreReleased) {
  const auto token = take(owned_by("a", "x"));
  world.pass(60 * kYear);
  ASSERT_TRUE(world.holder("x"));
  EXPECT_TRUE(is_endless(world.holder("x")->left));
  EXPECT_THAT(ask(Renew{"x", token, Millis(1'000)}), is<Renewed>());
  EXPECT_EQ(take(owned_by("a", "x", Millis(1'000))), token);
  world.pass(kYear);
  EXPECT_THAT(release("a"), is<Released>());
  EXPECT_FALSE(world.holder("x"));
}

TEST_F(EndlessHolds, GetTheLongestLeaseThatAnOperatorHasSet) {
  world.apply(Configure{{{"ttl_max", 120'000}}});
  const auto token = take(owned_by("a", "x"));
  EXPECT_EQ(world.holder("x")->left, Millis(120'000));
  world.pass(Millis(100'000));
  ask(Renew{"x", token, kNoExpiry});
  EXPECT_EQ(world.holder("x")->left, Millis(120'000));
  world.pass(Millis(120'000));
  EXPECT_FALSE(world.holder("x"));
}

TEST_F(EndlessHolds, GetARaisedLimitOnlyBelowLevelSeven) {
  for (const base::Level level : {base::kLevelSixth, base::kLevelSeventh}) {
    World its({}, level);
    its.apply(Configure{{{"ttl_max", 7 * 86'400'000}}});
    ASSERT_THAT(its.ask(its.open(), owned_by("a", "x")), is<Granted>());
    EXPECT_EQ(is_endless(its.holder("x")->left), level == base::kLevelSeventh);
  }
}

TEST_F(EndlessHolds, AreRefusedBelowLevelSix) {
  World old({}, base::kLevelFifth);
  EXPECT_THAT(old.ask(old.open(), owned_by("a", "x")), refused_because("the lease must be between"));
}

TEST_F(EndlessHolds, ReplaceTheLeaseOfTheSameOwner) {
  const auto token = take(owned_by("a", "x", Millis(1'000)));
  EXPECT_EQ(take(owned_by("a", "x")), token);
  world.pass(kYear);
  EXPECT_TRUE(world.holder("x"));
}

TEST_F(EndlessHolds, EndWithTheirSessionUntilTheyAreConfirmed) {
  auto request = owned_by("a", "x");
  request.provisional = Provisional::always;
  take(request);
  world.pass(Millis(10'000));
  EXPECT_FALSE(world.holder("x"));
}

TEST_F(EndlessHolds, LeaveTheLeaseOfAnotherEntryAsItIs) {
  const auto token = take(owned_by("a", "x"));
  join_with_lease(token, Millis(5'000));
  world.pass(Millis(5'000));
  EXPECT_EQ(world.holder("x")->entries, 1u);
  join_with_lease(token, Millis(5'000));
  EXPECT_EQ(base::get<Renewed>(ask(Renew{"x", token, Millis(6'000)})).lease.end, world.now + Millis(6'000));
  release("a");
  world.pass(Millis(6'000));
  EXPECT_FALSE(world.holder("x"));
}

TEST_F(EndlessHolds, BlockTheNameAfterABreakUntilTheOwnerReleasesAndOtherLeasesEnd) {
  const auto token = take(owned_by("a", "x"));
  join_with_lease(token, Millis(5'000));
  EXPECT_TRUE(is_endless(base::get<Broken>(ask(Break{"x", token, "stuck"})).blocked_for));
  EXPECT_THAT(release("a"), is<Released>());
  EXPECT_EQ(world.machine.view("x", world.now).blocked_for, Millis(5'000));
  world.pass(Millis(5'000));
  const auto next = take(owned_by("b", "x"));
  ask(Break{"x", next, "stuck"});
  world.pass(kYear);
  EXPECT_THAT(ask(try_for("x")), is<Held>());
  ask(Break{"x", next, "dead", true});
  EXPECT_THAT(ask(try_for("x")), is<Granted>());
}

TEST_F(EndlessHolds, SurviveASnapshotAndABackupWithTheirWaitersAndBlocks) {
  take(owned_by("a", "x"));
  ask(owned_by("b", "x"));
  ask(Break{"y", take(owned_by("a", "y")), "stuck"});
  for (const Image& image : {Image(world.machine), Image::of_backup(world.machine)}) {
    ImageReader reader(Limits{});
    ASSERT_TRUE(reader.feed(image.piece("", 1u << 20).bytes).ok());
    const auto restored = reader.finish();
    ASSERT_TRUE(restored.ok()) << restored.error();
    restored.value().check();
    for (const char* name : {"x", "y"})
      EXPECT_EQ(restored.value().view(name, world.now), world.machine.view(name, world.now));
  }
}

TEST_F(EndlessHolds, OfTwoOwnersInOppositeOrdersAreADeadlock) {
  take(owned_by("a", "x"));
  take(owned_by("b", "y"));
  ASSERT_THAT(ask(owned_by("a", "y")), is<Queued>());
  EXPECT_THAT(ask(owned_by("c", "x")), is<Queued>());
  EXPECT_THAT(ask(owned_by("b", "x")), is<Deadlock>());
}

}  // namespace
}  // namespace lock
