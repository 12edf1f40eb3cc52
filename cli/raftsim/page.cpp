#include <algorithm>

#include "cli/common/markup.hpp"
#include "cli/raftsim/page/frame.hpp"
#include "cli/raftsim/page/player.hpp"
#include "cli/raftsim/print.hpp"
#include "cli/raftsim/render.hpp"
#include "cli/raftsim/tables.hpp"

namespace raftsim {

namespace {

std::string badge(sim::Verdict verdict) {
  std::string kind = name_of(verdict);
  std::replace(kind.begin(), kind.end(), ' ', '-');
  return "<span class=\"badge " + kind + "\">" + name_of(verdict) + "</span>";
}

std::string figure(const std::string& value, const std::string& what) {
  return "<div class=\"figure\"><b>" + cli::markup(value) + "</b><span>" + cli::markup(what) +
         "</span></div>\n";
}

std::string head_of(const std::vector<sim::Results>& all, bool coverage) {
  std::uint64_t seeds = 0;
  std::uint64_t failures = 0;
  std::uint64_t operations = 0;
  std::uint64_t cpu_ns = 0;
  std::uint64_t node_s = 0;
  sim::States states;
  for (const auto& results : all) {
    seeds += results.summary.seeds;
    failures += results.summary.failures;
    operations += results.summary.operations;
    cpu_ns += results.load.cpu_ns;
    node_s += static_cast<std::uint64_t>(results.summary.simulated.count()) / 1'000'000'000 *
              results.scenario.machines();
    for (const auto state : results.growth.all()) states.add(state);
  }
  auto figures = figure(std::to_string(all.size()), noun_for(all.size(), "scenario")) +
                 figure(sim::short_number(seeds), noun_for(seeds, "seed")) +
                 figure(sim::short_number(failures), "failed");
  if (coverage)
    figures +=
        figure(sim::short_number(operations), noun_for(operations, "client operation")) +
        figure(sim::short_number(states.all().size()), noun_for(states.all().size(), "abstract state")) +
        figure(tenths(node_s * 1000 / 3600), "simulated node-hours") +
        figure(tenths(cpu_ns / 1'000'000), "CPU seconds");
  const bool ignores_limits = std::ranges::any_of(
      all, [](const sim::Results& results) { return !results.unchecked_limits().empty(); });
  return "<header>\n<h1>raftsim " + badge(worst(all)) +
         (ignores_limits ? " <span class=\"badge inconclusive\">expect not checked</span>" : "") +
         "</h1>\n<div class=\"figures\">\n" + figures + "</div>\n</header>\n";
}

// Returns the id of the part of the page that explains the verdict.
std::string anchor_of(const sim::Results& results) {
  const auto& summary = results.summary;
  const auto* kind = results.not_deterministic       ? "d-"
                     : !summary.causes.empty()       ? "f-"
                     : !summary.inconclusive.empty() ? "i-"
                                                     : "s-";
  return kind + cli::markup(results.scenario.name);
}

std::string overview(const std::vector<sim::Results>& all, bool coverage) {
  if (all.size() == 1 && !coverage) return "";
  std::uint64_t cpu_ns = 1;
  for (const auto& results : all) cpu_ns += results.load.cpu_ns;
  std::string rows;
  for (const auto& results : all) {
    const auto percent = results.load.cpu_ns * 100 / cpu_ns;
    rows += "<tr><th scope=\"row\"><a href=\"#" + anchor_of(results) + "\">" +
            cli::markup(results.scenario.name) + "</a></th><td>" + badge(results.verdict()) + "</td><td>" +
            cli::markup(seeds_line(results));
    if (coverage)
      rows += "</td><td class=\"n\">" + std::to_string(results.growth.states()) + "</td><td class=\"n\">" +
              tenths(results.growth.next_thousandths()) + "</td><td class=\"n\">" +
              sim::short_number(results.summary.operations) +
              "</td><td class=\"n share\"><i style=\"width:" + std::to_string(percent) + "%\"></i>" +
              tenths(results.load.cpu_ns / 1'000'000);
    rows += "</td></tr>\n";
  }
  const std::string columns = coverage ? "<th class=\"n\">states</th><th class=\"n\">new states per seed</th>"
                                         "<th class=\"n\">operations</th><th class=\"n\">CPU s</th>"
                                       : "";
  return "<section>\n<h2>Scenarios</h2>\n<div class=\"wide\"><table>\n<thead><tr><th>scenario</th>"
         "<th>verdict</th><th>seeds</th>" +
         columns + "</tr></thead>\n<tbody>\n" + rows + "</tbody></table></div>\n</section>\n";
}

std::string troubles(const std::vector<sim::Results>& all, const std::string& failures) {
  std::string text = failures;
  for (const auto& results : all) {
    const auto& name = results.scenario.name;
    if (results.not_deterministic)
      text += "<article class=\"failure\" id=\"d-" + cli::markup(name) + "\"><h3>" + cli::markup(name) +
              " is not deterministic</h3><p>" + cli::markup(*results.not_deterministic) + "</p></article>\n";
  }
  for (const auto& results : all) {
    if (results.summary.inconclusive.empty()) continue;
    const auto name = cli::markup(results.scenario.name);
    text += "<article class=\"open\" id=\"i-" + name + "\"><h3>" + name + " is inconclusive</h3>\n<ul>\n";
    for (const auto& why : results.summary.inconclusive) text += "<li>" + cli::markup(why) + "</li>\n";
    text += "</ul></article>\n";
  }
  if (const auto ended = ended_line(all); !ended.empty())
    text = "<article class=\"open\"><h3>" + cli::markup(ended) + "</h3></article>\n" + text;
  if (text.empty()) return "";
  return "<section>\n<h2>Failures and inconclusive results</h2>\n" + text + "</section>\n";
}

// Seeds to the right, states upwards.
std::string chart(const sim::Growth& growth) {
  constexpr std::size_t kWidth = 240;
  constexpr std::size_t kHeight = 90;
  const auto curve = growth.curve(80);
  const auto seeds = std::max<std::size_t>(1, growth.seeds());
  const auto states = std::max<std::size_t>(1, growth.states());
  std::string line;
  for (const auto& [x, y] : curve) {
    line += (line.empty() ? "" : " ") + std::to_string(x * kWidth / seeds) + "," +
            std::to_string(kHeight - y * kHeight / states);
  }
  const auto label = count_of(growth.states(), "state") + " over " + count_of(growth.seeds(), "seed");
  return "<svg viewBox=\"-4 -4 248 98\" role=\"img\" aria-label=\"" + label +
         "\"><path class=\"axis\" d=\"M0 0V90H240\"/><polygon points=\"0,90 " + line +
         " 240,90\"/><polyline points=\"" + line + "\"/></svg>";
}

std::string growth_charts(const std::vector<sim::Results>& all) {
  std::string text =
      "<section>\n<h2>State coverage</h2>\n<p>Distinct abstract states (vertical) by number of seeds "
      "(horizontal). If a curve is still rising, run more seeds. If it is flat, add other faults.</p>\n<div "
      "class=\"charts\">\n";
  for (const auto& results : all) {
    text += "<figure>" + chart(results.growth) + "<figcaption><b>" + cli::markup(results.scenario.name) +
            "</b> " + cli::markup(growth_line(results.growth)) + "</figcaption></figure>\n";
  }
  return text + "</div>\n</section>\n";
}

// Darker cells where something happened more often, by powers of ten.
std::string matrix(const Table& table, const std::string& about) {
  if (table.rows.empty()) return "";
  std::string text = "<section>\n<h2>" + cli::markup(table.title) + "</h2>\n<p>" + cli::markup(about) +
                     "</p>\n<div class=\"wide\"><table class=\"matrix\">\n<thead><tr>";
  for (std::size_t i = 0; i < table.columns.size(); ++i)
    text += std::string(i == 0 ? "<th>" : "<th class=\"n\">") + cli::markup(table.columns[i]) + "</th>";
  text += "</tr></thead>\n<tbody>\n";
  for (const auto& row : table.rows) {
    text += "<tr><th scope=\"row\">" + cli::markup(row.name) + "</th>";
    for (const auto value : row.cells) {
      const auto heat = value == 0 ? 0 : std::min<std::size_t>(5, std::to_string(value).size());
      text += "<td class=\"n h" + std::to_string(heat) + "\" title=\"" + std::to_string(value) + "\">" +
              (value == 0 ? "·" : sim::short_number(value)) + "</td>";
    }
    text += "</tr>\n";
  }
  return text + "</tbody></table></div>\n</section>\n";
}

std::string details(const sim::Results& results) {
  const auto& scenario = results.scenario;
  const auto scaled = [&](std::uint64_t all) {
    return std::to_string(results.summary.scaled(scenario, all));
  };
  std::string rows;
  for (const auto& [counter, value] : results.summary.coverage) {
    if (sim::is_overlap(counter)) continue;
    const auto required = scenario.require.find(counter);
    rows += "<tr><th scope=\"row\">" + cli::markup(counter) + "</th><td class=\"n\">" +
            std::to_string(value) + "</td><td class=\"n\">" +
            (required == scenario.require.end() ? "" : scaled(required->second)) + "</td></tr>\n";
  }
  for (const auto& [counter, least] : scenario.require) {
    if (!results.summary.coverage.contains(counter))
      rows += "<tr><th scope=\"row\">" + cli::markup(counter) +
              "</th><td class=\"n\">0</td><td class=\"n\">" + scaled(least) + "</td></tr>\n";
  }
  std::string states;
  for (const auto state : results.growth.all()) states += cli::markup(sim::name_of(state)) + "\n";
  return "<details><summary>" + cli::markup(scenario.name) + " " + badge(results.verdict()) +
         "</summary>\n<p>" +
         (scenario.swarm ? "In swarm mode, each seed injects a random subset of the faults, and required "
                           "counts are not checked."
                         : "") +
         "</p>\n<div class=\"wide\"><table>\n<thead><tr><th>counter</th><th class=\"n\">count</th><th "
         "class=\"n\">required</th></tr></thead>\n<tbody>\n" +
         rows + "</tbody></table></div>\n<details><summary>" +
         count_of(results.growth.states(), "abstract state") + "</summary><pre>" + states +
         "</pre></details>\n</details>\n";
}

std::string coverage_sections(const std::vector<sim::Results>& all) {
  std::string text =
      growth_charts(all) +
      matrix(fault_by_meeting(all),
             "How often each fault was injected in total (struck), and how often it coincided with client "
             "operations, an election (until the new leader commits an entry), a membership change (joint), "
             "a snapshot transfer, a leadership transfer, or another fault.") +
      matrix(fault_by_scenario(all), "Number of injected faults, summed over all seeds.") +
      "<section>\n<h2>Counters</h2>\n";
  for (const auto& results : all) text += details(results);
  return text + "</section>\n";
}

}  // namespace

std::string html_page(const std::vector<sim::Results>& all, const std::vector<FailureGroup>& failures,
                      const std::string& folder, const std::string& sample_runs, bool coverage) {
  const auto runs = overview(all, coverage) + troubles(all, failures_html(failures, folder)) + sample_runs;
  // Text of the user cannot contain this, because it is escaped.
  const bool has_players = runs.find("<div class=\"run\">") != std::string::npos;
  return framed_page(name_of(worst(all)),
                     head_of(all, coverage) + runs + (coverage ? coverage_sections(all) : ""),
                     has_players ? player_script() : "");
}

}  // namespace raftsim
