#include "cli/raftsim/comparison.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>

#include "cli/common/join.hpp"
#include "cli/common/table.hpp"
#include "cli/raftsim/figures.hpp"
#include "cli/raftsim/print.hpp"
#include "cli/raftsim/tables.hpp"
#include "cli/raftsim/verbs.hpp"

namespace raftsim {

namespace {

using nlohmann::ordered_json;
using Variants = std::vector<const sim::Results*>;

bool is_grid(const Variation& variation) {
  return variation.axes.size() == 2 && variation.searched() == nullptr;
}

std::string grid_cell(const sim::Results& results) {
  const auto& summary = results.summary;
  const bool some_fail = summary.failures > 0 && summary.failures < summary.seeds;
  return name_of(results.verdict()) +
         (some_fail ? " (" + std::to_string(summary.failures) + " of " + std::to_string(summary.seeds) + ")"
                    : std::string());
}

std::string grid_text(const Axis& down, const Axis& across, const std::vector<sim::Results>& all) {
  std::vector<std::string> header{down.path + " \\ " + across.path};
  header.insert(header.end(), across.values.begin(), across.values.end());
  std::vector<std::vector<std::string>> rows;
  for (const auto& value : down.values) rows.push_back({value});
  for (std::size_t i = 0; i < all.size(); ++i) rows.at(i / across.values.size()).push_back(grid_cell(all[i]));
  return cli::table(header, std::move(rows));
}

ordered_json grid_json(const Axis& down, const Axis& across, const std::vector<sim::Results>& all) {
  std::vector<std::vector<std::string>> verdicts(down.values.size());
  for (std::size_t i = 0; i < all.size(); ++i)
    verdicts.at(i / across.values.size()).emplace_back(name_of(all[i].verdict()));
  ordered_json line;
  line["grid"] = std::vector{down.path, across.path};
  line["rows"] = down.values;
  line["columns"] = across.values;
  line["verdicts"] = verdicts;
  return line;
}

std::vector<std::string> texts_on(const Axis& axis, const std::vector<std::int64_t>& values) {
  std::vector<std::string> texts;
  texts.reserve(values.size());
  for (const auto value : values) texts.push_back(axis.text_of(value));
  return texts;
}

std::string boundary_text(const Axis& axis, const sim::Boundary& boundary) {
  const auto passes = axis.text_of(boundary.passing) + " passes";
  const auto fails = axis.text_of(boundary.failing) + " fails";
  return "boundary: " + axis.path + "=" +
         (boundary.failing < boundary.passing ? fails + ", " + passes : passes + ", " + fails);
}

std::vector<std::string> search_lines(const Search& search) {
  const auto& axis = *search.axis;
  const auto result = search.result();
  const auto tried = count_of(search.runs.size(), "value");
  std::vector<std::string> lines;
  for (const auto& boundary : result.boundaries) lines.push_back(boundary_text(axis, boundary));
  if (result.boundaries.size() > 1)
    lines.emplace_back(
        "inconclusive: the verdicts do not change in one direction; try more --seeds, and trust no value "
        "that was not tried");
  if (!result.undecided.empty())
    lines.push_back("inconclusive: " + axis.path + " neither passes nor fails with " +
                    cli::join(texts_on(axis, result.undecided), ", "));
  if (!result.is_finished) lines.push_back("inconclusive: the search was stopped after " + tried);
  if (lines.empty())
    lines.push_back("no boundary: " + axis.path +
                    (result.verdict == sim::Verdict::pass ? " passes" : " fails") + " with all " + tried +
                    " tried from " + cli::join(axis.values, " to "));
  return lines;
}

ordered_json search_json(const Search& search) {
  const auto& axis = *search.axis;
  const auto result = search.result();
  ordered_json line{{"search", axis.path}, {"verdict", name_of(result.verdict)}};
  if (!search.others.empty()) line["vary"] = json_of_settings(search.others);
  line["boundaries"] = ordered_json::array();
  for (const auto& [passing, failing] : result.boundaries)
    line["boundaries"].push_back({{"passes", axis.text_of(passing)}, {"fails", axis.text_of(failing)}});
  line["monotonic"] = result.boundaries.size() <= 1;
  line["finished"] = result.is_finished;
  for (const auto& [value, verdict] : search.verdicts())
    line["tried"][axis.text_of(value)] = name_of(verdict);
  return line;
}

// Returns the variants in the order of their values.
Variants table_rows(const std::vector<Search>& searches, const std::vector<sim::Results>& all) {
  Variants rows;
  for (const auto& search : searches) {
    for (const auto& [value, results] : search.runs) rows.push_back(results);
  }
  if (!searches.empty()) return rows;
  for (const auto& results : all) rows.push_back(&results);
  return rows;
}

// Prints what a table cannot show, for the first variant that has it.
void print_new_findings(const Variants& variants) {
  std::set<std::string> known;
  for (const auto* results : variants) {
    const auto before = known.size();
    for (const auto& [key, cause] : results->summary.causes) known.insert(key);
    for (const auto& line : remark_lines(*results)) known.insert(line);
    for (const auto& limit : results->unchecked_limits()) known.insert(limit);
    for (const auto& check : results->scenario.checks.skipped) known.insert(check);
    if (known.size() > before || results->not_deterministic) print_findings(*results);
  }
}

}  // namespace

void print_comparison(const Variation& variation, const std::vector<sim::Results>& all, bool coverage) {
  const auto searches = variation.searches(all);
  const auto rows = table_rows(searches, all);
  const auto& axes = variation.axes;
  print_out("%s\n", (is_grid(variation) ? grid_text(axes[0], axes[1], all) : varied_table(rows)).c_str());
  // The failure next to a boundary explains it best.
  Variants explained;
  for (const auto& search : searches) {
    const auto with = search.others.empty() ? "" : "with " + search.others.front().text() + ", ";
    for (const auto& line : search_lines(search)) print_out("%s\n", (with + line).c_str());
    for (const auto& boundary : search.result().boundaries)
      explained.push_back(search.runs.at(boundary.failing));
  }
  if (!searches.empty()) print_out("\n");
  if (coverage) {
    for (const auto* results : rows) print_text(*results, coverage);
    return;
  }
  for (const auto* results : rows) {
    if (std::ranges::count(explained, results) == 0) explained.push_back(results);
  }
  print_new_findings(explained);
}

void print_comparison_json(const Variation& variation, const std::vector<sim::Results>& all) {
  if (is_grid(variation)) print_json_line(grid_json(variation.axes[0], variation.axes[1], all));
  for (const auto& search : variation.searches(all)) print_json_line(search_json(search));
}

sim::Verdict overall_verdict(const Variation& variation, const std::vector<sim::Results>& all) {
  if (variation.searched() == nullptr) return worst(all);
  std::set<sim::Verdict> verdicts;
  for (const auto& search : variation.searches(all)) verdicts.insert(search.result().verdict);
  return worst_of(verdicts);
}

}  // namespace raftsim
