// The check of a scheduled job's periods, on histories that are written by hand.
#include "sim/check/periods.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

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
