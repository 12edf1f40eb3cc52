#include "sim/scenario/switches.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "core/base/check.hpp"
#include "core/json/parse.hpp"
#include "sim/scenario/pretty_json.hpp"
#include "sim/scenario/switch_edits.hpp"

namespace sim {

namespace {

constexpr const char* kDrawSwitches = "swarm";

std::vector<std::string> accepted_switch_names() {
  auto names = switch_names();
  names.insert(names.end(), {kDrawSwitches, "none"});
  return names;
}

bool is_listed(const Switches& switches, const char* name) {
  return std::ranges::find(switches, name) != switches.end();
}

Switches requested_switches(const Scenario& scenario) {
  if (scenario.text.empty() || scenario.schedule) return {};
  if (!scenario.with_option.empty()) return scenario.with_option;
  auto requested = scenario.with;
  if (scenario.swarm) requested.emplace_back(kDrawSwitches);
  return requested;
}

struct Rewritten {
  std::string text;
  std::vector<std::string> added_by;  // for each step of the timeline
};

// Each switch has its own random stream, so that it makes the same choices in every combination.
Rewritten rewrite(const Scenario& scenario, const Switches& switches, std::uint64_t seed) {
  auto doc = bounded_json::parse_ordered(scenario.text, bounded_json::kOwnValuesMax).value();
  doc.erase("with");
  if (!doc.contains("timeline")) doc["timeline"] = nlohmann::ordered_json::array();
  SwitchedText text{doc, scenario, base::Random(seed)};
  text.added_by.resize(doc["timeline"].size());
  for (const auto& one : all_switches()) {
    if (!is_listed(switches, one.name)) continue;
    text.random = base::Random(seed, std::string("switch ") + one.name);
    one.apply(text);
    text.added_by.resize(doc["timeline"].size(), one.name);
  }
  if (loses_own_faults(scenario)) doc.erase("require");
  // Reading a long range of seeds again would take longer than the run.
  doc.erase("seeds");
  return {pretty(doc), std::move(text.added_by)};
}

}  // namespace

std::vector<std::string> switch_names() {
  std::vector<std::string> names;
  for (const auto& one : all_switches()) names.emplace_back(one.name);
  return names;
}

base::Result<Switches> parse_switches(std::string_view list) {
  const auto known = accepted_switch_names();
  Switches switches;
  for (std::size_t begin = 0; begin <= list.size();) {
    const auto end = std::min(list.find(',', begin), list.size());
    const auto& name = switches.emplace_back(list.substr(begin, end - begin));
    if (!is_listed(known, name.c_str()))
      return base::Error{"unknown switch '" + name + "'" + suggestion(name, known)};
    begin = end + 1;
  }
  return switches;
}

void read_switches(const Field& field, Scenario& scenario) {
  if (scenario.schedule)
    return field.fail("cannot be combined with 'schedule', which describes a single run");
  for (const auto& element : field.is_array() ? field.elements() : std::vector{field}) {
    const auto name = element.name("switch");
    for (const auto& one : all_switches()) {
      const char* why = name == one.name ? one.obstacle(scenario) : nullptr;
      if (why != nullptr && why != std::data(kScenarioHasIt))
        element.fail("the switch '" + name + "' cannot apply: " + why);
    }
    scenario.with.push_back(name);
  }
}

Switches switches_of(const Scenario& scenario, std::uint64_t seed) {
  const auto requested = requested_switches(scenario);
  base::Random random(seed, "swarm switches");
  Switches switches;
  for (const auto& one : all_switches()) {
    const bool is_drawn = random.chance(one.ppm) && is_listed(requested, kDrawSwitches);
    if ((is_drawn || is_listed(requested, one.name)) && one.obstacle(scenario) == nullptr)
      switches.emplace_back(one.name);
  }
  return switches;
}

bool loses_own_faults(const Scenario& scenario) {
  return is_listed(switches_of(scenario, 0), kChaos) && !is_listed(scenario.with, kChaos);
}

std::vector<std::string> switches_not_applied(const Scenario& scenario) {
  const auto requested = requested_switches(scenario);
  std::vector<std::string> lines;
  for (const auto& one : all_switches()) {
    if (!is_listed(requested, one.name) && (one.ppm == 0 || !is_listed(requested, kDrawSwitches))) continue;
    if (const char* why = one.obstacle(scenario)) lines.push_back(std::string(one.name) + ": " + why);
  }
  return lines;
}

std::string switched_text(const Scenario& scenario, std::uint64_t seed) {
  return rewrite(scenario, switches_of(scenario, seed), seed).text;
}

Scenario switched(Scenario scenario, std::uint64_t seed) {
  if (auto switches = switches_of(scenario, seed); !switches.empty()) {
    const auto [text, added_by] = rewrite(scenario, switches, seed);
    auto result = parse_scenario(text, scenario.file);
    CHECK(result.ok());
    for (std::size_t i = 0; i < added_by.size(); ++i) result->timeline[i].added_by = added_by[i];
    result->swarm = scenario.swarm;
    result->switched_on = std::move(switches);
    scenario = std::move(result).value();
  }
  scenario.text.clear();
  return scenario;
}

namespace syntax {

Type switches_type() {
  const auto one = choice(accepted_switch_names()).defined_as("switch");
  return one_of({one, array_of(one)});
}

}  // namespace syntax

}  // namespace sim
