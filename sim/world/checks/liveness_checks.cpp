#include "sim/world/checks/liveness_checks.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "core/base/duration.hpp"
#include "sim/world/checks/group_checks.hpp"
#include "sim/world/checks/liveness.hpp"
#include "sim/world/checks/obligations.hpp"

namespace sim {

namespace {

// The replacement of a server that lost its disk does not count.
bool removes_members(const Scenario& scenario) {
  return std::ranges::any_of(scenario.timeline, [](const Step& step) {
    const auto* order = base::get_if<Order>(&step.action);
    return order && (order->kind == Order::Kind::remove || order->kind == Order::Kind::replace ||
                     order->kind == Order::Kind::shuffle);
  });
}

// An operator who lists servers with --members expects each of them to vote.
std::vector<std::string> missing_voters(const Scenario& scenario, const raft::Configuration& configuration) {
  if (!scenario.safe_start || removes_members(scenario)) return {};
  const auto voters =
      std::ranges::count(configuration.members, raft::Suffrage::voter, &raft::Member::suffrage);
  if (std::cmp_equal(voters, scenario.servers)) return {};
  return {std::to_string(voters) + " servers vote, but " + std::to_string(scenario.servers) + " are listed"};
}

std::vector<std::string> not_caught_up(const Deployment& deployment, const std::vector<Place>& core) {
  std::vector<std::string> lines;
  for (const auto& server : deployment.servers) {
    if (!deployment.reaches(server->place(), core) || !deployment.membership.is_member(server->id()) ||
        !server->node().raft().leader())
      continue;
    const auto state = server->node().service().of_server();
    if (const auto why = server->node().catch_up().server_waits_for(); !why.empty()) {
      lines.push_back(server_name(server->place()) + " is not caught up: " + std::string(why));
    } else if (state.service() == lock::Service::none) {
      lines.push_back(server_name(server->place()) + " is out of service: " + state.reason);
    }
  }
  return lines;
}

// A server that runs on an old copy of its disk has yet to join again.
std::vector<std::string> old_copies_in_use(const Deployment& deployment) {
  std::vector<std::string> lines;
  for (const auto& server : deployment.servers) {
    const auto place = server->place();
    if (deployment.strays.occupies(place) && deployment.membership.was_wiped(place))
      lines.push_back(server_name(place) + " still runs on an old copy of its disk");
  }
  return lines;
}

}  // namespace

// Groups share the disks and connections of their servers, so one group may first wait for a sync or a small
// snapshot chunk of another.
Duration longest_step(const Scenario& scenario) {
  constexpr std::uint64_t kChunkBytes = 8'192;
  if (!scenario.checks.names_move) return scenario.longest_trip();
  Duration longest(scenario.disk.latency_ns.greatest());
  for (const auto& [place, latency_ns] : scenario.disk.own_latency_ns)
    longest = std::max(longest, Duration(latency_ns.greatest()));
  const auto include = [&](std::uint64_t bandwidth) {
    if (bandwidth != 0)
      longest = std::max<Duration>(longest, std::chrono::milliseconds(1'000 * kChunkBytes / bandwidth));
  };
  include(scenario.network.bandwidth);
  for (const auto& link : scenario.links) include(link.bandwidth.value_or(0));
  return scenario.longest_trip() + longest;
}

LivenessChecks::LivenessChecks(RunContext& run, Deployment& deployment, Faults& faults,
                               std::function<void()> on_calm)
    : run_(run),
      deployment_(deployment),
      faults_(faults),
      convergence_(run.scenario, deployment.clients.agents(), deployment.surroundings, faults,
                   {.core = [this] { return core(); },
                    .carries = [this](Place from, Place to) { return deployment_.network.carries(from, to); },
                    .is_stopped = deployment.surroundings.is_stopped,
                    .unsettled = [this] { return unfinished_work(); },
                    .tell = [this](const std::string& text) { run_.log(text); },
                    .on_calm = std::move(on_calm),
                    .can_decide = [this] { return deployment_.membership.can_decide(); },
                    .has_majority = [this] { return has_majority(); }}),
      progress_(longest_step(run.scenario), run.scenario.tuning.election_max),
      health_(run.scenario, deployment, longest_step(run.scenario)) {}

std::vector<Place> LivenessChecks::core() const {
  const auto& servers = deployment_.servers;
  const auto& members = deployment_.membership.configuration();
  Health health;
  health.place = [&](raft::NodeId id) { return address_in(members.find(id)->address).place; };
  health.works = [&](Place place) {
    return servers.at(place).is_up() && !deployment_.pauses.is_stopped(place);
  };
  health.hears = [&](Place from, Place to) {
    return deployment_.network.carries(from, to) && servers.at(from).has_route_to(servers.at(to));
  };
  auto core = connected_core(members, health);
  const auto is_in_core = [&](const Server& server) { return std::ranges::count(core, server.place()) > 0; };
  if (faults_.go_on() && (is_impaired() || !deployment_.membership.can_elect(is_in_core))) core.clear();
  return core;
}

bool LivenessChecks::has_majority() const {
  const auto& members = deployment_.membership.configuration();
  return sim::has_majority(members,
                           {[&](raft::NodeId id) { return address_in(members.find(id)->address).place; },
                            [&](Place place) { return !faults_.is_out(place); },
                            [&](Place from, Place to) { return deployment_.network.carries(from, to); }});
}

bool LivenessChecks::must_serve(Place server) const {
  // Raft promises no progress if every round trip on a link outlasts the election timeout.
  const auto& scenario = run_.scenario;
  auto latency = scenario.network.latency_ns.least();
  for (const auto& link : scenario.links) {
    if (link.latency_ns) latency = std::max(latency, link.latency_ns->least());
  }
  if (2 * Duration(latency) > scenario.tuning.election_min) return false;
  const auto& membership = deployment_.membership;
  return deployment_.reaches(server, stable_period().core) && membership.can_decide() &&
         membership.is_member(deployment_.servers.at(server).id());
}

bool LivenessChecks::is_impaired() const {
  return deployment_.clients.crowd().is_active() || faults_.slows_disks() || deployment_.strays.any_up() ||
         deployment_.network.is_delaying() || deployment_.network.is_losing();
}

StablePeriod LivenessChecks::stable_period() const {
  StablePeriod period{core(), faults_.changes()};
  if (is_impaired() || run_.queue.now() < deployment_.surroundings.suspended_until ||
      !deployment_.membership.can_decide_alone(period.core))
    period.core.clear();
  // A fault that leaves the first group its majority may take that of a group with fewer replicas.
  const auto& arrangement = run_.scenario.arrangement;
  if (arrangement && arrangement->steer.replicas && faults_.any_in_force()) period.core.clear();
  for (const auto& server : deployment_.servers) period.disruptions += server->epoch();
  return period;
}

void LivenessChecks::check_progress() {
  const auto now = run_.queue.now();
  if (health_.is_due(now) && !run_.status.failed()) {
    if (auto found = health_.check(now, stable_period())) run_.status.fail(std::move(*found));
  }
  const auto& membership = deployment_.membership;
  if (!progress_.is_due(now) || !run_.scenario.checks.converge_within || membership.recovered_at() ||
      run_.status.failed())
    return;
  const auto period = stable_period();
  const node::Node* newest = nullptr;
  for (const auto place : period.core) {
    const auto& node = deployment_.servers.at(place).node();
    if (!newest || node.applied() >= newest->applied()) newest = &node;
  }
  std::map<std::string, raft::Index> applied;
  for (const auto& server : deployment_.servers) {
    if (!deployment_.reaches(server->place(), period.core) || !membership.is_member(server->id())) continue;
    // A snapshot transfer can take long on a lossy network, while the state moves on. The convergence check
    // verifies that it ends.
    if (server->node().raft().receives_snapshot()) continue;
    applied[server_name(server->place())] = server->node().applied();
  }
  auto found = progress_.check_clients(
      now, period, deployment_.clients.agents(),
      [&](Place client) { return deployment_.reaches(client, period.core); },
      [&](const Agent& agent) { return owed_to(agent, newest->machine()); });
  if (!found) found = progress_.check_servers(now, membership.committed(), applied);
  if (found) run_.status.fail(std::move(*found));
}

std::vector<std::string> LivenessChecks::unfinished_work() {
  const auto& membership = deployment_.membership;
  if (!final_index_) final_index_ = membership.committed();
  const auto core = this->core();
  auto lines = owed_between_servers(deployment_, core, *final_index_);
  if (lines.empty() && !faults_.go_on()) lines = old_copies_in_use(deployment_);
  if (lines.empty() && !faults_.go_on()) lines = deployment_.safe_start.unfinished();
  if (lines.empty() && !faults_.go_on()) lines = missing_voters(run_.scenario, membership.configuration());
  // After a forced recovery, clients have lost their holds, and excluded servers never learn of it.
  if (core.empty() || !lines.empty() || !convergence_.has_begun() || membership.recovered_at()) return lines;
  if (!faults_.go_on()) lines = owed_by_groups(deployment_.servers, membership.configuration());
  if (lines.empty() && !faults_.go_on()) lines = not_caught_up(deployment_, core);
  return lines.empty() ? leftovers(run_.scenario, deployment_) : lines;
}

void LivenessChecks::check_convergence() {
  check_finished();
  if (run_.status.failed() || run_.status.inconclusive() || !deployment_.membership.can_decide()) return;
  if (auto stuck = convergence_.find_stuck()) run_.status.fail(std::move(*stuck), {});
}

void LivenessChecks::check_finished() {
  const auto within = run_.scenario.checks.converge_within;
  if (!deployment_.membership.can_decide() && within && !convergence_.all_done()) return check_safe_stop();
  auto found = convergence_.judge();
  if (!found) return;
  // The log clock stands still in an election. The expiries that are owed take at most half of the time
  // limit.
  const bool has_new_leader = run_.queue.now() - deployment_.surroundings.last_election < *within / 2;
  if (has_new_leader && !found->lines.empty() && found->lines == leftovers(run_.scenario, deployment_))
    return run_.count("liveness_not_demanded");
  const auto longest_wait = run_.scenario.longest_wait();
  if (longest_wait < *within || !has_majority() ||
      std::ranges::all_of(deployment_.clients.agents(), &Agent::done))
    return run_.status.fail(std::move(*found));
  run_.status.set_inconclusive("clients may hold a lock for " + base::format_duration(longest_wait) +
                               ", so they need not all finish within " + base::format_duration(*within));
}

// No majority has readable disks. That is a violation only if the scenario promises to keep one.
void LivenessChecks::check_safe_stop() {
  run_.count("safe_stops");
  if (deployment_.safe_start.must_survive() && !faults_.go_on() && !run_.coverage.contains("rot_refused")) {
    return run_.status.fail({"converge_within", "the cluster does not work, although most volumes survive",
                             deployment_.safe_start.unfinished()});
  }
  if (!run_.scenario.disk.recoverable) return;
  const std::string what = "no majority of readable disks is left, despite \"budget\": \"recoverable\"";
  if (!removes_members(run_.scenario)) return run_.status.fail({"converge_within", what});
  // Corruption stays within its budget, but the operator may remove the members that are readable.
  run_.status.set_inconclusive(what + ": members left while the disks of others were corrupt");
}

}  // namespace sim
