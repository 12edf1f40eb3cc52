#include "sim/shrink/scenario_edits.hpp"

#include <algorithm>
#include <cstdint>
#include <nlohmann/json.hpp>

#include "core/json/parse.hpp"
#include "sim/scenario/pretty_json.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/scenario/schedule_fields.hpp"
#include "sim/scenario/swarm.hpp"
#include "sim/scenario/switches.hpp"
#include "sim/scenario/tuning_fields.hpp"
#include "sim/shrink/story_text.hpp"

namespace sim {

using nlohmann::ordered_json;

namespace {

using nlohmann::ordered_json;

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

// Writes down the variant of a scenario that one seed of a swarm runs. `doc` is the text of `scenario`. The
// steps, rates and clocks that the seed leaves out are removed, and its tuning is written out. `require` is
// kept.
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

}  // namespace

Story story_of(const std::string& text, std::uint64_t seed, bool swarm, const Switches& with) {
  Story story;
  auto scenario = parse_scenario(text, "scenario");
  if (scenario.ok()) {
    scenario->swarm = swarm && !scenario->schedule;
    scenario->with_option = with;
  }
  const auto written = scenario.ok() ? switched_text(scenario.value(), seed) : text;
  story.doc = bounded_json::parse_ordered(written, bounded_json::kOwnValuesMax).value();
  story.schedule = scenario.ok() && scenario->schedule ? *scenario->schedule : Schedule{seed, {}, {}};
  // "$schema" may say where the schema lies as seen from the file of this text; what is made of it lies
  // elsewhere.
  for (const auto* key : {"$schema", "seeds", "schedule", "require"}) story.doc.erase(key);
  if (story.doc.contains("expect") && story.doc["expect"].is_object()) story.doc["expect"].erase("fail");
  if (scenario.ok()) {
    scenario.value() = switched(std::move(scenario).value(), seed);
    if (scenario->bounds.empty()) story.doc.erase("expect");
    const bool plays_a_part = scenario->swarm || scenario->swarm_tuning || scenario->steps_a_seed;
    if (plays_a_part) write_swarm_variant(story.doc, scenario.value(), story.schedule.seed.value_or(0));
    story.doc["cluster"]["servers"] = scenario->servers;
    story.doc["cluster"]["clients"] = scenario->clients;
    if (story.doc["workload"].empty()) story.doc["workload"] = ordered_json::array({{{"program", "idle"}}});
    // The edits remove clients from lists.
    for (std::size_t i = 0; i < std::min(scenario->workload.size(), story.doc["workload"].size()); ++i) {
      const auto& clients = scenario->workload[i].clients;
      if (!clients.empty()) story.doc["workload"][i]["clients"] = clients;
    }
  }
  if (!story.doc.contains("timeline")) story.doc["timeline"] = ordered_json::array();
  return story;
}

std::string text_of(const Story& story) {
  ordered_json doc;
  for (const auto* key : {"raftsim", "name", "about"}) {
    if (story.doc.contains(key)) doc[key] = story.doc[key];
  }
  doc["schedule"] = nullptr;  // it stands here
  for (const auto& [key, value] : story.doc.items()) doc[key] = value;
  for (auto& step : doc["timeline"]) step.erase(kWas);
  // Machines may have gone whose draws it still tells.
  doc["schedule"] = write_schedule({1, {}, {}});
  const auto scenario = parse_scenario(pretty(doc), "story");
  doc["schedule"] =
      write_schedule(scenario.ok() ? possible(story.schedule, scenario.value()) : story.schedule);
  return pretty(doc);
}

base::Result<Scenario> scenario_of(const Story& story) {
  return parse_scenario(text_of(story), "story");
}

std::string place_name(Place place, std::uint32_t machines) {
  return place < machines ? "server:" + std::to_string(place + 1)
                          : "client:" + std::to_string(place - machines + 1);
}

ordered_json place_names(const std::vector<Place>& places, std::uint32_t machines) {
  if (places.size() == 1) return place_name(places.front(), machines);
  auto names = ordered_json::array();
  for (const auto place : places) names.push_back(place_name(place, machines));
  return names;
}

std::string exact(Duration duration) {
  const auto ns = duration.count();
  auto text = std::to_string(ns / 1'000'000'000);
  auto rest = std::to_string(1'000'000'000 + ns % 1'000'000'000).substr(1);
  rest.erase(rest.find_last_not_of('0') + 1);
  return text + (rest.empty() ? "" : "." + rest) + "s";
}

namespace {

// One deed as a step of its own.
ordered_json concrete_step(const ordered_json& step, const Step& read, const Deed& deed,
                           const Scenario& scenario, bool late) {
  const bool answers = base::holds_alternative<When>(read.trigger) && late;
  const auto at = deed.at + Duration(answers ? 1 : 0);
  ordered_json made{{"at", exact(at)}};
  for (const auto& [key, value] : step.items()) {
    if (key != "at" && key != "every" && key != "random" && key != "when") made[key] = value;
  }
  const bool lists_links = step.contains("sides") || step.contains("links");
  if (!deed.targets.empty() && !lists_links) made["select"] = place_names(deed.targets, scenario.machines());
  if (read.duration_ns && deed.ended && *deed.ended > at) made["for"] = exact(*deed.ended - at);
  const bool needs_duration = base::holds_alternative<Flood>(read.action);
  if (!deed.ended && !needs_duration && scenario.final_heal()) made.erase("for");
  if (lists_links || deed.cut.empty() || !base::holds_alternative<Partition>(read.action)) return made;
  made[kWas] = {{"shape", made["shape"]}, {"select", made["select"]}};
  made["shape"] = "links";
  made.erase("select");
  made.erase("clients");
  for (const auto& [from, to] : deed.cut)
    made["links"].push_back({place_name(from, scenario.machines()), place_name(to, scenario.machines())});
  return made;
}

bool lists_idle_clients(const ordered_json& workload) {
  return workload.value("program", "") == "idle" && workload.value("clients", ordered_json()).is_array();
}

bool is_timed_heal(const ordered_json& step) {
  return step.value("do", "") == "heal" && step.contains("at");
}

}  // namespace

Story concrete(const Story& story, const Scenario& scenario, const std::vector<Deed>& deeds, bool late) {
  auto made = story;
  made.doc["timeline"] = ordered_json::array();
  for (const auto& deed : deeds) {
    // Behind the timeline come the jumps of `clock`, which stays as it is.
    if (deed.step >= story.doc["timeline"].size()) continue;
    const auto& step = story.doc["timeline"][deed.step];
    if (is_timed_heal(step)) continue;
    made.doc["timeline"].push_back(concrete_step(step, scenario.timeline[deed.step], deed, scenario, late));
  }
  for (const auto& step : story.doc["timeline"]) {
    if (is_timed_heal(step)) made.doc["timeline"].push_back(step);
  }
  return with_same_end(made, scenario);
}

std::vector<std::size_t> steps_that_may_go(const Story& story) {
  std::vector<std::size_t> steps;
  for (std::size_t i = 0; i < story.doc["timeline"].size(); ++i) {
    if (!is_timed_heal(story.doc["timeline"][i])) steps.push_back(i);
  }
  return steps;
}

Story without_steps(const Story& story, const std::vector<std::size_t>& steps) {
  auto made = story;
  made.doc["timeline"] = ordered_json::array();
  for (std::size_t i = 0; i < story.doc["timeline"].size(); ++i) {
    if (std::ranges::find(steps, i) == steps.end()) made.doc["timeline"].push_back(story.doc["timeline"][i]);
  }
  return made;
}

Story without_links(const Story& story, std::size_t step, const Marks& gone) {
  auto made = story;
  auto& links = made.doc["timeline"][step]["links"];
  links = ordered_json::array();
  for (std::size_t i = 0; i < gone.size(); ++i) {
    if (!gone[i]) links.push_back(story.doc["timeline"][step]["links"][i]);
  }
  made.doc["timeline"][step].erase(kWas);
  return made;
}

Story healed_at(const Story& story, const Scenario& scenario, Time at) {
  auto made = story;
  made.doc["timeline"] = ordered_json::array();
  for (std::size_t i = 0; i < story.doc["timeline"].size(); ++i) {
    const auto& step = story.doc["timeline"][i];
    const auto when = step_time(step);
    if (when ? *when < at : !is_timed_heal(step)) made.doc["timeline"].push_back(step);
  }
  made.doc["timeline"].push_back({{"at", exact(at)}, {"do", "heal"}});
  const auto ends = scenario.timeline_ends();
  const auto within = scenario.checks.converge_within.value_or(scenario.sim_limit - ends);
  made.doc["limits"]["sim"] = exact(at + scenario.calm + within);
  return made;
}

Story with_same_end(const Story& story, const Scenario& scenario) {
  return scenario.final_heal() ? healed_at(story, scenario, scenario.timeline_ends()) : story;
}

std::vector<std::uint32_t> busy_clients(const Story& story, const Scenario& scenario) {
  std::vector<std::uint32_t> idle;
  const auto& last = story.doc["workload"].back();
  if (lists_idle_clients(last)) idle = last["clients"].get<std::vector<std::uint32_t>>();
  std::vector<std::uint32_t> busy;
  for (std::uint32_t client = 1; client <= scenario.clients; ++client) {
    if (std::ranges::find(idle, client) == idle.end()) busy.push_back(client);
  }
  return busy;
}

Story with_idle(const Story& story, const std::vector<std::uint32_t>& clients) {
  auto made = story;
  auto& workload = made.doc["workload"];
  if (clients.empty()) return made;
  const bool has = lists_idle_clients(workload.back());
  if (!has) workload.push_back({{"clients", ordered_json::array()}, {"program", "idle"}});
  auto idle = workload.back()["clients"].get<std::vector<std::uint32_t>>();
  idle.insert(idle.end(), clients.begin(), clients.end());
  std::ranges::sort(idle);
  workload.back()["clients"] = idle;
  return made;
}

}  // namespace sim
