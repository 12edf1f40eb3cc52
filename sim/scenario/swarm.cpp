#include "sim/scenario/swarm.hpp"

#include <algorithm>

#include "core/base/random.hpp"
#include "sim/scenario/switch_edits.hpp"
#include "sim/scenario/switches.hpp"
#include "sim/scenario/tuning_fields.hpp"

namespace sim {

namespace {

// A job trusts the clock that calls first, so a scenario with a fast one starts that caller later.
bool may_delay_fast_clock(const Scenario& scenario, const Step& step) {
  const auto* at = base::get_if<At>(&step.trigger);
  return at != nullptr && Duration(at->time_ns.greatest()) < std::chrono::seconds(1) &&
         base::holds_alternative<Crash>(step.action) && has_fast_wall_clock(scenario);
}

void switch_off(Scenario& scenario, base::Random& random) {
  const auto off = [&] { return random.below(2) == 0; };
  const Scenario calm;
  std::erase_if(scenario.timeline, [&](const Step& step) {
    const bool goes = step.added_by.empty() && off() && !may_delay_fast_clock(scenario, step);
    // A recovery is no fault: it does nothing unless a group has lost its majority.
    return goes && !base::holds_alternative<Heal>(step.action) &&
           !base::holds_alternative<Recovery>(step.action);
  });
  for (auto* rate : {&scenario.network.loss, &scenario.network.dup, &scenario.network.reorder,
                     &scenario.network.corrupt}) {
    if (off()) *rate = 0;
  }
  if (off()) scenario.links.clear();
  if (off()) scenario.own_clocks.clear();
  if (off()) scenario.disk.latency_ns = calm.disk.latency_ns;
  auto& disk = scenario.disk;
  for (auto* rate : {&disk.read_error, &disk.write_error, &disk.sync_error, &disk.power_cut, &disk.rot}) {
    if (off()) *rate = 0;
  }
  if (off()) disk.full_at.reset();
  if (off()) scenario.drift_ppm = calm.drift_ppm;
  if (off()) scenario.client_drift_ppm = calm.client_drift_ppm;
  scenario.require.clear();
  scenario.require_per_seed.clear();
}

// Tiny snapshot chunks are many, and each lost one stalls the transfer for an election timeout.
void allow_for_loss(Scenario& scenario) {
  auto& within = scenario.checks.converge_within;
  if (!within || scenario.network.loss.greatest() <= 20'000) return;
  scenario.sim_limit += 4 * *within;
  *within *= 3;
}

}  // namespace

std::vector<std::size_t> played_steps(const Scenario& scenario, std::uint64_t seed) {
  std::vector<std::size_t> played;
  std::vector<std::size_t> others;
  for (std::size_t i = 0; i < scenario.timeline.size(); ++i) {
    const auto& step = scenario.timeline[i];
    // Those of `clock` stand behind the timeline's own.
    const bool stays = !scenario.steps_a_seed || base::holds_alternative<Heal>(step.action) ||
                       !step.path.starts_with("timeline") || !step.added_by.empty();
    (stays ? played : others).push_back(i);
  }
  base::Random random(seed, "swarm steps");
  const std::uint64_t most = std::min<std::size_t>(scenario.steps_a_seed.value_or(0), others.size());
  for (std::uint64_t left = most == 0 ? 0 : 1 + random.below(most); left > 0; --left) {
    std::swap(others.back(), others[random.below(others.size())]);
    played.push_back(others.back());
    others.pop_back();
  }
  std::ranges::sort(played);
  return played;
}

Scenario swarmed(Scenario scenario, std::uint64_t seed) {
  scenario = switched(std::move(scenario), seed);
  if (scenario.steps_a_seed) {
    std::vector<Step> timeline;
    for (const auto step : played_steps(scenario, seed))
      timeline.push_back(std::move(scenario.timeline[step]));
    scenario.timeline = std::move(timeline);
    scenario.steps_a_seed.reset();
  }
  if (scenario.schedule) scenario.swarm = false;
  if (scenario.swarm || scenario.swarm_tuning) draw_tunings(scenario, seed);
  if (scenario.swarm) {
    base::Random random(seed, "swarm faults");
    switch_off(scenario, random);
    allow_for_loss(scenario);
  }
  scenario.swarm = scenario.swarm_tuning = false;
  return scenario;
}

}  // namespace sim
