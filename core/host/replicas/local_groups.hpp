// The replicas on this server. They step when they have work, and share its disk, connections and loops.
#pragma once

#include <deque>
#include <functional>
#include <map>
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
#include "core/wire/peer/relay.hpp"

namespace host {

class LocalGroups {
 public:
  class Listener {
   public:
    virtual ~Listener() = default;
    virtual void on_reply(GroupId group, node::Ticket ticket, lock::Reply&& reply) = 0;
    virtual void send_messages(GroupId from, node::Delivery delivery) = 0;
    // The replica's open requests get no more replies.
    virtual void on_erased(GroupId group) = 0;
  };
  using Replicas = ReplicaMap;

  // `first` is the first group's state on disk.
  LocalGroups(node::Config config, const Tuning& tuning, node::Recovered first, Ports ports);
  // Call this before the first step.
  void set_listener(Listener& listener) { listener_ = &listener; }

  void add(GroupId group, node::Recovered recovered);
  // Adds the replica once `write`, which stores its initial state, is durable.
  void bootstrap(GroupId group, node::Recovered state, raft::Write write);
  bool is_bootstrapping(GroupId group) const { return bootstrapping_.contains(group); }
  // The replica must not be stepping.
  void erase(GroupId group);

  // See Host.
  base::Status peer_frame(NodeId from, const wire::Frame& frame);
  void peer_announced(NodeId peer, std::optional<node::Announcement> announcement);
  void on_backlog(NodeId peer);
  void durable(raft::WriteId write);
  void set_disk_free(std::uint64_t bytes);
  void set_list_findings(const node::ListFindings& findings);
  void set_outdated();
  bool is_suspended() const { return !list_findings_.suspension.empty(); }

  // Drops the input if the group has no replica here.
  void enqueue(GroupId group, node::Input&& input);
  // A run steps the replicas that have work, and then flushes their writes and the server's heartbeats.
  void step(Instant now);
  void flush(Instant now);
  Instant wake_at() const;
  void collect_metrics(MetricRows first, std::function<void(lock::Reply)> then) {
    metrics_.collect(std::move(first), replicas_, std::move(then));
  }

  NodeId self() const { return config_.raft.self; }
  const node::Config& config() const { return config_; }
  const Tuning& tuning() const { return tuning_; }
  // The first group steps on the host's loop, so its node may always be read.
  const node::Node& first() const { return replicas_.begin()->second->node(); }
  const lock::GroupMap& map() const { return first().machine().map(); }
  const Replicas& replicas() const { return replicas_; }
  Replica* find(GroupId group) const;
  // Returns null also for a replica that awaits its group's state or is being removed: it may never learn of
  // a leader.
  const Replica* find_usable(GroupId group) const;
  // These go by what this server has learned so far.
  bool knows(GroupId group) const { return find(group) != nullptr || map().groups.contains(group); }
  // Returns true if the request names a session of a group that this server has never known.
  bool lacks_group_of_session(const lock::Request& request) const;
  bool has_several() const { return !map().groups.empty() || replicas_.size() > 1; }
  std::vector<NodeId> other_servers_of(GroupId group) const;
  // Returns the highest level that both servers know, or 0 if that server is not connected.
  base::Level level_of(NodeId server) const;
  // Returns at least the cluster's level, and the baseline.
  base::Level relay_level_of(NodeId server) const;
  // Drops a message that is too large. The next poll finds that like any other loss.
  void send_relay(NodeId to, const wire::RelayMessage& message) const;
  // Returns an empty string if the server is not a member.
  std::string address_of(NodeId server) const;
  // Returns the groups whose replica here votes and does not keep up with its leader.
  const std::set<GroupId>& lagging() const { return lagging_; }
  // Returns the replicas of groups other than the first that limit the server's service.
  const std::map<GroupId, lock::ServiceState>& degraded() const { return degraded_; }
  // Returns how often the first group has reported new members.
  std::uint64_t membership_changes() const { return membership_changes_; }
  // Returns true if a group that is led here has reached its wanted members since the last call.
  bool take_placed() { return std::exchange(has_placed_, false); }

 private:
  // Writes get one sequence of ids for the disk, whatever their group.
  struct PendingWrite {
    raft::WriteId id;
    GroupId group;
    NodeId replica;
    raft::WriteId id_in_group;  // It is 0 for the write that bootstraps or erases a replica.
  };

  void mark_ready(GroupId group);
  void set_timer(GroupId group, Instant at);
  void read_wall_clock();
  void step_groups(Instant now, const std::set<GroupId>& groups);
  void finish_step(Instant now, GroupId group, Replica& replica);
  void fill_in_leader(const Replica& replica, Instant now, lock::Reply& reply) const;
  void track_service(GroupId group, const Replica& replica);
  void track_quiescence(Instant now, GroupId group, const Replica& replica);
  void announce_peers(GroupId group, const Replica& replica);
  void queue_write(GroupId group, NodeId replica, raft::Write write);

  Ports ports_;
  node::Config config_;
  Tuning tuning_;
  Listener* listener_ = nullptr;
  Replicas replicas_;
  std::map<GroupId, node::Recovered> bootstrapping_;
  std::map<NodeId, node::Announcement> announced_;
  std::optional<std::uint64_t> disk_free_bytes_;
  std::optional<lock::Millis> wall_offset_;  // that the replicas know
  node::ListFindings list_findings_;
  bool is_outdated_ = false;
  Liveness liveness_;
  MetricSums metrics_;
  std::uint64_t membership_changes_ = 0;
  bool has_placed_ = false;
  std::set<GroupId> lagging_;
  std::map<GroupId, lock::ServiceState> degraded_;

  std::set<GroupId> ready_;
  std::vector<GroupId> stepped_;  // These have finished a step on another loop.
  std::set<std::pair<Instant, GroupId>> timers_;
  std::map<GroupId, Instant> timer_of_;

  raft::WriteId last_write_;
  std::vector<raft::Write> unflushed_;
  std::deque<PendingWrite> pending_writes_;
};

}  // namespace host
