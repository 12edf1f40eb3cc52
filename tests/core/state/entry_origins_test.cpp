// Tests what a hold records about the origins of its entries, and the requests that rely on that.
#include "world.hpp"

namespace lock {
namespace {

class EntryOrigins : public testing::Test {
 protected:
  Reply enter(const std::string& origin, std::optional<Millis> max_hold = {}) {
    auto request = detached("x", Millis(30'000));
    request.origin = origin;
    request.max_hold = max_hold;
    return world.ask(child, request);
  }
  EntryList list() { return world.machine.entries({"x", token}, {}, world.now).value(); }
  DetachedEntry latest() {
    const auto entry = list().entries.back();
    return {entry.session, entry.acquire};
  }
  Release release_latest(EndedEntry record) {
    return {.name = "x", .token = token, .entry = latest(), .record = std::move(record)};
  }

  World world;
  SessionId parent = world.open(Millis(60'000), "parent");
  SessionId child = world.open(Millis(20'000), "child", parent);
  SessionId releaser = world.open(Millis(60'000), "releaser", parent);
  SessionId other = world.open(Millis(60'000), "other");
  Token token = world.take(parent, "x");
};

TEST_F(EntryOrigins, AreListedInTheOrderOfTheGrants) {
  enter("a");
  const std::vector<ListedEntry> expected{{parent, Sequence(1)}, {child, Sequence(1), true, false, "a"}};
  EXPECT_EQ(list().entries, expected);
  EXPECT_FALSE(world.machine.entries({"y", token}, {}, world.now));
  ASSERT_THAT(world.ask(other, Break{"x", token, "a test"}), is<Broken>());
  EXPECT_EQ(list().entries, expected);
}

TEST_F(EntryOrigins, AreKeptWhileARequestWaits) {
  auto request = detached("x", Millis(30'000));
  request.origin = "a";
  request.wait = true;
  ASSERT_THAT(world.ask(other, request), is<Queued>());
  world.ask(parent, Release{"x", token});
  token = world.holder("x")->token;
  EXPECT_EQ(list().entries.at(0).origin, "a");
}

TEST_F(EntryOrigins, AreRememberedWithTheWayInWhichTheEntryHasEnded) {
  enter("expires", Millis(1'000));
  world.pass(Millis(1'000));
  enter("unnamed");
  world.ask(other, Release{"x", token});
  enter("named");
  world.ask(other, Release{"x", token, latest()});
  enter("recorded");
  world.ask(other, release_latest({"owner", EntryEnd::released}));
  enter("");
  world.ask(other, Release{"x", token});
  const std::vector<EndedEntry> expected{{"expires", EntryEnd::lapsed},
                                         {"unnamed", EntryEnd::exchanged},
                                         {"named", EntryEnd::lapsed},
                                         {"owner", EntryEnd::released}};
  EXPECT_EQ(list().ended, expected);
}

TEST_F(EntryOrigins, AreRememberedByABrokenHold) {
  enter("expires", Millis(1'000));
  world.pass(Millis(1'000));
  enter("unnamed");
  ASSERT_THAT(world.ask(other, Break{"x", token, "a test"}), is<Broken>());
  world.ask(other, Release{"x", token});
  const std::vector<EndedEntry> expected{{"expires", EntryEnd::lapsed}, {"unnamed", EntryEnd::exchanged}};
  EXPECT_EQ(list().ended, expected);
  EXPECT_THAT(world.ask(releaser, Release{.name = "x", .token = token, .refuses_nested = true}),
              is<Refused>());
}

TEST_F(EntryOrigins, AreLimitedInSizeAndNumber) {
  const std::string too_long(kOriginBytesMax + 1, 'o');
  EXPECT_EQ(enter(too_long), Reply(refusal(Code::origin_too_long, kOriginBytesMax)));
  for (std::size_t i = 0; i <= EndedEntry::kPerHoldMax; ++i) {
    // A session keeps only a limited number of replies.
    child = world.open(Millis(20'000), "child", parent);
    other = world.open(Millis(20'000), "other");
    ASSERT_THAT(enter(too_long.substr(1)), is<Granted>());
    EXPECT_THAT(world.ask(other, release_latest({too_long})), is<Refused>());
    ASSERT_THAT(world.ask(other, release_latest({std::to_string(i)})), is<Released>());
  }
  EXPECT_EQ(list().ended.size(), EndedEntry::kPerHoldMax);
  EXPECT_EQ(list().ended.front().origin, "1");
}

TEST(EndedEntries, OfEitherKindKeepHalfOfTheList) {
  for (const auto& [old, recent] : {std::pair(EntryEnd::exchanged, EntryEnd::released),
                                    std::pair(EntryEnd::released, EntryEnd::exchanged)}) {
    std::vector<EndedEntry> ended;
    for (const auto how : {old, recent}) {
      for (int i = 0; i < 100; ++i) remember(ended, {std::to_string(i), how});
    }
    EXPECT_EQ(ended.size(), EndedEntry::kPerHoldMax);
    EXPECT_GE(std::ranges::count(ended, old, &EndedEntry::how), 31);
    EXPECT_EQ(ended.back(), (EndedEntry{"99", recent}));
  }
}

TEST_F(EntryOrigins, MakeARequestThatRefusesNestedHoldsFail) {
  const Release release{.name = "x", .token = token, .refuses_nested = true};
  const Downgrade downgrade{.name = "x", .token = token, .refuses_nested = true};
  const Reply refused = refusal(Code::entry_not_named, "x");
  EXPECT_THAT(world.ask(releaser, downgrade), is<Downgraded>());
  auto request = detached("x", Millis(30'000));
  request.locks.front().mode = Shared{};
  request.origin = "a";
  ASSERT_THAT(world.ask(child, request), is<Granted>());
  EXPECT_EQ(world.ask(releaser, downgrade), refused);
  EXPECT_EQ(world.ask(releaser, release), refused);
  world.ask(other, Release{"x", token});
  EXPECT_EQ(world.ask(releaser, release), refused);
}

TEST_F(EntryOrigins, OnlyADescendantMayNameTheEntryOfASession) {
  const auto outer = latest();
  enter("a");
  EXPECT_THAT(world.ask(other, Release{"x", token, outer}), is<NotHeld>());
  EXPECT_THAT(world.ask(releaser, Renew{"x", token, Millis(30'000), outer}), is<NotHeld>());
  EXPECT_THAT(world.ask(releaser, Release{"x", token, outer}), is<Released>());
  EXPECT_EQ(list().entries.at(0).origin, "a");
}

}  // namespace
}  // namespace lock
