// Who belongs to the cluster as far as is committed, on which machine each server lives, and whose disk can't
// be read any more.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <vector>

#include "core/raft/configuration.hpp"
#include "core/raft/types.hpp"
#include "sim/world/cluster/pauses.hpp"
#include "sim/world/cluster/servers.hpp"

namespace sim {

class Membership {
 public:
  Membership(const Servers& servers, const Pauses& pauses, std::uint32_t machines)
      : in_logs(machines), servers_(servers), pauses_(pauses) {}

  raft::Index committed;                     // and found on the disks of a quorum
  raft::Configuration configuration;         // as of there
  std::vector<raft::Configuration> in_logs;  // by place: the newest in its log, committed or not
  std::set<host::NodeId> residents;          // that ever were
  std::map<Place, host::NodeId> wiped;       // who is still a member, and has lost its disk
  std::map<host::NodeId, raft::Recovered> lost_disks;
  std::set<host::NodeId> unreadable;  // whose disks can't be read any more

  std::vector<Place> voters() const { return places_of(false); }
  std::vector<Place> learners() const { return places_of(true); }
  // Machines on which a server lives, and on which none does, nor one that is still a member.
  std::vector<Place> inhabited() const;
  std::vector<Place> vacant() const;
  // Who lives there, or lived there when the disk was lost; 0: nobody.
  host::NodeId resident(Place place) const;

  // Whether the cluster outlives that this disk can't be read any more.
  bool may_rot(Place place) const;
  // Whether it outlives that this server is lost for ever.
  bool may_be_wiped(Place place) const;
  // Whether a majority is left whose disks can be read: where there is none, to stop is right.
  bool can_decide() const;
  // Whether one of those that are there can win an election among them.
  bool can_elect(const std::function<bool(const Server&)>& is_there) const;
  // Whether these are a quorum, whatever change one of them has in its log that nobody has committed.
  bool can_decide_alone(const std::vector<Place>& core) const;
  // One that was removed asks the voters it knows of; where all of them have left as well, or are lost,
  // nobody can tell it.
  bool may_learn_that_it_left(const Server& server) const;
  // Whose disk can be read and holds the newest log. nullptr: there is none.
  Server* newest_readable() const;

 private:
  std::vector<Place> places_of(bool learners) const;
  bool groups_outlive(Place place) const;

  const Servers& servers_;
  const Pauses& pauses_;
};

}  // namespace sim
