#include "sim/world/checks/harm_checks.hpp"

#include <algorithm>

#include "core/base/duration.hpp"
#include "sim/workloads/lease_harm.hpp"
#include "sim/workloads/scripts/script.hpp"
#include "sim/world/checks/liveness_checks.hpp"
#include "sim/world/checks/obligations.hpp"
#include "sim/world/checks/refusal_causes.hpp"

namespace sim {
namespace {

using Kind = Disturbances::Kind;

constexpr Duration kSurveyInterval = std::chrono::milliseconds(500);
// A connection that has stalled in a disturbance can stay so until TCP gives up.
constexpr Duration kAftermath = std::chrono::seconds(10);
// This repeats the constant of the client, like those in harm.hpp.
constexpr Duration kFirstReplyTimeout = std::chrono::milliseconds(400);

std::string rounded(Time time) {
  return base::format_duration(std::chrono::floor<std::chrono::milliseconds>(time));
}

// A client leaves a server that is slower than its timeout, which then doubles. A request that a follower
// forwards takes six trips, and a new connection with a redirect four.
Duration time_lost_to_distance(Duration trip) {
  Duration lost(0);
  for (auto timeout = kFirstReplyTimeout; timeout <= std::min(6 * trip, 2 * promised::kReplyTimeout);
       timeout *= 2)
    lost += timeout + promised::kBackoff + 4 * trip;
  return lost;
}

// lockctl waits at most 1.5 s for a reply, and at most a third of the lease for that to a renewal. A user may
// ask what a network does that is slower than that.
bool is_too_distant(const Scenario& scenario, Place client) {
  if (!scenario.runs_script(client)) return false;
  auto latency_ns = scenario.network.latency_ns.middle();
  for (const auto& link : scenario.links) {
    if (link.latency_ns) latency_ns = std::max(latency_ns, link.latency_ns->middle());
  }
  const Duration trip(latency_ns), write(scenario.disk.latency_ns.middle());
  const auto has_short_lease = [&](const ScriptCall* call) {
    const auto lock = call->lock();
    return lock && lock->ttl / 3 <= 4 * trip + write;
  };
  const auto& script = *scenario.workload_of(client - scenario.machines() + 1).tuning.script;
  return 7 * trip + write >= promised::kReplyTimeout || std::ranges::any_of(script.calls(), has_short_lease);
}

}  // namespace

HarmChecks::HarmChecks(RunContext& run, Deployment& deployment, const Faults& faults)
    : run_(run),
      deployment_(deployment),
      faults_(faults),
      trip_(longest_step(run.scenario)),
      disturbances_(run, deployment, faults, trip_),
      expiries_(std::chrono::milliseconds(250) + 8 * trip_ + 2 * run.scenario.tuning.heartbeat) {
  deployment.surroundings.on_refusal = [this](Place client, const lock::Refused& refused) {
    const char* lack = missing_cause(refused, client, run_, deployment_, [this] {
      return last_fault_ + kAftermath < run_.queue.now() && has_been_calm(kAftermath);
    });
    if (lack == nullptr) return;
    const auto now = run_.queue.now();
    judge({client, now, now, " was refused (" + refused.text() + ")", lack, Harm::Needs::nothing});
  };
}

bool HarmChecks::has_been_calm(Duration time) const {
  return disturbances_.of(kNobody, run_.queue.now() - time, run_.queue.now()).empty();
}

// All tolerances follow from the client's timeouts and the scenario's latencies.
Duration HarmChecks::time_to_prevent(const Harm& harm, Time from, bool follows_disturbance) const {
  if (harm.needs == Harm::Needs::own_machine) return harm.wind_down + promised::kTimerSlack;
  if (is_too_distant(run_.scenario, harm.place)) return Duration::max();
  const auto useless = disturbances_.useless_servers(harm.place, from);
  if (useless.all > 0 && harm.needs == Harm::Needs::every_server) return Duration::max();
  // The client may be in a pause between attempts. A hello, a session and the request then take two trips
  // each, and the last two also a commit. The record notices a stalled commit that much later.
  const auto request =
      promised::kBackoff + 16 * trip_ + 2 * run_.scenario.tuning.heartbeat + time_lost_to_distance(trip_);
  // It first tries each server that cannot serve it, and a connection from before the disturbance.
  return request + (useless.silent + (follows_disturbance ? 1 : 0)) * promised::kReplyTimeout;
}

std::optional<std::pair<Time, Time>> HarmChecks::missed_chance(const Harm& harm) const {
  auto spans = disturbances_.of(harm.place, harm.from - kAftermath, harm.at);
  // A lease that was last renewed before a jump of a clock counts from another time than the harm's.
  const auto earliest = harm.from - (harm.at - harm.from);
  if (std::ranges::any_of(spans,
                          [&](const auto& one) { return one.kind == Kind::time && one.until >= earliest; }))
    return std::nullopt;
  if (harm.needs == Harm::Needs::nothing) return std::pair(harm.from, harm.at);
  if (harm.needs == Harm::Needs::own_machine)
    std::erase_if(spans, [](const auto& span) { return span.kind != Kind::machine; });
  spans.push_back({harm.at, harm.at, Kind::service, ""});
  auto calm_from = harm.from;
  for (const auto& span : spans) {
    const bool follows_disturbance = &span != &spans.front();
    if (span.from - calm_from > time_to_prevent(harm, calm_from, follows_disturbance))
      return std::pair(calm_from, span.from);
    calm_from = std::max(calm_from, span.until);
  }
  return std::nullopt;
}

// Returns the disturbances that cover most of the time, or "" if the disturbances do not explain the harm.
std::string HarmChecks::cause_of(const Harm& harm) const {
  const auto spans = disturbances_.of(harm.place, harm.from, harm.at);
  if (spans.empty() || missed_chance(harm)) return "";
  const auto covered = [&](const Disturbances::Span& span) {
    return std::min(span.until, harm.at) - std::max(span.from, harm.from);
  };
  const auto most = covered(*std::ranges::max_element(spans, {}, covered));
  std::string causes;
  for (const auto& span : spans) {
    if (covered(span) != most) continue;
    causes += (causes.empty() ? "" : ", and ") + span.what + " from " + rounded(span.found) +
              (span.until < harm.at ? " to " + rounded(span.until) : " on");
  }
  return causes;
}

void HarmChecks::judge(const Harm& harm) {
  const auto chance = run_.scenario.checks.harm_explained ? missed_chance(harm) : std::nullopt;
  if (!chance) return;
  auto text = Faults::name_of(harm.place, run_.scenario.machines()) + harm.what + " at " + rounded(harm.at);
  if (harm.needs == Harm::Needs::nothing) {
    text += ", although " + harm.detail;
  } else {
    const char* could = harm.needs == Harm::Needs::own_machine ? "was running" : "could reach a majority";
    text += std::string(", but it ") + could + " from " + rounded(chance->first) + " to " +
            rounded(chance->second) + (harm.detail.empty() ? "" : ", and " + harm.detail);
  }
  Violation violation{"harm_explained", std::move(text)};
  for (const auto& span : disturbances_.of(harm.place, harm.from - kAftermath, harm.at))
    violation.lines.push_back("from " + rounded(span.found) + " to " + rounded(span.until) + " " + span.what);
  run_.status.fail(std::move(violation), {harm.at, harm.place});
}

// A debt is a harm that lasts. It counts when it has been seen in every survey for longer than `allowed`.
void HarmChecks::judge_debt(Debts& debts, Harm harm, Duration allowed) {
  const std::pair key(harm.place, harm.what);
  const auto known = debts_.find(key);
  harm.from = (debts[key] = known == debts_.end() ? harm.at : known->second) + allowed;
  if (harm.from < harm.at) judge(harm);
}

void HarmChecks::look_at_clients(Debts& debts) {
  const auto now = run_.queue.now();
  for (const auto& request : deployment_.surroundings.experience.open_requests(now)) judge(request);
  if (disturbances_.leaders().empty()) return;
  const auto& machine = deployment_.servers.at(disturbances_.leaders().begin()->second).node().machine();
  for (const auto& agent : deployment_.clients.agents()) {
    agent->for_each_process([&](const Agent& process) {
      if (process.calls().unanswered()) return;
      // A waiting client notices a silent server only by its next renewal.
      const auto lease = std::max<Duration>(process.session_ttl(), deployment_.surroundings.lease_min);
      for (const auto& owed : owed_to(process, machine))
        judge_debt(debts, {agent->place(), {}, now, " " + owed}, lease - renewal_window(lease));
    });
  }
}

// The thresholds grow with a snapshot that is not light, and a snapshot may wait for the one before.
void HarmChecks::look_at_logs(Debts& debts) {
  const auto& scenario = run_.scenario;
  const auto& policy = scenario.snapshots;
  if (policy.light_bytes < node::SnapshotPolicy().light_bytes || scenario.disk.full_at) return;
  for (const auto& server : deployment_.servers) {
    if (!server->is_up() || deployment_.pauses.is_stopped(server->place())) continue;
    const auto& node = server->node();
    const auto first = node.raft().log().first_index();
    if (node.applied().value <= first.value + 2 * (policy.entries + policy.keep_entries)) continue;
    judge_debt(debts,
               {server->place(),
                {},
                run_.queue.now(),
                "'s log still began with entry " + std::to_string(first.value),
                "it had grown to twice the size at which it is compacted"},
               kAftermath);
  }
}

void HarmChecks::look_at_expiries() {
  const auto now = run_.queue.now();
  std::vector<const node::Node*> leaders;
  if (has_been_calm(now - (next_survey_ - kSurveyInterval))) {
    for (const auto& [group, leader] : disturbances_.leaders())
      leaders.push_back(&deployment_.servers.at(leader).replica(group)->node());
  }
  if (const auto late = expiries_.look(leaders, now))
    run_.status.fail(
        {"harm_explained", *late + ", but still exists at " + rounded(now) + " in an undisturbed cluster"},
        {now});
}

void HarmChecks::after_event(bool has_world_changed) {
  if (!disturbances_.look(has_world_changed)) return;
  if (faults_.any_in_force()) last_fault_ = run_.queue.now();
  for (const auto& harm : deployment_.surroundings.experience.take_harms()) {
    judge(harm);
    if (harm.what == kCommandKilled) kills_.push_back(harm);
    const auto cause = run_.trace.on() && !harm.detail.empty() ? cause_of(harm) : "";
    if (!cause.empty())
      run_.log(Faults::name_of(harm.place, run_.scenario.machines()) + harm.what + ": " + cause);
  }
  if (!run_.scenario.checks.harm_explained || run_.queue.now() < next_survey_) return;
  look_at_expiries();
  next_survey_ = run_.queue.now() + kSurveyInterval;
  Debts debts;
  look_at_clients(debts);
  look_at_logs(debts);
  debts_ = std::move(debts);
}

// A kill is counted when the command ends, which may be before a paused `lockctl` notices it. Each event
// therefore takes the last harm of its client that had begun by then.
void HarmChecks::name_causes(Measured& measured) const {
  std::map<std::pair<std::string, Place>, std::multimap<Time, const Harm*>> unused;
  for (const auto& harm : kills_) unused[{"commands_killed", harm.place}].emplace(harm.from, &harm);
  for (const auto& harm : deployment_.surroundings.experience.lost_leases())
    unused[{"leases_lost", harm.place}].emplace(harm.at, &harm);
  for (auto& event : measured.counted) {
    auto& harms = unused[{event.name, event.moment.place}];
    const auto later = harms.upper_bound(event.moment.at);
    if (later != harms.begin()) event.cause = cause_of(*harms.extract(std::prev(later)).mapped());
  }
}

}  // namespace sim
