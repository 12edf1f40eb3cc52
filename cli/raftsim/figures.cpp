#include "cli/raftsim/figures.hpp"

#include "cli/common/table.hpp"

namespace raftsim {

std::vector<std::string> figure_phrases(const sim::FigureTotals& totals) {
  std::vector<std::string> phrases;
  for (const auto& figure : sim::kFigures) {
    const auto total = totals.total_of(figure);
    if (!total) continue;
    auto& phrase =
        phrases.emplace_back(std::string(figure.label) + " " + sim::figure_text(figure.name, total->value));
    if (total->value == 0) continue;
    const auto worst = sim::figure_text(figure.name, total->worst) + " in ";
    const auto which =
        figure.kind == sim::FigureKind::longest_time ? "" : (figure.is_harm ? "worst: " : "fewest: ") + worst;
    phrase += " (" + which + "seed " + std::to_string(total->worst_seed) + ")";
  }
  return phrases;
}

std::string varied_table(const std::string& path, const std::vector<sim::Results>& all) {
  std::vector<std::string> header{path, "verdict"};
  for (const auto& figure : sim::kFigures) header.emplace_back(figure.label);
  std::vector<std::vector<std::string>> rows;
  for (const auto& results : all) {
    const auto& varied = results.scenario.varied;
    auto& row = rows.emplace_back();
    row = {varied.substr(varied.find('=') + 1), name_of(results.verdict())};
    for (const auto& figure : sim::kFigures) {
      const auto total = results.summary.figures.total_of(figure);
      row.push_back(total ? sim::figure_text(figure.name, total->value) : "-");
    }
  }
  return cli::table(header, std::move(rows));
}

}  // namespace raftsim
