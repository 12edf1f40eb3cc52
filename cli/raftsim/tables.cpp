#include "cli/raftsim/tables.hpp"

#include <algorithm>

#include "cli/common/join.hpp"
#include "cli/common/shell_word.hpp"
#include "cli/raftsim/print.hpp"
#include "sim/engine/fault_overlaps.hpp"
#include "sim/scenario/varied_settings.hpp"

namespace raftsim {

namespace {

std::uint64_t count_of(const sim::Results& results, std::string_view counter) {
  const auto at = results.summary.coverage.find(counter);
  return at == results.summary.coverage.end() ? 0 : at->second;
}

std::uint64_t sum_of(const std::vector<sim::Results>& all, std::string_view counter) {
  std::uint64_t sum = 0;
  for (const auto& results : all) sum += count_of(results, counter);
  return sum;
}

std::string cell(std::uint64_t value) {
  return value == 0 ? "." : sim::short_number(value);
}

}  // namespace

Table fault_by_meeting(const std::vector<sim::Results>& all) {
  Table table{"Faults by concurrent activity", {"fault", "struck"}, {}};
  table.columns.insert(table.columns.end(), sim::meetings().begin(), sim::meetings().end());
  for (const auto& fault : sim::fault_counters()) {
    const auto struck = sum_of(all, fault);
    if (struck == 0) continue;
    Table::Row row{fault, {struck}};
    for (const auto& met : sim::meetings()) row.cells.push_back(sum_of(all, sim::overlap_name(fault, met)));
    table.rows.push_back(std::move(row));
  }
  return table;
}

Table fault_by_scenario(const std::vector<sim::Results>& all) {
  Table table{"Faults by scenario", {"scenario"}, {}};
  for (const auto& fault : sim::fault_counters()) {
    if (sum_of(all, fault) > 0) table.columns.push_back(fault);
  }
  for (const auto& results : all) {
    Table::Row row{results.scenario.name, {}};
    for (std::size_t i = 1; i < table.columns.size(); ++i)
      row.cells.push_back(count_of(results, table.columns[i]));
    table.rows.push_back(std::move(row));
  }
  return table;
}

std::string text_of(const Table& table) {
  std::vector<std::size_t> widths;
  for (const auto& column : table.columns) widths.push_back(column.size());
  for (const auto& row : table.rows) {
    widths[0] = std::max(widths[0], row.name.size());
    for (std::size_t i = 0; i < row.cells.size(); ++i)
      widths[i + 1] = std::max(widths[i + 1], cell(row.cells[i]).size());
  }
  const auto padded = [&](const std::string& text, std::size_t column) {
    const std::string space(widths[column] - text.size(), ' ');
    return column == 0 ? text + space : "  " + space + text;
  };
  std::string text = table.title + "\n";
  for (std::size_t i = 0; i < table.columns.size(); ++i) text += padded(table.columns[i], i);
  text += "\n";
  for (const auto& row : table.rows) {
    text += padded(row.name, 0);
    for (std::size_t i = 0; i < row.cells.size(); ++i) text += padded(cell(row.cells[i]), i + 1);
    text += "\n";
  }
  return text;
}

bool shows_coverage(const std::vector<sim::Results>& all, bool verbose) {
  return verbose ||
         std::ranges::any_of(all, [](const sim::Results& results) { return results.scenario.swarm; });
}

std::string tenths(std::uint64_t thousandths) {
  return std::to_string(thousandths / 1000) + "." + std::to_string(thousandths / 100 % 10);
}

std::string growth_line(const sim::Growth& growth) {
  return count_of(growth.states(), "state") + ", " + std::to_string(growth.once()) +
         " of them seen in only one seed; about " + tenths(growth.next_thousandths()) +
         " new states expected from the next seed";
}

std::string replay_command(const sim::Scenario& scenario, std::uint64_t seed) {
  auto replay =
      (scenario.real_arguments ? "raftsim run --real " : "raftsim replay ") + cli::shell_word(scenario.file);
  for (const auto& setting : sim::settings_in(scenario.varied))
    replay += " --vary " + cli::shell_word(setting.text());
  if (scenario.real_arguments)
    return replay + (scenario.schedule ? "" : " --seeds " + std::to_string(seed)) + *scenario.real_arguments;
  if (scenario.schedule) return replay;
  std::string with;
  for (const auto& name : scenario.with_option) with += (with.empty() ? " --with " : ",") + name;
  return replay + " --seed " + std::to_string(seed) + (scenario.swarm ? " --swarm" : "") + with;
}

std::string alike_line(const sim::Cause& cause) {
  if (cause.failures == 1) return "";
  std::vector<std::string> seeds;
  for (std::size_t i = 1; i < cause.seeds.size(); ++i) seeds.push_back(std::to_string(cause.seeds[i]));
  if (cause.failures > cause.seeds.size()) seeds.emplace_back("…");
  return "the same in " + count_of(cause.failures - 1, "more seed") + ": " + cli::join(seeds, ", ");
}

std::string other_failures_line(const sim::Summary& summary) {
  auto others = summary.failures;
  for (const auto* cause : summary.first_causes()) others -= cause->failures;
  return others == 0 ? "" : "other violations in " + count_of(others, "more seed");
}

std::string cause_details(const sim::Scenario& scenario, const sim::Cause& cause) {
  std::string text;
  for (const auto& line : cause.violation.lines) {
    if (line != cause.violation.what) text += line + "\n";
  }
  if (const auto alike = alike_line(cause); !alike.empty()) text += alike + "\n";
  return text + "to see it: " + replay_command(scenario, cause.seeds.front()) + "\n";
}

std::string seeds_line(const sim::Results& results) {
  const auto& summary = results.summary;
  // Scripts match on "seeds passed", so one seed gets the plural too.
  const auto all = " of " + std::to_string(summary.seeds) + " seeds ";
  const auto& names = results.scenario.checks.skipped;
  const auto skipped =
      names.empty() ? "" : ", WITHOUT the " + noun_for(names.size(), "check") + " " + cli::join(names, ", ");
  if (results.scenario.expect_fail)
    return std::to_string(summary.as_expected) + all + (summary.as_expected == 1 ? "violates " : "violate ") +
           *results.scenario.expect_fail + ", as expected" + skipped;
  const auto undecided = std::min<std::uint64_t>(summary.undecided, summary.seeds - summary.failures);
  const auto unchecked = results.unchecked_limits();
  return std::to_string(summary.seeds - summary.failures - undecided) + all + "passed" +
         (unchecked.empty()
              ? ""
              : " the checks, but `expect` was NOT CHECKED (" + cli::join(unchecked, ", ") + ")") +
         (undecided == 0 ? "" : ", " + std::to_string(undecided) + " undecided") + skipped;
}

std::string ended_line(const std::vector<sim::Results>& all) {
  const auto ended = std::ranges::count_if(all, [](const auto& results) { return !results.cut_short; });
  if (static_cast<std::size_t>(ended) == all.size()) return "";
  return "the run was interrupted: " + std::to_string(ended) + " of " + count_of(all.size(), "scenario") +
         " finished";
}

sim::Verdict worst_of(const std::set<sim::Verdict>& verdicts) {
  using sim::Verdict;
  for (const auto verdict :
       {Verdict::not_deterministic, Verdict::violation, Verdict::error, Verdict::inconclusive}) {
    if (verdicts.contains(verdict)) return verdict;
  }
  return Verdict::pass;
}

sim::Verdict worst(const std::vector<sim::Results>& all) {
  std::set<sim::Verdict> verdicts;
  for (const auto& results : all) verdicts.insert(results.verdict());
  return worst_of(verdicts);
}

}  // namespace raftsim
