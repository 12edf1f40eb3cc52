#include "sim/explain/passing_runs.hpp"

#include <algorithm>
#include <map>
#include <sstream>

#include "core/base/duration.hpp"
#include "sim/explain/fault_bands.hpp"

namespace sim {

using nlohmann::ordered_json;

namespace {

struct Variant {
  std::string change;
  Story story;
};

std::string place_in(const std::string& name) {
  const auto number = name.substr(name.find_first_of("0123456789"));
  return (name[0] == 'c' ? "client " : "server ") + number;
}

// Describes what a random stream decides (sim/README.md, "Determinism").
std::string decided_by(const std::string& stream) {
  const auto space = stream.find(' ');
  const auto kind = stream.substr(0, space);
  const auto what = space == std::string::npos ? "" : stream.substr(space + 1);
  const auto arrow = what.find('>');
  if (kind == "network" && arrow != std::string::npos)
    return "if a message from " + place_in(what.substr(0, arrow)) + " to " +
           place_in(what.substr(arrow + 1)) + " has a different delay";
  if (kind == "disk") return "if a disk write on server " + what + " has a different delay";
  if (kind == "timer") return "if a timer on server " + what + " fires at a different time";
  if (kind == "elections") return "with a different election timeout on server " + what;
  if (kind == "client") return "if client " + what + " makes one different choice";
  return "if one random draw differs in the stream \"" + stream + "\"";
}

std::string format_time(Time time) {
  return base::format_duration(std::chrono::floor<std::chrono::milliseconds>(time));
}

void add_steps(const Story& story, std::vector<Variant>& variants) {
  const auto scenario = scenario_of(story);
  if (!scenario.ok()) return;
  std::vector<Deed> deeds;
  RunOptions options;
  options.deeds = &deeds;
  (void)run_seed(scenario.value(), scenario->seeds.front(), options);
  const auto bands = fault_bands(scenario.value(), deeds);
  for (const auto step : steps_that_may_go(story)) {
    const auto band = std::ranges::find_if(bands, [&](const FaultBand& one) { return one.step == step; });
    if (band == bands.end()) continue;
    variants.push_back(
        {"without \"" + band->what + "\" at " + format_time(band->from), without_steps(story, {step})});
  }
}

// Describes the absence of a field whose name is not self-explanatory.
std::string describe_absence(const std::string& field) {
  static const std::map<std::string, std::string> kDescriptions = {
      {"clock.client_drift_ppm", "if the client clocks do not drift"},
      {"clock.drift_ppm", "if the server clocks do not drift"},
      {"network.loss", "if no message is lost"},
      {"network.dup", "if no message is duplicated"},
      {"network.reorder", "if no message is reordered"},
      {"network.corrupt", "if no message is corrupted"},
  };
  const auto at = kDescriptions.find(field);
  return at == kDescriptions.end() ? "" : at->second;
}

// Describes the fields that `other` lacks or sets differently.
std::string changes(const ordered_json& doc, const ordered_json& other) {
  std::string text;
  const auto before = doc.flatten();
  const auto now = other.flatten();
  for (const auto& [path, value] : before.items()) {
    const auto at = now.find(path);
    if (at != now.end() && *at == value) continue;
    auto name = path.substr(1);
    std::ranges::replace(name, '/', '.');
    const auto description = at == now.end() ? describe_absence(name) : "";
    text += text.empty() ? "" : ", and ";
    text += description.empty() ? "without " + name + " " + value.dump() : description;
    if (at != now.end()) text += " (using " + at->dump() + ")";
  }
  return text;
}

void add_worlds(const Story& story, std::vector<Variant>& variants) {
  for (auto& other : simpler_worlds(story)) {
    // Without its workload or its checks, a run cannot fail.
    if (other.doc.value("checks", ordered_json()) != story.doc.value("checks", ordered_json()) ||
        other.doc["workload"] != story.doc["workload"])
      continue;
    const auto what = changes(story.doc, other.doc);
    const bool known =
        std::ranges::any_of(variants, [&](const Variant& variant) { return variant.change == what; });
    if (!what.empty() && !known) variants.push_back({what, std::move(other)});
  }
}

void add_draws(const Story& story, std::vector<Variant>& variants) {
  if (story.schedule.seed) return;
  for (const auto& [stream, draws] : story.schedule.draws) {
    if (draws.empty()) continue;
    auto other = story;
    other.schedule.draws[stream].pop_back();
    variants.push_back({decided_by(stream), std::move(other)});
  }
}

// Returns the lines that `raftsim replay` prints.
std::vector<TraceLine> trace_of(const Scenario& scenario) {
  std::ostringstream out;
  RunOptions options;
  options.trace = &out;
  (void)run_seed(scenario, scenario.seeds.front(), options);
  std::vector<TraceLine> lines;
  std::istringstream in(out.str());
  for (std::string line; std::getline(in, line);) {
    const auto end = line.find("s  ");
    const auto dot = line.find('.');
    if (end == std::string::npos || dot > end) continue;
    const auto micros = std::stoll(line.substr(0, dot)) * 1'000'000 + std::stoll(line.substr(dot + 1, 6));
    lines.push_back({std::chrono::microseconds(micros), line.substr(end + 3)});
  }
  return lines;
}

constexpr std::size_t kLinesShown = 8;

PassingRun compare(std::string change, const std::vector<TraceLine>& failing,
                   const std::vector<TraceLine>& passing) {
  const auto [here, there] = std::ranges::mismatch(failing, passing);
  PassingRun run{std::move(change), Time::max(), {}, {}};
  if (here != failing.end()) run.diverges = std::min(run.diverges, here->at);
  if (there != passing.end()) run.diverges = std::min(run.diverges, there->at);
  const auto few = [](auto from, const std::vector<TraceLine>& all) {
    return std::vector<TraceLine>(from, from + std::min<std::ptrdiff_t>(all.end() - from, kLinesShown));
  };
  run.failing = few(here, failing);
  run.passing = few(there, passing);
  return run;
}

}  // namespace

std::vector<PassingRun> passing_runs(const Story& failing, unsigned jobs,
                                     const std::function<bool()>& may_continue) {
  std::vector<Variant> variants;
  add_steps(failing, variants);
  add_worlds(failing, variants);
  add_draws(failing, variants);
  const auto scenario = scenario_of(failing);
  if (!scenario.ok()) return {};
  const auto story = trace_of(scenario.value());
  std::vector<PassingRun> passing;
  for (std::size_t from = 0; from < variants.size() && may_continue(); from += jobs) {
    std::vector<Scenario> scenarios;
    std::vector<std::size_t> numbers;
    for (auto i = from; i < std::min(variants.size(), from + jobs); ++i) {
      auto other = scenario_of(variants[i].story);
      if (!other.ok()) continue;
      scenarios.push_back(std::move(other).value());
      numbers.push_back(i);
    }
    const auto tried = try_each(scenarios, jobs);
    for (std::size_t i = 0; i < tried.size(); ++i) {
      if (!tried[i].violation && !tried[i].inconclusive)
        passing.push_back(compare(variants[numbers[i]].change, story, trace_of(scenarios[i])));
    }
  }
  std::ranges::stable_sort(passing, std::greater(), &PassingRun::diverges);
  return passing;
}

}  // namespace sim
