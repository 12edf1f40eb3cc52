// Counts the jobs of command lines that succeed twice, or not in time.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/engine/figures.hpp"

namespace sim {

class JobTally {
 public:
  // A name, and the start of a period or the time of a crontab line in milliseconds since 1970.
  using Job = std::pair<std::string, std::int64_t>;
  struct Run {
    Job job;
    Time due;
    bool may_repeat = false;  // A second success is intended.
  };

  void expect(const Job& job, Moment due) { expected_.try_emplace(job, due); }
  void on_success(const Run& run, Time started, Moment ended);
  // The `undecided` jobs may still run.
  void add_figures(Measured& measured, const std::set<Job>& undecided) const;

 private:
  std::map<Job, Moment> expected_;
  std::set<Job> done_, done_in_time_;
  std::vector<Moment> doubled_;
};

}  // namespace sim
