#include "cli/raftsim/print.hpp"

#include <algorithm>
#include <cinttypes>
#include <cstdio>
#include <nlohmann/json.hpp>

#include "cli/common/join.hpp"
#include "cli/raftsim/figures.hpp"
#include "cli/raftsim/tables.hpp"
#include "cli/raftsim/verbs.hpp"
#include "core/base/duration.hpp"
#include "core/base/hex.hpp"
#include "sim/scenario/switches.hpp"

namespace raftsim {

namespace {

using nlohmann::ordered_json;

// So many of `count` in so many nanoseconds, a second.
std::uint64_t per_second(std::uint64_t count, std::uint64_t ns) {
  return ns == 0 ? 0 : static_cast<std::uint64_t>(static_cast<double>(count) * 1e9 / static_cast<double>(ns));
}

void add_settings(const sim::Scenario& scenario, ordered_json& line) {
  if (!scenario.varied.empty()) line["vary"] = json_of_settings(sim::settings_in(scenario.varied));
}

std::string coverage_line(const sim::Scenario& scenario, const sim::Coverage& coverage) {
  std::string line;
  for (const auto& [counter, value] : coverage) {
    const bool of_interest = scenario.require.contains(counter) || counter == "ops_done" ||
                             counter == "leader_changes" || counter == "liveness_not_demanded" ||
                             counter.starts_with("with_");
    if (of_interest) line += (line.empty() ? "" : ", ") + counter + " " + sim::short_number(value);
  }
  return line;
}

void print_verdict(const sim::Results& results, bool coverage) {
  const auto& summary = results.summary;
  const auto cpu_ns = results.load.cpu_ns;
  const auto simulated_s = static_cast<std::uint64_t>(summary.simulated.count()) / 1'000'000'000;
  const auto size =
      coverage ? sim::short_number(per_second(summary.events, cpu_ns)) + " events/s, " +
                     sim::short_number(per_second(simulated_s, cpu_ns)) + " simulated seconds per CPU-second"
               : base::format_duration(std::chrono::round<std::chrono::seconds>(summary.simulated)) +
                     (results.scenario.real_arguments ? " with real processes" : " simulated");
  print_out("%-13s %-22s %s; %s\n", name_of(results.verdict()), results.scenario.name.c_str(),
            seeds_line(results).c_str(), size.c_str());
}

void print_indented(const std::string& line) {
  if (!line.empty()) print_out("  %s\n", line.c_str());
}

void print_problems(const sim::Results& results) {
  const auto& scenario = results.scenario;
  if (results.not_deterministic)
    complain(scenario.file + ": not deterministic: " + *results.not_deterministic);
  for (const auto* cause : results.summary.first_causes()) {
    print_violation(cause->seeds.front(), cause->violation);
    print_indented(alike_line(*cause));
    print_indented("to see it: " + replay_command(scenario, cause->seeds.front()));
  }
  print_indented(other_failures_line(results.summary));
  for (const auto& line : remark_lines(results)) print_indented(line);
  std::fflush(stdout);
}

}  // namespace

std::string short_count_of(std::uint64_t count, const std::string& noun) {
  return sim::short_number(count) + " " + noun_for(count, noun);
}

int code_of(sim::Verdict verdict) {
  switch (verdict) {
    case sim::Verdict::pass:
      return kPass;
    case sim::Verdict::violation:
      return kViolation;
    case sim::Verdict::inconclusive:
      return kInconclusive;
    case sim::Verdict::not_deterministic:
      return kNotDeterministic;
    case sim::Verdict::error:
      break;
  }
  return kInternal;
}

void Totals::add(const sim::Results& results) {
  seeds += results.summary.seeds;
  events += results.summary.events;
  node_ns += static_cast<std::uint64_t>(results.summary.simulated.count()) * results.scenario.machines();
  load.cpu_ns += results.load.cpu_ns;
  load.wall_ns += results.load.wall_ns;
}

void print_violation(std::uint64_t seed, const sim::Violation& violation) {
  print_out("  seed %" PRIu64 " violates %s: %s\n", seed, violation.check.c_str(), violation.what.c_str());
  for (const auto& line : violation.lines) {
    if (line != violation.what) print_out("    %s\n", line.c_str());
  }
}

std::vector<std::string> remark_lines(const sim::Results& results) {
  constexpr std::size_t kShown = 5;
  const auto& summary = results.summary;
  std::vector<std::string> lines;
  for (std::size_t i = 0; i < std::min(kShown, summary.inconclusive.size()); ++i)
    lines.push_back("inconclusive: " + summary.inconclusive[i]);
  const auto idle = summary.idle_lines();
  for (std::size_t i = 0; i < std::min(kShown, idle.size()); ++i)
    lines.push_back("never applied: " + idle[i]);
  if (idle.size() > kShown)
    lines.push_back("and " + std::to_string(idle.size() - kShown) + " more never applied");
  if (!summary.too_rare.empty())
    lines.push_back("did not occur, but too rare to require of so few seeds: " +
                    cli::join(summary.too_rare, ", "));
  for (const auto& line : sim::switches_not_applied(results.scenario))
    lines.push_back("switch not applied: " + line);
  return lines;
}

void print_text(const sim::Results& results, bool coverage) {
  print_verdict(results, coverage);
  auto lines = figure_lines(results.summary.figures);
  if (coverage)
    lines.insert(lines.end(),
                 {coverage_line(results.scenario, results.summary.coverage), growth_line(results.growth)});
  for (const auto& line : lines) print_out("              %s\n", line.c_str());
  print_problems(results);
}

void print_findings(const sim::Results& results) {
  print_verdict(results, /*coverage=*/false);
  print_problems(results);
}

void print_text(const Totals& totals, bool coverage) {
  print_out("%s in %ss%s", count_of(totals.seeds, "seed").c_str(),
            tenths(totals.load.wall_ns / 1'000'000).c_str(), coverage ? ": " : "\n");
  if (!coverage) return;
  const auto node_seconds = totals.node_ns / 1'000'000'000;
  const auto hundredths = per_second(node_seconds, totals.load.cpu_ns) * 100 / 3600;
  print_out("%s seeds/min, %" PRIu64 ".%02" PRIu64 " simulated node-hours per CPU-second, %s events/s\n",
            sim::short_number(per_second(totals.seeds * 60, totals.load.wall_ns)).c_str(), hundredths / 100,
            hundredths % 100, sim::short_number(per_second(totals.events, totals.load.wall_ns)).c_str());
}

void print_json_line(const ordered_json& line) {
  print_out("%s\n", line.dump(-1, ' ', is_terminal(stdout), ordered_json::error_handler_t::replace).c_str());
  std::fflush(stdout);
}

void print_json(const sim::Scenario& scenario, const sim::RunResult& outcome, std::size_t new_states) {
  ordered_json line{{"scenario", scenario.name},
                    {"seed", outcome.seed},
                    {"digest", base::hex(outcome.digest)},
                    {"events", outcome.events},
                    {"ops", outcome.operations},
                    {"sim_ns", outcome.simulated.count()},
                    {"verdict", outcome.violation      ? "violation"
                                : outcome.is_error     ? "error"
                                : outcome.inconclusive ? "inconclusive"
                                                       : "pass"}};
  add_settings(scenario, line);
  if (outcome.violation) {
    line["check"] = outcome.violation->check;
    line["what"] = outcome.violation->what;
    line["lines"] = outcome.violation->lines;
  }
  if (outcome.inconclusive) line["why"] = *outcome.inconclusive;
  line["states"] = outcome.states.size();
  line["new_states"] = new_states;
  line["clients"] = json_of_figures(outcome.figures);
  line["coverage"] = outcome.coverage;
  print_json_line(line);
}

void print_json(const sim::Results& results) {
  const auto& summary = results.summary;
  ordered_json line{{"scenario", results.scenario.name},
                    {"verdict", name_of(results.verdict())},
                    {"seeds", summary.seeds},
                    {"failures", summary.failures},
                    {"as_expected", summary.as_expected},
                    {"events", summary.events},
                    {"ops", summary.operations},
                    {"sim_ns", summary.simulated.count()},
                    {"cpu_ns", results.load.cpu_ns},
                    {"wall_ns", results.load.wall_ns},
                    {"states", results.growth.states()},
                    {"states_once", results.growth.once()},
                    {"inconclusive", summary.inconclusive},
                    {"never_struck", summary.idle.value_or(std::vector<std::string>())},
                    {"clients", json_of_totals(summary.figures)},
                    {"coverage", summary.coverage}};
  add_settings(results.scenario, line);
  if (!results.scenario.warnings.empty()) line["warnings"] = results.scenario.warnings;
  if (const auto limits = results.unchecked_limits(); !limits.empty()) line["unchecked_limits"] = limits;
  if (!results.scenario.checks.skipped.empty()) line["skipped"] = results.scenario.checks.skipped;
  if (!summary.too_rare.empty()) line["too_rare"] = summary.too_rare;
  if (const auto lines = sim::switches_not_applied(results.scenario); !lines.empty())
    line["switches_not_applied"] = lines;
  if (results.not_deterministic) {
    line["not_deterministic"] = *results.not_deterministic;
    complain(results.scenario.file + ": not deterministic: " + *results.not_deterministic);
  }
  print_json_line(line);
}

}  // namespace raftsim
