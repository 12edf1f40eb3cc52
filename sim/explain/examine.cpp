#include "sim/explain/examine.hpp"

#include <algorithm>
#include <optional>
#include <string>

#include "sim/check/check_file.hpp"
#include "sim/check/history/history_file.hpp"
#include "sim/check/linearizability.hpp"
#include "sim/engine/violation.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/scenario/switches.hpp"
#include "sim/world/checks/history_checks.hpp"
#include "sim/world/checks/lock_checks.hpp"

namespace sim {

namespace {

// Finds the operations that cannot all have happened as the clients saw them. `history` is the
// RunResult::history of a run that violates `linearizable`. Returns nullopt if no reply shows the violation,
// or if the whole history does not: after a forced recovery only a prefix is checked.
std::optional<check::NotLinearizable> conflict_of(const Checks& checks, const std::string& history,
                                                  const Violation& violation) {
  if (violation.check != "linearizable" || violation.lines.empty()) return std::nullopt;
  auto seen = check::parse_json(history, "history");
  if (!seen.ok()) return std::nullopt;
  auto& operations = seen.value();
  std::erase_if(operations, [&](const check::Operation& one) { return !is_checked(checks, one.key); });
  const auto report = check::check_history(operations, check::Model::lock, {}, token_order(checks));
  const auto found = report.ok() ? report->counterexample : std::nullopt;
  return found && found->why == violation.what ? found : std::nullopt;
}

// A run up to this length is recorded from its beginning.
constexpr auto kShort = std::chrono::seconds(20);
// A longer run is recorded from kBefore before the failure. Every record ends kAfter after it.
constexpr auto kBefore = std::chrono::seconds(3);
constexpr auto kAfter = std::chrono::milliseconds(200);
// A run with more events is too expensive to compare with its variants.
constexpr std::uint64_t kEventsCompared = 300'000;

// Finds the hold that the violation names: "lock/0: at 3685ms client 2 still relies on its hold …".
std::optional<RecordedHold> outlived_by(const RunRecord& record, const Violation& violation) {
  for (const auto& held : record.believed) {
    if (violation.what.starts_with(held.name + ": at ") &&
        violation.what.find(relies_on_hold(held.token) + ",") != std::string::npos)
      return held;
  }
  return std::nullopt;
}

void find_focus(Examined& examined) {
  const auto& record = examined.record;
  examined.first = examined.last = record.end;
  if (examined.conflict) {
    for (const auto& operation : examined.conflict->core) {
      examined.first = std::min(examined.first, Time(operation.start));
    }
    examined.last = examined.first;
    for (const auto& operation : examined.conflict->core) {
      examined.last = std::max({examined.last, Time(operation.start), Time(operation.end.value_or(0))});
    }
  } else if (examined.outlived) {
    examined.first = examined.outlived->from;
    examined.last = examined.outlived->to.value_or(record.end);
  }
}

// Returns the longest lock name that the violation mentions.
std::string affected_name(const Examined& examined, const check::History& history) {
  if (examined.conflict) return examined.conflict->key;
  if (examined.outlived) return examined.outlived->name;
  std::string name;
  for (const auto& operation : history) {
    if (operation.key.size() > name.size() &&
        examined.violation.what.find(operation.key) != std::string::npos)
      name = operation.key;
  }
  return name;
}

// Runs the scenario twice: to find the time of the failure, and to record the events around it.
base::Status run_and_record(Examined& examined) {
  const auto seed = examined.scenario.seeds.front();
  std::vector<Deed> deeds;
  RunOptions options;
  options.record = &examined.record;
  options.deeds = &deeds;
  examined.record.from = Time::max();
  const auto outcome = run_seed(examined.scenario, seed, options);
  if (!outcome.violation) return base::Error{"the run does not fail"};
  examined.violation = *outcome.violation;
  examined.faults = fault_bands(examined.scenario, deeds);
  examined.conflict = conflict_of(examined.scenario.checks, outcome.history, examined.violation);
  if (!examined.conflict) examined.outlived = outlived_by(examined.record, examined.violation);
  find_focus(examined);
  const auto end = examined.record.end;
  const auto from = end <= kShort ? Time(0) : std::max(Time(0), examined.first - kBefore);
  examined.record = RunRecord();
  examined.record.from = from;
  examined.record.until = std::min(end, examined.last + kAfter);
  options.deeds = nullptr;
  (void)run_seed(examined.scenario, seed, options);
  const auto history = check::parse_json(outcome.history, "history");
  if (!history.ok()) return base::Done{};
  examined.name = affected_name(examined, history.value());
  for (const auto& operation : history.value()) {
    const bool overlaps = Time(operation.start) <= examined.record.until &&
                          (!operation.end || Time(*operation.end) >= examined.record.from);
    if (overlaps && (examined.name.empty() || operation.key == examined.name))
      examined.operations.push_back(operation);
  }
  return base::Done{};
}

}  // namespace

base::Result<Examined> examine(const std::string& text, std::uint64_t seed, const ShrinkOptions& options) {
  Examined examined;
  auto story = story_of(text, seed, false, options.with);
  // The last third of the budget is reserved for the comparison.
  auto shrinking = options;
  shrinking.percent_spent = [&] { return options.percent_spent() * 3 / 2; };
  if (auto shrunk = shrink(text, seed, "shrunk", shrinking); shrunk.ok()) {
    story = story_of(shrunk->text, 0);
    examined.shrunk = std::move(shrunk).value();
  }
  examined.text = text_of(story);
  auto scenario = parse_scenario(examined.text, "shrunk.json");
  if (!scenario.ok()) return scenario.failure();
  examined.scenario = std::move(scenario).value();
  if (const auto recorded = run_and_record(examined); !recorded.ok()) return recorded.failure();
  const auto small = !examined.shrunk || examined.shrunk->after.events <= kEventsCompared;
  if (small)
    examined.passing = passing_runs(story, options.jobs, [&] { return options.percent_spent() < 100; });
  return examined;
}

base::Result<Examined> examine_as_it_is(const std::string& text, std::uint64_t seed, bool swarm,
                                        const Switches& with) {
  auto scenario = parse_scenario(text, "scenario");
  if (!scenario.ok()) return scenario.failure();
  Examined examined;
  examined.text = text;
  examined.scenario = std::move(scenario).value();
  examined.scenario.swarm = swarm;
  examined.scenario.with_option = with;
  // The page names the machines and the steps, which switches add to.
  examined.scenario = switched(std::move(examined.scenario), seed);
  if (!examined.scenario.schedule) examined.scenario.seeds = {seed};
  if (const auto recorded = run_and_record(examined); !recorded.ok()) return recorded.failure();
  return examined;
}

}  // namespace sim
