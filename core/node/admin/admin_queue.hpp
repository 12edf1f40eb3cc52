// Serves the requests of operators. A request that cannot start yet, because another change is in progress or
// the leader is new, stays in the queue. Every step compares it with the current state again, so a retry of a
// request that has succeeded succeeds too.
#pragma once

#include <concepts>
#include <deque>
#include <functional>
#include <optional>
#include <vector>

#include "core/node/admin/levels.hpp"
#include "core/node/admin/membership.hpp"
#include "core/node/disk/snapshotter.hpp"
#include "core/node/step/context.hpp"
#include "core/node/writes/proposals.hpp"

namespace node {

class AdminQueue {
 public:
  using MetricSource = std::function<std::vector<lock::Metric>()>;

  AdminQueue(Context& context, Proposals& proposals, const Levels& levels, const Membership& membership,
             const Snapshotter& snapshotter)
      : context_(context),
        proposals_(proposals),
        levels_(levels),
        membership_(membership),
        snapshotter_(snapshotter) {}

  // Returns the reply to a request that is not queued, so that only permitted ones can fill the queue.
  std::optional<lock::Reply> add(Ticket ticket, const lock::Identity& by, const lock::Admin& request);
  // Forgets the request without a reply. Returns false if the ticket is not here.
  bool remove(Ticket ticket);
  void serve(const MetricSource& metrics);
  bool empty() const { return queue_.empty(); }

  bool wants_snapshot() const;
  void on_snapshot_saved();

  // Returns the members on which replicas may be placed. It leaves out those that are about to be removed,
  // and learners unless the map sets a number of replicas. Requires that this server leads the first group.
  std::vector<Candidate> candidates(Instant now) const;
  // Returns true if a removal waits only for groups to leave a server.
  bool is_draining() const;

 private:
  struct Pending {
    Ticket ticket;
    lock::Identity by;
    lock::Admin request;
    Instant arrived;
    bool is_started = false;
    std::optional<raft::Change> draining = {};  // The change waits only for groups to leave a server.
    bool is_proposed = false;                   // The request has become a command, and Proposals will reply.
  };
  // Nullopt means that there is no reply yet.
  using Outcome = std::optional<lock::Reply>;

  Outcome find_obstacle(const Pending& pending);
  Outcome advance(Pending& pending, const MetricSource& metrics);
  std::optional<lock::Refused> check_rights(const Pending& pending) const;
  Outcome handle(Pending& pending, const lock::AddMember& request);
  Outcome handle(Pending& pending, const lock::ChangeMembers& request);
  Outcome handle(Pending& pending, const lock::TransferLeadership& request);
  Outcome handle(Pending& pending, const lock::TakeSnapshot& request);
  Outcome handle(Pending& pending, const lock::GetMembers& request);
  Outcome handle(Pending& pending, const lock::RaiseLevel& request);
  Outcome handle(Pending& pending, const lock::AddGroup& request);
  Outcome handle(Pending& pending, const lock::ChangeMap& request);
  Outcome handle(Pending& pending, const lock::MoveNames& request);
  Outcome handle(Pending& pending, const std::convertible_to<lock::Command> auto& request) {
    return propose(pending, request);
  }
  Outcome propose(Pending& pending, lock::Command command);
  Outcome add_member(Pending& pending, const lock::AddMember& request, const raft::Member* replaced);
  // Waits for a temporary obstacle until `timeout` has passed, or forever if that is 0.
  Outcome start_change(Pending& pending, const raft::Change& change, lock::Millis timeout);
  std::optional<lock::Refused> check_drained(const std::vector<NodeId>& leaving) const;
  bool can_place() const { return context_.is_current() && context_.has_stable_members(); }

  Context& context_;
  Proposals& proposals_;
  const Levels& levels_;
  const Membership& membership_;
  const Snapshotter& snapshotter_;
  std::deque<Pending> queue_;
};

}  // namespace node
