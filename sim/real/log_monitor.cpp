#include "sim/real/log_monitor.hpp"

#include <algorithm>
#include <utility>

#include "sim/real/copy_clients.hpp"

namespace real {

namespace {

// A removed server exits when it learns of its removal. Otherwise it is stopped after this time.
constexpr auto kRetireAfter = std::chrono::seconds(5);

bool is_lock_event(const std::string& event) {
  return event == "lock_granted" || event == "hold_ended" || event == "status_persisted" ||
         event == "stale_token_refused" || event == "session_ended";
}

}  // namespace

LogMonitor::LogMonitor(sim::RunContext& run, sim::Surroundings& clients, const Servers& servers,
                       const CallRecords& records, raft::Configuration initial, std::function<Time()> now)
    : run_(run),
      clients_(clients),
      servers_(servers),
      now_(std::move(now)),
      external_holds_(records, copy_places(run.scenario),
                      [this](const auto& hold, const auto& grant) { on_external_grant(hold, grant); }),
      membership_(std::move(initial)) {}

void LogMonitor::on_event(Place place, const LogEvent& event) {
  const auto& name = event.event;
  if (is_lock_event(name)) return on_lock_event(place, event);
  if (event.group != 0) return;
  if (name == "serving") {
    return (void)serving_.insert(place);
  } else if (name == "members") {
    return on_members(place, event.members);
  } else if (name == "snapshot_refused") {
    return run_.status.fail({"core_check", sim::server_name(place) +
                                               " cannot read the snapshot from its leader: " + event.reason});
  } else if (name == "leader_elected") {
    on_elected(place, event.term);
  } else if (name == "stepped_down") {
    terms_.erase(place);
    run_.count(name);
  } else if (name == "snapshot_saved" || name == "snapshot_installed") {
    run_.count(name == "snapshot_saved" ? "snapshots_saved" : "snapshots_installed");
  } else {
    return;
  }
  publish(place, {name, place, {}, "", event.state, event.reason});
}

void LogMonitor::on_lock_event(Place place, const LogEvent& event) {
  const auto& name = event.event;
  if (!seen_events_.emplace(name, event.lock, event.state, event.token, event.session, event.index).second)
    return;
  run_.count(name);
  if (!event.lock.empty()) clients_.names_in_use.insert(event.lock);
  const lock::Token token(event.token);
  const auto owner = clients_.sessions.find(lock::SessionId(event.session));
  if (name == "lock_granted" && owner == clients_.sessions.end()) {
    clients_.scripts.holds().on_grant(event.lock, token, now_());
    clients_.granting_server = place;
    return external_holds_.on_grant({event.lock, event.token}, {place, event.session, now_()});
  }
  const bool has_expired = event.reason == "session_expired" || event.reason == "lease_expired";
  auto client = owner == clients_.sessions.end() ? external_holds_.client_of_session(event.session)
                                                 : std::optional(owner->second);
  if (name == "hold_ended") {
    clients_.scripts.holds().on_end(event.lock, token, now_());
    if (const auto holder = external_holds_.on_end({event.lock, event.token}, has_expired, now_()))
      client = holder;
  }
  publish(place, {name, place, client, event.lock, event.state, event.reason});
  if (!has_expired) return;
  clients_.experience.on_lease_end(token, now_());
  run_.count("lease_ended_while_held");
  publish(place, {"lease_ended", place, client, event.lock, "", event.reason});
}

// A command line reports its own grants, when its work starts. If it is not known which copy has a hold, the
// loss of its lease counts for the first.
void LogMonitor::on_external_grant(const ExternalHolds::Hold& hold, const ExternalHolds::Grant& grant) {
  const auto copies = copy_places(run_.scenario);
  if (copies.empty() || (grant.client && std::ranges::count(copies, *grant.client) == 0)) return;
  clients_.experience.on_held(lock::Token(hold.second), grant.client.value_or(copies.front()));
  publish(grant.server, {"lock_granted", grant.server, grant.client, hold.first, "", ""});
}

std::vector<Place> LogMonitor::voters_known_to(Place server) const {
  const auto reported = reported_.find(server);
  std::vector<Place> voters;
  if (reported == reported_.end() || reported->second.is_joint()) return voters;
  for (const auto& member : reported->second.members) {
    if (member.suffrage == raft::Suffrage::voter)
      voters.push_back(servers_.place_of(member.id.value).value_or(sim::kNobody));
  }
  return voters;
}

void LogMonitor::on_elected(Place place, std::uint64_t term) {
  terms_[place] = term;
  if (last_elected_) run_.count("leader_changes");
  run_.count("elections");
  clients_.experience.on_election(run_.queue.now());
  if (last_elected_ != place) old_leader_ = last_elected_;
  last_elected_ = place;
  if (reported_.contains(place)) adopt(reported_.at(place));
}

void LogMonitor::on_members(Place place, const raft::Configuration& configuration) {
  reported_[place] = configuration;
  if (leader() != place) return;
  if (configuration.is_joint()) publish(place, {"joint", place, {}, "", "", ""});
  adopt(configuration);
}

void LogMonitor::adopt(const raft::Configuration& configuration) {
  if (configuration.members.empty()) return;
  const auto before = std::exchange(membership_, configuration);
  const auto report = [&](const char* counter, const char* event, base::NodeId id) {
    run_.count(counter);
    if (last_elected_) publish(*last_elected_, {event, servers_.place_of(id.value), {}, "", "", ""});
  };
  for (const auto& member : membership_.members) {
    const auto* former = before.find(member.id);
    if (!former) {
      report("members_added", "member_added", member.id);
    } else if (former->suffrage == raft::Suffrage::learner && member.suffrage == raft::Suffrage::voter) {
      report("learners_promoted", "promoted", member.id);
    }
  }
  for (const auto& member : before.members) {
    if (membership_.find(member.id)) continue;
    report("members_removed", "member_removed", member.id);
    std::erase_if(wiped_, [&](const auto& lost) { return lost.second == member.id; });
    if (const auto place = servers_.place_of(member.id.value)) {
      run_.queue.push(now_() + kRetireAfter,
                      {.kind = sim::EventKind::retire, .detail = *place, .id = member.id.value});
    }
  }
}

void LogMonitor::on_removed(Place place) {
  publish(place, {"removed", place, {}, "", "", ""});
  run_.queue.push(now_(), {.kind = sim::EventKind::retire, .detail = place, .id = servers_.id(place).value});
}

void LogMonitor::on_erased(Place place, std::optional<base::NodeId> member) {
  terms_.erase(place);
  reported_.erase(place);
  if (member) wiped_[place] = *member;
}

std::optional<Place> LogMonitor::leader() const {
  const auto newest = std::ranges::max_element(terms_, {}, [](const auto& leader) { return leader.second; });
  return newest == terms_.end() ? std::nullopt : std::optional(newest->first);
}

void LogMonitor::publish(Place server, const sim::Happening& event) {
  if (run_.trace.on()) run_.trace.line(now_(), sim::trace_line(server, event));
  run_.subscriber(event);
}

}  // namespace real
