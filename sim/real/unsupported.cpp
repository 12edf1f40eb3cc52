#include "sim/real/unsupported.hpp"

#include <algorithm>
#include <numeric>
#include <utility>

#include "sim/real/copy_clients.hpp"
#include "sim/scenario/tuning_fields.hpp"
#include "sim/workloads/scripts/script.hpp"

namespace real {

namespace {

using sim::Selector;

constexpr const char* kNeedsTestBuild =
    "cannot set the clocks of this lockd and lockctl; pass a test build with --lockd";

constexpr const char* kLossIsDelay = "lost data arrives 200 ms later, as after a TCP retransmission";

class List {
 public:
  void otherwise(std::string path, std::string why) {
    all_.push_back({std::move(path), std::move(why), false});
  }
  void never(std::string path, std::string why) {
    const auto is_same = [&](const Unplayed& listed) { return listed.path == path && listed.why == why; };
    if (std::ranges::none_of(all_, is_same)) all_.push_back({std::move(path), std::move(why), true});
  }
  std::vector<Unplayed> take() { return std::move(all_); }

 private:
  std::vector<Unplayed> all_;
};

bool may_be(const sim::Distribution& rate) {
  return rate.greatest() != 0 || rate.least() != 0;
}

bool acts_on_servers(Selector selector) {
  return selector != Selector::client && selector != Selector::event_client && selector != Selector::holder &&
         selector != Selector::nobody;
}

// Returns true if the step can select a client with one of these places.
bool may_select(const sim::Scenario& scenario, const sim::Selection& select,
                const std::vector<sim::Place>& clients) {
  if (select.selector == Selector::client && select.number)
    return std::ranges::count(clients, scenario.machines() + *select.number - 1) > 0;
  if (select.selector == Selector::places)
    return std::ranges::find_first_of(clients, select.places) != clients.end();
  return !clients.empty() && (!acts_on_servers(select.selector) || select.selector == Selector::any);
}

std::vector<sim::Place> script_places(const sim::Scenario& scenario) {
  std::vector<sim::Place> places;
  for (auto place = scenario.machines(); place < scenario.machines() + scenario.clients; ++place) {
    if (scenario.runs_script(place)) places.push_back(place);
  }
  return places;
}

// Why a kind of clock cannot be set on some machines, or null if it can.
struct ClockLimits {
  std::vector<sim::Place> places;
  const char* wall;
  const char* monotonic;
};

void look_at_clocks(const sim::Scenario& scenario, const ClockLimits& limits, List& list) {
  const auto refuse = [&](bool is_used, const std::string& path, const char* why) {
    if (is_used && why != nullptr) list.never(path, why);
  };
  if (limits.places.empty()) return;
  const bool are_servers = limits.places.front() < scenario.machines();
  refuse(may_be(are_servers ? scenario.drift_ppm : scenario.client_drift_ppm),
         are_servers ? "clock.drift_ppm" : "clock.client_drift_ppm", limits.monotonic);
  refuse(may_be(scenario.clock_offset_ns.value_or(0)), "clock.offset", limits.wall);
  for (const auto& [place, clock] : scenario.own_clocks) {
    if (std::ranges::count(limits.places, place) == 0) continue;
    refuse(may_be(clock.drift_ppm.value_or(0)), "clock.nodes", limits.monotonic);
    refuse(may_be(clock.offset_ns.value_or(0)), "clock.nodes", limits.wall);
  }
  for (const auto& step : scenario.timeline) {
    const auto* jump = base::get_if<sim::ClockJump>(&step.action);
    if (jump == nullptr) continue;
    const bool is_hit = are_servers && step.select.selector != Selector::places
                            ? acts_on_servers(step.select.selector)
                            : may_select(scenario, step.select, limits.places);
    refuse(is_hit, step.path, jump->monotonic ? limits.monotonic : limits.wall);
  }
}

void look_at_all_clocks(const sim::Scenario& scenario, bool skewed, List& list) {
  const char* const of_build = skewed ? nullptr : kNeedsTestBuild;
  constexpr const char* kOfProgram = "cannot set the clocks of your program";
  std::vector<sim::Place> servers(scenario.machines());
  std::iota(servers.begin(), servers.end(), 0);
  look_at_clocks(scenario, {servers, of_build, of_build}, list);
  look_at_clocks(scenario,
                 {script_places(scenario), of_build, "cannot set the monotonic clock of a real lockctl"},
                 list);
  look_at_clocks(scenario, {copy_places(scenario), kOfProgram, kOfProgram}, list);
}

void look_at_network(const sim::Scenario& scenario, List& list) {
  const auto& network = scenario.network;
  if (may_be(network.loss)) list.otherwise("network.loss", kLossIsDelay);
  if (may_be(network.dup)) list.otherwise("network.dup", "has no effect over TCP");
  if (may_be(network.reorder)) list.otherwise("network.reorder", "has no effect over TCP");
  const auto is_limited = [](const auto& link) { return link.bandwidth.has_value(); };
  if (network.bandwidth != 0 || std::ranges::any_of(scenario.links, is_limited))
    list.never("network.bandwidth", "only the simulator limits bandwidth");
}

void look_at_tuning(const sim::Scenario& scenario, List& list) {
  constexpr std::string_view kWithOption[] = {"heartbeat",        "election_min",   "election_max",
                                              "snapshot_entries", "snapshot_bytes", "keep_entries",
                                              "keep_bytes"};
  for (const auto& changed : sim::changed_tunings(scenario)) {
    if (std::ranges::count(kWithOption, changed.key) == 0)
      list.never("cluster." + changed.section + "." + changed.key, "lockd has no option for this setting");
  }
  if (scenario.safe_start) list.never("cluster.safe_start", "only the simulator supports it");
  if (scenario.idle > base::Duration(0)) list.never("idle", "real time cannot be skipped");
  const bool usual_priorities = std::ranges::all_of(scenario.priorities, [](auto p) { return p == 1; });
  if (!usual_priorities) list.never("cluster.priorities", "founders always have priority 1");
}

void look_at_step(const sim::Step& step, const std::string& path, List& list) {
  if (const auto* loss = base::get_if<sim::Loss>(&step.action)) {
    if (loss->ppm.greatest() < sim::Network::kHeavyLossPpm)
      list.otherwise(path, kLossIsDelay);
    else
      list.never(path, "the relay only delays lost data; write a probability below 0.5, or a partition");
  }
  const auto* crash = base::get_if<sim::Crash>(&step.action);
  if (crash && crash->elsewhere) list.never(path, "only the simulator can move a server");
  if (base::holds_alternative<sim::DiskAction>(step.action))
    list.never(path, "cannot inject faults into the real disk");
  if (base::holds_alternative<sim::Recovery>(step.action))
    list.never(path, "only the simulator supports forced recovery");
  if (base::holds_alternative<sim::Bootstrap>(step.action))
    list.never(path, "only the simulator supports servers of another cluster");
  if (base::holds_alternative<sim::Mistake>(step.action))
    list.never(path, "only the simulator supports an operator's mistakes");
  if (base::holds_alternative<sim::Restoration>(step.action))
    list.never(path, "only the simulator supports restoring a backup");
  const auto* when = base::get_if<sim::When>(&step.trigger);
  for (const char* unseen :
       {"vote_granted", "append_rejected", "piece_sent", "heir_called", "config_appended", "page_rotten",
        "founded", "transfer_started", "join_started"}) {
    if (when && when->event == unseen) list.never(path, "lockd does not log this event");
  }
  if (!when || when->event != "status_persisted") return;
  if (step.select.selector == Selector::event_client || when->where.contains("client"))
    list.never(path, "lockd does not log which client wrote a status record");
}

// The logic of a real lockctl is not visible.
void look_at_scripts(const sim::Scenario& scenario, bool skewed, List& list) {
  if (!scenario.has_scripts()) return;
  if (scenario.checks.availability_min_ppm)
    list.never("checks.availability_min", "lockctl does not report each request");
  for (std::size_t i = 0; i < scenario.workload.size(); ++i) {
    const auto& tuning = scenario.workload[i].tuning;
    if (!tuning.script) continue;
    if (may_be(tuning.clock_error_ns) && !skewed)
      list.never("workload[" + std::to_string(i) + "].clock_error", kNeedsTestBuild);
  }
  for (const auto& step : scenario.timeline) {
    const auto selector = step.select.selector;
    const auto* when = base::get_if<sim::When>(&step.trigger);
    if (when != nullptr && when->event != "lock_granted" &&
        (selector == Selector::event_client || when->where.contains("client")))
      list.never(step.path, "of a command line, only lock_granted names the client");
  }
}

}  // namespace

bool is_measured(const sim::Scenario& scenario, const sim::Bound& bound) {
  if (bound.exits || sim::exit_of_key(bound.name)) return true;
  if (sim::find_figure(bound.name) != nullptr) {
    if (has_only_copies(scenario))
      return bound.name == "locks_granted" || bound.name == "leases_lost" || bound.name == sim::kOverlaps;
    return bound.name != "longest_unanswered" || !scenario.has_scripts();
  }
  // The other counters of clients come from replies that only lockctl sees.
  constexpr std::string_view kOutsideClients[] = {
      "client_crashes",         "delays",     "elections", "hold_ended", "leader_changes", "lock_granted",
      "lease_ended_while_held", "partitions", "pauses",    "losses",     "server_crashes", "stepped_down"};
  return is_counted(bound.name) && ((!scenario.has_scripts() && !has_only_copies(scenario)) ||
                                    std::ranges::count(kOutsideClients, bound.name) > 0);
}

bool is_counted(const std::string& counter) {
  static const std::vector<std::string> kCounted = {"breaks",
                                                    "client_crashes",
                                                    "clients_excused",
                                                    "clock_jumps",
                                                    "connections_broken",
                                                    "connections_reset",
                                                    "counted_grants",
                                                    "deadlocks",
                                                    "delays",
                                                    "detached_grants",
                                                    "downgrades",
                                                    "elections",
                                                    "frames_corrupted",
                                                    "heals",
                                                    "hold_ended",
                                                    "key_reads_truncated",
                                                    "leader_changes",
                                                    "learners_promoted",
                                                    "lease_ended_while_held",
                                                    "lock_granted",
                                                    "losses",
                                                    "max_holds",
                                                    "members_added",
                                                    "members_removed",
                                                    "messages_cut",
                                                    "messages_lost",
                                                    "multi_grants",
                                                    "nested_reentries",
                                                    "once_lost",
                                                    "once_runs",
                                                    "once_runs_again",
                                                    "once_told",
                                                    "ops_done",
                                                    "ops_in_flight_at_fault",
                                                    "ops_unknown",
                                                    "monotonic_clock_jumps",
                                                    "overload_requests",
                                                    "overload_requests_held_back",
                                                    "overloads",
                                                    "partitions",
                                                    "partitions_bridge",
                                                    "partitions_chain",
                                                    "partitions_isolate",
                                                    "partitions_oneway",
                                                    "partitions_ring",
                                                    "partitions_split",
                                                    "partitions_swizzle",
                                                    "pauses",
                                                    "pool_grants",
                                                    "programs_replaced",
                                                    "programs_too_old",
                                                    "reconfigurations",
                                                    "reentries",
                                                    "rejoined",
                                                    "renewals",
                                                    "rolling_restarts",
                                                    "server_crashes",
                                                    "servers_retired",
                                                    "session_ended",
                                                    "shared_grants",
                                                    "snapshots_installed",
                                                    "snapshots_on_demand",
                                                    "snapshots_saved",
                                                    "stale_reads",
                                                    "stale_token_refused",
                                                    "status_persisted",
                                                    "stepped_down",
                                                    "superseded",
                                                    "suspends",
                                                    "transaction_conflicts",
                                                    "transactions_committed",
                                                    "transfers",
                                                    "uploads_accepted",
                                                    "uploads_refused",
                                                    "wall_clock_jumps",
                                                    "wipes"};
  return std::ranges::find(kCounted, counter) != kCounted.end();
}

std::vector<Unplayed> unplayed(const sim::Scenario& scenario, bool skewed, bool released) {
  List list;
  look_at_network(scenario, list);
  list.otherwise("disk", "the real disk is used; written data survives SIGKILL even if it was not synced");
  if (scenario.disk.forgets_votes)
    list.never("disk.forgets_votes", "cannot inject faults into the real disk");
  look_at_tuning(scenario, list);
  if (scenario.schedule) list.never("schedule", "its random draws are used, but at different times");
  if (scenario.program.newest < base::kLevelNewest && !released)
    list.never("cluster.program", "requires lockd 0.7.0; pass it with --released");
  if (scenario.starts_at_first_level()) list.never("cluster.old_log", "no supported lockd writes such a log");
  if (scenario.has_accounts())
    list.never("workload.account",
               "the servers run without certificates, so all clients are unauthenticated");
  for (const auto& bound : scenario.bounds) {
    if (!is_measured(scenario, bound))
      list.never("expect." + bound.name, "cannot be measured from outside the process");
  }
  look_at_scripts(scenario, skewed, list);
  if (!scenario.with.empty())
    list.never("with", "of the switches, only chaos by itself applies to real processes");
  if (scenario.cpu.takes_time()) list.never("cluster.cpu", "cannot set the speed of the real CPU");
  if (scenario.loops > 1)
    list.otherwise("cluster.loops", "lockd uses one event loop per core of this machine");
  if (scenario.servers > lock::kVotersMax)
    list.never("cluster.servers", "at most 9 servers can found a cluster");
  look_at_all_clocks(scenario, skewed, list);
  for (const auto& step : scenario.timeline) look_at_step(step, step.path, list);
  if (scenario.checks.harm_explained)
    list.otherwise("checks.harm_explained",
                   "not checked: only the simulator knows who could reach a majority");
  if (scenario.checks.raft_invariants)
    list.otherwise("checks.raft_invariants",
                   "needs the servers' internal state; checked only in the simulator");
  for (const auto* require : {&scenario.require, &scenario.require_per_seed}) {
    for (const auto& [counter, least] : *require) {
      if (!is_measured(scenario, {counter, {}, {}}))
        list.otherwise("require." + counter, "cannot be counted from outside the process; not checked");
    }
  }
  return list.take();
}

sim::Scenario cut_short(sim::Scenario scenario, sim::Duration until) {
  if (until >= scenario.timeline_ends()) return scenario;
  std::erase_if(scenario.timeline, [&](const sim::Step& step) {
    const auto* at = base::get_if<sim::At>(&step.trigger);
    const bool late = at && sim::Duration(at->time_ns.least()) > until;
    const bool heals_late = at && base::holds_alternative<sim::Heal>(step.action) &&
                            sim::Duration(at->time_ns.greatest()) > until;
    const auto* every = base::get_if<sim::Every>(&step.trigger);
    return late || heals_late || (every && sim::Duration(every->period_ns.least()) > until);
  });
  sim::Step heal;
  heal.trigger = sim::At{until.count()};
  heal.action = sim::Heal{};
  heal.select.selector = Selector::nobody;
  scenario.timeline.push_back(std::move(heal));
  return scenario;
}

}  // namespace real
