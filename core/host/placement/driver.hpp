// The placement driver. Every server reports on the groups that it leads; the one that leads the first group
// asks its planner, writes what that decides into the audit trail, and carries it out.
#pragma once

#include <map>
#include <memory>

#include "core/host/calls/dispatcher.hpp"
#include "core/host/placement/planner.hpp"

namespace host {

class Driver {
 public:
  Driver(LocalGroups& groups, Dispatcher& dispatcher, Ports ports);

  base::Status report_frame(NodeId from, const wire::Frame& frame);
  // After the groups have run.
  void run(Instant now);
  // base::kNever in a cluster of one group that is to stay one.
  Instant wake_at() const;

 private:
  // While this server leads the first group, in one term.
  struct Office {
    raft::Term term;
    Planner planner = {};
    struct Waiting {
      Instant reported;
      wire::Waits waits;
    };
    std::map<NodeId, Waiting> waiting = {};
    // What the last decisions went by.
    raft::Index members = {};
    bool drains = false;
  };

  bool is_needed() const;
  void hurry(Instant now);
  void follow_leadership(Instant now);
  void report(Instant now);
  void take(Instant now, NodeId from, wire::Report report);
  void carry_out(const Decision& decision);
  void break_circles(Instant now);

  LocalGroups& groups_;
  Dispatcher& dispatcher_;
  Ports ports_;
  Instant due_;
  std::shared_ptr<Office> office_;
};

}  // namespace host
