#include "sim/world/checks/expected_figures.hpp"

#include <algorithm>

#include "core/base/duration.hpp"
#include "core/base/parse_integer.hpp"
#include "core/base/plural.hpp"
#include "sim/workloads/scripts/script.hpp"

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

// Returns the words that precede the name of a client that runs a command line, or else an empty text.
std::string command_line_on(const Scenario& scenario, Place place) {
  if (place == kNobody || place < scenario.machines() || scenario.workload.empty()) return "";
  const auto& script = scenario.workload_of(place - scenario.machines() + 1).tuning.script;
  return script ? "`" + script->line + "` on " : "";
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
  const auto command = bound.exits ? limited.example : command_line_on(scenario, limited.worst->place);
  violation.lines.push_back((is_time ? "the worst: " : "the first: ") + command +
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
  const auto client = Faults::name_of(culprit.place, scenario.machines());
  if (culprit.was_released)
    return "the script caused it: a release of " + client + " had freed all names of `" + culprit.call +
           "`; release them once, after the work";
  if (culprit.token && overlap.earlier.token == overlap.later.token)
    return "the script caused it: both have the same owner, and so the same hold; give each job its own "
           "--owner";
  if (!culprit.token)
    return "the script caused it: " + client + " continued without the lock after `" + culprit.call +
           "` had exited with " + std::to_string(culprit.code) +
           (culprit.code == 0 ? "; remove -E 0, and test the exit code" : "; add `|| exit` to that call");
  if (!overlap.had_hold_ended) return "lockd caused it: it granted the lock while the first hold existed";
  if (culprit.is_guarded)
    return "the hold of " + client +
           " had ended, and its machine did not stop the work in time, as after a pause "
           "or with a wrong clock; protect the resource with `lockctl fence`, which --real verifies with "
           "--check";
  const bool only_warns = culprit.call.find("warn") != std::string::npos;
  return "the script caused it: the hold of " + client + " had ended, and nothing stops the work after `" +
         culprit.call +
         (only_warns ? "`; remove --on-lost warn" : "`; add --while-pid $$, or use `lockctl run`");
}

}  // namespace

Violation overlap_violation(const WorkOverlap& overlap, const Scenario& scenario) {
  const auto until =
      base::format_duration(std::chrono::ceil<std::chrono::milliseconds>(overlap.earlier.ended));
  const Moment later{overlap.later.place, overlap.later.started};
  return {"overlap",
          moment_text(scenario, later, " began its work under " + overlap.name + " at ") + ", while " +
              Faults::name_of(overlap.earlier.place, scenario.machines()) + " worked under it until " + until,
          {blame_for(overlap, scenario), R"(to allow it, write "expect": {"overlaps": {"min": 0}})"}};
}

void check_overlaps(RunContext& run, const Surroundings& clients) {
  if (!run.scenario.checks.overlap) return;
  const auto overlaps = clients.scripts.overlaps(run.queue.now());
  if (overlaps.empty()) return;
  const auto& first = overlaps.front();
  run.status.fail(overlap_violation(first, run.scenario), {first.later.started, first.later.place});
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
