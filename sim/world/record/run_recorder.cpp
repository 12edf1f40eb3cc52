#include "sim/world/record/run_recorder.hpp"

#include <algorithm>

#include "core/base/overload.hpp"
#include "sim/engine/digest.hpp"

namespace sim {

namespace {

// At these limits, the older half is dropped.
constexpr std::size_t kStatesMax = 20'000;
constexpr std::size_t kMessagesMax = 50'000;
// Only this many of a log's newest entries are recorded, as ranges of one term each.
constexpr std::size_t kEntriesSeen = 400;

template <class TermOf>
std::vector<ServerState::Entries> entries_of(raft::Index first, raft::Index last, TermOf term_of) {
  std::vector<ServerState::Entries> all;
  for (std::uint64_t index = last.value, seen = 0; index >= first.value && index > 0 && seen < kEntriesSeen;
       --index, ++seen) {
    const std::uint64_t term = term_of(raft::Index(index));
    if (all.empty() || all.back().term != term) all.push_back({index, index, term});
    all.back().first = index;
  }
  std::ranges::reverse(all);
  return all;
}

template <class Id>
std::optional<std::uint64_t> number(const std::optional<Id>& id) {
  return id ? std::optional(id->value) : std::nullopt;
}

void read_disk(const Server& server, ServerState& state) {
  const auto& disk = server.disk().kept();
  state.disk_term = disk.hard_state.term.value;
  state.disk_vote = number(disk.hard_state.vote);
  state.unsynced = server.disk().unsynced();
  state.snapshot = disk.snapshot.at.index.value;
  if (disk.entries.empty()) return;
  const auto first = disk.entries.front().at.index;
  state.disk_log = entries_of(first, disk.entries.back().at.index, [&](raft::Index index) {
    return disk.entries[index.value - first.value].at.term.value;
  });
}

void read_node(const Server& server, ServerState& state) {
  const auto& raft = server.node().raft();
  state.term = raft.term().value;
  state.vote = number(raft.vote());
  state.leader = number(raft.leader());
  state.committed = raft.commit().value;
  state.applied = server.node().applied().value;
  state.snapshot = raft.log().snapshot().at.index.value;
  state.log = entries_of(raft.log().first_index(), raft.log().last_index(),
                         [&](raft::Index index) { return raft.log().at(index).at.term.value; });
}

// Returns whether two states differ enough to record both. The applied index alone does not count.
bool differs(const ServerState& a, const ServerState& b) {
  constexpr auto kJump = std::chrono::milliseconds(50);
  const auto moved = a.clock_ahead - b.clock_ahead;
  return a.lives != b.lives || a.paused != b.paused || a.part != b.part || a.term != b.term ||
         a.vote != b.vote || a.leader != b.leader || a.log != b.log || a.disk_log != b.disk_log ||
         a.committed != b.committed || a.disk_term != b.disk_term || a.disk_vote != b.disk_vote ||
         a.snapshot != b.snapshot || moved > kJump || moved < -kJump;
}

template <class One>
void forget_oldest(std::vector<One>& all, std::size_t most) {
  if (all.size() > most) all.erase(all.begin(), all.begin() + static_cast<std::ptrdiff_t>(most / 2));
}

}  // namespace

RunRecorder::RunRecorder(RunRecord& record, const WorldView& world)
    : record_(record), world_(world), last_(world.machines()) {
  for (const auto& server : world.deployment.servers)
    record_.drift_ppm.push_back(server->clock().drift_ppm());
  for (const auto& agent : world.deployment.clients.agents())
    record_.drift_ppm.push_back(agent->clock().drift_ppm());
  after_event();
}

bool RunRecorder::is_wanted() const {
  return world_.queue.now() >= record_.from && world_.queue.now() <= record_.until;
}

void RunRecorder::after_event() {
  record_leaders();
  record_client_holds();
  record_server_holds();
  if (!is_wanted()) return;
  for (const auto& server : world_.deployment.servers) record_state(*server);
}

void RunRecorder::happened(const Happening& event) {
  if (event.event == "lease_ended")
    record_.lost_leases.push_back({world_.queue.now(), event.client.value_or(kNobody), event.lock});
}

void RunRecorder::record_leaders() {
  for (const auto& server : world_.deployment.servers) {
    const auto place = server->place();
    const bool leads = server->id() && server->is_up() && server->node().raft().is_leader();
    if (leads && leading_.try_emplace(place, record_.leaders.size()).second)
      record_.leaders.push_back(
          {place, server->node().raft().term().value, world_.queue.now(), std::nullopt});
    if (leads || !leading_.contains(place)) continue;
    record_.leaders[leading_.at(place)].to = world_.queue.now();
    leading_.erase(place);
  }
}

void RunRecorder::record_state(const Server& server) {
  ServerState state;
  const auto now = world_.queue.now();
  state.at = now;
  state.server = server.place();
  state.lives = static_cast<bool>(server.id());
  if (state.lives) {
    state.paused = world_.deployment.pauses.is_paused(server.place());
    read_disk(server, state);
    if (server.is_up()) {
      state.part = part_of(world_.watch.state_of(server));
      read_node(server, state);
    }
  }
  const auto& clock = server.clock();
  state.clock_ahead = clock.at(now).since_origin - clock.at(Time(0)).since_origin - now;
  auto& last = last_[server.place()];
  if (last && !differs(*last, state)) return;
  last = state;
  record_.states.push_back(std::move(state));
  forget_oldest(record_.states, kStatesMax);
}

void RunRecorder::update_holds(std::vector<RecordedHold>& all, OpenHolds& open,
                               const std::vector<HoldKey>& now) {
  const auto time = world_.queue.now();
  std::erase_if(open, [&](const auto& one) {
    if (std::ranges::find(now, one.first) != now.end()) return false;
    all[one.second].to = time;
    return true;
  });
  for (const auto& key : now) {
    if (!open.try_emplace(key, all.size()).second) continue;
    const auto& [client, name, token] = key;
    all.push_back({client, name, token, time, std::nullopt});
  }
}

void RunRecorder::record_client_holds() {
  std::vector<HoldKey> now;
  for (const auto& agent : world_.deployment.clients.agents()) {
    if (!agent->is_up()) continue;
    agent->for_each_process([&](const Agent& process) {
      for (auto& [name, token] : process.holds().relied_on())
        now.emplace_back(process.place(), name, token.value);
    });
  }
  update_holds(record_.believed, client_holds_, now);
}

// Uses the state of the server that has applied the most.
void RunRecorder::record_server_holds() {
  const Server* newest = nullptr;
  for (const auto& server : world_.deployment.servers) {
    if (server->is_up() && server->node().applied() > applied_ &&
        (!newest || server->node().applied() > newest->node().applied()))
      newest = server.get();
  }
  if (!newest) return;
  applied_ = newest->node().applied();
  std::vector<HoldKey> now;
  for (const auto& [token, hold] : newest->node().machine().holds()) {
    // A client may learn the id of its session only after its first grant.
    const auto& clients = world_.deployment.surroundings;
    const auto named = clients.places_by_who.find(hold.who.view());
    const auto place = clients.sessions.contains(hold.acquirer) ? clients.sessions.at(hold.acquirer)
                       : named != clients.places_by_who.end()   ? named->second
                                                                : kNobody;
    for (const auto& lock : hold.locks) now.emplace_back(place, lock.name, token.value);
  }
  update_holds(record_.granted, server_holds_, now);
}

void RunRecorder::sent(Place from, std::optional<Place> to, const raft::Message& message,
                       std::string_view payload) {
  if (!to || !is_wanted()) return;
  if (record_.messages.size() > kMessagesMax) {
    forget_oldest(record_.messages, kMessagesMax);
    in_flight_.clear();
  }
  const auto* append = base::get_if<raft::Append>(&message);
  Digest digest;
  digest.add(payload);
  in_flight_[{from, *to, digest.value()}].push_back(record_.messages.size());
  record_.messages.push_back({world_.queue.now(), std::nullopt, from, *to, raft::name_of(message),
                              raft::term_of(message).value, append ? append->entries.size() : 0});
}

void RunRecorder::received(Place at, std::optional<Place> from, std::string_view payload) {
  if (!from) return;
  Digest digest;
  digest.add(payload);
  const auto sent = in_flight_.find({*from, at, digest.value()});
  if (sent == in_flight_.end()) return;
  record_.messages[sent->second.front()].arrived = world_.queue.now();
  sent->second.erase(sent->second.begin());
  if (sent->second.empty()) in_flight_.erase(sent);
}

void RunRecorder::finish() {
  record_.end = world_.queue.now();
  for (const auto& server : world_.deployment.servers) record_.nodes.push_back(server->id().value);
  record_.client_names = world_.deployment.history.names();
  for (const auto& [session, client] : world_.deployment.surroundings.sessions)
    record_.sessions[session.value] = client;
}

}  // namespace sim
