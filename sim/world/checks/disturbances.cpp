#include "sim/world/checks/disturbances.hpp"

#include <algorithm>
#include <cstdlib>
#include <set>

namespace sim {
namespace {

// A span begins with the look before the one that finds it, so this only makes the record coarser.
constexpr Duration kLookInterval = std::chrono::milliseconds(25);
// A lease has no margin for a clock that is further off.
constexpr std::int64_t kDriftPpmMax = 10'000;

}  // namespace

// An entry commits within two trips and two writes. A heartbeat may have to find a follower's log first.
Disturbances::Disturbances(const RunContext& run, const Deployment& deployment, const Faults& faults,
                           Duration trip)
    : run_(run),
      deployment_(deployment),
      faults_(faults),
      stall_min_(4 * trip + 2 * run.scenario.tuning.heartbeat) {}

void Disturbances::set(Place place, std::string_view condition, bool holds, Kind kind) {
  auto& log = logs_[place];
  if (!holds && log.open.empty()) return;
  const auto open = log.open.find(condition);
  if (holds && open == log.open.end()) {
    const auto faults = faults_.in_force();
    const auto newest = faults.empty() || kind != Kind::service ? "" : faults.rbegin()->second;
    const std::string what(condition);
    log.open[what] = {
        previous_, {}, kind, what + (newest.empty() ? "" : " (" + newest + ")"), run_.queue.now()};
  } else if (!holds && open != log.open.end()) {
    log.closed.push_back(std::move(log.open.extract(open).mapped()));
    log.closed.back().until = run_.queue.now();
  }
}

bool Disturbances::has_risen(std::string_view counter) {
  const auto found = run_.coverage.find(counter);
  return found != run_.coverage.end() && std::exchange(counters_[counter], found->second) != found->second;
}

bool Disturbances::is_running(Place place) const {
  return deployment_.is_up(place) && !deployment_.pauses.is_stopped(place);
}

bool Disturbances::are_linked(Place one, Place other) const {
  return one == other || (deployment_.network.carries(one, other) && deployment_.network.carries(other, one));
}

// Two servers that have both moved lack each other's address until the cluster has adopted one.
bool Disturbances::are_leaders_linked() const {
  if (leaders_.size() < 2) return true;
  std::set<Place> places;
  for (const auto& [group, leader] : leaders_) places.insert(leader);
  const auto& servers = deployment_.servers;
  return std::ranges::all_of(places, [&](Place one) {
    return std::ranges::all_of(places, [&](Place other) {
      return are_linked(one, other) && servers.at(one).has_route_to(servers.at(other));
    });
  });
}

std::optional<Place> Disturbances::leader_of(host::GroupId group) const {
  const raft::Raft* newest = nullptr;
  Place place = 0;
  for (const auto& server : deployment_.servers) {
    const auto* replica = is_running(server->place()) ? server->replica(group) : nullptr;
    const auto* raft = replica != nullptr ? &replica->node().raft() : nullptr;
    if (raft == nullptr || !raft->is_leader() || (newest != nullptr && newest->term() > raft->term()))
      continue;
    newest = raft;
    place = server->place();
  }
  const bool works = newest != nullptr && newest->commit_is_current() && !newest->transfer_target();
  return works ? std::optional(place) : std::nullopt;
}

bool Disturbances::is_stalled(host::GroupId group, Place leader) {
  const auto& raft = deployment_.servers.at(leader).replica(group)->node().raft();
  auto& [index, since] = awaited_commits_[group];
  if (raft.commit() < std::min(index, raft.log().last_index())) return run_.queue.now() - since > stall_min_;
  index = raft.log().last_index();
  since = run_.queue.now();
  return false;
}

void Disturbances::look_at_groups() {
  leaders_.clear();
  const auto first = leader_of({});
  const auto* placement = first ? deployment_.servers.at(*first).node().machine().placement() : nullptr;
  bool has_leaders = true, is_any_stalled = false;
  for (host::GroupId group; group <= (placement ? placement->last : host::GroupId()); group = group.next()) {
    if (group && placement->is_gone(group)) continue;
    const auto leader = leader_of(group);
    has_leaders = has_leaders && leader;
    if (!leader) continue;
    leaders_[group] = *leader;
    is_any_stalled = is_stalled(group, *leader) || is_any_stalled;
  }
  if (!has_leaders) leaders_.clear();
  set(kNobody, "the cluster had no leader", !has_leaders);
  set(kNobody, "the leaders of two groups were cut off from each other", !are_leaders_linked());
  set(kNobody, "the leader could not commit", is_any_stalled);
  set(kNobody, "names moved between groups", placement != nullptr && !placement->map.moves.empty());
}

void Disturbances::look_at_cluster() {
  const auto& world = deployment_.surroundings;
  const bool has_lost = has_risen("messages_lost") || deployment_.network.is_losing();
  set(kNobody, "the network lost messages", has_risen("frames_corrupted") || has_lost);
  set(kNobody, "messages were delayed", deployment_.network.is_delaying());
  set(kNobody, "connections were reset", has_risen("connections_reset"));
  set(kNobody, "a disk was slow, full or failing", faults_.slows_disks());
  set(kNobody, "the servers were overloaded", deployment_.clients.crowd().is_active());
  set(kNobody, "a clock jumped", has_risen("monotonic_clock_jumps"), Kind::time);
  set(kNobody, "another cluster was among the endpoints", world.has_strays, Kind::time);
  set(kNobody, "the cluster was replaced", world.was_replaced, Kind::time);
  const auto is_wrong = [](const auto& machine) {
    return std::abs(machine->clock().drift_ppm()) > kDriftPpmMax;
  };
  set(kNobody, "a server's clock was wrong", std::ranges::any_of(deployment_.servers, is_wrong), Kind::time);
}

std::vector<std::string> Disturbances::wrong_clocks() const {
  std::vector<std::string> lines;
  const auto add = [&](Place place, std::int64_t drift, std::int64_t allowed) {
    if (std::abs(drift) <= allowed) return;
    lines.push_back("drift: the clock of " + Faults::name_of(place, run_.scenario.machines()) + " is " +
                    std::to_string(std::abs(drift)) + (drift < 0 ? " ppm slow" : " ppm fast") +
                    ", and leases allow " + std::to_string(allowed));
  };
  for (const auto& server : deployment_.servers)
    add(server->place(), server->clock().drift_ppm(), run_.scenario.tuning.clock_drift_ppm);
  for (const auto& agent : deployment_.clients.agents())
    add(agent->place(), agent->clock().drift_ppm(), kDriftPpmMax);
  return lines;
}

void Disturbances::look_at_client(const Agent& agent) {
  const auto client = agent.place();
  const auto reaches_leaders = [&](Place place) {
    return std::ranges::all_of(leaders_,
                               [&](const auto& leader) { return are_linked(place, leader.second); });
  };
  set(client, "it was down", !agent.is_up(), Kind::machine);
  set(client, "it was paused", deployment_.pauses.is_stopped(client), Kind::machine);
  set(client, "its clock was wrong",
      std::abs(deployment_.clients.at(client).clock().drift_ppm()) > kDriftPpmMax, Kind::time);
  set(client, "it was cut off from the leader", !reaches_leaders(client));
  std::vector<std::uint32_t> servers;
  for (const auto& server : deployment_.servers) {
    const auto place = server->place();
    const bool serves = is_running(place) && are_linked(client, place) && reaches_leaders(place) &&
                        deployment_.membership.is_member(server->id());
    servers.push_back(serves ? server->epoch() + 1 : 0);
  }
  auto& reach = reach_[client];
  if (servers == reach.servers) return;
  // A vacant machine refuses a connection at once.
  const auto vacant = deployment_.membership.vacant();
  const auto idle = std::ranges::count_if(
      vacant, [&](Place place) { return !deployment_.is_up(place) && are_linked(client, place); });
  const auto useless = static_cast<std::uint32_t>(std::ranges::count(servers, 0u));
  reach.useless.emplace_back(previous_, Useless{useless, useless - static_cast<std::uint32_t>(idle)});
  reach.servers = std::move(servers);
  for (const bool holds : {true, false}) set(client, "a server came or went", holds);
}

bool Disturbances::has_topology_changed() {
  std::swap(topology_, former_topology_);
  topology_ = {faults_.changes(), deployment_.network.changes(),
               deployment_.membership.configuration().members.size(), deployment_.clients.agents().size()};
  for (const auto& [group, leader] : leaders_) topology_.push_back(leader);
  for (const auto& server : deployment_.servers)
    topology_.push_back(2 * server->epoch() + (deployment_.membership.is_member(server->id()) ? 1 : 0));
  return topology_ != former_topology_;
}

bool Disturbances::look(bool has_world_changed) {
  const auto now = run_.queue.now();
  if (!has_world_changed && now < previous_ + kLookInterval) return false;
  look_at_groups();
  look_at_cluster();
  for (const auto& [client, refusal] : deployment_.surroundings.put_off) {
    if (refusal.first >= previous_)
      logs_[client].closed.push_back(
          {previous_, now, Kind::service, "it was refused: " + refusal.second, refusal.first});
  }
  if (has_topology_changed()) {
    for (const auto& agent : deployment_.clients.agents()) look_at_client(*agent);
  }
  previous_ = now;
  return true;
}

std::vector<Disturbances::Span> Disturbances::of(Place client, Time from, Time until) const {
  std::vector<Span> spans;
  for (const auto place : {client, kNobody}) {
    const auto log = logs_.find(place);
    if (log == logs_.end()) continue;
    const auto& closed = log->second.closed;
    for (auto span = closed.rbegin(); span != closed.rend() && span->until >= from; ++span)
      spans.push_back(*span);
    for (const auto& [condition, span] : log->second.open) {
      spans.push_back(span);
      spans.back().until = run_.queue.now();
    }
    if (client == kNobody) break;
  }
  std::erase_if(spans, [&](const Span& span) { return span.from > until; });
  std::ranges::stable_sort(spans, {}, &Span::from);
  return spans;
}

Disturbances::Useless Disturbances::useless_servers(Place client, Time at) const {
  const auto reach = reach_.find(client);
  if (reach == reach_.end()) return {};
  const auto& useless = reach->second.useless;
  const auto next = std::ranges::upper_bound(useless, at, {}, &std::pair<Time, Useless>::first);
  return next == useless.begin() ? Useless() : std::prev(next)->second;
}

}  // namespace sim
