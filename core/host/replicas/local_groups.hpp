// The replicas on this server: they begin and end as the map says, step when they have something to do, and
// share its disk, its connections and its loops.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/host/ports/ports.hpp"
#include "core/host/replicas/liveness.hpp"
#include "core/host/replicas/metric_sums.hpp"
#include "core/host/replicas/replica.hpp"
#include "core/wire/frame.hpp"

namespace host {

class LocalGroups {
 public:
  class Listener {
   public:
    virtual ~Listener() = default;
    virtual void answered(GroupId group, node::Ticket ticket, lock::Reply reply) = 0;
    virtual void post(GroupId from, node::Delivery mail) = 0;
    // Nothing that it was asked is answered any more.
    virtual void erased(GroupId group) = 0;
  };
  using Replicas = std::map<GroupId, std::unique_ptr<Replica>>;

  // `first`: what the disk has of the first group.
  LocalGroups(node::Config config, node::Recovered first, Ports ports, Listener& listener);

  // As Host has them.
  void add(GroupId group, node::Recovered recovered);
  base::Status peer_frame(NodeId from, const wire::Frame& frame);
  void peer_announced(NodeId peer, std::optional<node::Announcement> announcement);
  void durable(raft::WriteId write);
  void disk_room(std::uint64_t bytes);

  // Where there is such a replica.
  void tell(GroupId group, node::Input input);
  void run(Instant now);
  Instant wake_at() const;
  // Adds the other replicas' metrics to the first group's and tells `then` the lock::Metrics: at once, or
  // when the replicas that are stepping on other loops are back.
  void count(MetricRows first, std::function<void(lock::Reply)> then);

  NodeId self() const { return config_.raft.self; }
  const node::Config& config() const { return config_; }
  // It steps on the host's loop, so it may always be read.
  const node::Node& first() const { return replicas_.begin()->second->node(); }
  const lock::GroupMap& map() const { return first().machine().map(); }
  const Replicas& replicas() const { return replicas_; }
  Replica* find(GroupId group) const;
  // Returns null also for a replica that awaits its group's state or is being removed: it may never learn of
  // a leader.
  const Replica* find_usable(GroupId group) const;
  // These go by what this server has learned so far.
  bool knows(GroupId group) const { return find(group) != nullptr || map().groups.contains(group); }
  bool has_several() const { return !map().groups.empty() || replicas_.size() > 1; }
  std::vector<NodeId> other_servers_of(GroupId group) const;
  // That both servers know; 0: it isn't connected to.
  base::Level level_of(NodeId server) const;
  // Returns at least the level that introduced relays and reports, which any server that uses them knows.
  base::Level relay_level_of(NodeId server) const;
  // Empty: it is no member.
  std::string address_of(NodeId server) const;
  // Whether a group that is led here has come to be where the map wants it, since this was last asked.
  bool has_placed_any() { return std::exchange(has_placed_, false); }

 private:
  void wants_run(GroupId group);
  void wake(GroupId group, Instant at);
  void step(Instant now, const std::set<GroupId>& groups);
  void finish_step(Instant now, GroupId group, Replica& replica);
  void go_on_counting(GroupId group, const Replica& replica);
  void fill_in_leader(const Replica& replica, Instant now, lock::Reply& reply) const;
  void follow_rest(Instant now, GroupId group, const Replica& replica);
  void introduce_peers(GroupId group, const Replica& replica);
  void write(GroupId group, NodeId replica, raft::Write write);

  // placing.cpp
  bool has_current_map() const;
  void follow_map();
  // Whether it is as the map says now.
  bool follow(GroupId group, const lock::Replicas& replicas);
  void found(GroupId group, NodeId id, const lock::Founding& founding);
  void begin(GroupId group, node::Recovered recovered);
  void erase(GroupId group);

  Ports ports_;
  node::Config config_;
  Listener& listener_;
  Replicas replicas_;
  std::map<GroupId, node::Recovered> unborn_;  // until what they begin with is durable
  std::map<NodeId, node::Announcement> announced_;
  std::optional<std::uint64_t> room_;
  Liveness liveness_;

  std::optional<raft::Position> replayed_at_;  // where the first group's log ended, until it is applied again
  std::optional<std::pair<std::uint64_t, base::Level>>
      followed_;  // GroupMap::replicas_version, and the level
  bool has_placed_ = false;

  std::set<GroupId> ready_;       // to step
  std::vector<GroupId> stepped_;  // on other loops
  std::set<std::pair<Instant, GroupId>> due_;
  std::map<GroupId, Instant> wakes_;

  struct Counting {
    MetricRows sums;
    std::set<GroupId> awaited;
    std::function<void(lock::Reply)> then;
  };
  std::vector<Counting> countings_;
  MetricRows erased_;  // the counters of erased replicas

  // Writes are numbered for the disk, whatever group they are of.
  raft::WriteId last_write_;
  std::vector<raft::Write> written_;  // in this run
  struct Writing {
    raft::WriteId id;
    GroupId group;
    NodeId replica;
    raft::WriteId its;  // 0: the beginning or the end of a replica
  };
  std::deque<Writing> writing_;
};

}  // namespace host
