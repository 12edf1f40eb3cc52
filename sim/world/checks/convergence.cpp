#include "sim/world/checks/convergence.hpp"

#include <algorithm>
#include <utility>

namespace sim {

namespace {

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
      surviving_(std::move(surviving)) {}

void Convergence::end_timeline() {
  const bool heals = scenario_.final_heal().has_value();
  surviving_.tell(heals ? "end of the timeline: all faults are healed" : "end of the timeline");
  if (!scenario_.calms_down()) return;
  surviving_.on_calm();
  faults_.finish(heals);
  // With the default heartbeat this is 75 s, which is longer than the tick interval.
  constexpr int kIdleHeartbeats = 1'500;
  if (scenario_.idle > Duration(0))
    faults_.idle_for(scenario_.idle, kIdleHeartbeats * scenario_.tuning.heartbeat);
}

bool Convergence::on_phase() {
  constexpr auto kLook = std::chrono::milliseconds(100);
  auto& queue = surroundings_.queue;
  const auto now = queue.now();
  if (!std::exchange(has_timeline_ended_, true)) {
    end_timeline();
    if (const auto wait = scenario_.idle_phase() + scenario_.calm; wait > Duration(0))
      return queue.push(now + wait, {.kind = EventKind::phase}), false;
  }
  if (!since_) {
    surroundings_.winding_down = true;
    for (const auto& agent : agents_) agent->on_winding_down();
    since_ = now;
    demand(now);
  } else if (is_over(now) || (!surviving_.can_decide() && !scenario_.has_scripts())) {
    if (faults_.go_on()) surroundings_.experience.cut_off_outages(now);
    return true;
  }
  return queue.push(now + kLook, {.kind = EventKind::phase}), false;
}

bool Convergence::is_over(Time now) {
  const auto within = scenario_.checks.converge_within.value_or(scenario_.sim_limit + scenario_.overtime +
                                                                scenario_.idle_phase() - *since_);
  // A server may be in repair when everything heals: what can be demanded only grows.
  if (demanded_.empty()) demand(now);
  if (clients_are_done() && !done_since_) done_since_ = now;
  const bool is_done = faults_.go_on() && !scenario_.checks.converge_within ? has_work_ended() : all_done();
  return (is_done && !surroundings_.scripts.awaits_takeover()) ||
         now >= done_since_.value_or(demanded_since_.value_or(*since_)) + within;
}

// Of all clients, unless a fault goes on for ever; then of those that reach the whole core and are reached by
// it.
void Convergence::demand(Time now) {
  const auto core = surviving_.core();
  for (const auto& agent : agents_) {
    const auto place = agent->place();
    if (!faults_.go_on()) demanded_.insert(place);
    const bool reached = std::ranges::all_of(core, [&](Place server) {
      return surviving_.carries(place, server) && surviving_.carries(server, place);
    });
    if (!core.empty() && reached && !surviving_.is_stopped(place) && !faults_.is_out(place))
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
  return clients_are_done() && surviving_.unsettled().empty();
}

std::optional<Violation> Convergence::judge() const {
  if (!scenario_.checks.converge_within || all_done()) return std::nullopt;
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
