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
  if (!text) return no_picture_html(text.error());
  const auto seed = worst_seed(results);
  const auto run = sim::overview_of(text.value(), seed, scenario.swarm, scenario.with_option);
  if (!run.ok()) return no_picture_html(run.error());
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

base::Result<std::string> unchanged_text(const sim::Scenario& scenario) {
  if (scenario.real_arguments) return base::Error{"it had real processes, and only simulated runs are drawn"};
  const auto now = sim::read_scenario(scenario.file, scenario.varied);
  if (!now.ok() || now->text_digest != scenario.text_digest)
    return base::Error{scenario.file + " is missing, or has changed since the run"};
  return now->text;
}

std::string no_picture_html(const std::string& reason) {
  return "<p class=\"key undrawn\">This run has no picture: " + cli::markup(reason) + ".</p>\n";
}

std::string sample_runs_html(const std::vector<sim::Results>& all, unsigned jobs) {
  std::vector<const sim::Results*> drawn;
  std::map<const sim::Results*, std::string> pictures;
  for (const auto& results : all) {
    if (results.summary.failures > 0 || results.digests.empty()) continue;
    if (drawn.size() < kDrawnMax) {
      drawn.push_back(&results);
    } else {
      pictures[&results] =
          no_picture_html("only the first " + std::to_string(kDrawnMax) +
                          " scenarios without a failure are drawn; run this one alone with --report");
    }
  }
  const auto answers =
      sim::each_in_a_process(drawn.size(), jobs, [&](std::size_t i) { return draw_worst_seed(*drawn[i]); });
  for (std::size_t i = 0; i < drawn.size(); ++i) {
    const auto& died = answers[i].died;
    pictures[drawn[i]] =
        died ? no_picture_html("the analysis process died with " + died->how) : answers[i].text;
  }
  std::string html = "<section>\n<h2>What the clients experienced</h2>\n";
  for (const auto& results : all) html += scenario_heading(results) + pictures[&results];
  return html + "</section>\n";
}

}  // namespace raftsim
