#include "core/host/replicas/local_groups.hpp"

#include <algorithm>

#include "core/api/footprint.hpp"
#include "core/base/check.hpp"
#include "core/wire/peer/codec.hpp"
#include "core/wire/peer/relay.hpp"

namespace host {
namespace {

// Delays a heartbeat by less than a fifth of its interval, so that the groups of a server send theirs in a
// few batches. Otherwise each group would wake this server and its peers by itself.
Instant batched_wake_time(const Replica& replica) {
  const auto& raft = replica.node().raft();
  const auto at = replica.wake_at();
  if (!raft.is_leader() || at == base::kNever || at != raft.deadline()) return at;
  const auto step = std::max(raft.config().tuning.heartbeat / 5, base::Duration(1));
  return at + (step - at.since_origin % step) % step;
}

}  // namespace

LocalGroups::LocalGroups(node::Config config, const Tuning& tuning, node::Recovered first, Ports ports)
    : ports_(ports), config_(std::move(config)), tuning_(tuning), liveness_(config_.raft.tuning) {
  first.raft.replica = self();
  add(GroupId(0), std::move(first));
}

void LocalGroups::add(GroupId group, node::Recovered recovered) {
  auto config = config_;
  config.group = group;
  config.raft.self = recovered.raft.replica;
  // Each replica draws its own election timeouts.
  config.raft.seed += group.value << 32;
  CHECK(lock::server_of(group, config.raft.self) == self());
  replicas_[group] = std::make_unique<Replica>(config, tuning_, std::move(recovered), ports_.clock.now());
  mark_ready(group);
  if (disk_free_bytes_) enqueue(group, node::DiskSpace{*disk_free_bytes_});
  if (wall_offset_) enqueue(group, node::WallOffset{*wall_offset_});
  if (list_findings_ != node::ListFindings{}) enqueue(group, node::Input(list_findings_));
  if (is_outdated_) enqueue(group, node::Outdated{});
}

void LocalGroups::bootstrap(GroupId group, node::Recovered state, raft::Write write) {
  queue_write(group, state.raft.replica, std::move(write));
  bootstrapping_[group] = std::move(state);
}

// The write follows the first group's entry that removes the replica, so a server that restarts finds either
// that entry or the replica.
void LocalGroups::erase(GroupId group) {
  raft::Write erasure;
  erasure.erases = true;
  const NodeId id = replicas_.at(group)->id();
  queue_write(group, id, std::move(erasure));
  set_timer(group, base::kNever);
  timer_of_.erase(group);
  liveness_.forget(group);
  lagging_.erase(group);
  degraded_.erase(group);
  metrics_.on_erase(*replicas_.at(group));
  replicas_.erase(group);
  listener_->on_erased(group);
  ports_.observer.erased(group, id);
}

Replica* LocalGroups::find(GroupId group) const {
  const auto at = replicas_.find(group);
  return at == replicas_.end() ? nullptr : at->second.get();
}

const Replica* LocalGroups::find_usable(GroupId group) const {
  const Replica* replica = find(group);
  if (replica == nullptr || !group || replica->status().is_leader) return replica;
  const bool is_wanted =
      !replica->wanted || std::ranges::count(replica->wanted->members, replica->id(), &raft::Member::id) != 0;
  return replica->status().is_member && is_wanted ? replica : nullptr;
}

std::vector<NodeId> LocalGroups::other_servers_of(GroupId group) const {
  const auto at = map().groups.find(group);
  if (at == map().groups.end()) return {};
  auto servers = at->second.servers();
  for (const NodeId id : at->second.leaving) servers.push_back(lock::server_of(group, id));
  std::erase(servers, self());
  return servers;
}

base::Level LocalGroups::relay_level_of(NodeId server) const {
  return std::max({level_of(server), base::kLevelBaseline, first().machine().level()});
}

base::Level LocalGroups::level_of(NodeId server) const {
  const auto at = announced_.find(server);
  return at == announced_.end() ? base::Level() : std::min(at->second.newest, config_.newest_level);
}

std::string LocalGroups::address_of(NodeId server) const {
  const auto* member = first().raft().configuration().find(server);
  return member == nullptr ? std::string() : member->address;
}

base::Status LocalGroups::peer_frame(NodeId from, const wire::Frame& frame) {
  liveness_.on_frame(ports_.clock.now(), from);
  wire::GroupFrame inner{GroupId(0), from, self(), frame.payload};
  if (frame.type == wire::FrameType::group) {
    const auto read = wire::out_of_group(frame.payload);
    if (!read.ok()) return read.failure();
    inner = read.value();
    if (lock::server_of(inner.group, inner.from) != from)
      return base::Error{"the message is from a replica that does not belong to the sending server"};
  } else if (frame.type != wire::FrameType::peer) {
    return base::Done{};
  }
  // The message is for a replica that was erased, or that this server has not created yet.
  const Replica* replica = find(inner.group);
  if (replica == nullptr || replica->id() != inner.to) return base::Done{};
  auto message = wire::decode_message(inner.message, frame.level);
  if (!message.ok()) return message.failure();
  enqueue(inner.group, node::Received{inner.from, std::move(message).value()});
  return base::Done{};
}

void LocalGroups::peer_announced(NodeId peer, std::optional<node::Announcement> announcement) {
  enqueue(GroupId(0), node::Announced{peer, announcement});
  for (const auto& [group, replica] : replicas_) {
    for (const NodeId id : replica->peers()) {
      if (group && lock::server_of(group, id) == peer) enqueue(group, node::Announced{id, announcement});
    }
  }
  if (announcement) {
    announced_[peer] = std::move(*announcement);
  } else {
    announced_.erase(peer);
  }
}

void LocalGroups::on_backlog(NodeId peer) {
  liveness_.on_frame(ports_.clock.now(), peer);
  for (const auto& [group, replica] : replicas_) {
    if (replica->status().is_quiescent) continue;
    if (replica->status().is_leader || replica->status().leader == peer) enqueue(group, node::Backlog{peer});
  }
}

void LocalGroups::announce_peers(GroupId group, const Replica& replica) {
  for (const NodeId id : replica.peers()) {
    const auto at = announced_.find(lock::server_of(group, id));
    if (at != announced_.end()) enqueue(group, node::Announced{id, at->second});
  }
}

void LocalGroups::durable(raft::WriteId write) {
  std::map<GroupId, raft::WriteId> last;
  for (; !pending_writes_.empty() && pending_writes_.front().id <= write; pending_writes_.pop_front()) {
    const auto& [id, group, replica, id_in_group] = pending_writes_.front();
    if (id_in_group) {
      if (const Replica* writer = find(group); writer != nullptr && writer->id() == replica)
        last[group] = id_in_group;
    } else if (const auto at = bootstrapping_.find(group);
               at != bootstrapping_.end() && at->second.raft.replica == replica) {
      add(group, std::move(bootstrapping_.extract(at).mapped()));
    }
  }
  for (const auto& [group, id_in_group] : last) enqueue(group, node::Durable{id_in_group});
}

void LocalGroups::set_disk_free(std::uint64_t bytes) {
  disk_free_bytes_ = bytes;
  for (const auto& [group, replica] : replicas_) enqueue(group, node::DiskSpace{bytes});
}

void LocalGroups::set_list_findings(const node::ListFindings& findings) {
  if (std::exchange(list_findings_, findings) == findings) return;
  for (const auto& [group, replica] : replicas_) enqueue(group, node::Input(findings));
}

// All groups share one store, so an outdated replica means that the others may be outdated too.
void LocalGroups::set_outdated() {
  if (std::exchange(is_outdated_, true)) return;
  for (const auto& [group, replica] : replicas_) enqueue(group, node::Outdated{});
}

void LocalGroups::enqueue(GroupId group, node::Input&& input) {
  Replica* replica = find(group);
  if (replica == nullptr) return;
  if (!replica->has_inputs() && !replica->is_stepping()) mark_ready(group);
  replica->enqueue(std::move(input));
}

void LocalGroups::mark_ready(GroupId group) {
  if (ready_.empty()) ports_.wakeups.soon();
  ready_.insert(group);
}

void LocalGroups::set_timer(GroupId group, Instant at) {
  const auto [known, is_new] = timer_of_.try_emplace(group, at);
  if (!is_new && known->second == at) return;
  auto timer = timers_.extract({std::exchange(known->second, at), group});
  if (at == base::kNever) return;
  if (!timer) return void(timers_.emplace(at, group));
  timer.value().first = at;
  timers_.insert(std::move(timer));
}

Instant LocalGroups::wake_at() const {
  return std::min(timers_.empty() ? base::kNever : timers_.begin()->first, liveness_.wake_at());
}

// The two clocks are not read at the same moment, so their difference varies a little.
void LocalGroups::read_wall_clock() {
  constexpr lock::Millis kWallClockJitterMax{100};
  const std::chrono::microseconds wall(ports_.observer.wall_time_us());
  const auto offset = std::chrono::floor<lock::Millis>(wall - ports_.clock.now().since_origin);
  if (wall.count() == 0 || (wall_offset_ && std::chrono::abs(offset - *wall_offset_) <= kWallClockJitterMax))
    return;
  wall_offset_ = offset;
  for (const auto& [group, replica] : replicas_) enqueue(group, node::WallOffset{offset});
}

void LocalGroups::step(Instant now) {
  read_wall_clock();
  for (const auto group : std::exchange(stepped_, {})) {
    finish_step(now, group, *replicas_.at(group));
    metrics_.on_stepped(group, *replicas_.at(group));
  }
  for (const auto& [leader, group] : liveness_.take_timed_out(now)) {
    for (const NodeId id : replicas_.at(group)->peers()) {
      if (lock::server_of(group, id) == leader) enqueue(group, node::Silent{id});
    }
  }
  auto running = std::exchange(ready_, {});
  for (auto at = timers_.begin(); at != timers_.end() && at->first <= now; ++at) running.insert(at->second);
  step_groups(now, running);
}

void LocalGroups::flush(Instant now) {
  if (!unflushed_.empty()) ports_.disk.write(std::exchange(unflushed_, {}));
  for (const NodeId server : liveness_.take_heartbeats(now))
    ports_.peers.send(server, wire::encode_frame(wire::FrameType::alive, {}, base::kLevelBaseline));
}

// Each group has a fixed loop, which it uses for steps that are large enough to be worth the transfer. The
// other loops get their work first, so that it overlaps with that of the host's loop.
void LocalGroups::step_groups(Instant now, const std::set<GroupId>& groups) {
  const std::size_t loops = ports_.loops == nullptr ? 1 : 1 + ports_.loops->count();
  std::map<std::size_t, std::vector<std::pair<GroupId, Replica*>>> by_loop;
  for (const auto group : groups) {
    Replica* replica = find(group);
    if (group.value % loops == 0 || replica == nullptr || replica->is_stepping()) continue;
    if (!replica->has_work(ports_.loops->work_min())) continue;
    set_timer(group, base::kNever);
    replica->begin_step(now, ports_.observer.wants_events());
    by_loop[group.value % loops - 1].emplace_back(group, replica);
  }
  for (const auto& [loop, batch] : by_loop) {
    const auto work = [replicas = batch] {
      for (const auto& [group, replica] : replicas) replica->step();
    };
    ports_.loops->run(loop, work, [this, replicas = batch] {
      for (const auto& [group, replica] : replicas) stepped_.push_back(group);
      ports_.wakeups.soon();
    });
  }
  for (const auto group : groups) {
    Replica* replica = find(group);
    if (replica == nullptr || replica->is_stepping()) continue;
    replica->begin_step(now, ports_.observer.wants_events());
    replica->step();
    finish_step(now, group, *replica);
  }
}

void LocalGroups::finish_step(Instant now, GroupId group, Replica& replica) {
  const auto placed = replica.status().placed;
  auto [effects, frames] = replica.finish_step();
  has_placed_ = has_placed_ || replica.status().placed > placed;
  if (replica.status().is_lagging) {
    lagging_.insert(group);
  } else {
    lagging_.erase(group);
  }
  if (group) track_service(group, replica);
  set_timer(group, group ? batched_wake_time(replica) : replica.wake_at());
  if (replica.has_inputs()) mark_ready(group);
  if (replica.node().raft().is_outdated()) set_outdated();
  ports_.observer.stepped(group);
  if (effects.members && group) announce_peers(group, replica);
  if (effects.members && !group) {
    ports_.peers.members(*effects.members);
    ++membership_changes_;
  }
  if (effects.write) queue_write(group, replica.id(), std::move(*effects.write));
  for (auto& [server, bytes] : frames) ports_.peers.send(server, std::move(bytes));
  for (auto& [ticket, reply] : effects.responses) {
    if (group) fill_in_leader(replica, now, reply);
    listener_->on_reply(group, ticket, std::move(reply));
  }
  for (const auto& note : effects.notes) ports_.observer.noted(group, note);
  for (auto& delivery : effects.deliveries) listener_->send_messages(group, std::move(delivery));
  if (group) track_quiescence(now, group, replica);
}

bool LocalGroups::lacks_group_of_session(const lock::Request& request) const {
  const auto is_unknown = [&](lock::SessionId session) {
    const GroupId owner = lock::owning_group_of(session);
    if (!owner || knows(owner)) return false;
    const auto* placement = first().machine().placement();
    return placement == nullptr || owner > placement->gone;
  };
  const auto* command = lock::command_in<lock::Sequenced>(request);
  return is_unknown(lock::session_in(request)) ||
         (command != nullptr && std::ranges::any_of(lock::sessions_in(command->operation), is_unknown));
}

void LocalGroups::send_relay(NodeId to, const wire::RelayMessage& message) const {
  const auto level = relay_level_of(to);
  const auto payload = wire::encode(message);
  if (payload.size() <= wire::kMessageBytesMax)
    ports_.peers.send(to,
                      wire::encode_frame(wire::FrameType::relay, payload, level, tuning().fragment_bytes));
}

// Only the first group knows addresses.
void LocalGroups::fill_in_leader(const Replica& replica, Instant now, lock::Reply& reply) const {
  const auto& status = replica.status();
  if (!status.leader) return;
  if (auto* groups = base::get_if<lock::Groups>(&reply))
    groups->groups.at(0).leader = address_of(*status.leader);
  auto* redirect = base::get_if<lock::NotLeader>(&reply);
  if (redirect != nullptr && !status.is_leader && replica.node().raft().is_in_touch(now))
    redirect->leader = address_of(*status.leader);
}

void LocalGroups::track_service(GroupId group, const Replica& replica) {
  if (auto state = replica.node().service().of_other_group(); state.cause != lock::Cause::healthy) {
    degraded_[group] = std::move(state);
  } else {
    degraded_.erase(group);
  }
}

void LocalGroups::track_quiescence(Instant now, GroupId group, const Replica& replica) {
  const auto& status = replica.status();
  if (!status.is_quiescent || !status.leader) return liveness_.forget(group);
  if (!status.is_leader) return liveness_.quiesce_as_follower(now, group, *status.leader);
  std::vector<NodeId> servers;
  for (const NodeId id : replica.peers()) servers.push_back(lock::server_of(group, id));
  liveness_.quiesce_as_leader(now, group, std::move(servers));
}

void LocalGroups::queue_write(GroupId group, NodeId replica, raft::Write write) {
  last_write_ = last_write_.next();
  pending_writes_.push_back({last_write_, group, replica, std::exchange(write.id, last_write_)});
  write.group = group;
  if (group) write.replica = replica;
  unflushed_.push_back(std::move(write));
}

}  // namespace host
