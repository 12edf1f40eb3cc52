// How a world's run ends: what outlives the faults, and what never struck.
#include <algorithm>
#include <utility>

#include "core/base/duration.hpp"
#include "sim/scenario/action_names.hpp"
#include "sim/world/checks/liveness.hpp"
#include "sim/world/checks/obligations.hpp"
#include "sim/world/world.hpp"

namespace sim {

namespace {

// Beside putting a server that lost its disk back in its place.
bool changes_members(const Scenario& scenario) {
  return std::ranges::any_of(scenario.timeline, [](const Step& step) {
    const auto* order = base::get_if<Order>(&step.action);
    return order && (order->kind == Order::Kind::remove || order->kind == Order::Kind::replace ||
                     order->kind == Order::Kind::shuffle);
  });
}

}  // namespace

std::vector<Place> World::core() const {
  Health health;
  health.place = [&](raft::NodeId id) {
    return address_in(membership_.configuration.find(id)->address).place;
  };
  health.works = [&](Place place) { return servers_.at(place).is_up() && !pauses_.is_stopped(place); };
  health.hears = [&](Place from, Place to) {
    return network_.carries(from, to) && servers_.at(from).finds(servers_.at(to));
  };
  auto core = connected_core(membership_.configuration, health);
  const auto is_in_it = [&](const Server& server) { return std::ranges::count(core, server.place()) > 0; };
  if (faults_.go_on() && !membership_.can_elect(is_in_it)) core.clear();
  return core;
}

Surviving World::surviving() {
  return {[this] { return core(); },
          [this](Place from, Place to) { return network_.carries(from, to); },
          [this](Place place) { return pauses_.is_stopped(place); },
          [this] { return faults_.go_on(); },
          [this] { return unsettled(); },
          [this](const std::string& text) { tell(text); },
          [this] {
            disk_faults_.calm();
            faults_.finish();
          },
          [this] { return membership_.can_decide(); }};
}

// What servers still owe. Behind a forced recovery nobody keeps what he had, and who was left out never
// learns it.
std::vector<std::string> World::unsettled() {
  if (!to_reach_) to_reach_ = membership_.committed;
  const auto core = this->core();
  auto lines = owed_between_servers(view_, core, *to_reach_);
  if (core.empty() || !lines.empty() || !convergence_.has_begun() || recovered_) return lines;
  if (!faults_.go_on()) lines = owed_by_groups(servers_, membership_.configuration);
  return lines.empty() ? leftovers(view_) : lines;
}

void World::judge_convergence() {
  if (membership_.can_decide() || !scenario_.checks.converge_within || convergence_.all_done()) {
    auto found = convergence_.judge();
    const bool some_wait =
        std::ranges::any_of(clients_.agents(), [](const auto& agent) { return !agent->done(); });
    if (found && some_wait && scenario_.longest_wait() >= *scenario_.checks.converge_within) {
      inconclusive_ = "clients may keep a lock for " + base::format_duration(scenario_.longest_wait()) +
                      ", so not all need come to an end within " +
                      base::format_duration(*scenario_.checks.converge_within);
    } else if (found) {
      violate(std::move(*found));
    }
    return;
  }
  count(coverage_, "safe_stops");
  if (!scenario_.disk.recoverable) return;
  // Rot keeps to its budget; but who orders members away may take those that can be read.
  if (changes_members(scenario_)) {
    inconclusive_ =
        "no majority can be read any more, in spite of \"budget\": \"recoverable\": members left while "
        "others had rotten disks";
    return;
  }
  violate(
      {"converge_within", "no majority can be read any more, in spite of \"budget\": \"recoverable\"", {}});
}

std::vector<std::string> World::idle() const {
  std::vector<std::string> idle;
  for (const auto number : faults_.idle()) {
    const auto& step = scenario_.timeline[number];
    idle.push_back(step.path + " (" + verb_of(step.action) + ")");
  }
  if (!scenario_.schedule) return idle;
  const auto& streams = options_.recording ? options_.recording->streams : drawn_.streams;
  for (const auto& [name, overrides] : scenario_.schedule->draws) {
    const auto stream = streams.find(name);
    const auto drawn = stream == streams.end() ? 0 : stream->second.draws.size();
    if (!overrides.empty() && overrides.back().first >= drawn)
      idle.push_back("schedule.draws." + name + " (" + std::to_string(drawn) + " were drawn)");
  }
  for (std::size_t i = 0; i < scenario_.schedule->flips.size(); ++i) {
    const auto& flip = scenario_.schedule->flips[i];
    const auto stream = streams.find(flip.stream);
    const auto times =
        stream == streams.end() ? 0 : stream->second.sites[static_cast<std::size_t>(flip.site)];
    if (flip.k > times)
      idle.push_back("schedule.flips[" + std::to_string(i) + "] (there were " + std::to_string(times) +
                     " chances)");
  }
  return idle;
}

}  // namespace sim
