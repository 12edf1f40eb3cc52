// Tests grants that end with their session unless the client confirms them.
#include "core/state/snapshot/image.hpp"
#include "tests/core/state/world.hpp"

namespace lock {
namespace {

using namespace std::chrono_literals;

Acquire provisional(const std::string& name, Provisional when = Provisional::always) {
  auto request = detached(name, 1h);
  request.wait = true;
  request.provisional = when;
  return request;
}

Granted grant_of(World& world, SessionId session, const Acquire& request) {
  return base::get<Granted>(world.ask(session, request));
}

TEST(ProvisionalGrants, EndWhenTheirSessionExpires) {
  World world;
  const auto holder = world.open(1h), dead = world.open(10s), next = world.open(1h);
  const auto token = world.take(holder, "a");
  EXPECT_THAT(world.ask(dead, provisional("a")), is<Queued>());
  EXPECT_THAT(world.ask(next, wait_for("a")), is<Queued>());
  EXPECT_THAT(world.ask(holder, Release{"a", token}), is<Released>());
  EXPECT_TRUE(world.has(dead));
  world.pass(10s);
  EXPECT_TRUE(world.has(next));
}

TEST(ProvisionalGrants, AreConfirmedInABackupButNotInASnapshot) {
  for (const bool is_backup : {false, true}) {
    World world;
    grant_of(world, world.open(10s), provisional("a"));
    const auto image = is_backup ? Image::of_backup(world.machine) : Image(world.machine);
    ImageReader reader{Limits{}};
    ASSERT_TRUE(reader.feed(image.piece({}, 1u << 20).bytes).ok());
    world.machine = reader.finish().value();
    world.pass(10s);
    EXPECT_EQ(world.machine.holds().size(), is_backup ? 1u : 0u);
  }
}

TEST(ProvisionalGrants, EndWithALeaseThatIsShorterThanTheSession) {
  World world;
  auto request = provisional("a");
  request.detached = 1s;
  EXPECT_TRUE(grant_of(world, world.open(10s), request).is_provisional);
  world.pass(1s);
  EXPECT_FALSE(world.holder("a"));
}

TEST(ProvisionalGrants, AreConfirmedByClosingTheSession) {
  World world;
  const auto session = world.open(10s);
  EXPECT_TRUE(grant_of(world, session, provisional("a")).is_provisional);
  EXPECT_EQ(world.apply(CloseSession{session}), Reply(SessionClosed{world.last(session)}));
  world.pass(59min);
  EXPECT_TRUE(world.holder("a"));
}

TEST(ProvisionalGrants, AreConfirmedOnlyByARenewalThatNamesThem) {
  World world;
  const auto session = world.open(10s), other = world.open(1h);
  const auto a = grant_of(world, session, provisional("a")).token;
  const auto b = grant_of(world, session, provisional("b")).token;
  EXPECT_THAT(world.ask(other, Renew{"a", a, 1h}), is<Renewed>());
  EXPECT_THAT(world.ask(other, Renew{"a", a, 1h, DetachedEntry{session, Sequence(2)}}), is<NotHeld>());
  EXPECT_THAT(world.ask(other, Renew{"b", b, 1h, DetachedEntry{session, Sequence(2)}}), is<Renewed>());
  world.pass(10s);
  EXPECT_FALSE(world.holder("a"));
  EXPECT_TRUE(world.holder("b"));
}

TEST(ProvisionalGrants, OfAReacquisitionEndWithoutTheOuterHold) {
  World world;
  const auto outer = world.open(1h), inner = world.open(10s, "inner", outer);
  world.take(outer, "a");
  EXPECT_EQ(grant_of(world, inner, provisional("a")).entries, 2u);
  world.pass(10s);
  EXPECT_EQ(world.holder("a").value().entries, 1u);
  EXPECT_FALSE(world.holder("a").value().detached);
}

TEST(ProvisionalGrants, AreOnlyThoseThatWereRequested) {
  World world;
  const auto session = world.open(10s);
  EXPECT_FALSE(grant_of(world, session, detached("old", 1h)).is_provisional);
  EXPECT_FALSE(grant_of(world, session, provisional("free", Provisional::after_wait)).is_provisional);
  world.pass(10s);
  EXPECT_TRUE(world.holder("old") && world.holder("free"));
}

TEST(ProvisionalGrants, DoNotExistBeforeLevel4) {
  World world({}, base::kLevelThird);
  EXPECT_FALSE(grant_of(world, world.open(10s), provisional("a")).is_provisional);
  world.pass(10s);
  EXPECT_TRUE(world.holder("a"));
}

}  // namespace
}  // namespace lock
