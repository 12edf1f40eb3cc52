#include "cli/raftsim/sample_runs.hpp"

#include <map>

#include "cli/common/markup.hpp"
#include "cli/raftsim/figures.hpp"
#include "cli/raftsim/page/overview.hpp"
#include "cli/raftsim/page/player.hpp"
#include "cli/raftsim/print.hpp"
#include "cli/raftsim/tables.hpp"
#include "sim/campaign/child_processes.hpp"

namespace raftsim {

namespace {

constexpr std::size_t kDrawnMax = 5;

// Returns the seed that was worst for the clients, by the first figure that shows any harm.
std::uint64_t worst_seed(const sim::Results& results) {
  if (const auto& expected = results.summary.first_expected) return expected->seed;
  for (const auto& figure : sim::kFigures) {
    const auto total = results.summary.figures.total_of(figure);
    if (figure.is_harm && figure.percentile == 0 && total && total->worst > 0) return total->worst_seed;
  }
  return results.digests.begin()->first;
}

std::string draw_worst_seed(const sim::Results& results) {
  const auto& scenario = results.scenario;
  const auto text = unchanged_text(scenario);
  if (!text) return "";
  const auto seed = worst_seed(results);
  const auto run = sim::overview_of(*text, seed, scenario.swarm, scenario.with_option);
  if (!run.ok()) return "";
  const auto failed = run->record.failure;
  const auto& expected = results.summary.first_expected;
  const auto title = scenario.schedule
                         ? "The run"
                         : "Seed " + std::to_string(seed) +
                               (expected || results.summary.seeds == 1 ? "" : ", the worst for the clients");
  return "<div class=\"run\">\n<h4>" + title + "</h4>\n" +
         (expected ? "<p>It fails as expected: " + cli::markup(expected->violation->what) + "</p>\n" : "") +
         overview_html(run.value(), failed ? std::optional(sim::TimeRange{*failed, *failed}) : std::nullopt,
                       {run->record.failed_at}) +
         player_html(run.value(), failed.value_or(sim::Time(0))) + "</div>\n<pre class=\"command\">" +
         cli::markup(replay_command(scenario, seed)) + "</pre>\n";
}

std::string scenario_heading(const sim::Results& results) {
  const auto& scenario = results.scenario;
  std::string lines, idle;
  for (const auto& line : figure_lines(results.summary.figures))
    lines += (lines.empty() ? "" : "<br/>") + cli::markup(line);
  for (const auto& line : results.summary.idle_lines())
    idle += (idle.empty() ? "; faults never injected: " : ", ") + line;
  return "<h3 id=\"s-" + cli::markup(scenario.name) + "\">" + cli::markup(scenario.name) + "</h3>\n" +
         (scenario.about.empty() ? "" : "<p class=\"story\">" + cli::markup(scenario.about) + "</p>\n") +
         "<p><code>" + cli::markup(scenario.file) + "</code>: " + cli::markup(seeds_line(results) + idle) +
         "</p>\n<p>" + lines + "</p>\n";
}

}  // namespace

std::optional<std::string> unchanged_text(const sim::Scenario& scenario) {
  // The simulator would draw another run than the one that real processes have had.
  if (scenario.real_arguments) return std::nullopt;
  const auto now = sim::read_scenario(scenario.file, scenario.varied);
  if (!now.ok() || now->text_digest != scenario.text_digest) return std::nullopt;
  return now->text;
}

std::string sample_runs_html(const std::vector<sim::Results>& all, unsigned jobs) {
  std::vector<const sim::Results*> drawn;
  for (const auto& results : all) {
    if (results.summary.failures == 0 && !results.digests.empty() && drawn.size() < kDrawnMax)
      drawn.push_back(&results);
  }
  const auto answers =
      sim::each_in_a_process(drawn.size(), jobs, [&](std::size_t i) { return draw_worst_seed(*drawn[i]); });
  std::map<const sim::Results*, std::string> pictures;
  for (std::size_t i = 0; i < drawn.size(); ++i)
    pictures[drawn[i]] = answers[i].died ? "<p>The run could not be drawn.</p>\n" : answers[i].text;
  std::string html = "<section>\n<h2>What the clients experienced</h2>\n";
  for (const auto& results : all) {
    html += scenario_heading(results) + pictures[&results];
  }
  if (drawn.size() == kDrawnMax && all.size() > kDrawnMax)
    html += "<p class=\"key\">Only the first " + std::to_string(kDrawnMax) +
            " scenarios without a failure are drawn. To see another, run it alone with --report.</p>\n";
  return html + "</section>\n";
}

}  // namespace raftsim
