// The check of a scheduled job's periods, on histories that are written by hand.
#include "sim/check/periods.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "sim/check/check_recording.hpp"
#include "tests/sim/check/writer/history_write.hpp"

namespace check {
namespace {

using testing::HasSubstr;

class JobHistory : public testing::Test {
 protected:
  static constexpr std::int64_t kHourMs = 3'600'000;

  // Each request begins a millisecond after the one before, within the hour `now`.
  void add(Op op, std::optional<Ret> ret) {
    const auto start = (now * kHourMs + static_cast<std::int64_t>(history.size())) * 1'000'000;
    history.push_back({history.size() + 1, "job", std::move(op), start, {}, std::move(ret)});
    if (history.back().ret) history.back().end = start + 1;
  }
  void claim(std::int64_t hour, Once::Claim::Kind kind, std::optional<Ret> ret) {
    Once once;
    once.attempts = 2;
    once.period = Once::Period{hour * kHourMs, std::max(now, hour) * kHourMs};
    once.claim = Once::Claim{kind, (hour + 1) * kHourMs, hour * kHourMs};
    add(once, std::move(ret));
  }
  void run(std::int64_t hour, Once::Claim::Kind kind = Once::Claim::Kind::current) {
    claim(hour, kind, check::Run{++token, 1});
    add(OnceFinish{token, 0, "", false}, Finished{"done", token});
  }
  std::string verdict() const {
    const auto found = check_periods(history, "job", 0);
    return found ? found->why : "";
  }

  // Returns what `raftsim check` finds, which does not know the true time.
  std::string verdict_of_file() const {
    const auto report = check_recording({history, Model::lock}).value();
    return report.answer == Answer::pass ? "" : report.lines.front();
  }
  Once& request(std::size_t index) { return *get_if<Once>(&history[index].op); }

  History history;
  std::int64_t now = 1;
  Token token = 0;
};

TEST_F(JobHistory, MayRepeatAPeriodOnlyAsARerun) {
  run(1);
  run(1, Once::Claim::Kind::again);
  EXPECT_EQ(verdict(), "");
  run(1);
  EXPECT_THAT(verdict(), HasSubstr("again after its result"));
}

TEST_F(JobHistory, IsNotExcusedByAnUnansweredCall) {
  run(1);
  claim(1, Once::Claim::Kind::current, std::nullopt);
  claim(2, Once::Claim::Kind::current, std::nullopt);
  EXPECT_EQ(verdict_of_file(), "");
  run(1);
  EXPECT_THAT(verdict_of_file(), HasSubstr("again after its result"));
}

TEST_F(JobHistory, ShowsAResultByItsReplayIfTheFinishIsUnanswered) {
  claim(1, Once::Claim::Kind::current, check::Run{++token, 1});
  add(OnceFinish{token, 0, "", false}, std::nullopt);
  claim(1, Once::Claim::Kind::current, JobOutcome{"done", 0, "", 1, 1, false});
  run(1);
  EXPECT_THAT(verdict_of_file(), HasSubstr("again after its result"));
}

TEST_F(JobHistory, MayRepeatAPeriodThatWasClearedOrMayHaveRunEarly) {
  run(1);
  add(StatusClear{}, Cleared{true});
  run(1);
  run(5);
  now = 5;
  run(5);
  EXPECT_EQ(verdict_of_file(), "");
}

TEST_F(JobHistory, DoesNotTakeACallerThatCatchesUpForASlowClock) {
  now = 4;
  for (const std::int64_t hour : {1, 2}) run(hour, Once::Claim::Kind::catch_up);
  EXPECT_EQ(verdict_of_file(), "");
  run(2, Once::Claim::Kind::catch_up);
  EXPECT_THAT(verdict_of_file(), HasSubstr("again after its result"));
}

TEST_F(JobHistory, ReplaysOnlyTheResultOfARun) {
  run(1);
  claim(1, Once::Claim::Kind::current, JobOutcome{"done", 0, "", 1, 0, false});
  EXPECT_EQ(verdict_of_file(), "");
  claim(1, Once::Claim::Kind::current, JobOutcome{"failed", 3, "", 1, 0, false});
  EXPECT_THAT(verdict_of_file(), HasSubstr("that no run of it had"));
}

TEST_F(JobHistory, JudgesTheClockOfACallerByItsRecordedTime) {
  now = 4;
  for (const std::int64_t hour : {1, 4, 4}) run(hour, Once::Claim::Kind::catch_up);
  // The periods are now a minute long, so that `latest` says nothing about the clock.
  for (const std::size_t index : {0, 2, 4}) {
    auto& once = request(index);
    once.period = Once::Period{once.period->begins / 60, once.period->latest / 60};
    once.claim =
        Once::Claim{once.claim->kind, once.period->begins + 60'000, once.period->begins, once.period->latest};
  }
  EXPECT_THAT(verdict_of_file(), HasSubstr("again after its result"));
}

TEST_F(JobHistory, CountsTheAttemptsOfAPeriod) {
  const auto fail = [&](std::uint64_t attempt, const std::string& state) {
    claim(1, Once::Claim::Kind::current, check::Run{++token, attempt});
    request(history.size() - 1).replay = false;
    add(OnceFinish{token, 1, "", false}, Finished{state, token});
    auto found = verdict();
    if (!found.empty()) history.resize(history.size() - 2);
    return found;
  };
  EXPECT_THAT(fail(1, "done"), HasSubstr("its run is done"));
  EXPECT_EQ(fail(1, "pending"), "");
  EXPECT_THAT(fail(1, "pending"), HasSubstr("repeated an attempt"));
  EXPECT_THAT(fail(2, "pending"), HasSubstr("its run is pending"));
  EXPECT_THAT(fail(3, "failed"), HasSubstr("more attempts"));
  EXPECT_EQ(fail(2, "failed"), "");
}

TEST_F(JobHistory, IsNotExcusedByARefusedClear) {
  run(1);
  add(StatusClear{99}, RevisionDiffers{1});
  run(1);
  EXPECT_THAT(verdict(), HasSubstr("again after its result"));
}

TEST_F(JobHistory, ReplaysOnlyTheNewestResult) {
  add(Acquire{}, Granted{++token});
  add(Release{token}, std::nullopt);
  run(1);
  claim(1, Once::Claim::Kind::again, check::Run{++token, 1});
  add(OnceFinish{token, 3, "", false}, Finished{"failed", 0});
  for (const std::string state : {"failed", "done", "lost"}) {
    claim(1, Once::Claim::Kind::current, JobOutcome{state, state == "failed" ? 3 : 0, "", 1, 0, false});
    EXPECT_EQ(verdict().empty(), state == "failed") << state;
    history.pop_back();
  }
}

TEST_F(JobHistory, IsSavedWithResultsThatHaveNoRecord) {
  claim(1, Once::Claim::Kind::again, check::Run{++token, 1});
  add(OnceFinish{token, 0, "", false}, Finished{"done", 0});
  claim(1, Once::Claim::Kind::current, JobOutcome{"done", 0, "", 1, 0, false});
  request(2).claim->called_at = kHourMs;
  const auto read = parse_binary(to_binary(history), "h.bin");
  ASSERT_TRUE(read.ok()) << read.error();
  EXPECT_EQ(read.value(), history);
}

TEST_F(JobHistory, ReplaysAResultOnlyForTheSameInput) {
  run(1);
  claim(1, Once::Claim::Kind::current, JobOutcome{"done", 0, "", 1, 1, false});
  for (const bool has_claims : {true, false}) {
    if (!has_claims) request(0).claim = request(2).claim = std::nullopt;
    request(0).input = request(2).input = "a";
    EXPECT_EQ(verdict_of_file(), "");
    request(2).input = "b";
    EXPECT_NE(verdict_of_file(), "");
  }
}

TEST_F(JobHistory, KeepsItsInputThroughARerun) {
  run(1);
  run(1, Once::Claim::Kind::again);
  claim(1, Once::Claim::Kind::current, JobOutcome{"done", 0, "", 1, token, false});
  request(0).input = request(4).input = "a";
  EXPECT_EQ(verdict_of_file(), "");
  request(4).input = "b";
  EXPECT_THAT(verdict_of_file(), HasSubstr("another input"));
}

TEST_F(JobHistory, TakesTheInputOfARerunThatHasOne) {
  run(1);
  run(1, Once::Claim::Kind::again);
  claim(1, Once::Claim::Kind::current, JobOutcome{"done", 0, "", 1, token, false});
  request(0).input = "a";
  request(2).input = request(4).input = "b";
  EXPECT_EQ(verdict_of_file(), "");
  request(4).input = "a";
  EXPECT_THAT(verdict_of_file(), HasSubstr("another input"));
}

TEST_F(JobHistory, DoesNotTakeARerunForASlowClock) {
  now = 5;
  run(5);
  run(1, Once::Claim::Kind::again);
  history.back().ret = Finished{"done", 0};
  run(5);
  EXPECT_THAT(verdict_of_file(), HasSubstr("again after its result"));
}

TEST_F(JobHistory, MustRunAPeriodThatRanFarTooEarly) {
  run(5);
  now = 5;
  claim(5, Once::Claim::Kind::current, JobOutcome{"done", 0, "", 1, 1, false});
  EXPECT_THAT(verdict(), HasSubstr("nobody has run in time"));
  history.pop_back();
  run(5);
  EXPECT_EQ(verdict(), "");
}

TEST_F(JobHistory, MayPassAPeriodOnlyIfItsAttemptsMayBeUsedUp) {
  run(1);
  now = 3;
  claim(2, Once::Claim::Kind::catch_up, check::Run{++token, 1});
  const History with_one_attempt = history;
  run(3, Once::Claim::Kind::catch_up);
  EXPECT_THAT(verdict(), HasSubstr("has no result"));
  history = with_one_attempt;
  claim(2, Once::Claim::Kind::catch_up, std::nullopt);
  run(3, Once::Claim::Kind::catch_up);
  EXPECT_EQ(verdict(), "");
}

}  // namespace
}  // namespace check
