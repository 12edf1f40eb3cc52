#include "sim/explain/examine.hpp"

#include <algorithm>
#include <optional>
#include <string>

#include "sim/check/check_file.hpp"
#include "sim/check/history/history_file.hpp"
#include "sim/check/linearizability.hpp"
#include "sim/engine/violation.hpp"
#include "sim/explain/detail_periods.hpp"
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
                                                  const RunRecord& record, const Violation& violation) {
  if (violation.check != "linearizable" || violation.lines.empty()) return std::nullopt;
  auto seen = check::parse_json(history, "history");
  if (!seen.ok()) return std::nullopt;
  const auto report = check::check_history(seen.value(), check::Model::lock, {}, token_order(checks));
  const auto found = report.ok() ? report->counterexample : std::nullopt;
  return found && in_trace_terms(found->why, record.client_names) == violation.what ? found : std::nullopt;
}

// The drawing of a failure ends this long after it.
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

// Returns the name of the next lease that the client of the failure loses, or else of its last call so far.
std::string name_of_missed_limit(const Examined& examined, bool is_time) {
  const auto& record = examined.whole.record;
  const auto is_concerned = [&](Place client) {
    return record.failed_at == kNobody || client == record.failed_at;
  };
  for (const auto& lost : record.lost_leases) {
    if (!is_time && lost.at >= examined.first && is_concerned(lost.client)) return lost.name;
  }
  std::string name;
  for (const auto& operation : examined.whole.operations) {
    if (Time(operation.start) <= examined.last && !holds_alternative<check::Expire>(operation.op) &&
        is_concerned(client_of(examined.whole, operation)))
      name = operation.key;
  }
  return name;
}

// A limit is compared at the end of the run, but it was missed in its worst case.
void find_missed_limit(Examined& examined, const Figures& figures) {
  const auto& whole = examined.whole;
  const auto* figure = find_figure(examined.violation.what.substr(0, examined.violation.what.find(':')));
  if (examined.violation.check == "expect" && examined.first < whole.record.end) {
    const bool is_time = figure != nullptr && figure->kind == FigureKind::longest_time;
    examined.last = std::min(
        whole.record.end, examined.first + std::chrono::milliseconds(is_time ? figures.at(figure->name) : 0));
    examined.name = name_of_missed_limit(examined, is_time);
  }
  if (examined.violation.check != "availability_min") return;
  Duration longest(0);
  for (const auto& operation : whole.operations) {
    if (!operation.end || operation.queued || Duration(*operation.end - operation.start) <= longest) continue;
    longest = Duration(*operation.end - operation.start);
    examined.first = Time(operation.start);
    examined.last = Time(*operation.end);
    examined.name = operation.key;
  }
}

void find_focus(Examined& examined, const Figures& figures) {
  const auto& record = examined.whole.record;
  examined.first = examined.last = record.failure.value_or(record.end);
  find_missed_limit(examined, figures);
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
  std::string name = examined.name;
  for (const auto& operation : history) {
    if (operation.key.size() > name.size() &&
        examined.violation.what.find(operation.key) != std::string::npos)
      name = operation.key;
  }
  return name;
}

RunResult record_whole(const Scenario& scenario, Overview& whole) {
  std::vector<Deed> deeds;
  RunOptions options;
  options.record = &whole.record;
  options.deeds = &deeds;
  auto outcome = run_seed(scenario, scenario.seeds.front(), options);
  whole.machines = scenario.machines();
  whole.clients = scenario.clients;
  whole.faults = fault_bands(scenario, deeds);
  if (auto history = check::parse_json(outcome.history, "history"))
    whole.operations = std::move(history).value();
  return outcome;
}

// Returns the moments that a reader would look at, the most important first.
std::vector<Time> notable_moments(const Overview& whole) {
  std::vector<Time> moments;
  for (const auto& state : whole.record.roles) {
    if (state.part == Part::leader || state.overwritten) moments.push_back(state.at);
  }
  for (const auto& fault : whole.faults) {
    moments.push_back(fault.from);
    if (fault.to) moments.push_back(*fault.to);
  }
  for (const auto& lost : whole.record.lost_leases) moments.push_back(lost.at);
  for (const auto& event : whole.record.counted) {
    if (event.name == "commands_killed") moments.push_back(event.moment.at);
  }
  std::ranges::sort(moments);
  moments.emplace_back(0);
  return moments;
}

// Runs the scenario again, since only the first run shows which periods matter.
void record_details(const Scenario& scenario, const std::optional<TimeRange>& focus, Overview& whole) {
  RunRecord record;
  record.periods = detail_periods(whole.record.pace, focus, notable_moments(whole));
  RunOptions options;
  options.record = &record;
  (void)run_seed(scenario, scenario.seeds.front(), options);
  whole.record = std::move(record);
}

base::Result<Scenario> scenario_of_seed(const std::string& text, std::uint64_t seed, bool swarm,
                                        const Switches& with) {
  auto scenario = parse_scenario(text, "scenario");
  if (!scenario.ok()) return scenario;
  scenario->swarm = swarm;
  scenario->with_option = with;
  // The page names the machines and the steps, which switches add to.
  auto result = switched(std::move(scenario).value(), seed);
  if (!result.schedule) result.seeds = {seed};
  return result;
}

// Returns the time from which the history allows the hold to end, by its lease or by a release.
std::optional<Time> earliest_end(const check::History& history, const RecordedHold& hold) {
  const auto is_of_hold = [&](const auto* op) { return op != nullptr && op->token == hold.token; };
  std::optional<Time> end;
  for (const auto& one : history) {
    if (is_of_hold(get_if<check::Expire>(&one.op)) || is_of_hold(get_if<check::Release>(&one.op)) ||
        is_of_hold(get_if<check::Leave>(&one.op)) || is_of_hold(get_if<check::OnceFinish>(&one.op)))
      end = std::min(end.value_or(Time::max()), Time(one.start));
  }
  return end;
}

// lockctl gives a hold up shortly before its local lease ends, but the check counts it until then.
void extend_conflicting_holds(const check::NotLinearizable& conflict, Overview& whole) {
  for (auto& hold : whole.record.believed) {
    const auto is_its_grant = [&](const check::Operation& one) {
      const auto* granted = check::outcome<check::Granted>(one);
      const auto* run = check::outcome<check::Run>(one);
      return (granted != nullptr && granted->token == hold.token) ||
             (run != nullptr && run->token == hold.token);
    };
    if (hold.to && hold.name == conflict.key && std::ranges::any_of(conflict.core, is_its_grant))
      hold.to = std::max(*hold.to, earliest_end(whole.operations, hold).value_or(*hold.to));
  }
}

base::Status run_and_record(Examined& examined) {
  const auto outcome = record_whole(examined.scenario, examined.whole);
  if (!outcome.violation) return base::Error{"the run does not fail"};
  examined.violation = *outcome.violation;
  examined.conflict =
      conflict_of(examined.scenario.checks, outcome.history, examined.whole.record, examined.violation);
  if (!examined.conflict) examined.outlived = outlived_by(examined.whole.record, examined.violation);
  find_focus(examined, outcome.figures);
  record_details(examined.scenario, TimeRange{examined.first, examined.last}, examined.whole);
  if (examined.conflict) extend_conflicting_holds(*examined.conflict, examined.whole);
  const auto& record = examined.whole.record;
  const auto period = std::ranges::lower_bound(record.periods, examined.last, {}, &TimeRange::until);
  examined.around = {period->from, std::min({period->until, record.end, examined.last + kAfter})};
  examined.name = affected_name(examined, examined.whole.operations);
  for (const auto& operation : examined.whole.operations) {
    const bool overlaps = Time(operation.start) <= examined.around.until &&
                          (!operation.end || Time(*operation.end) >= examined.around.from);
    if (overlaps && (examined.name.empty() || operation.key == examined.name))
      examined.operations.push_back(operation);
  }
  return base::Done{};
}

}  // namespace

Place client_of(const Overview& run, const check::Operation& operation) {
  constexpr std::string_view kClient = "client ";
  const auto& names = run.record.client_names;
  if (operation.client < 1 || operation.client > names.size()) return kNobody;
  const auto& name = names[operation.client - 1];
  if (!name.starts_with(kClient)) return kNobody;
  return run.machines + static_cast<Place>(std::stoul(name.substr(kClient.size()))) - 1;
}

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

bool is_missed_limit(const Violation& violation) {
  return violation.check == "expect" || violation.check == "availability_min";
}

base::Result<Examined> examine_as_it_is(const std::string& text, std::uint64_t seed, bool swarm,
                                        const Switches& with) {
  auto scenario = scenario_of_seed(text, seed, swarm, with);
  if (!scenario.ok()) return scenario.failure();
  Examined examined;
  examined.text = text_of(story_of(text, seed, swarm, with));
  examined.scenario = std::move(scenario).value();
  if (const auto recorded = run_and_record(examined); !recorded.ok()) return recorded.failure();
  return examined;
}

base::Result<Overview> overview_of(const std::string& text, std::uint64_t seed, bool swarm,
                                   const Switches& with) {
  const auto scenario = scenario_of_seed(text, seed, swarm, with);
  if (!scenario.ok()) return scenario.failure();
  Overview whole;
  (void)record_whole(scenario.value(), whole);
  const auto failure = whole.record.failure;
  record_details(scenario.value(), failure ? std::optional(TimeRange{*failure, *failure}) : std::nullopt,
                 whole);
  return whole;
}

}  // namespace sim
