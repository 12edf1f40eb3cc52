#include "cli/raftsim/figures.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "cli/common/table.hpp"

namespace raftsim {
namespace {

using nlohmann::ordered_json;

std::string json_key_of(const sim::Figure& figure) {
  return figure.name + std::string(figure.kind == sim::FigureKind::count ? "" : "_ms");
}

void add_json_of_bounds_and_exits(const sim::FigureTotals& totals, ordered_json& object) {
  for (const auto& figure : sim::kFigures) {
    if (totals.is_lower_bound(figure)) object["lower_bounds"].push_back(json_key_of(figure));
  }
  for (const auto& [line, ends] : totals.exits()) {
    auto counts = ordered_json::object();
    for (const auto& [end, its] : ends) counts[end] = its.count;
    object[sim::kExitCodes].push_back({{"command", line}, {"counts", counts}});
  }
}

std::vector<std::string> with_exit_phrases(std::vector<std::string> phrases,
                                           const sim::FigureTotals& totals) {
  for (const auto& [line, ends] : totals.exits())
    phrases.push_back("exit codes of `" + line + "`: " + exits_text(ends, totals.seeds() > 1));
  return phrases;
}

std::string total_text(const sim::Figure& figure, const sim::FigureTotals& totals) {
  const auto total = totals.total_of(figure);
  if (!total) return "-";
  return (totals.is_lower_bound(figure) ? "at least " : "") + sim::figure_text(figure.name, total->value);
}

std::optional<std::string> phrase_of(const sim::Figure& figure, const sim::FigureTotals& totals) {
  const auto total = totals.total_of(figure);
  if (!total || !totals.is_meaningful(figure)) return std::nullopt;
  auto phrase = std::string(figure.label) + " " + total_text(figure, totals);
  if (total->value == 0 || totals.seeds() == 1 || figure.kind == sim::FigureKind::percentile_time)
    return phrase;
  const auto worst = sim::figure_text(figure.name, total->worst) + " in ";
  const auto which =
      figure.kind == sim::FigureKind::longest_time ? "" : (figure.is_harm ? "worst: " : "fewest: ") + worst;
  return phrase + " (" + which + "seed " + std::to_string(total->worst_seed) + ")";
}

}  // namespace

std::string exits_text(const std::map<std::string, sim::FigureTotals::Ends>& ends, bool names_seed) {
  std::vector<std::string> keys;
  keys.reserve(ends.size());
  for (const auto& [end, its] : ends) keys.push_back(end);
  std::ranges::stable_sort(keys, {}, &std::string::size);
  std::string text;
  for (const auto& end : keys) {
    const auto& [count, seed] = ends.at(end);
    text +=
        (text.empty() ? "" : ", ") + end + " (" + (count == 1 ? "once" : std::to_string(count) + " times");
    text +=
        names_seed && end != "0" && ends.size() > 1 ? ", first in seed " + std::to_string(seed) + ")" : ")";
  }
  return text;
}

std::vector<std::string> figure_phrases(const sim::FigureTotals& totals) {
  std::vector<std::string> phrases;
  for (const auto& figure : sim::kFigures) {
    if (auto phrase = phrase_of(figure, totals)) phrases.push_back(std::move(*phrase));
  }
  return with_exit_phrases(std::move(phrases), totals);
}

// The figures come in threes: of locks, of jobs, the usual waits and the longest times.
std::vector<std::string> figure_lines(const sim::FigureTotals& totals) {
  std::vector<std::string> lines((sim::kFigures.size() + 2) / 3);
  for (std::size_t i = 0; i < sim::kFigures.size(); ++i) {
    if (const auto phrase = phrase_of(sim::kFigures.at(i), totals))
      lines[i / 3] += (lines[i / 3].empty() ? "" : ", ") + *phrase;
  }
  std::erase(lines, "");
  return with_exit_phrases(std::move(lines), totals);
}

ordered_json json_of_figures(const sim::Figures& figures) {
  auto object = ordered_json::object();
  for (const auto& figure : sim::kFigures) {
    if (figures.contains(figure.name)) object[json_key_of(figure)] = figures.at(figure.name);
  }
  sim::FigureTotals totals;
  totals.add(0, figures);
  add_json_of_bounds_and_exits(totals, object);
  return object;
}

ordered_json json_of_totals(const sim::FigureTotals& totals) {
  auto object = ordered_json::object();
  for (const auto& figure : sim::kFigures) {
    if (const auto total = totals.total_of(figure))
      object[json_key_of(figure)] = {
          {"value", total->value}, {"worst", total->worst}, {"worst_seed", total->worst_seed}};
  }
  add_json_of_bounds_and_exits(totals, object);
  return object;
}

ordered_json json_of_settings(const sim::VariedSettings& settings) {
  auto object = ordered_json::object();
  for (const auto& [path, value] : settings) object[path] = value;
  return object;
}

std::string varied_table(const std::vector<const sim::Results*>& variants) {
  std::vector<std::string> header;
  for (const auto& setting : sim::settings_in(variants.front()->scenario.varied))
    header.push_back(setting.path);
  header.emplace_back("verdict");
  const bool has_scripts =
      std::ranges::any_of(variants, [](const auto* one) { return one->scenario.has_scripts(); });
  std::vector<sim::Figure> figures(sim::kFigures.begin(), sim::kFigures.end());
  std::erase_if(figures, [&](const sim::Figure& figure) {
    return std::ranges::none_of(variants, [&](const auto* one) {
      return one->summary.figures.total_of(figure) && one->summary.figures.is_meaningful(figure);
    });
  });
  for (const auto& figure : figures) header.emplace_back(figure.label);
  if (has_scripts) header.emplace_back("exit codes");
  std::vector<std::vector<std::string>> rows;
  for (const auto* results : variants) {
    auto& row = rows.emplace_back();
    for (const auto& setting : sim::settings_in(results->scenario.varied)) row.push_back(setting.value);
    row.emplace_back(name_of(results->verdict()));
    for (const auto& figure : figures) row.push_back(total_text(figure, results->summary.figures));
    std::map<std::string, sim::FigureTotals::Ends> exits;
    for (const auto& [line, ends] : results->summary.figures.exits()) {
      for (const auto& [end, its] : ends) exits[end].count += its.count;
    }
    if (has_scripts) row.push_back(exits_text(exits, false));
  }
  return cli::table(header, std::move(rows));
}

}  // namespace raftsim
