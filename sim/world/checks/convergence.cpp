#include "sim/world/checks/convergence.hpp"

#include <algorithm>
#include <utility>

namespace sim {

namespace {

constexpr Duration kPhaseInterval = std::chrono::milliseconds(100);

// 953000 as "0.953".
std::string decimal(std::uint32_t ppm) {
  auto digits = std::to_string(ppm % 1'000'000);
  digits.insert(0, 6 - digits.size(), '0');
  while (digits.size() > 1 && digits.back() == '0') digits.pop_back();
  return std::to_string(ppm / 1'000'000) + "." + digits;
}

}  // namespace

Convergence::Convergence(const Scenario& scenario, const Agents& agents, Surroundings& surroundings,
                         Faults& faults, Surviving surviving)
    : scenario_(scenario),
      agents_(agents),
      surroundings_(surroundings),
      faults_(faults),
      surviving_(std::move(surviving)),
      scripts_(scenario, agents, surroundings.scripts, faults) {}

void Convergence::end_timeline(Time now) {
  timeline_ended_ = now;
  const bool heals = scenario_.final_heal().has_value();
  surviving_.tell(heals ? "end of the timeline: all faults are healed" : "end of the timeline");
  surviving_.on_calm();
  faults_.finish(heals);
}

std::optional<Duration> Convergence::time_to_work(Time now) {
  // A fault that lasts longer counts as one without an end.
  constexpr Duration kFaultsEndWithin = std::chrono::hours(1);
  // With the default heartbeat this is 75 s, which is longer than the tick interval.
  constexpr int kIdleHeartbeats = 1'500;
  if (has_calmed_down_) return std::nullopt;
  if (!timeline_ended_ && scripts_.prolongs_timeline(now)) return kPhaseInterval;
  if (!timeline_ended_) end_timeline(now);
  if (faults_.has_timed_fault() && now < *timeline_ended_ + kFaultsEndWithin) return kPhaseInterval;
  if (scripts_.awaits_successors(now)) return kPhaseInterval;
  has_calmed_down_ = true;
  if (scenario_.idle > Duration(0))
    faults_.idle_for(scenario_.idle, kIdleHeartbeats * scenario_.tuning.heartbeat);
  const auto wait = scenario_.idle_phase() + scenario_.calm;
  return wait > Duration(0) ? std::optional(wait) : std::nullopt;
}

bool Convergence::on_phase() {
  auto& queue = surroundings_.queue;
  const auto now = queue.now();
  if (const auto wait = time_to_work(now)) return queue.push(now + *wait, {.kind = EventKind::phase}), false;
  if (!since_) {
    surroundings_.winding_down = true;
    for (const auto& agent : agents_) agent->on_winding_down();
    since_ = now;
    demand(now);
  } else if (is_over(now) || (!surviving_.can_decide() && !scenario_.has_scripts())) {
    if (faults_.go_on()) surroundings_.experience.cut_off_outages(now);
    return true;
  }
  return queue.push(now + kPhaseInterval, {.kind = EventKind::phase}), false;
}

bool Convergence::is_over(Time now) {
  constexpr Duration kTimeToFinishMin = std::chrono::seconds(30);
  const auto required = scenario_.checks.converge_within;
  const auto left = scenario_.sim_limit - scenario_.timeline_ends() - scenario_.calm;
  const auto within = required.value_or(std::max(left + scenario_.overtime, kTimeToFinishMin));
  // A server may be in repair when everything heals: what can be demanded only grows.
  if (demanded_.empty()) demand(now);
  if (clients_are_done() && !done_since_) done_since_ = now;
  has_converged_ = faults_.go_on() && !required ? has_work_ended() : all_done();
  if (!has_converged_ && now < done_since_.value_or(demanded_since_.value_or(*since_)) + within) return false;
  // No lease can end without a majority.
  if (has_converged_ && faults_.go_on() && !surviving_.has_majority() && !surroundings_.scripts.has_service())
    return true;
  return (required && !has_converged_) || !scripts_.may_go_on(*since_, now);
}

bool Convergence::reaches(Place client, const std::vector<Place>& core) const {
  return !core.empty() && std::ranges::all_of(core, [&](Place server) {
    return surviving_.carries(client, server) && surviving_.carries(server, client);
  });
}

// Of all clients, unless a fault goes on for ever; then of those that reach the whole core and are reached by
// it.
void Convergence::demand(Time now) {
  const auto core = surviving_.core();
  for (const auto& agent : agents_) {
    const auto place = agent->place();
    if (!faults_.go_on()) demanded_.insert(place);
    if (reaches(place, core) && !surviving_.is_stopped(place) && !faults_.is_out(place))
      demanded_.insert(place);
  }
  if (demanded_.empty()) return;
  demanded_since_ = now;
  if (demanded_.size() == agents_.size() || !scenario_.checks.converge_within) return;
  surviving_.tell("liveness is required of " + std::to_string(demanded_.size()) + " of " +
                  std::to_string(agents_.size()) + " clients");
  count(surroundings_.coverage, "clients_excused", agents_.size() - demanded_.size());
}

bool Convergence::clients_are_done() const {
  return !demanded_.empty() && std::ranges::all_of(agents_, [&](const auto& agent) {
    return agent->done() || !demanded_.contains(agent->place());
  });
}

bool Convergence::has_work_ended() const {
  return std::ranges::all_of(
      agents_, [&](const auto& agent) { return agent->done() || faults_.is_out(agent->place()); });
}

std::optional<std::string> Convergence::lack_of_input() const {
  if (!scenario_.checks.converge_within || !faults_.awaits_heal() || !surviving_.core().empty())
    return std::nullopt;
  return "converge_within: a fault without an end leaves no working majority; add 'for', or a last step "
         "'heal'";
}

bool Convergence::all_done() const {
  return has_converged_ || (clients_are_done() && surviving_.unsettled().empty());
}

std::optional<Violation> Convergence::find_stuck() const {
  // `converge_within` has ended the run early, and has excused the clients that have not finished.
  if (scenario_.checks.converge_within && !has_converged_) return std::nullopt;
  const auto core = surviving_.core();
  return scripts_.find_stuck([&](Place client) { return reaches(client, core); });
}

std::optional<Violation> Convergence::judge() const {
  if (!scenario_.checks.converge_within || all_done()) return std::nullopt;
  const bool may_lose_majority = scenario_.require.contains("liveness_not_demanded");
  if (faults_.go_on() && !surviving_.has_majority() && !may_lose_majority) {
    Violation violation{"converge_within",
                        "the clients wait for a majority of the servers, which a fault without "
                        "an end has taken",
                        {}};
    for (const auto& [number, fault] : faults_.in_force())
      violation.lines.push_back("still in force: " + fault);
    return violation;
  }
  if (demanded_.empty() || (faults_.go_on() && surviving_.core().empty()))
    return count(surroundings_.coverage, "liveness_not_demanded"), std::nullopt;
  Violation violation{"converge_within", "not all clients finished after the faults were healed", {}};
  if (clients_are_done())
    violation = {"converge_within", "the servers did not converge after the faults were healed",
                 surviving_.unsettled()};
  for (const auto& agent : agents_) {
    if (!agent->done() && demanded_.contains(agent->place()))
      violation.lines.push_back(agent->name() + " " + agent->doing());
  }
  return violation;
}

// From the first second, in which the first leader is elected, to the end of the timeline.
std::optional<Violation> judge_availability(const Scenario& scenario, const Experience& experience) {
  const auto least = scenario.checks.availability_min_ppm;
  if (!least) return std::nullopt;
  constexpr auto kFrom = std::chrono::seconds(1);
  const auto measured = experience.availability_ppm(kFrom, scenario.timeline_ends());
  // Clients that never send a request show no availability, unless the timeline is too short to measure any.
  const bool is_too_short = scenario.timeline_ends() < kFrom + std::chrono::milliseconds(100);
  const auto share = measured.value_or(is_too_short || experience.has_any_reply() ? 1'000'000 : 0);
  if (share >= *least) return std::nullopt;
  return Violation{"availability_min",
                   "the share of 100ms slots with a reply was " + decimal(share) + "; at least " +
                       decimal(*least) + " is required",
                   {}};
}

}  // namespace sim
