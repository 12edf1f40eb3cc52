#include "sim/world/record/run_recorder.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "core/base/overload.hpp"
#include "sim/engine/digest.hpp"
#include "sim/world/record/raft_text.hpp"

namespace sim {

namespace {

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
  state.disk_log = newest_terms(disk.entries);
}

void read_node(const Server& server, ServerState& state) {
  const auto& raft = server.node().raft();
  state.term = raft.term().value;
  state.vote = number(raft.vote());
  state.leader = number(raft.leader());
  state.committed = raft.commit().value;
  state.applied = server.node().applied().value;
  state.snapshot = raft.log().snapshot().at.index.value;
  state.log = newest_terms(raft);
}

bool differs_in_role(const ServerState& a, const ServerState& b) {
  return a.lives != b.lives || a.paused != b.paused || a.part != b.part || a.term != b.term ||
         a.vote != b.vote;
}

// Returns whether two states differ enough to record both. The applied index alone does not count.
bool differs(const ServerState& a, const ServerState& b) {
  return differs_in_role(a, b) || a.leader != b.leader || a.log != b.log || a.disk_log != b.disk_log ||
         a.committed != b.committed || a.disk_term != b.disk_term || a.disk_vote != b.disk_vote ||
         a.snapshot != b.snapshot || a.clock_jumps != b.clock_jumps;
}

std::uint64_t payload_digest(std::string_view payload) {
  Digest digest;
  digest.add(payload);
  return digest.value();
}

}  // namespace

RunRecorder::RunRecorder(RunRecord& record, const WorldView& world)
    : record_(record), world_(world), last_(world.machines()) {
  for (const auto& server : world.deployment.servers)
    record_.drift_ppm.push_back(server->clock().drift_ppm());
  for (const auto& agent : world.deployment.clients.agents())
    record_.drift_ppm.push_back(agent->clock().drift_ppm());
  after_event(kNobody);
}

// Nothing has changed between the last event and the beginning of the period.
void RunRecorder::enter_period() {
  const auto& periods = record_.periods;
  for (; next_period_ < periods.size() && periods[next_period_].from <= world_.queue.now(); ++next_period_) {
    for (const auto& state : last_) {
      if (!state) continue;
      auto& first = record_.states.emplace_back(*state);
      first.at = periods[next_period_].from;
      first.overwritten.reset();
    }
  }
}

bool RunRecorder::count_detail() {
  if (++details_ % kPaceStep == 0) record_.pace.push_back(world_.queue.now());
  enter_period();
  return next_period_ > 0 && world_.queue.now() <= record_.periods[next_period_ - 1].until;
}

void RunRecorder::after_event(Place actor) {
  record_client_holds(actor);
  record_server_holds();
  for (const auto& server : world_.deployment.servers) record_state(*server);
}

void RunRecorder::happened(const Happening& event) {
  if (event.event == "lease_ended")
    record_.lost_leases.push_back({world_.queue.now(), event.client.value_or(kNobody), event.lock});
}

void RunRecorder::record_state(const Server& server) {
  ServerState state;
  const auto now = world_.queue.now();
  state.at = now;
  state.server = server.place();
  state.lives = static_cast<bool>(server.id());
  if (state.lives) {
    record_.places[server.id().value] = server.place();
    state.paused = world_.deployment.pauses.is_paused(server.place());
    read_disk(server, state);
    if (server.is_up()) {
      state.part = part_of(world_.watch.state_of(server));
      read_node(server, state);
    }
  }
  const auto& clock = server.clock();
  const Clock steady(world_.queue, clock.at(Time(0)).since_origin, clock.drift_ppm());
  state.clock_jumps = clock.at(now) - steady.at(now);
  auto& last = last_[server.place()];
  if (last && !differs(*last, state)) return;
  if (last) state.overwritten = overwritten_entries(last->log, state.log);
  if (!last || differs_in_role(*last, state) || state.overwritten) record_.roles.push_back(state);
  if (count_detail()) record_.states.push_back(state);
  last = std::move(state);
}

void RunRecorder::update_holds(std::vector<RecordedHold>& all, OpenHolds& open,
                               const std::vector<HoldKey>& now) {
  const auto time = world_.queue.now();
  const std::set<HoldKey> held(now.begin(), now.end());
  std::erase_if(open, [&](const auto& one) {
    if (held.contains(one.first)) return false;
    all[one.second].to = time;
    return true;
  });
  for (const auto& key : now) {
    if (!open.try_emplace(key, all.size()).second) continue;
    const auto& [client, name, token] = key;
    all.push_back({client, name, token, time, std::nullopt});
  }
}

void RunRecorder::record_client_holds(Place actor) {
  const auto& deployment = world_.deployment;
  const auto changes = world_.faults.changes() + deployment.surroundings.given_back.size();
  if (std::exchange(changes_, changes) != changes || actor == kNobody || world_.queue.now() >= next_expiry_) {
    next_expiry_ = Time::max();
    for (const auto& agent : deployment.clients.agents()) record_holds_of(*agent);
  } else if (!deployment.is_server(actor)) {
    record_holds_of(deployment.clients.at(actor));
  }
}

void RunRecorder::record_holds_of(const Agent& agent) {
  std::vector<HoldKey> now;
  agent.for_each_process([&](const Agent& process) {
    if (!agent.is_up()) return;
    for (auto& [name, token] : process.holds().relied_on()) {
      now.emplace_back(process.place(), name, token.value);
      next_expiry_ = std::min(next_expiry_, process.holds().next_expiry().value_or(Time::max()));
    }
  });
  update_holds(record_.believed, client_holds_[agent.place()], now);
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
  if (!to || !count_detail()) return;
  const auto now = world_.queue.now();
  in_flight_.emplace(std::tuple(from, *to, now, payload_digest(payload)), record_.messages.size());
  record_.messages.push_back(
      {now, std::nullopt, from, *to, raft::name_of(message), message_details(message)});
}

void RunRecorder::received(Place at, std::optional<Place> from, std::string_view payload, Time sent) {
  if (!from || in_flight_.empty()) return;
  const auto message = in_flight_.find({*from, at, sent, payload_digest(payload)});
  if (message == in_flight_.end()) return;
  record_.messages[message->second].arrived = world_.queue.now();
  in_flight_.erase(message);
}

void RunRecorder::finish(bool has_failed, Moment failure) {
  enter_period();
  record_.end = world_.queue.now();
  if (has_failed) {
    record_.failure = failure.at > Time(0) || failure.place != kNobody ? failure.at : record_.end;
    record_.failed_at = failure.place;
  }
  for (const auto& span : world_.deployment.surroundings.scripts.spans(record_.end)) {
    for (const auto& name : span.names)
      record_.work.push_back({span.place, name, span.token.value, span.started, span.ended});
  }
  record_.client_names = world_.deployment.history.names();
  for (const auto& [session, client] : world_.deployment.surroundings.sessions)
    record_.sessions[session.value] = client;
}

}  // namespace sim
