#include "sim/shrink/swarm_variant.hpp"

#include <algorithm>

#include "sim/scenario/swarm.hpp"
#include "sim/scenario/tuning_fields.hpp"
#include "sim/shrink/story_text.hpp"

namespace sim {

using nlohmann::ordered_json;

namespace {

// Returns the elements of the list at `path` that the variant keeps. `path` has the form of Step::path.
ordered_json kept_of(const ordered_json& list, const std::string& path, const Scenario& variant) {
  auto left = ordered_json::array();
  for (std::size_t i = 0; i < list.size(); ++i) {
    const auto own = path + "[" + std::to_string(i) + "]";
    if (std::ranges::any_of(variant.timeline, [&](const Step& step) { return step.path == own; }))
      left.push_back(list[i]);
  }
  return left;
}

void write_steps(ordered_json& doc, const Scenario& variant) {
  doc["timeline"] = kept_of(doc.value("timeline", ordered_json::array()), "timeline", variant);
  if (!doc.contains("clock") || !doc["clock"].contains("jumps")) return;
  auto& clock = doc["clock"];
  if (clock["jumps"].is_array()) {
    clock["jumps"] = kept_of(clock["jumps"], "clock.jumps", variant);
    return;
  }
  const auto is_jump = [](const Step& step) { return step.path == "clock.jumps"; };
  if (std::ranges::none_of(variant.timeline, is_jump)) clock.erase("jumps");
}

void write_drift(ordered_json& clock, const Scenario& variant) {
  auto servers = clock.value("drift_ppm", ordered_json(0));
  auto clients = clock.value("client_drift_ppm", servers);
  if (variant.drift_ppm == Distribution()) servers = 0;
  if (variant.client_drift_ppm == Distribution()) clients = 0;
  clock["drift_ppm"] = servers;
  clock["client_drift_ppm"] = clients;
  if (clients == servers) clock.erase("client_drift_ppm");
  if (servers == 0) clock.erase("drift_ppm");
}

// Removes the fields that have their default values in the variant.
void write_rates(ordered_json& doc, const Scenario& variant) {
  const Scenario defaults;
  const auto drop = [&](const char* part, const char* key, bool is_off) {
    if (is_off && doc.contains(part)) doc[part].erase(key);
  };
  drop("network", "loss", variant.network.loss == defaults.network.loss);
  drop("network", "dup", variant.network.dup == defaults.network.dup);
  drop("network", "reorder", variant.network.reorder == defaults.network.reorder);
  drop("network", "corrupt", variant.network.corrupt == defaults.network.corrupt);
  drop("network", "links", variant.links.empty());
  drop("disk", "latency", variant.disk.latency_ns == defaults.disk.latency_ns);
  drop("disk", "read_error", variant.disk.read_error == 0);
  drop("disk", "write_error", variant.disk.write_error == 0);
  drop("disk", "fsync_error", variant.disk.sync_error == 0);
  drop("disk", "power_cut", variant.disk.power_cut == 0);
  drop("disk", "rot", variant.disk.rot == 0);
  drop("disk", "full_at", !variant.disk.full_at);
  drop("clock", "nodes", variant.own_clocks.empty());
  if (doc.contains("clock")) write_drift(doc["clock"], variant);
}

void write_tuning(ordered_json& doc, const Scenario& variant) {
  auto& cluster = doc["cluster"];
  for (const char* section : {"tuning", "limits", "start"}) cluster.erase(section);
  for (const auto& [section, key, value, is_duration] : changed_tunings(variant))
    cluster[section][key] = is_duration ? ordered_json(exact(Duration(value))) : ordered_json(value);
  if (variant.idle > Duration(0)) doc["idle"] = exact(variant.idle);
}

void write_time_limits(ordered_json& doc, const Scenario& variant) {
  if (!variant.checks.converge_within) return;
  doc["limits"]["sim"] = exact(variant.sim_limit);
  for (auto& check : doc["checks"]) {
    if (check.contains("converge_within")) check["converge_within"] = exact(*variant.checks.converge_within);
  }
}

}  // namespace

void write_swarm_variant(ordered_json& doc, const Scenario& scenario, std::uint64_t seed) {
  const auto variant = swarmed(scenario, seed);
  write_steps(doc, variant);
  // The default depends on a step that may have been removed.
  doc["cluster"]["program"] = scenario.program.newest.value;
  if (scenario.swarm || scenario.swarm_tuning) write_tuning(doc, variant);
  if (scenario.swarm) {
    write_rates(doc, variant);
    write_time_limits(doc, variant);
  }
  doc.erase("swarm");
}

}  // namespace sim
