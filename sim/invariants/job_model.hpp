// An independent model of scheduled jobs and their histories, across all Raft groups.
#pragma once

#include <vector>

#include "sim/invariants/job_rules.hpp"
#include "sim/invariants/moving_rows.hpp"

namespace check {

class JobModel {
 public:
  // Takes the jobs of a group from its state.
  void adopt(const lock::Machine& machine);
  // Returns one sentence if the transition or the state after it is wrong.
  std::optional<std::string> follow(const Transition& step, Reached& reached);

 private:
  using Wrong = std::optional<std::string>;
  struct Run {
    lock::Token token;
    std::int64_t period = 0;  // its beginning
    std::uint32_t attempt = 1;
    std::string state = "running";
    std::optional<std::int64_t> code = {};
    bool operator==(const Run&) const = default;
  };
  struct Job {
    std::int64_t period = 0;
    std::vector<Run> runs = {};
    std::optional<Run> result = {};
    std::optional<lock::JobPause> pause = {};
  };

  static Job summarize(const lock::Job& job);
  static void append(Job& job, Run run, const Transition& step, Reached& reached);
  static void finish(Job& job, std::optional<std::int64_t> code);
  Wrong follow_request(const Transition& step, Reached& reached);
  Wrong follow_pause(const Transition& step);
  Wrong follow_start(const lock::LockGranted& grant, const Transition& step, Reached& reached);
  void follow_end(const lock::HoldEnded& end, const Transition& step, Reached& reached);

  MovingRows<Job> jobs_;
  JobRules rules_;
};

}  // namespace check
