// When a job is late, overlong or failed.
#include "core/api/job_health.hpp"

#include <gtest/gtest.h>

namespace lock {
namespace {

using namespace std::chrono_literals;

std::int64_t at(std::int64_t day, Millis time = 0ms) {
  return (std::chrono::days(day) + time).count();
}

// A daily job that has begun at these times of the days from 1 on.
Job job_with_starts(const std::vector<Millis>& starts) {
  Job job;
  std::int64_t day = 0;
  for (const Millis start : starts) {
    ++day;
    job.period = {at(day), at(day + 1), 0, "0 0 * * *, UTC"};
    job.runs.push_back({at(day), at(day + 1), at(day, start), 8min, "done", 0});
  }
  job.result = job.runs.back();
  return job;
}

TEST(JobHealth, CountsLatenessFromThePeriodForAJobThatStartsWithIt) {
  const Job job = job_with_starts({1s, 2s, 1s});
  EXPECT_STREQ(health_of(job, at(4, 5min)).name(), "ok");
  EXPECT_EQ(health_of(job, at(4, 6min)).late, 6min);
}

TEST(JobHealth, IsNotPostponedByTheRunOfAFastClock) {
  Job job = job_with_starts({1s, 1s});
  job.period = {at(400), at(401), 0, job.period.schedule};
  job.periods = {0, {{at(2), at(3), 0, 1, PeriodState::done}, {at(400), at(401), 0, 1, PeriodState::done}}};
  EXPECT_EQ(health_of(job, at(3, 1h)).late, 1h);
}

TEST(JobHealth, CountsLatenessFromTheUsualTimeOfTheRuns) {
  const Job job = job_with_starts({3h, 3h, 20h, 3h});
  EXPECT_EQ(health_of(job, at(5, 3h + 5min)).late, std::nullopt);
  EXPECT_EQ(health_of(job, at(5, 4h)).late, 1h);
}

TEST(JobHealth, IgnoresAFirstRunByHandOnceTheJobHasRunOnTime) {
  EXPECT_EQ(health_of(job_with_starts({16h, 1s}), at(3, 1h)).late, 1h);
}

TEST(JobHealth, IgnoresTheTimesOfRunsThatCaughtUp) {
  EXPECT_EQ(health_of(job_with_starts({72h, 48h, 24h, 0h}), at(5, 1h)).late, 1h);
}

TEST(JobHealth, ExcusesAtMostTheDelayThatItsScheduleAllows) {
  Job job = job_with_starts({20h});
  EXPECT_EQ(health_of(job, at(2, 20h)).late, std::nullopt);
  job.period.schedule = "15 3 * * *, UTC";
  EXPECT_EQ(health_of(job, at(2, 65min)).late, std::nullopt);
  EXPECT_EQ(health_of(job, at(2, 66min)).late, 6min);
  job.options = JobOptions{.delay_max = 10h};
  EXPECT_EQ(health_of(job, at(2, 11h)).late, 1h);
}

TEST(JobHealth, UsesOnlyTheGraceIfThereIsOne) {
  Job job = job_with_starts({3h});
  job.options = JobOptions{.grace = 1h};
  EXPECT_EQ(health_of(job, at(2, 1h)).late, std::nullopt);
  EXPECT_EQ(health_of(job, at(2, 61min)).late, 61min);
}

TEST(JobHealth, IsNotLateBeforeTheFirstPeriodAfterAPause) {
  Job job = job_with_starts({0h});
  job.pause = JobPause{at(5, 12h)};
  job.resumes = at(6);
  EXPECT_TRUE(health_of(job, at(5)).is_paused);
  EXPECT_TRUE(health_of(job, at(5)).is_ok());
  EXPECT_FALSE(health_of(job, at(5, 13h)).is_paused);
  EXPECT_TRUE(health_of(job, at(5, 13h)).is_ok());
  EXPECT_EQ(health_of(job, at(6, 1h)).late, 1h);
}

TEST(JobHealth, FindsARunOverlongByItsPeriodItsHistoryOrItsMaximum) {
  const auto is_overlong = [](Job job, Millis duration) {
    job.runs.push_back({at(2), at(3), at(2), duration, "running"});
    return health_of(job, at(2, duration)).is_overlong;
  };
  Job job = job_with_starts({0h});
  EXPECT_FALSE(is_overlong(job, 16min));
  EXPECT_TRUE(is_overlong(job, 17min));
  job.runs.clear();
  EXPECT_FALSE(is_overlong(job, 24h));
  EXPECT_TRUE(is_overlong(job, 25h));
  job.options = JobOptions{.max_hold = 30h};
  EXPECT_FALSE(is_overlong(job, 25h));
}

}  // namespace
}  // namespace lock
