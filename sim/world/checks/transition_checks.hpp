// Replays the committed log of every group, and judges what each command does to the state.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/invariants/moved_locks.hpp"
#include "sim/invariants/repeated_replies.hpp"
#include "sim/invariants/session_ends.hpp"
#include "sim/world/checks/log_replay.hpp"
#include "sim/world/cluster/deployment.hpp"

namespace sim {

class TransitionChecks {
 public:
  explicit TransitionChecks(RunContext& run) : run_(run) {}

  void after_step(const Server& server, const std::vector<host::GroupId>& stepped);
  void on_new_cluster();
  // Returns the newest state of each group that any server has applied.
  std::vector<lock::Machine> newest_states() const;
  // Keeps every state of every group from now on.
  void record_states() { recorded_ = newest_states(); }
  // Ends the recording. Returns no state if one was missed, or if there were too many.
  std::vector<lock::Machine> take_recorded_states();

 private:
  void apply(lock::Machine& machine, const raft::Entry& entry, const lock::Command* command);
  std::optional<std::string> judge_refusal(const check::Transition& step);

  RunContext& run_;
  std::map<host::GroupId, LogReplay> groups_;
  check::MovedLocks moved_;
  check::SessionEnds session_ends_;
  check::RepeatedReplies replies_;
  std::vector<lock::Machine> recorded_;  // empty unless a recording runs
};

}  // namespace sim
