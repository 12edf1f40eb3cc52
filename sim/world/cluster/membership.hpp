// Tracks the committed members of the cluster, the machine of each server, and the disks that were lost.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "core/raft/configuration.hpp"
#include "core/raft/types.hpp"
#include "core/recovery/recovery.hpp"
#include "sim/world/cluster/pauses.hpp"
#include "sim/world/cluster/servers.hpp"

namespace sim {

class Membership {
 public:
  Membership(const Servers& servers, const Pauses& pauses, std::uint32_t machines)
      : servers_(servers), pauses_(pauses), in_logs_(machines) {}

  // The highest index that any server has committed, and the configuration at that index.
  raft::Index committed() const { return committed_; }
  const raft::Configuration& configuration() const { return configuration_; }
  bool is_member(host::NodeId id) const { return configuration_.find(id) != nullptr; }
  // Returns when a forced recovery or a restore first replaced the cluster. Acknowledged writes may have been
  // lost at that time.
  std::optional<Time> recovered_at() const { return recovered_at_; }

  raft::Index commit_next() { return committed_ = committed_.next(); }
  // The servers start from a snapshot at this index.
  void begin_behind(raft::Index index) { committed_ = index; }
  // Returns the previous configuration.
  raft::Configuration commit_configuration(const raft::Configuration& configuration);
  // Records the newest configuration in a server's log, whether it is committed or not.
  void set_logged(Place place, const raft::Configuration& configuration) { in_logs_[place] = configuration; }
  // Returns false if another server of this cluster has had the id.
  bool claim_id(host::NodeId id) { return used_ids_.insert(id).second; }
  void set_unreadable(host::NodeId id) { unreadable_.insert(id); }
  void forget_unreadable(host::NodeId id) { unreadable_.erase(id); }
  // Records what the server's disk holds before it is erased. With `reserve`, the machine stays reserved
  // until the server's removal is committed.
  void lose_disk(const Server& server, bool reserve);
  // Starts again with the only server of a recovered or restored cluster.
  void replace_cluster(Time now, const node::Remains& remains);

  std::vector<Place> voters() const { return places_of(false); }
  std::vector<Place> learners() const { return places_of(true); }
  // Returns the machines that have a server.
  std::vector<Place> inhabited() const;
  // Returns the machines that have no server and are not reserved for a member that lost its disk.
  std::vector<Place> vacant() const;
  // Returns the server on that machine, or the member that lost its disk there, or 0.
  host::NodeId resident(Place place) const;
  bool was_wiped(Place place) const { return wiped_.contains(place); }
  // Returns whether the machine has a server whose disk can still be read.
  bool is_readable(const Server& server) const { return server.id() && !unreadable_.contains(server.id()); }
  // Returns what the server's disk holds, or held when it was lost; null for an unknown id.
  const raft::Recovered* disk_of(host::NodeId id) const;

  // Returns whether the cluster survives if this disk becomes unreadable.
  bool may_rot(Place place) const;
  // Returns whether the cluster survives the permanent loss of this server.
  bool may_be_wiped(Place place) const;
  // The same for all groups but the first.
  bool groups_survive(Place place) const;
  // Returns whether a majority still has readable disks. Without one, stopping is the correct behaviour.
  bool can_decide() const;
  // Returns whether one of the available servers can win an election with only their votes.
  bool can_elect(const std::function<bool(const Server&)>& is_available) const;
  // Returns whether `core` is a quorum even under the uncommitted configurations in its servers' logs.
  bool can_decide_alone(const std::vector<Place>& core) const;
  // A removed server queries the voters that it knows. It cannot learn of its removal if all of them have
  // been removed or lost as well.
  bool may_learn_that_it_left(const Server& server) const;
  // Returns the server with the newest log on a readable disk, or null.
  Server* newest_readable() const;

 private:
  std::vector<Place> places_of(bool learners) const;

  const Servers& servers_;
  const Pauses& pauses_;
  raft::Index committed_;
  raft::Configuration configuration_;
  std::vector<raft::Configuration> in_logs_;  // by place
  std::set<host::NodeId> used_ids_;
  std::map<Place, host::NodeId> wiped_;  // members that have lost their disks
  std::map<host::NodeId, raft::Recovered> lost_disks_;
  std::set<host::NodeId> unreadable_;
  std::optional<Time> recovered_at_;
};

}  // namespace sim
