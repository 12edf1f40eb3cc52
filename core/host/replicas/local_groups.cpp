#include "core/host/replicas/local_groups.hpp"

#include <algorithm>

#include "core/wire/peer/codec.hpp"
#include "core/wire/peer/relay.hpp"

namespace host {

LocalGroups::LocalGroups(node::Config config, node::Recovered first, Ports ports, Listener& listener)
    : ports_(ports), config_(config), listener_(listener), liveness_(config_.raft.tuning) {
  first.raft.replica = self();
  begin(GroupId(0), std::move(first));
  replayed_at_ = this->first().raft().log().last();
}

void LocalGroups::add(GroupId group, node::Recovered recovered) {
  begin(group, std::move(recovered));
}

Replica* LocalGroups::find(GroupId group) const {
  const auto at = replicas_.find(group);
  return at == replicas_.end() ? nullptr : at->second.get();
}

const Replica* LocalGroups::find_usable(GroupId group) const {
  const Replica* replica = find(group);
  if (replica == nullptr || !group || replica->standing().leads) return replica;
  const bool is_wanted =
      !replica->wanted || std::ranges::count(replica->wanted->members, replica->id(), &raft::Member::id) != 0;
  return replica->standing().is_member && is_wanted ? replica : nullptr;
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
  return std::max(level_of(server), wire::kRelaysSince);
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
  liveness_.heard(ports_.clock.now(), from);
  wire::GroupFrame inner{GroupId(0), from, self(), frame.payload};
  if (frame.type == wire::FrameType::group) {
    const auto read = wire::out_of_group(frame.payload);
    if (!read.ok()) return read.failure();
    inner = read.value();
    if (lock::server_of(inner.group, inner.from) != from)
      return base::Error{"a replica of another server speaks"};
  } else if (frame.type != wire::FrameType::peer) {
    return base::Done{};
  }
  // One that was here before, or of which this server is yet to hear.
  const Replica* replica = find(inner.group);
  if (replica == nullptr || replica->id() != inner.to) return base::Done{};
  auto message = wire::decode_message(inner.message, frame.level);
  if (!message.ok()) return message.failure();
  tell(inner.group, node::Received{inner.from, std::move(message).value()});
  return base::Done{};
}

void LocalGroups::peer_announced(NodeId peer, std::optional<node::Announcement> announcement) {
  tell(GroupId(0), node::Announced{peer, announcement});
  for (const auto& [group, replica] : replicas_) {
    for (const NodeId id : replica->peers()) {
      if (group && lock::server_of(group, id) == peer) tell(group, node::Announced{id, announcement});
    }
  }
  if (announcement) {
    announced_[peer] = std::move(*announcement);
  } else {
    announced_.erase(peer);
  }
}

void LocalGroups::introduce_peers(GroupId group, const Replica& replica) {
  for (const NodeId id : replica.peers()) {
    const auto at = announced_.find(lock::server_of(group, id));
    if (at != announced_.end()) tell(group, node::Announced{id, at->second});
  }
}

void LocalGroups::durable(raft::WriteId write) {
  std::map<GroupId, raft::WriteId> last;
  for (; !writing_.empty() && writing_.front().id <= write; writing_.pop_front()) {
    const auto& [id, group, replica, its] = writing_.front();
    if (its) {
      if (const Replica* writer = find(group); writer != nullptr && writer->id() == replica)
        last[group] = its;
    } else if (const auto at = unborn_.find(group);
               at != unborn_.end() && at->second.raft.replica == replica) {
      begin(group, std::move(unborn_.extract(at).mapped()));
    }
  }
  for (const auto& [group, its] : last) tell(group, node::Durable{its});
}

void LocalGroups::disk_room(std::uint64_t bytes) {
  room_ = bytes;
  for (const auto& [group, replica] : replicas_) tell(group, node::DiskSpace{bytes});
}

void LocalGroups::tell(GroupId group, node::Input input) {
  Replica* replica = find(group);
  if (replica == nullptr) return;
  if (!replica->has_inputs() && !replica->is_stepping()) wants_run(group);
  replica->tell(std::move(input));
}

void LocalGroups::wants_run(GroupId group) {
  if (ready_.empty()) ports_.wakeups.soon();
  ready_.insert(group);
}

void LocalGroups::wake(GroupId group, Instant at) {
  const auto [known, is_new] = wakes_.try_emplace(group, at);
  if (!is_new && known->second == at) return;
  if (!is_new) due_.erase({known->second, group});
  known->second = at;
  if (at != base::kNever) due_.emplace(at, group);
}

Instant LocalGroups::wake_at() const {
  return std::min(due_.empty() ? base::kNever : due_.begin()->first, liveness_.wake_at());
}

void LocalGroups::run(Instant now) {
  for (const auto group : std::exchange(stepped_, {})) {
    finish_step(now, group, *replicas_.at(group));
    go_on_counting(group, *replicas_.at(group));
  }
  for (const auto& [leader, group] : liveness_.fallen_silent(now)) {
    for (const NodeId id : replicas_.at(group)->peers()) {
      if (lock::server_of(group, id) == leader) tell(group, node::Silent{id});
    }
  }
  auto running = std::exchange(ready_, {});
  for (auto at = due_.begin(); at != due_.end() && at->first <= now; ++at) running.insert(at->second);
  step(now, running);
  follow_map();
  if (!written_.empty()) ports_.disk.write(std::exchange(written_, {}));
  for (const NodeId server : liveness_.listeners(now))
    ports_.peers.send(server, wire::encode_frame(wire::FrameType::alive, {}, wire::kRelaysSince));
}

// A group has one loop, and goes there for steps that are worth the way. The other loops get their work
// first, so that the host's own is done beside it.
void LocalGroups::step(Instant now, const std::set<GroupId>& groups) {
  const std::size_t loops = ports_.loops == nullptr ? 1 : 1 + ports_.loops->count();
  std::map<std::size_t, std::vector<std::pair<GroupId, Replica*>>> away;
  for (const auto group : groups) {
    Replica* replica = find(group);
    if (group.value % loops == 0 || replica == nullptr || replica->is_stepping()) continue;
    if (!replica->has_work(ports_.loops->work_min())) continue;
    wake(group, base::kNever);
    replica->begin_step(now);
    away[group.value % loops - 1].emplace_back(group, replica);
  }
  for (const auto& [loop, some] : away) {
    const auto work = [replicas = some] {
      for (const auto& [group, replica] : replicas) replica->step();
    };
    ports_.loops->run(loop, work, [this, replicas = some] {
      for (const auto& [group, replica] : replicas) stepped_.push_back(group);
      ports_.wakeups.soon();
    });
  }
  for (const auto group : groups) {
    Replica* replica = find(group);
    if (replica == nullptr || replica->is_stepping()) continue;
    replica->begin_step(now);
    replica->step();
    finish_step(now, group, *replica);
  }
}

void LocalGroups::finish_step(Instant now, GroupId group, Replica& replica) {
  const auto placed = replica.standing().placed;
  auto [effects, frames] = replica.finish_step();
  has_placed_ = has_placed_ || replica.standing().placed > placed;
  wake(group, replica.wake_at());
  if (replica.has_inputs()) wants_run(group);
  ports_.observer.stepped(group);
  if (effects.members && group) introduce_peers(group, replica);
  if (effects.members && !group) {
    ports_.peers.members(*effects.members);
    followed_.reset();  // priorities may have changed
  }
  if (effects.write) write(group, replica.id(), std::move(*effects.write));
  for (auto& [server, bytes] : frames) ports_.peers.send(server, std::move(bytes));
  for (auto& [ticket, reply] : effects.responses) {
    if (group) fill_in_leader(replica, now, reply);
    listener_.answered(group, ticket, std::move(reply));
  }
  for (const auto& note : effects.notes) ports_.observer.noted(group, note);
  for (auto& mail : effects.deliveries) listener_.post(group, std::move(mail));
  if (group) follow_rest(now, group, replica);
}

void LocalGroups::count(MetricRows first, std::function<void(lock::Reply)> then) {
  Counting counting{std::move(first), {}, std::move(then)};
  add_up(counting.sums, erased_);
  std::uint64_t led = 0;
  for (const auto& [group, replica] : replicas_) {
    led += replica->standing().leads ? 1 : 0;
    if (replica->is_stepping()) {
      counting.awaited.insert(group);
    } else if (group) {
      add_up(counting.sums, replica->node().metrics());
    }
  }
  const auto gauge = [&](const char* name, const char* help, std::uint64_t value) {
    counting.sums.push_back({name, help, lock::MetricKind::gauge, value, {}});
  };
  gauge("lockd_groups", "Raft groups that are on this server", replicas_.size());
  gauge("lockd_groups_led", "Of these, those that it leads", led);
  gauge("lockd_groups_in_cluster", "Raft groups that its map has", 1 + map().groups.size());
  if (counting.awaited.empty()) return counting.then(lock::Metrics{std::move(counting.sums)});
  countings_.push_back(std::move(counting));
}

void LocalGroups::go_on_counting(GroupId group, const Replica& replica) {
  for (auto& counting : std::exchange(countings_, {})) {
    if (counting.awaited.erase(group) != 0) add_up(counting.sums, replica.node().metrics());
    if (counting.awaited.empty()) {
      counting.then(lock::Metrics{std::move(counting.sums)});
    } else {
      countings_.push_back(std::move(counting));
    }
  }
}

// Only the first group knows addresses.
void LocalGroups::fill_in_leader(const Replica& replica, Instant now, lock::Reply& reply) const {
  const auto& standing = replica.standing();
  if (!standing.leader) return;
  if (auto* groups = base::get_if<lock::Groups>(&reply))
    groups->groups.at(0).leader = address_of(*standing.leader);
  auto* redirection = base::get_if<lock::NotLeader>(&reply);
  if (redirection != nullptr && !standing.leads && replica.node().raft().is_in_touch(now))
    redirection->leader = address_of(*standing.leader);
}

void LocalGroups::follow_rest(Instant now, GroupId group, const Replica& replica) {
  const auto& standing = replica.standing();
  if (!standing.rests || !standing.leader) return liveness_.is_awake(group);
  if (!standing.leads) return liveness_.rests_on(now, group, *standing.leader);
  std::vector<NodeId> servers;
  for (const NodeId id : replica.peers()) servers.push_back(lock::server_of(group, id));
  liveness_.rests_here(now, group, std::move(servers));
}

void LocalGroups::write(GroupId group, NodeId replica, raft::Write write) {
  last_write_ = last_write_.next();
  writing_.push_back({last_write_, group, replica, std::exchange(write.id, last_write_)});
  write.group = group;
  if (group) write.replica = replica;
  written_.push_back(std::move(write));
}

}  // namespace host
