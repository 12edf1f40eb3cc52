#include "sim/client/job_tally.hpp"

namespace sim {

void JobTally::on_success(const Run& run, Time started, Moment ended) {
  // Cron has no finer unit.
  constexpr Duration kEarlinessMax = std::chrono::minutes(1);
  if (!done_.insert(run.job).second && !run.may_repeat) doubled_.push_back(ended);
  if (started + kEarlinessMax < run.due) return expect(run.job, {kNobody, run.due});
  done_in_time_.insert(run.job);
}

void JobTally::add_figures(Measured& measured, const std::set<Job>& undecided) const {
  for (const auto& moment : doubled_) measured.add_count("jobs_doubled", moment);
  if (!expected_.empty()) measured.values.try_emplace("jobs_missed", 0);
  for (const auto& [job, due] : expected_) {
    if (!done_in_time_.contains(job) && !undecided.contains(job)) measured.add_count("jobs_missed", due);
  }
}

}  // namespace sim
