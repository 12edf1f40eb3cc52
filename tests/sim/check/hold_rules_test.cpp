// Each rule of who may hold a name together, enter it again, and keep it: a history that keeps it, and one
// that breaks it.
#include <gtest/gtest.h>

#include "sim/check/check_file.hpp"
#include "tests/sim/check/story.hpp"

namespace check {
namespace {

Acquire shared() {
  Acquire acquire;
  acquire.mode = Mode::shared;
  return acquire;
}
Acquire counted(std::uint64_t limit) {
  Acquire acquire;
  acquire.mode = Mode::counted;
  acquire.limit = limit;
  return acquire;
}

TEST(HoldRules, ReadersHoldTogetherAndKeepWritersOut) {
  EXPECT_TRUE(Story().then(shared(), Granted{1}).then(shared(), Granted{2}).is_linearizable());
  EXPECT_FALSE(Story().then(shared(), Granted{1}).then(Acquire{}, Granted{2}).is_linearizable());
  EXPECT_FALSE(Story().then(Acquire{}, Granted{1}).then(shared(), Granted{2}).is_linearizable());
}

TEST(HoldRules, ASemaphoreHasSoManyHoldersAndNoMore) {
  Story two;
  two.then(counted(2), Granted{1}).then(counted(2), Granted{2});
  EXPECT_TRUE(two.is_linearizable());
  EXPECT_FALSE(two.then(counted(2), Granted{3}).is_linearizable());
  auto not_full = counted(2);
  not_full.wait = false;
  EXPECT_FALSE(Story().then(counted(2), Granted{1}).then(not_full, NotGranted{}).is_linearizable());
}

TEST(HoldRules, AReentryHasTheTokenOfItsHoldAndTheHoldEndsWithItsLastEntry) {
  Story twice;
  twice.by(1).then(Acquire{}, Granted{1}).then(Acquire{}, Granted{1, 2}).then(Leave{1}, Stood{true});
  EXPECT_TRUE(Story(twice).then(Leave{1}, Stood{true}).then(Acquire{}, Granted{2}).is_linearizable());
  EXPECT_FALSE(Story(twice).then(Acquire{}, Granted{2}).is_linearizable());
  EXPECT_FALSE(Story().then(Acquire{}, Granted{1}).then(Acquire{}, Granted{2, 2}).is_linearizable());
}

TEST(HoldRules, ADowngradeLetsReadersIn) {
  EXPECT_TRUE(Story()
                  .then(Acquire{}, Granted{1})
                  .then(Downgrade{1}, Stood{true})
                  .then(shared(), Granted{2})
                  .is_linearizable());
}

TEST(HoldRules, ABrokenHoldKeepsItsNameUntilItsClientStopsBelievingOrConfirms) {
  Story broken;
  broken.then(Acquire{}, Granted{1}).then(Break{1, false}, Stood{true});
  EXPECT_FALSE(Story(broken).then(Acquire{}, Granted{2}).is_linearizable());
  EXPECT_TRUE(Story(broken).then(Release{1}, Stood{true}).then(Acquire{}, Granted{2}).is_linearizable());
  EXPECT_TRUE(Story(broken).unknown(Expire{1}).then(Acquire{}, Granted{2}).is_linearizable());
  EXPECT_TRUE(Story()
                  .then(Acquire{}, Granted{1})
                  .then(Break{1, true}, Stood{true})
                  .then(Acquire{}, Granted{2})
                  .is_linearizable());
}

// Also where its client has another one, from another session, and believes in the hold until that would end.
TEST(HoldRules, ADetachedEntryEndsWithItsOwnLease) {
  constexpr std::int64_t kMillisecond = 1'000'000;
  Acquire longer, shorter;
  longer.detached_ms = 900;
  shorter.detached_ms = 300;
  const auto is_right = [&](std::int64_t next) {
    const History history = {
        {9, "k", Acquire{}, 0, 5, Granted{1}, {}, {}, Asker{9, {}, {}, 2}},
        {1, "k", longer, 10, 15, Granted{1, 2}, {}, {}, Asker{1, {9}, {}, 2}},
        {1, "k", shorter, 20, 25, Granted{1, 3}, {}, {}, Asker{3, {9}, {}, 2}},
        {9, "k", Leave{1}, 30, 35, Stood{true}, {}, {}, Asker{9, {}, {}, 2}},
        {2, "k", Release{1}, 40, 45, Stood{true}, {}, {}, Asker{2, {}, {}, 2}},
        {1, "k", Expire{1}, 900 * kMillisecond, std::nullopt, std::nullopt},
        {3, "k", Acquire{}, next, next + 5, Granted{2}},
    };
    return base::holds_alternative<Linearizable>(check(history, Model::lock));
  };
  EXPECT_FALSE(is_right(200 * kMillisecond));
  EXPECT_TRUE(is_right(301 * kMillisecond));
}

TEST(HoldRules, AHoldStandsForWhoeverStillBelievesInItThoughOthersWhoEnteredItDoNot) {
  Operation first{1, "k", Acquire{}, 0, 5, Granted{1}};
  first.asker = Asker{1, {}, {}, 2};
  Operation again{2, "k", Acquire{}, 10, 15, Granted{1, 2}};
  again.asker = Asker{2, {1}, {}, 2};
  const Operation lapse{2, "k", Expire{1}, 20, std::nullopt, std::nullopt};
  const auto is_right = [&](std::int64_t next, Op back) {
    const Operation other{3, "k", Acquire{}, next, next + 5, Granted{2}};
    const Operation given_back{1, "k", std::move(back), 40, 45, Stood{next > 40}};
    const History history{first, again, lapse, other, given_back};
    return base::holds_alternative<Linearizable>(check(history, Model::lock));
  };
  EXPECT_FALSE(is_right(30, Leave{1}));
  EXPECT_FALSE(is_right(30, Release{1}));
  EXPECT_TRUE(is_right(50, Leave{1}));
  EXPECT_TRUE(is_right(50, Release{1}));
}

TEST(HoldRules, AHoldStandsForWhoeverEnteredItAgainWhateverItGaveBackBefore) {
  Operation first{1, "k", Acquire{}, 0, 5, Granted{1}};
  first.asker = Asker{1, {}, {}, 2};
  Operation again{2, "k", Acquire{}, 20, 25, Granted{1, 2}};
  again.asker = Asker{2, {1}, {}, 2};
  const Operation left{2, "k", Leave{1}, 40, 45, Stood{true}};
  Operation once_more{2, "k", Acquire{}, 90, 95, Granted{1, 2}};
  once_more.asker = again.asker;
  const Operation lapse{1, "k", Expire{1}, 100, std::nullopt, std::nullopt};
  const auto is_right = [&](std::int64_t next) {
    const Operation other{3, "k", Acquire{}, next, next + 5, Granted{2}};
    const Operation given_back{2, "k", Leave{1}, 260, 265, Stood{next > 260}};
    const History history{first, again, left, once_more, lapse, other, given_back};
    return base::holds_alternative<Linearizable>(check(history, Model::lock));
  };
  EXPECT_FALSE(is_right(150));
  EXPECT_TRUE(is_right(270));
}

TEST(HoldRules, AnEntryThatNobodyWasToldOfMayEndAtAnyTime) {
  const Story entered =
      Story().by(Asker{1}).then(Acquire{}, Granted{1}).unknown(Acquire{}).then(Acquire{}, Granted{1, 3});
  EXPECT_TRUE(Story(entered)
                  .then(Leave{1}, Stood{true})
                  .then(Leave{1}, Stood{true})
                  .then(Acquire{}, Granted{2})
                  .is_linearizable());
  EXPECT_FALSE(Story(entered).then(Leave{1}, Stood{true}).then(Acquire{}, Granted{2}).is_linearizable());
  EXPECT_TRUE(Story(entered).then(Acquire{}, Granted{1, 3}).is_linearizable());
  EXPECT_FALSE(Story(entered).then(Acquire{}, Granted{1, 2}).is_linearizable());
}

TEST(HoldRules, NobodyGetsTheNameWithinTheLockDelay) {
  Acquire delayed;
  delayed.lock_delay_ms = 10;
  constexpr std::int64_t ms = 1'000'000;
  const auto story = [&](std::int64_t at) {
    return Story()
        .then(delayed, Granted{1})
        .unknown(Expire{1})
        .at(at, at + 10, Acquire{}, Granted{2})
        .is_linearizable();
  };
  EXPECT_FALSE(story(9 * ms));
  EXPECT_TRUE(story(11 * ms));
}

Acquire tried(Acquire acquire) {
  acquire.wait = false;
  return acquire;
}

TEST(HoldRules, OnlyWhoHoldsItWhoRunsUnderHimAndWhoShowsADetachedOneEntersAgain) {
  Acquire detached;
  detached.detached_ms = 1000;
  const auto enters = [](Acquire first, Asker other) {
    return Story()
        .by(Asker{1})
        .then(std::move(first), Granted{1})
        .by(std::move(other))
        .then(Acquire{}, Granted{1, 2})
        .is_linearizable();
  };
  EXPECT_TRUE(enters({}, Asker{1}));
  EXPECT_TRUE(enters({}, Asker{2, {1}}));
  EXPECT_FALSE(enters({}, Asker{2}));
  EXPECT_FALSE(enters({}, Asker{2, {3}, {1}}));
  EXPECT_TRUE(enters(detached, Asker{2, {3}, {1}}));
  EXPECT_FALSE(enters(detached, Asker{2, {3}, {7}}));
}

TEST(HoldRules, SiblingsAreOneOwnerAtTheFirstLevelOnly) {
  const auto enters = [](std::uint64_t level) {
    return Story()
        .by(Asker{2, {1}, {}, level})
        .then(Acquire{}, Granted{1})
        .by(Asker{3, {1}, {}, level})
        .then(Acquire{}, Granted{1, 2})
        .is_linearizable();
  };
  EXPECT_TRUE(enters(1));
  EXPECT_FALSE(enters(2));
}

TEST(HoldRules, WithoutSessionsAClientIsOneAndGoesOnUnderAnotherNumberAfterAnUnknownOutcome) {
  const auto story = [](bool silent) {
    Story told;
    told.by(1).then(Acquire{}, Granted{1});
    if (silent) told.unknown(StatusClear{});
    return told.by(2).then(Acquire{}, Granted{1, 2}).is_linearizable();
  };
  EXPECT_FALSE(story(false));
  EXPECT_TRUE(story(true));
}

TEST(HoldRules, AReleaseGivesBackWhatIsTheCallersAndNoMore) {
  Story both;
  both.by(Asker{1}).then(Acquire{}, Granted{1}).by(Asker{2, {1}}).then(Acquire{}, Granted{1, 2});
  EXPECT_FALSE(Story(both).then(Release{1}, Stood{true}).then(CheckHold{1}, Stood{false}).is_linearizable());
  EXPECT_FALSE(Story(both).by(Asker{3}).then(Release{1}, Stood{true}).is_linearizable());
  EXPECT_TRUE(Story(both)
                  .then(Release{1}, Stood{true})
                  .then(Release{1}, Stood{true})
                  .then(CheckHold{1}, Stood{false})
                  .is_linearizable())
      << "without an entry of its own it gives back that of whom it runs under";
}

TEST(HoldRules, ARefusalNeedsWhoIsInTheWay) {
  const auto held = [](Acquire by, Acquire asked) {
    return Story()
        .then(std::move(by), Granted{1})
        .then(tried(std::move(asked)), NotGranted{})
        .is_linearizable();
  };
  EXPECT_TRUE(held({}, {}));
  EXPECT_TRUE(held(shared(), {}));
  EXPECT_FALSE(held(shared(), shared()));
  EXPECT_FALSE(held(counted(3), counted(3)));
  EXPECT_TRUE(held(counted(1), counted(1)));
  EXPECT_FALSE(Story().by(1).then(Acquire{}, Granted{1}).then(tried({}), NotGranted{}).is_linearizable())
      << "he has it himself";
}

TEST(HoldRules, WhoStandsInLineKeepsTheNextOneOutWhileHeStands) {
  const Operation reader{1, "k", shared(), 0, 5, Granted{1}};
  const Operation writer{2, "k", Acquire{}, 10, 50, NotGranted{}};
  const auto is_right = [&](std::int64_t at, Mode mode) {
    Operation next{3, "k", tried(shared()), at, at + 5, NotGranted{}};
    Operation waits = writer;
    get_if<Acquire>(&waits.op)->mode = mode;
    return base::holds_alternative<Linearizable>(check({reader, waits, next}, Model::lock));
  };
  EXPECT_TRUE(is_right(20, Mode::exclusive));
  EXPECT_FALSE(is_right(20, Mode::shared));
  EXPECT_FALSE(is_right(60, Mode::exclusive));
}

TEST(HoldRules, AFreeNameIsRefusedOnlyBesideWhoWaitsForAnotherNameToo) {
  const auto is_right = [](std::optional<std::uint64_t> group, std::int64_t at) {
    Operation several{1, "k", Acquire{}, 10, 50, NotGranted{}};
    several.group = group;
    const Operation next{2, "k", tried({}), at, at + 5, NotGranted{}};
    return base::holds_alternative<Linearizable>(check({several, next}, Model::lock));
  };
  EXPECT_TRUE(is_right(1, 20));
  EXPECT_FALSE(is_right(1, 60));
  EXPECT_FALSE(is_right({}, 20));
}

TEST(HoldRules, AFreeNameIsRefusedBesideWhoStandsBehindOneWhoWaitsForAnotherName) {
  const auto is_right = [](std::optional<std::uint64_t> group) {
    Operation several{1, "k", shared(), 10, 50, NotGranted{}};
    several.group = group;
    const Operation writer{2, "k", Acquire{}, 12, 50, NotGranted{}};
    const Operation reader{3, "k", tried(shared()), 20, 25, NotGranted{}};
    return base::holds_alternative<Linearizable>(check({several, writer, reader}, Model::lock));
  };
  EXPECT_TRUE(is_right(1));
  EXPECT_FALSE(is_right({}));
}

TEST(HoldRules, ALockDelayBeginsWhenTheHoldEndsNotWhenItMayHave) {
  Acquire delayed;
  delayed.lock_delay_ms = 10;
  constexpr std::int64_t ms = 1'000'000;
  const auto story = [&](bool closed) {
    return Story()
        .by(1)
        .then(delayed, Granted{1})
        .unknown(Expire{1, closed})
        .by(2)
        .at(20 * ms, 20 * ms + 5, CheckHold{1}, Stood{true})
        .at(25 * ms, 25 * ms + 5, Acquire{}, Granted{2})
        .is_linearizable();
  };
  EXPECT_FALSE(story(false));
  EXPECT_TRUE(story(true)) << "with its session, which was closed";
}

TEST(HoldRules, ARequestForSeveralNamesHasOneTokenAndARelease) {
  const Operation a{1, "a", Acquire{}, 0, 5, Granted{1}, 1};
  const Operation b{1, "b", Acquire{}, 0, 5, Granted{1}, 1};
  const Operation release{1, "a", Release{1}, 10, 15, Stood{true}};
  const Operation next{2, "b", Acquire{}, 20, 25, Granted{2}};
  const auto judged = [](const History& history) {
    const auto report = check_history(history, Model::lock);
    return report.ok() && report.value().answer == Answer::pass;
  };
  EXPECT_TRUE(judged({a, b, release, next}));
  EXPECT_FALSE(judged({a, b, next}));
  Operation stranger = b;
  stranger.client = 2;
  EXPECT_FALSE(judged({a, stranger}));
}

TEST(HoldRules, WhatOneEntryOwesBindsWhenTheOthersAreGivenBack) {
  constexpr std::int64_t ms = 1'000'000;
  const auto by = [](std::uint64_t client, const Op& op, std::int64_t start, std::int64_t end,
                     const Ret& ret) {
    Operation operation{client, "k", op, start, end, ret};
    Asker asker{client, {}, {}, 2};
    if (client == 2) asker.under = {1};
    operation.asker = std::move(asker);
    return operation;
  };
  Acquire delayed;
  delayed.lock_delay_ms = 10;
  const auto is_right = [&](std::int64_t granted) {
    const History history{by(1, delayed, 0, 5, Granted{1}),
                          by(2, delayed, 6, 8, Granted{1, 2}),
                          {2, "k", Expire{1}, 20, std::nullopt, std::nullopt},
                          by(2, Leave{1}, 30, 32, Stood{false}),
                          by(1, Release{1}, 40, 42, Stood{true}),
                          by(3, Acquire{}, 43, granted, Granted{2})};
    return base::holds_alternative<Linearizable>(check(history, Model::lock));
  };
  EXPECT_FALSE(is_right(5 * ms));
  EXPECT_TRUE(is_right(11 * ms));
}

// Client 3 believes in its detached entry until the lease is over, since it doesn't know that somebody has
// given it back.
TEST(HoldRules, AnEntryMayEndByItsOwnMaximumWhileItsClientBelievesInAnother) {
  constexpr std::int64_t ms = 1'000'000;
  const Asker outer{10, {}, {}, 2}, first{31, {10}, {}, 2}, second{32, {10}, {}, 2}, other{90, {}, {}, 2};
  Acquire leased, bounded;
  leased.detached_ms = 600;
  bounded.max_hold_ms = 120;
  const auto ends_after = [&](std::int64_t time) {
    const std::int64_t end = 200 * ms + time;
    return base::holds_alternative<Linearizable>(
        check({{1, "k", Acquire{}, 0, 5, Granted{1}, {}, {}, outer},
               {3, "k", leased, 10 * ms, 11 * ms, Granted{1, 2}, {}, {}, first},
               {9, "k", Release{1}, 20 * ms, 21 * ms, Stood{true}, {}, {}, other},
               {3, "k", bounded, 200 * ms, 201 * ms, Granted{1, 2}, {}, {}, second},
               {1, "k", Leave{1}, 210 * ms, 211 * ms, Stood{true}, {}, {}, outer},
               {3, "k", Leave{1}, end - ms, end, Stood{false}, {}, {}, second},
               {3, "k", Expire{1}, 610 * ms, std::nullopt, std::nullopt}},
              Model::lock));
  };
  EXPECT_TRUE(ends_after(130 * ms));
  EXPECT_FALSE(ends_after(100 * ms));
}

}  // namespace
}  // namespace check
