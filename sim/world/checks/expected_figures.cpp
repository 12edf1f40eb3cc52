#include "sim/world/checks/expected_figures.hpp"

#include <algorithm>

#include "core/base/duration.hpp"
#include "core/base/parse_integer.hpp"
#include "core/base/plural.hpp"

namespace sim {
namespace {

struct LimitedValue {
  std::uint64_t value = 0;
  std::optional<Moment> worst = {};
  std::string example = {};  // of an exit
  bool is_measured = true;
  std::string cause = {};  // of the worst
};

LimitedValue count_exits(const ExitFilter& filter, const Measured& measured) {
  LimitedValue counted{.is_measured = false};
  for (const auto& [key, count] : measured.values) {
    const auto exit = exit_of_key(key);
    if (!exit || (filter.line && *filter.line != exit->line)) continue;
    const auto code = base::parse_integer<int>(exit->end);
    counted.is_measured = counted.is_measured || code || !filter.is_inverted;
    if (!code || filter.codes.contains(*code) == filter.is_inverted) continue;
    counted.value += count;
    if (counted.worst && counted.worst->at <= measured.worst.at(key).at) continue;
    counted.worst = measured.worst.at(key);
    counted.example = "`" + exit->line + "` exited with " + exit->end + " on ";
  }
  return counted;
}

LimitedValue limited_value(const Bound& bound, const Measured& measured, const Coverage& counters) {
  if (bound.exits) return count_exits(*bound.exits, measured);
  const bool is_figure = find_figure(bound.name) != nullptr;
  const Coverage& values = is_figure ? measured.values : counters;
  LimitedValue limited{.is_measured = !is_figure || values.contains(bound.name)};
  if (values.contains(bound.name)) limited.value = values.at(bound.name);
  if (measured.worst.contains(bound.name)) limited.worst = measured.worst.at(bound.name);
  const auto first = std::ranges::find_if(measured.counted, [&](const CountedEvent& event) {
    return event.name == bound.name && event.moment.at == limited.worst->at;
  });
  if (first != measured.counted.end()) limited.cause = first->cause;
  return limited;
}

std::string moment_text(const Scenario& scenario, const Moment& moment, const std::string& preposition) {
  const auto time = base::format_duration(std::chrono::floor<std::chrono::milliseconds>(moment.at));
  if (moment.place == kNobody) return "the job of " + time;
  return Faults::name_of(moment.place, scenario.machines()) + preposition + time;
}

// Says what is counted, because "exit_codes: 5" would read as an exit code.
std::string measured_text(const Bound& bound, std::uint64_t value) {
  if (!bound.exits) return figure_text(bound.name, value);
  return base::count_of(value, "command") + " exited with " +
         (bound.exits->is_inverted ? "an unlisted code" : std::to_string(*bound.exits->codes.begin()));
}

Violation missed_limit(const Scenario& scenario, const Bound& bound, const LimitedValue& limited,
                       bool is_high, bool is_cut_off) {
  Violation violation{"expect",
                      bound.name + ": " + (is_cut_off ? "at least " : "") +
                          measured_text(bound, limited.value) + ", but the scenario expects " +
                          (is_high ? "at most " : "at least ") +
                          figure_text(bound.name, is_high ? *bound.most : *bound.least),
                      {}};
  if (!is_high || !limited.worst) return violation;
  const auto* figure = find_figure(bound.name);
  const bool is_time = figure != nullptr && figure->kind != FigureKind::count;
  violation.lines.push_back((is_time ? "the worst: " : "the first: ") + limited.example +
                            moment_text(scenario, *limited.worst, is_time ? ", from " : " at "));
  if (!limited.cause.empty()) violation.lines.push_back("its cause: " + limited.cause);
  return violation;
}

const char* remedy_of(const Scenario& scenario, const CutOff& cut) {
  if (cut.needs_longer_wait) return "let another line wait longer for the lock";
  if (scenario.checks.converge_within && !cut.needs_end_of_fault)
    return "raise converge_within and limits.sim";
  return "give the fault an end with 'for', or a step 'heal'";
}

std::string blame_for(const WorkOverlap& overlap, const Scenario& scenario) {
  const auto& culprit = overlap.culprit();
  if (!culprit.token)
    return "the script caused it: " + Faults::name_of(culprit.place, scenario.machines()) +
           " continued although its `acquire` " + culprit.failure + "; write `lockctl acquire … || exit`";
  if (!overlap.had_hold_ended) return "lockd caused it: it granted the lock while the first hold existed";
  if (culprit.is_guarded)
    return "the first hold had ended, and its machine did not stop the work in time, as after a pause "
           "or with a wrong clock; protect the resource with `lockctl fence`";
  return "the script caused it: its hold had ended, and nothing stops the work after `acquire -t` or with "
         "--on-lost warn; use `lockctl run`, or a longer lease";
}

}  // namespace

void check_overlaps(RunContext& run, const Surroundings& clients) {
  if (!run.scenario.checks.overlap) return;
  const auto overlaps = clients.scripts.overlaps(run.queue.now());
  if (overlaps.empty()) return;
  const auto& first = overlaps.front();
  const auto until = base::format_duration(std::chrono::ceil<std::chrono::milliseconds>(first.earlier.ended));
  const Moment later{first.later.place, first.later.started};
  run.status.fail(
      {"overlap",
       moment_text(run.scenario, later, " began its work under " + first.name + " at ") + ", while " +
           Faults::name_of(first.earlier.place, run.scenario.machines()) + " worked under it until " + until,
       {blame_for(first, run.scenario), R"(to allow it, write "expect": {"overlaps": {"min": 0}})"}},
      {later.at, later.place});
}

void observe_clients(RunContext& run, Surroundings& clients) {
  clients.on_script_granted = [&run, &clients](Place client, const std::string& name) {
    run.subscriber({"lock_granted", clients.granting_server, client, name, "", ""});
  };
}

Measured measure_clients(const RunContext& run, const Surroundings& clients) {
  auto measured = clients.experience.figures(run.coverage, run.scenario.timeline_ends(), run.queue.now());
  clients.scripts.add_figures(measured, run.queue.now());
  return measured;
}

void check_expected(RunContext& run, const Measured& measured) {
  std::optional<std::string> undecided;
  for (const auto& bound : run.scenario.bounds) {
    const auto limited = limited_value(bound, measured, run.coverage);
    const auto cut = measured.cut_off.find(bound.exits ? kExitCodes : bound.name);
    const bool is_cut_off = cut != measured.cut_off.end();
    const bool is_high = bound.most && limited.value > *bound.most;
    const bool is_low = bound.least && limited.value < *bound.least;
    if (is_high || (is_low && !is_cut_off)) {
      const auto where = is_high ? limited.worst.value_or(Moment()) : Moment();
      return run.status.fail(missed_limit(run.scenario, bound, limited, is_high, is_cut_off),
                             {where.at, where.place});
    }
    if (!is_cut_off || (!bound.most && !is_low) || undecided) continue;
    undecided = "expect." + bound.name +
                " is undecided: " + moment_text(run.scenario, cut->second.since, " at ") + " " +
                cut->second.what + " by the end of the run; " + remedy_of(run.scenario, cut->second);
  }
  if (undecided) run.status.set_inconclusive(std::move(*undecided));
}

std::vector<std::string> unmeasured_limits(const Scenario& scenario, const Measured& measured) {
  std::vector<std::string> lines;
  for (const auto& bound : scenario.bounds) {
    if (!limited_value(bound, measured, {}).is_measured)
      lines.push_back("expect." + bound.name +
                      " limits a value that the run was too short or too idle to measure");
  }
  return lines;
}

}  // namespace sim
