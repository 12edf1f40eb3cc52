// Every server reports on the groups that it leads. The first group's leader runs the planner, writes each
// decision to the audit trail, and executes it.
#pragma once

#include <map>
#include <memory>

#include "core/host/calls/call_table.hpp"
#include "core/host/placement/planner.hpp"

namespace host {

class PlacementDriver {
 public:
  PlacementDriver(LocalGroups& groups, CallTable& calls, Ports ports);

  base::Status report_frame(NodeId from, const wire::Frame& frame);
  // Call it after the groups have stepped.
  void run(Instant now);
  // Returns base::kNever in a cluster of one group whose policy allows no more.
  Instant wake_at() const;

 private:
  // This exists while this server leads the first group, and for one term.
  struct LeaderState {
    raft::Term term;
    Planner planner;
    struct Waiting {
      Instant reported;
      wire::Waits waits;
    };
    std::map<NodeId, Waiting> waiting = {};
    std::map<std::vector<std::string>, Instant> deadlocks = {};  // with the time when each was first found
    // The last decisions were based on these.
    raft::Index members = {};
    bool drains = false;
  };

  bool is_needed() const;
  void run_soon(Instant now);
  void track_leadership(Instant now);
  void report(Instant now);
  void on_report(Instant now, NodeId from, wire::Report report);
  void execute(const Decision& decision);
  void audit_failed_move(GroupId group, const lock::Refused& why, base::Duration pause);
  void resolve_deadlocks(Instant now);

  LocalGroups& groups_;
  CallTable& calls_;
  Ports ports_;
  Instant next_run_;
  std::shared_ptr<LeaderState> leader_state_;
};

}  // namespace host
