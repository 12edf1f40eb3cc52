// Tests entries that have a named owner.
#include "world.hpp"

namespace lock {
namespace {

class NamedOwners : public testing::Test {
 protected:
  static Acquire owned_by(const std::string& owner, Mode mode = Exclusive{}, Millis ttl = Millis(5'000)) {
    auto request = detached("x", ttl);
    request.locks.front().mode = std::move(mode);
    request.terms.owner = base::Bytes(owner);
    request.wait = true;
    return request;
  }
  Granted take(SessionId session, const Acquire& request) {
    return base::get<Granted>(world.ask(session, request));
  }
  std::optional<EntryList> find(const std::string& owner) {
    return world.machine.entries({"x", {}, owner}, {}, world.now);
  }
  std::vector<std::string> names_of(const std::string& owner, List query = {}) {
    query.owner = owner;
    std::vector<std::string> names;
    for (const auto& row : world.machine.list(query, world.now, {}).names) names.push_back(row.name);
    return names;
  }

  World world;
  SessionId first = world.open(Millis(2'000)), second = world.open(Millis(60'000)),
            third = world.open(Millis(60'000));
};

TEST_F(NamedOwners, GetTheSameGrantAgainWithALongerLeaseAndNoFurtherEntry) {
  for (const Mode& mode : std::vector<Mode>{Exclusive{}, Shared{}, Counted{2}}) {
    const auto token = take(first, owned_by("a", mode)).token;
    const auto again = take(second, owned_by("a", mode, Millis(9'000)));
    EXPECT_EQ(again.token, token);
    EXPECT_EQ(again.existing, (DetachedEntry{first, world.last(first)}));
    EXPECT_EQ(world.holder("x")->entries, 1u);
    EXPECT_EQ(world.holder("x")->left, Millis(9'000));
    EXPECT_EQ(world.holder("x")->owner, "a");
    ASSERT_THAT(world.ask(third, release_of_owner("x", find("a").value())), is<Released>());
    EXPECT_FALSE(world.holder("x"));
  }
}

TEST_F(NamedOwners, CannotAddANameToTheirEntryInAnEnclosingHold) {
  auto both = owned_by("a"), one = both, outer = both;
  both.locks = outer.locks = {{"x"}, {"y"}};
  outer.terms.owner = {};
  for (const char* name : {"x", "y"}) {
    const auto token = take(second, outer).token;
    one.locks = {{name}};
    ASSERT_EQ(take(second, one).token, token);
    EXPECT_THAT(world.ask(second, both), refused_because("holds some of")) << name;
    EXPECT_EQ(world.holder(name)->entries, 2u);
    ASSERT_THAT(world.ask(second, Release{name, token}), is<Released>());
  }
}

TEST_F(NamedOwners, ExcludeEachOther) {
  take(first, owned_by("a"));
  EXPECT_THAT(world.ask(second, owned_by("b")), is<Queued>());
  EXPECT_FALSE(find("b"));
}

TEST_F(NamedOwners, ThatWaitTwiceShareOneGrant) {
  const auto token = world.take(first, "x");
  const auto between = world.open();
  ASSERT_THAT(world.ask(second, owned_by("a")), is<Queued>());
  ASSERT_THAT(world.ask(between, owned_by("b")), is<Queued>());
  ASSERT_THAT(world.ask(third, owned_by("a")), is<Queued>());
  world.ask(first, Release{"x", token});
  const auto token_of = [&](SessionId id) {
    return base::get<Granted>(world.late(id, Sequence(1)).value()).token;
  };
  EXPECT_EQ(token_of(third), token_of(second));
  EXPECT_EQ(world.holder("x")->entries, 1u);
  EXPECT_FALSE(world.has(between));
}

TEST_F(NamedOwners, KeepAGrantThatTheFirstClientNeverConfirmsOrTriesToUndo) {
  auto request = owned_by("a", Exclusive{}, Millis(30'000));
  request.provisional = Provisional::always;
  const auto token = take(first, request).token;
  EXPECT_FALSE(take(second, request).is_provisional);
  EXPECT_THAT(world.ask(first, Leave{Sequence(1), "x"}), refused_because("belongs to the owner a"));
  EXPECT_THAT(world.ask(third, Release{"x", token, DetachedEntry{first, Sequence(1)}}),
              refused_because("belongs to the owner a"));
  world.pass(Millis(3'000));
  EXPECT_TRUE(world.holder("x"));
}

TEST_F(NamedOwners, LoseAGrantThatNoClientHasConfirmed) {
  auto request = owned_by("a", Exclusive{}, Millis(30'000));
  request.provisional = Provisional::always;
  take(first, request);
  world.pass(Millis(3'000));
  EXPECT_FALSE(world.holder("x"));
}

TEST_F(NamedOwners, ConfirmABreak) {
  const auto token = take(first, owned_by("a")).token;
  ASSERT_THAT(world.ask(second, Break{"x", token, "a test"}), is<Broken>());
  EXPECT_THAT(world.ask(second, owned_by("a")), is<Queued>());
  EXPECT_THAT(world.ask(third, release_of_owner("x", find("a").value())), is<Released>());
  EXPECT_TRUE(world.has(second, Sequence(2)));
}

TEST_F(NamedOwners, ListOnlyTheirOwnNames) {
  using testing::ElementsAre;
  auto several = owned_by("a", Shared{}), other = owned_by("ab");
  several.locks = {{"p/1"}, {"p/2"}, {"x", Shared{}}};
  other.locks = {{"p/3"}};
  take(first, owned_by("b", Shared{}));
  take(second, several);
  take(third, other);
  world.take(third, "p/4");
  EXPECT_THAT(names_of("a"), ElementsAre("p/1", "p/2", "x"));
  EXPECT_THAT(names_of("a", {"p/", ""}), ElementsAre("p/1", "p/2"));
  EXPECT_THAT(names_of("a", {"", "p/1"}), ElementsAre("p/2", "x"));
  EXPECT_THAT(names_of("c"), ElementsAre());
  ASSERT_THAT(world.ask(third, release_of_owner("x", find("a").value())), is<Released>());
  EXPECT_THAT(names_of("a"), ElementsAre());
  EXPECT_THAT(names_of("b"), ElementsAre("x"));
}

TEST_F(NamedOwners, ListABrokenHoldUntilTheyReleaseIt) {
  const auto token = take(first, owned_by("a")).token;
  ASSERT_THAT(world.ask(second, Break{"x", token, "stuck"}), is<Broken>());
  EXPECT_THAT(names_of("a"), testing::ElementsAre("x"));
  ASSERT_THAT(world.ask(third, release_of_owner("x", find("a").value())), is<Released>());
  EXPECT_TRUE(world.machine.state().locks.owned_names().empty());
}

TEST_F(NamedOwners, DoNotListAnEntryThatOnlyWaitsForItsWork) {
  const auto token = take(first, owned_by("a")).token;
  const DetachedEntry entry{first, world.last(first)};
  const Renew renewal{.name = "x", .token = token, .ttl = Millis(5'000), .entry = entry, .is_released = true};
  ASSERT_THAT(world.ask(second, renewal), is<Renewed>());
  EXPECT_THAT(names_of("a"), testing::ElementsAre());
}

TEST_F(NamedOwners, AreRefusedIfTooLongOrWithoutALease) {
  EXPECT_THAT(world.ask(first, owned_by(std::string(kOwnerBytesMax + 1, 'a'))),
              refused_because("an owner has at most"));
  auto attached = owned_by("a");
  attached.detached.reset();
  EXPECT_THAT(world.ask(first, attached), refused_because("an owner has at most"));
  EXPECT_THAT(world.ask(first, owned_by(std::string(kOwnerBytesMax, 'a'))), is<Granted>());
}

}  // namespace
}  // namespace lock
