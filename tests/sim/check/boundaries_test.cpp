// Tests each exception of the lock model, and each check across names, on both sides of its limit. The lines
// with
// + complete a correct history, and the lines with - a wrong one. script.hpp describes the notation.
#include <gtest/gtest.h>
#include <span>

#include "sim/check/check_file.hpp"
#include "sim/check/history/history_file.hpp"
#include "sim/check/search/judge.hpp"
#include "tests/sim/check/script.hpp"

namespace check {
namespace {

struct Boundary {
  const char* name;
  const char* script;
};

void expect_answer(const Boundary& boundary, char variant, Answer expected) {
  SCOPED_TRACE(std::string(boundary.name) + " with " + variant);
  const auto history = parse_json(test::script_to_json(boundary.script, variant), "script");
  ASSERT_TRUE(history.ok()) << history.error();
  const auto report = check_history(history.value(), std::nullopt);
  ASSERT_TRUE(report.ok()) << report.error();
  EXPECT_EQ(report->answer, expected) << report->lines.front();
  EXPECT_EQ(parse_binary(to_binary(history.value()), "binary").value(), history.value());
}

void expect_boundaries(std::span<const Boundary> boundaries) {
  for (const auto& boundary : boundaries) {
    expect_answer(boundary, '+', Answer::pass);
    expect_answer(boundary, '-', Answer::violation);
  }
}

constexpr Boundary kJobs[] = {
    {"AFuturePeriodExcusesNoSkippedRun", R"(
        1 j once 0 1 period=0 latest=10 -> run token=1 attempt=1
        1 j once_finish 2 3 token=1 -> finished state=done revision=2
        9 j once 5 ? period=9000 latest=9010
      + 2 j once 60 61 period=60 latest=70 -> run token=2 attempt=1
      - 2 j once 60 61 period=60 latest=70 -> outcome=done revision=2)"},
    {"AWaiterMissesItsPeriodOnlyIfALaterOneWaitedToo", R"(
        1 j once 0 1 period=0 latest=10 -> run token=1 attempt=1
        1 j once_finish 130 131 token=1 -> finished state=done revision=2
        2 j once 60 132 period=60 latest=70 -> outcome=done revision=2
      + 3 j once 120 140 period=120 latest=130 -> !run
      - 3 j once 120 125 period=120 latest=130 -> !run)"},
    {"TheLaterPeriodMustHaveWaitedBeforeTheRunEnded", R"(
        1 j once 0 1 period=0 latest=10 -> run token=1 attempt=1
        1 j once_finish 130 131 token=1 -> finished state=done revision=2
        2 j once 60 150 period=60 latest=70 -> outcome=done revision=2
      + 3 j once 120 141 period=120 latest=130 -> run token=2 attempt=1
      - 3 j once 140 141 period=120 latest=130 -> run token=2 attempt=1)"},
    {"ALaterPeriodThatDoesNotWaitDisplacesNoWaiter", R"(
        1 j once 0 1 period=0 latest=10 -> run token=1 attempt=1
        1 j once_finish 130 131 token=1 -> finished state=done revision=2
        2 j once 60 132 period=60 latest=70 -> outcome=done revision=2
      + 3 j once 120 ? period=120 latest=130
      - 3 j once 120 ? period=120 latest=130 !wait)"},
    {"OnlyAWaiterMissesItsPeriod", R"(
        1 j once 0 1 period=0 latest=10 -> run token=1 attempt=1
        1 j once_finish 130 131 token=1 -> finished state=done revision=2
        3 j once 120 ? period=120 latest=130
      + 2 j once 129 132 period=60 latest=70 -> outcome=done revision=2
      - 2 j once 129 132 period=60 latest=70 !wait -> outcome=done revision=2)"},
    {"APeriodRunsOnce", R"(
        1 j once 0 1 period=0 latest=10 -> run token=1 attempt=1
        1 j once_finish 2 3 token=1 -> finished state=done revision=2
      + 2 j once 5 6 period=60 latest=70 -> run token=2 attempt=1
      - 2 j once 5 6 period=0 latest=10 -> run token=2 attempt=1)"},
    {"ARecordFromTooFarAheadIsReplaced", R"(
        1 j once 0 1 period=120 latest=130 -> run token=1 attempt=1
        1 j once_finish 2 3 token=1 -> finished state=done revision=2
      + 2 j once 5 6 period=60 latest=120 -> outcome=done revision=2
      - 2 j once 5 6 period=60 latest=119 -> outcome=done revision=2)"},
    {"TheRetentionIsThatOfTheRecord", R"(
        9 j once 0 1 period=0 latest=10 keep_ms=10 -> run token=1 attempt=1
        9 j once_finish 2 3 token=1 -> finished state=done revision=2
      + 1 j once 60 61 period=60 latest=70 keep_ms=10 -> run token=2 attempt=1
      - 1 j once 60 61 period=60 latest=70 -> run token=2 attempt=1
        1 j once_finish 62 63 token=2 -> finished state=done revision=4
        2 j status_get 80 81)"},
    {"TheRetentionCountsFromTheResultAndNotFromTheLease", R"(
        1 j once 0 1 keep_ms=100 -> run token=1 attempt=1
        1 j once_finish 200 201 token=1 -> finished state=done revision=2
        1 j expire 50 ? token=1
      + 2 j once 310 311 keep_ms=100 -> run token=2 attempt=1
      - 2 j once 210 211 keep_ms=100 -> run token=2 attempt=1)"},
    {"AFailedReleaseDoesNotStartTheRetention", R"(
        2 j release 0 1 token=1 -> !released
        1 j once 2 3 keep_ms=100 -> run token=1 attempt=1
        1 j once_finish 200 201 token=1 -> finished state=done revision=2
      + 2 j status_get 310 311
      - 2 j status_get 210 211)"},
    {"AnOldOutcomeIsReplacedOnlyForACallerThatWantsAFreshOne", R"(
        1 j once 0 1 -> run token=1 attempt=1
        1 j once_finish 2 3 token=1 -> finished state=done revision=2
        3 j once 4 5 fresh_ms=100 -> outcome=done revision=2
      + 2 j once 200 201 fresh_ms=100 -> run token=2 attempt=1
      - 2 j once 200 201 -> run token=2 attempt=1)"},
    {"FreshnessCountsFromTheStartOfTheRun", R"(
        1 j once 0 1 -> run token=1 attempt=1
        1 j once_finish 90 91 token=1 -> finished state=done revision=2
      + 2 j once 105 106 fresh_ms=100 -> run token=2 attempt=1
      - 2 j once 95 96 fresh_ms=100 -> run token=2 attempt=1)"},
    {"OnlyLevel1HalvesTheFreshness", R"(
      + 1 j once 0 1 -> run token=1 attempt=1 | level=1
      - 1 j once 0 1 -> run token=1 attempt=1
        1 j once_finish 2 3 token=1 -> finished state=done revision=2
        2 j once 60 61 fresh_ms=100 -> run token=2 attempt=1)"},
    {"AClearAllowsOneMoreRun", R"(
        1 j once 0 1 -> run token=1 attempt=1
        1 j once_finish 2 3 token=1 -> finished state=done revision=2
        2 j status_clear 4 5 -> cleared
        2 j once 6 7 -> run token=2 attempt=1
        2 j once_finish 8 9 token=2 -> finished state=done revision=5
      + 3 j once 10 11 -> outcome=done revision=5
      - 3 j once 10 11 -> run token=3 attempt=1)"},
    {"AClearedOutcomeIsGone", R"(
        1 j once 0 1 -> run token=1 attempt=1
        1 j once_finish 2 3 token=1 -> finished state=done revision=2
      + 2 j status_clear 4 7 -> cleared
      - 2 j status_clear 4 5 -> cleared
        3 j once 6 7 -> outcome=done revision=2)"},
    {"AnUnknownClearNeedsTheRightRevision", R"(
        1 j once 0 1 -> run token=1 attempt=1
        1 j once_finish 2 3 token=1 -> finished state=done revision=2
      + 2 j status_clear 4 ? if_revision=2
      - 2 j status_clear 4 ? if_revision=1
        3 j once 6 7 -> run token=2 attempt=1)"},
    {"ARunningJobCannotBeCleared", R"(
        1 j once 0 1 -> run token=1 attempt=1
      + 1 j expire 2 ? token=1
        2 j status_clear 4 5 -> cleared)"},
    {"AnOutcomeCannotBeOverwritten", R"(
        1 j once 0 1 -> run token=1 attempt=1
        1 j once_finish 2 3 token=1 -> finished state=done revision=2
      + 2 j status_clear 4 5 -> cleared
        2 j status_set 6 7 -> set revision=3)"},
    {"AJobDoesNotReplaceAPlainRecord", R"(
        1 j status_set 0 1 ttl_ms=100 -> set revision=1
      + 2 j once 110 111 -> run token=1 attempt=1
      - 2 j once 90 91 -> run token=1 attempt=1)"},
    {"ARunWaitsForALock", R"(
        1 j acquire 0 1 -> granted token=1
      + 1 j leave 2 3 token=1 -> left
        2 j once 4 5 -> run token=2 attempt=1)"},
    {"ARunIsNotReentrant", R"(
        1 j once 0 1 -> run token=1 attempt=1
      + 2 j acquire 2 3 !wait -> !granted | under=[1]
      - 2 j acquire 2 3 !wait -> granted token=1 entries=2 | under=[1])"},
    {"ABrokenRunBlocksTheNextUntilItsRunnerStops", R"(
        1 j once 0 1 -> run token=1 attempt=1
        2 j break 2 3 token=1 -> broken
      + 1 j once_finish 4 5 token=1 -> !finished stale_token
        3 j once 6 7 -> run token=2 attempt=2)"},
    {"APendingJobDeniesACallerOnlyWhileItIsBlocked", R"(
        1 j once 0 1 -> run token=1 attempt=1
      + 2 j break 2 3 token=1 -> broken
      - 1 j leave 2 3 token=1 -> left
        3 j once 6 7 !wait -> !run)"},
    {"AReleasePassesOverTheCallersPinnedEntry", R"(
        1 j acquire 0 1 -> granted token=1
      + 2 j acquire 2 3 detached_ms=1000 pinned -> granted token=1 entries=2 | under=[1]
      - 2 j acquire 2 3 detached_ms=1000 -> granted token=1 entries=2 | under=[1]
        2 j release 4 5 token=1 -> released | under=[1]
        1 j leave 6 7 token=1 -> !left
        3 j check 8 9 token=1 -> held)"},
    {"AStrangerCannotReleaseARun", R"(
        1 j once 0 1 -> run token=1 attempt=1
      + 2 j release 2 3 token=1 -> released | under=[1]
      - 2 j release 2 3 token=1 -> released)"},
    {"AnotherInputDoesNotGetTheOutcome", R"(
        1 j once 0 1 input=a -> run token=1 attempt=1
        1 j once_finish 2 3 token=1 -> finished state=done revision=2
      + 2 j once 4 5 input=a -> outcome=done revision=2
      - 2 j once 4 5 input=b -> outcome=done revision=2)"},
    {"OnlyLevel1IgnoresAnInputThatTheRecordLacks", R"(
        1 j once 0 1 -> run token=1 attempt=1
        1 j once_finish 2 3 token=1 -> finished state=done revision=2
      + 2 j once 4 5 input=a -> outcome=done revision=2 | level=1
      - 2 j once 4 5 input=a -> outcome=done revision=2)"},
    {"OtherOptionsDoNotContinueAJob", R"(
        1 j once 0 1 -> run token=1 attempt=1
        1 j leave 2 3 token=1 -> left
      + 2 j once 4 5 -> run token=2 attempt=2
      - 2 j once 4 5 attempts=9 -> run token=2 attempt=2)"},
    {"OnlyAWaiterLeavesAPendingRecord", R"(
        1 j acquire 0 1 -> granted token=1
      + 2 j once 2 3 -> !run
      - 2 j once 2 3 !wait -> !run
        3 j status_get 4 5 -> state=pending revision=1 holders=[1])"},
    {"AWaiterThatEndsInADeadlockLeavesAPendingRecord", R"(
        1 j acquire 0 1 -> granted token=1
      + 2 j once 2 3 -> !run deadlock
      - 2 j once 2 3 !wait -> !run deadlock
        3 j status_get 4 5 -> state=pending revision=1 holders=[1])"},
    {"AWaiterCreatesNoRecordAfterItGaveUp", R"(
        1 j acquire 0 1 -> granted token=1
      + 2 j once 2 7 -> !run
      - 2 j once 2 3 -> !run
        3 j status_get 4 5 -> holders=[1]
        3 j status_get 8 9 -> state=pending revision=1 holders=[1])"},
    {"AnOutputIsMissingOnlyIfItWasNeverStored", R"(
        1 j once 0 1 -> run token=1 attempt=1
        1 j once_finish 2 3 token=1 -> finished state=done revision=2
      + 2 j once 4 5 -> outcome=done revision=2 value= cut
      - 2 j once 4 5 -> outcome=done revision=2
        L3 j status_get 6 7 -> state=done code=0 value= revision=2 token=1)"},
    {"AMissingOutputIsMarkedAsTruncated", R"(
        1 j once 0 1 -> run token=1 attempt=1
        1 j once_finish 2 3 token=1 -> finished state=done revision=2
      + 3 j status_get 6 7 -> state=done code=0 value= revision=2 token=1 cut
      - 3 j status_get 6 7 -> state=done code=0 value= revision=2 token=1)"},
    {"AnUnknownCallerUsesOneAttempt", R"(
        9 j once 0 ?
      + 1 j once 2 3 -> run token=5 attempt=2
      - 1 j once 2 3 -> run token=5 attempt=3)"},
};

TEST(Boundaries, AJobRunsExactlyWhenItsRecordDoesNotServeTheCaller) {
  expect_boundaries(kJobs);
}

constexpr Boundary kSeveralNames[] = {
    {"ARequestGetsAllNamesOrNone", R"(
        1 a acquire 0 1 -> granted token=1 | group=1
      + 1 b acquire 0 1 -> granted token=1 | group=1
      - 1 b acquire 0 1 -> !granted | group=1)"},
    {"AllNamesHaveOneToken", R"(
        1 a acquire 0 1 -> granted token=1 | group=1
      + 1 b acquire 0 1 -> granted token=1 | group=1
      - 1 b acquire 0 1 -> granted token=2 | group=1)"},
    {"AllNamesHaveOneEntryCount", R"(
        1 a acquire 0 1 -> granted token=1 | group=1
        1 b acquire 0 1 -> granted token=1 | group=1
        1 a acquire 2 3 -> granted token=1 entries=2 | group=2
      + 1 b acquire 2 3 -> granted token=1 entries=2 | group=2
      - 1 b acquire 2 3 -> granted token=1 entries=3 | group=2)"},
    {"ALeaveHasOneOutcome", R"(
        1 a acquire 0 1 -> granted token=1 | group=1
        1 b acquire 0 1 -> granted token=1 | group=1
        1 a expire 2 ? token=1
        1 a leave 4 5 token=1 -> left | group=2
      + 1 b leave 4 5 token=1 -> left | group=2
      - 1 b leave 4 5 token=1 -> !left | group=2)"},
    {"ADenialNeedsOneNameInUse", R"(
        2 b acquire 0 1 -> granted token=1
      + 2 b leave 4 5 token=1 -> left
      - 2 b leave 2 3 token=1 -> left
        1 a acquire 4 5 !wait -> !granted | group=1
        1 b acquire 4 5 !wait -> !granted | group=1)"},
    {"ReadersDoNotDenyReaders", R"(
      + 2 b acquire 0 1 -> granted token=1
      - 2 b acquire 0 1 mode=shared -> granted token=1
        1 a acquire 4 5 !wait -> !granted | group=1
        1 b acquire 4 5 !wait mode=shared -> !granted | group=1)"},
    {"ASemaphoreDeniesOnlyWhenItIsFull", R"(
        2 b acquire 0 1 mode=counted limit=2 -> granted token=1
      + 3 b acquire 2 3 mode=counted limit=2 -> granted token=2
        1 a acquire 4 5 !wait -> !granted | group=1
        1 b acquire 4 5 !wait mode=counted limit=2 -> !granted | group=1)"},
    {"ADeadlockNeedsAnotherRequest", R"(
      + 1 a acquire 0 1 mode=shared -> granted token=1
      - 1 b acquire 0 1 mode=shared -> granted token=1
        1 a acquire 2 3 -> !granted deadlock)"},
    {"ARequestThatDoesNotWaitClosesACycleOnlyByOvertaking", R"(
        2 b acquire 0 1 -> granted token=1
        1 b acquire 2 20 -> !granted
        2 a acquire 3 20 -> !granted
      + 1 a acquire 4 5 !wait mode=shared queue=priority -> !granted deadlock
      - 1 a acquire 4 5 !wait mode=shared -> !granted deadlock)"},
    {"AnUnknownGrantDoesNotExplainTheTokenOfAnotherName", R"(
        1 a acquire 0 1 -> granted token=1
        9 b acquire 0 ?
      + 2 b check 2 3 token=2 -> held
      - 2 b check 2 3 token=1 -> held)"},
    {"AReplyForAForeignNameSaysNothingAboutTheHold", R"(
        1 a acquire 0 1 -> granted token=1 | group=1
        1 b acquire 0 1 -> granted token=1 | group=1
      + 2 c check 2 3 token=1 -> !held
      - 2 b check 2 3 token=1 -> !held)"},
    {"AnEntryForOneNameKeepsThatName", R"(
        1 a acquire 0 1 -> granted token=1 | group=1
        1 b acquire 0 1 -> granted token=1 | group=1
        2 a acquire 2 3 -> granted token=1 entries=2 | under=[1]
        1 a leave 4 5 token=1 -> left | group=2
        1 b leave 4 5 token=1 -> left | group=2
      + 3 b acquire 6 7 -> granted token=2
      - 3 a acquire 6 7 -> granted token=2)"},
    {"TheEndOfAnEntryForOneNameFreesNoOther", R"(
        1 a acquire 0 1 -> granted token=1 | group=1
        1 b acquire 0 1 -> granted token=1 | group=1
        2 a acquire 2 3 -> granted token=1 entries=2 | under=[1]
        2 a expire 4 ? token=1
      + 1 a release 6 7 token=1 -> released
        3 b acquire 8 9 -> granted token=2)"},
    {"OnlyAnotherEntryKeepsANameAfterItsRelease", R"(
        1 a acquire 0 1 -> granted token=1 | group=1
        1 b acquire 0 1 -> granted token=1 | group=1
      + 2 a acquire 2 ? | under=[1]
      - 2 a acquire 2 ?
        1 a release 4 5 token=1 -> released
        3 b status_get 6 7 -> holders=[1])"},
    {"AnUnknownRequestMayBeBrokenUnderItsOtherName", R"(
        9 a acquire 0 ? | group=1
      + 9 b acquire 0 ? | group=1
        1 a break 2 3 token=1 -> broken
        2 b acquire 4 5 !wait -> !granted)"},
    {"AReleaseEndsAnAncestorsEntryOnlyUnderANameThatTheCallersEntryLacks", R"(
        1 a acquire 0 1 -> granted token=1 | group=1 under=[]
        1 b acquire 0 1 -> granted token=1 | group=1 under=[]
        2 b acquire 2 3 -> granted token=1 entries=2 | under=[1]
      + 2 a release 4 5 token=1 -> released | under=[1]
      - 2 b release 4 5 token=1 -> released | under=[1]
        2 b leave 6 7 token=1 -> left | under=[1])"},
};

TEST(Boundaries, ARequestForSeveralNamesIsAtomic) {
  expect_boundaries(kSeveralNames);
}

constexpr Boundary kPoolsAndSlots[] = {
    {"ABreakExcusesANameOnlyUntilItIsConfirmed", R"(
        2 a acquire 0 1 -> granted token=1
        3 a break 2 3 token=1 -> broken
      - 2 a release 4 5 token=1 -> released
        1 b acquire 100 101 any=1 of=["a","b"] -> granted token=9)"},
    {"ALockDelayExcusesANameOnlyAfterAnUncleanEnd", R"(
        2 a acquire 0 1 lock_delay_ms=500 -> granted token=1
      + 2 a expire 4 ? token=1
      - 2 a leave 4 5 token=1 -> left
        1 b acquire 100 101 any=1 of=["a","b"] -> granted token=9)"},
    {"AJobExcusesANameOnlyWhileItRuns", R"(
        2 a once 0 1 -> run token=1 attempt=1
      - 2 a once_finish 2 3 token=1 -> finished state=done revision=2
        1 b acquire 100 101 any=1 of=["a","b"] -> granted token=9)"},
    {"AReacquiredHoldExcusesANameOnlyUntilItsLastLeave", R"(
        2 a acquire 0 1 -> granted token=1
        2 a acquire 2 3 -> granted token=1 entries=2
        2 a leave 4 5 token=1 -> left
      - 2 a leave 6 7 token=1 -> left
        1 b acquire 100 101 any=1 of=["a","b"] -> granted token=9)"},
    {"AnExpiredHoldExcusesANameOnlyUntilTheNextGrant", R"(
        2 a acquire 0 1 -> granted token=1
        2 a expire 2 ? token=1
      - 3 a acquire 4 5 -> granted token=2
      - 3 a leave 6 7 token=2 -> left
        1 b acquire 100 101 any=1 of=["a","b"] -> granted token=9)"},
    {"AReaderDoesNotPassOverANameThatOnlyReadersHold", R"(
      + 2 a acquire 0 1 -> granted token=1
      - 2 a acquire 0 1 mode=shared -> granted token=1
        1 a acquire 4 5 any=1 of=["a","b"] mode=shared -> !granted
        1 b acquire 4 5 any=1 of=["a","b"] mode=shared -> granted token=2)"},
    {"APoolDeniesOnlyIfTooFewNamesAreFree", R"(
        2 a acquire 0 1 -> granted token=1
      + 3 b acquire 2 3 -> granted token=2
        1 a acquire 4 5 any=2 of=["a","b","c"] !wait -> !granted | group=1
        1 b acquire 4 5 any=2 of=["a","b","c"] !wait -> !granted | group=1
        1 c acquire 4 5 any=2 of=["a","b","c"] !wait -> !granted | group=1)"},
    {"APoolGrantsItsNamesWithOneToken", R"(
        1 a acquire 4 5 any=2 of=["a","b","c"] -> granted token=1 | group=1
      + 1 b acquire 4 5 any=2 of=["a","b","c"] -> granted token=1 | group=1
      - 1 b acquire 4 5 any=2 of=["a","b","c"] -> granted token=2 | group=1)"},
    {"AReacquisitionKeepsItsSlot", R"(
        1 a acquire 0 1 mode=counted limit=2 -> granted token=1 slot=0
      + 1 a acquire 2 3 mode=counted limit=2 -> granted token=1 entries=2 slot=0
      - 1 a acquire 2 3 mode=counted limit=2 -> granted token=1 entries=2 slot=1)"},
    {"TheLeaveOfAnInnerEntryFreesNoSlot", R"(
        1 a acquire 0 1 mode=counted limit=2 -> granted token=1 slot=0
        2 a acquire 2 3 mode=counted limit=2 -> granted token=1 entries=2 slot=0 | under=[1]
        2 a leave 4 5 token=1 -> left
      + 1 a leave 6 7 token=1 -> left
        3 a acquire 8 9 mode=counted limit=2 -> granted token=2 slot=0)"},
    {"AFailedReleaseFreesNoSlot", R"(
        1 a acquire 0 1 mode=counted limit=2 -> granted token=1 slot=0
      + 1 a release 4 5 token=1 -> released
      - 2 b release 4 5 token=1 -> !released
        3 a acquire 8 9 mode=counted limit=2 -> granted token=2 slot=0)"},
};

TEST(Boundaries, PoolsGrantTheFirstFreeNamesAndSlotsHaveOneHolder) {
  expect_boundaries(kPoolsAndSlots);
}

constexpr Boundary kQueues[] = {
    {"ANewestRequestInheritsOnlyAnEarlierPlace", R"(
        1 a acquire 10 50 -> granted token=3 | queued=11
        2 a acquire 20 40 queue=newest -> granted token=2
      + 3 a acquire 5 21 queue=newest -> !granted superseded
      - 3 a acquire 15 21 queue=newest -> !granted superseded
        2 a leave 42 43 token=2 -> left)"},
    {"AQueuedRequestNoLongerBarges", R"(
        1 a acquire 10 50 -> granted token=3 | queued=11
      + 2 a acquire 20 40 queue=barge -> granted token=2
      - 2 a acquire 20 40 queue=barge -> granted token=2 | queued=21
        2 a leave 42 43 token=2 -> left)"},
    {"OnlyAHigherPriorityOvertakes", R"(
        1 a acquire 10 50 -> granted token=3 | queued=11
      + 2 a acquire 20 40 queue=priority level=1 -> granted token=2
      - 2 a acquire 20 40 queue=priority level=0 -> granted token=2
        2 a leave 42 43 token=2 -> left)"},
    {"AHigherPriorityOvertakesEarlierWaiters", R"(
        3 a acquire 0 1 -> granted token=1
        2 a acquire 2 40 -> granted token=2 | queued=3
      + 3 a leave 8 9 token=1 -> left
      - 3 a leave 30 31 token=1 -> left
        1 a acquire 10 50 queue=priority level=5 -> granted token=3 | queued=11
        2 a leave 42 43 token=2 -> left)"},
    {"AJobWaitsItsTurn", R"(
        1 a acquire 10 50 -> granted token=3 | queued=11
      + 2 a once 9 40 -> run token=2 attempt=1
      - 2 a once 20 40 -> run token=2 attempt=1
        2 a leave 42 43 token=2 -> left)"},
    {"AWithdrawnWaiterExcusesOnlyItsOwnPlace", R"(
        4 a acquire 5 ?
      + 1 a acquire 10 50 -> granted token=3
      - 1 a acquire 10 50 -> granted token=3 | queued=11
        2 a acquire 20 40 -> granted token=2
        2 a leave 42 43 token=2 -> left)"},
    {"OnlyANewestRequestIsSuperseded", R"(
      + 1 a acquire 0 9 queue=newest -> !granted superseded
      - 1 a acquire 0 9 -> !granted superseded
        2 a acquire 5 ? queue=newest)"},
    {"APreemptionSupersedesAnyWaiterThatItOverlaps", R"(
        1 a acquire 0 9 -> !granted superseded
      + 2 a acquire 5 ? queue=preempt
      - 2 a acquire 10 ? queue=preempt)"},
    {"OnlyAWaitingRequestSupersedes", R"(
        1 a acquire 0 9 queue=newest -> !granted superseded
      + 2 a acquire 5 ? queue=newest
      - 2 a acquire 5 ? queue=newest !wait)"},
    {"AnUnknownRequestSupersedesOneWaiter", R"(
        9 a acquire 0 ? queue=newest
      + 8 a acquire 0 ? queue=newest
        1 a acquire 1 2 queue=newest -> !granted superseded
        2 a acquire 3 4 queue=newest -> !granted superseded)"},
};

TEST(Boundaries, AWaiterIsOvertakenOrReplacedOnlyForAReason) {
  expect_boundaries(kQueues);
}

constexpr Boundary kExpiry[] = {
    {"ARecordExpiresBeforeOneThatEndsLater", R"(
      + 1 a status_set 0 1 ttl_ms=201 -> set revision=1
      - 1 a status_set 0 1 ttl_ms=200 -> set revision=1
        8 t status_set 10 11 ttl_ms=200 -> set revision=9
        8 t status_get 300 301
        2 a status_get 400 401 -> state=ready revision=1)"},
    {"AClearedRecordSaysNothingAboutTheClock", R"(
        1 a status_set 0 1 ttl_ms=100 -> set revision=1
      + 9 t status_clear 20 ?
        8 t status_set 10 11 ttl_ms=200 -> set revision=9
        8 t status_get 300 301
        2 a status_get 400 401 -> state=ready revision=1)"},
    {"ConsecutiveExpiriesAddUp", R"(
        1 a status_set 0 1 ttl_ms=400 -> set revision=1
        8 t status_set 10 11 ttl_ms=200 -> set revision=9
        8 t status_get 300 301
      + 7 u status_set 290 291 ttl_ms=200 -> set revision=10
      - 7 u status_set 310 311 ttl_ms=200 -> set revision=10
        7 u status_get 600 601
        2 a status_get 700 701 -> state=ready revision=1)"},
    {"AnExpiredLeaseShowsThatTheClockAdvanced", R"(
        1 a status_set 0 1 ttl_ms=100 -> set revision=1
        8 t acquire 10 11 detached_ms=200 -> granted token=1
        8 t expire 209 ? token=1
      + 8 t release 20 ? token=1
        7 t acquire 300 301 -> granted token=2
        2 a status_get 400 401 -> state=ready revision=1)"},
    {"AnExpiredRecordMatchesNoCondition", R"(
        1 a status_set 0 1 ttl_ms=100 -> set revision=1
        8 t status_set 10 11 ttl_ms=200 -> set revision=9
        8 t status_get 300 301
      + 2 a status_set 400 401 if_revision=0 -> set revision=10
      - 2 a status_set 400 401 if_revision=1 -> set revision=10)"},
    {"TheRecordOfAnUnknownWriteExpiresToo", R"(
        1 a status_set 0 ? ttl_ms=100
      - 2 a status_get 2 3 -> state=ready revision=1
        8 t status_set 10 11 ttl_ms=200 -> set revision=9
        8 t status_get 300 301
        2 a status_get 400 401 -> state=ready revision=1)"},
    {"AnOutcomeExpires", R"(
        1 j once 0 1 keep_ms=100 -> run token=1 attempt=1
        1 j once_finish 2 3 token=1 -> finished state=done revision=2
        8 t status_set 10 11 ttl_ms=200 -> set revision=9
        8 t status_get 300 301
      + 2 j once 400 401 keep_ms=100 -> run token=2 attempt=1
      - 2 j once 400 401 keep_ms=100 -> outcome=done revision=2)"},
    {"AStaleOutcomeIsRunAgain", R"(
        1 j once 0 1 -> run token=1 attempt=1
        1 j once_finish 2 3 token=1 -> finished state=done revision=2
        8 t status_set 10 11 ttl_ms=200 -> set revision=9
        8 t status_get 300 301
      + 2 j once 400 401 fresh_ms=200 -> outcome=done revision=2
      - 2 j once 400 401 fresh_ms=199 -> outcome=done revision=2)"},
    {"EachRaftGroupHasItsOwnClock", R"(
      + 1 a status_set 0 1 ttl_ms=100 -> set revision=1 | session=4503599627370497
      - 1 a status_set 0 1 ttl_ms=100 -> set revision=1
        8 t status_set 10 11 ttl_ms=200 -> set revision=9
        8 t status_get 300 301
        2 a status_get 400 401 -> state=ready revision=1)"},
};

TEST(Boundaries, RecordsAndOutcomesExpireWhenTheLogClockHasAdvanced) {
  expect_boundaries(kExpiry);
}

constexpr Boundary kLockctl[] = {
    {"OnlyTheFirstReleaseOmitsAncestors", R"(
      + O1 a acquire 0 1 -> granted token=1
      + O2 a acquire 2 3 -> granted token=1 entries=2
      - L1 a acquire 0 1 -> granted token=1
      - L2 a acquire 2 3 -> granted token=1 entries=2)"},
    {"ANestedRunOfTheFirstReleaseEndsOnlyItsEntry", R"(
        O1 a acquire 0 1 -> granted token=1
        O2 a acquire 2 3 -> granted token=1 entries=2
        O2 a leave 4 5 token=1 -> left
      + O1 a leave 6 7 token=1 -> left
        O3 a acquire 8 9 -> granted token=2)"},
    {"AnExitFindsItsHoldGoneOnlyAfterARelease", R"(
        L1 a acquire 0 1 -> granted token=1
        L1 a expire 2 ? token=1
      + L2 a release 4 5 token=1 -> released | under=[1]
        L3 a acquire 6 7 -> granted token=2
        L1 a leave 8 9 token=1 -> left)"},
    {"AnExitFindsItsHoldGoneAfterItsMaximum", R"(
      + L1 a acquire 0 1 max_hold_ms=3 -> granted token=1
      - L1 a acquire 0 1 -> granted token=1
        L1 a expire 2 ? token=1
        L3 a acquire 6 7 -> granted token=2
        L1 a leave 8 9 token=1 -> left)"},
    {"OnlyLockctlRecordsALeaveOfABrokenHoldAsSuccessful", R"(
      + L1 a acquire 0 1 -> granted token=1
      - 1 a acquire 0 1 -> granted token=1
        2 a break 2 3 token=1 -> broken
      + L1 a leave 8 9 token=1 -> left
      - 1 a leave 8 9 token=1 -> left)"},
};

TEST(Boundaries, WhatLockctlOmitsExcusesNothingElse) {
  expect_boundaries(kLockctl);
}

TEST(Boundaries, AViolationThatAnOldLockctlMayHaveCausedIsAnError) {
  for (const char* script : {"O1 a acquire 0 9 queue=newest -> !granted superseded",
                             R"(L1 j acquire 0 1 -> granted token=1
                                L1 j leave 2 3 token=1 -> left
                                L2 j status_get 4 5 -> state=pending revision=1)",
                             R"(L1 j once 0 1 keep_ms=72000000 -> run token=1 attempt=1
                                L1 j once_finish 60000000 60000001 token=1 -> finished state=done revision=2
                                L2 j once 72000000 72000001 keep_ms=72000000 -> run token=2 attempt=1)"}) {
    const auto history = parse_json(test::script_to_json(script), "script");
    const auto report = check_history(history.value(), std::nullopt);
    ASSERT_FALSE(report.ok()) << script;
    EXPECT_NE(report.error().find("check it with raftsim 0.6.0"), std::string::npos);
  }
  expect_answer({"ItsSuccessorRecordsTheRequest", "L1 a acquire 0 9 queue=newest -> !granted superseded"},
                '+', Answer::violation);
}

constexpr Boundary kHolds[] = {
    {"ABrokenHoldAdmitsReadersOnlyIfItsExclusiveEntryMayHaveExpiredBefore", R"(
        1 a acquire 0 1 -> granted token=1
        2 a acquire 2 3 mode=shared -> granted token=1 entries=2 | under=[1]
      + 1 a expire 4 ? token=1
      - 1 a expire 8 ? token=1
        3 a break 6 7 token=1 -> broken
        4 a acquire 10 11 mode=shared -> granted token=2)"},
    {"OnlyABreakOfLevel1ExcludesReadersAndOutlastsALeave", R"(
        1 a acquire 0 1 mode=shared -> granted token=1
      + O2 a break 2 3 token=1 -> broken
      - 2 a break 2 3 token=1 -> broken
        1 a leave 4 5 token=1 -> !left
        3 a acquire 6 7 mode=shared !wait -> !granted)"},
    {"OnlyTheLeaveOfAnAttachedEntryConfirmsABreak", R"(
      + 1 a acquire 0 1 -> granted token=1
      - 1 a acquire 0 1 detached_ms=1000 -> granted token=1
        2 a break 2 3 token=1 -> broken
        1 a leave 4 5 token=1 -> !left
        3 a acquire 6 7 -> granted token=2)"},
    {"ALeaseExcusesOnlyItsOwnHold", R"(
        1 a acquire 0 1 mode=shared -> granted token=1
        2 a acquire 2 3 mode=shared -> granted token=2
        1 a expire 4 ? token=1
      + 2 a expire 4 ? token=2
        3 a acquire 6 7 -> granted token=3)"},
    {"ATtlExcusesOnlyItsOwnRecord", R"(
        1 a status_set 0 1 ttl_ms=10 -> set revision=1
      - 1 a status_set 2 3 -> set revision=2
        2 a status_get 50 51)"},
    {"AnUnknownClearRemovesOneRecord", R"(
        9 a status_clear 0 ?
      + 8 a status_clear 0 ?
        1 a status_set 2 3 -> set revision=1
        1 a status_get 4 5
        1 a status_set 6 7 -> set revision=2
        1 a status_get 8 9)"},
    {"AnUnknownWriteHasOneRevision", R"(
        9 a status_set 0 ? value=v
      + 8 a status_set 0 ? value=w
        1 a status_set 2 3 if_revision=0 -> !set revision=4
        1 a status_get 4 5 -> state=ready value=v revision=6)"},
    {"OnlyAClosedSessionSkipsTheLockDelay", R"(
        1 a acquire 0 1 lock_delay_ms=100 -> granted token=1
      + 1 a expire 2 ? token=1 closed
      - 1 a expire 2 ? token=1
        2 a acquire 4 5 -> granted token=2)"},
    {"OnlyLevel1LetsAStrangerRelease", R"(
        1 a acquire 0 1 -> granted token=1
      + 2 a release 2 3 token=1 -> released | level=1
      - 2 a release 2 3 token=1 -> released)"},
    {"AStrangerConfirmsOnlyABreakOfLevel1", R"(
        1 a acquire 0 1 -> granted token=1
      + 3 a break 2 3 token=1 -> broken | level=1
      - 3 a break 2 3 token=1 -> broken
        2 a release 4 5 token=1 -> released)"},
    {"OnlyLevel1BlocksReadersAfterTheBreakOfAReader", R"(
        1 a acquire 0 1 mode=shared -> granted token=1
        3 a break 2 3 token=1 -> broken
      + 2 a acquire 4 5 mode=shared !wait -> !granted | level=1
      - 2 a acquire 4 5 mode=shared !wait -> !granted)"},
    {"OnlyLevel1SkipsTheLockDelayAfterABreak", R"(
        1 a acquire 0 1 lock_delay_ms=100 -> granted token=1
      + 3 a break 2 3 token=1 -> broken | level=1
      - 3 a break 2 3 token=1 -> broken
        1 a expire 4 ? token=1
        2 a acquire 6 7 -> granted token=2)"},
    {"AnUnknownReacquisitionKeepsAHoldOnlyForItsOwner", R"(
        1 a acquire 0 1 -> granted token=1
      + 1 a acquire 2 ?
      - 2 a acquire 2 ?
        1 a leave 4 5 token=1 -> left
        3 a check 6 7 token=1 -> held)"},
};

TEST(Boundaries, LeasesUnknownOutcomesAndLevel1ExcuseNothingElse) {
  expect_boundaries(kHolds);
}

TEST(Boundaries, ManyUnknownWritesAndClearsCostFewConfigurations) {
  std::string script;
  for (int i = 0; i < 15; ++i) {
    script += std::to_string(100 + i) + " a status_clear 0 ?\n";
    script += std::to_string(200 + i) + " a status_set 0 ? value=v" + std::to_string(i) + "\n";
  }
  script += R"(1 a status_set 2 3 -> set revision=100
               1 a status_get 4 5
               1 a status_get 6 7 -> state=ready revision=100)";
  const auto history = parse_json(test::script_to_json(script), "script");
  std::vector<Item> items;
  for (const auto& operation : history.value()) items.push_back({&operation});
  EXPECT_TRUE(base::holds_alternative<Unorderable>(judge(items, Model::lock, {20'000}).found));
}

TEST(Boundaries, ABinaryOutputOfAReleasedLockctlEqualsItsTextForm) {
  const auto read = [](const std::string& value) {
    return parse_json(test::script_to_json("L1 j once_finish 0 ? token=1 value=" + value), "script");
  };
  const auto binary = read("\xff\\n");
  ASSERT_TRUE(binary.ok()) << binary.error();
  EXPECT_EQ(binary.value(), read("\\u0000ff0a").value());
  EXPECT_FALSE(parse_json(test::script_to_json("L1 \xff once_finish 0 ? token=1"), "script").ok());
}

}  // namespace
}  // namespace check
