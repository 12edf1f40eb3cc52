#include "cli/raftsim/failure_groups.hpp"

#include <algorithm>
#include <cctype>
#include <chrono>
#include <cstdio>
#include <functional>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>
#include <sys/resource.h>
#include <unistd.h>

#include "cli/common/markup.hpp"
#include "cli/common/shell_word.hpp"
#include "cli/raftsim/page/cause.hpp"
#include "cli/raftsim/page/failure.hpp"
#include "cli/raftsim/print.hpp"
#include "cli/raftsim/sample_runs.hpp"
#include "cli/raftsim/tables.hpp"
#include "cli/raftsim/verbs.hpp"
#include "core/json/parse.hpp"
#include "sim/campaign/child_processes.hpp"

namespace raftsim {

using cli::markup;

namespace {

using Clock = std::chrono::steady_clock;

constexpr auto kTimeOfOne = std::chrono::seconds(20);
constexpr auto kTimeOfAll = std::chrono::seconds(60);
// This limits each process, so that an endless run cannot block the report.
constexpr rlim_t kCpuSecondsMax = 40;

using Examine = std::function<base::Result<sim::Examined>()>;

struct DrawnFailure {
  std::string why, html, scenario;
};

// Runs in a child process, which may crash as the failed run did.
base::Result<DrawnFailure> examine_in_child(const Examine& examine) {
  const auto work = [&](std::size_t) {
    const rlimit limit{kCpuSecondsMax, kCpuSecondsMax};
    setrlimit(RLIMIT_CPU, &limit);  // its children inherit the limit
    const auto run = examine();
    if (!run.ok()) return nlohmann::json{{"error", run.error()}}.dump();
    const nlohmann::json answer{
        {"why", cause_of(run.value())}, {"html", failure_html(run.value())}, {"scenario", run->text}};
    return answer.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
  };
  const auto answer = sim::each_in_a_process(1, 1, work).front();
  if (answer.died) return base::Error{"the analysis process died with " + answer.died->how};
  const auto fields = bounded_json::parse(answer.text, bounded_json::kOwnValuesMax).value();
  if (fields.contains("error")) return base::Error{fields.at("error").get<std::string>()};
  return DrawnFailure{fields.at("why"), fields.at("html"), fields.at("scenario")};
}

void leave_undrawn(FailureGroup& group, const std::string& reason) {
  group.why = cause_of(group.cause->violation);
  group.html = remarks_html(group.cause->violation, group.why) + no_picture_html(reason);
}

void examine(FailureGroup& group, const std::string& text, unsigned jobs, Clock::duration time) {
  const auto& scenario = group.results->scenario;
  const auto seed = group.cause->seeds.front();
  const auto original = examine_in_child(
      [&] { return sim::examine_as_it_is(text, seed, scenario.swarm, scenario.with_option); });
  if (original.ok()) {
    group.why = original->why;
    group.html = original->html;
    if (!scenario.swarm) group.scenario = original->scenario;
  } else {
    complain("cannot draw a timeline for " + scenario.name + ", seed " + std::to_string(seed) + ": " +
             original.error());
    leave_undrawn(group, original.error());
  }
  if (scenario.swarm || group.is_repeated || sim::is_missed_limit(group.cause->violation)) return;
  sim::ShrinkOptions options;
  options.jobs = jobs;
  options.with = scenario.with_option;
  const auto began = Clock::now();
  options.percent_spent = [&] {
    return static_cast<unsigned>(std::min<std::int64_t>(1000, (Clock::now() - began) * 100 / time));
  };
  const auto shrunk = examine_in_child([&] { return sim::examine(text, seed, options); });
  if (!shrunk.ok()) return;
  group.html += "<h3 class=\"shrunk\">The same failure in a smaller run</h3>\n<p>" + markup(shrunk->why) +
                "</p>\n" + shrunk->html;
  group.scenario = shrunk->scenario;
}

// Says which run the article describes, and which others have failed alike.
std::string seeds_html(const FailureGroup& group) {
  const auto name = "<b>" + markup(group.results->scenario.name) + "</b>";
  const auto& seeds = group.cause->seeds;
  auto text =
      "<p>This is " +
      (group.results->scenario.schedule ? "the fixed schedule" : "seed " + std::to_string(seeds.front())) +
      " of " + name + (group.results->scenario.real_arguments ? " with real processes" : "") +
      ", which violates <code>" + markup(group.cause->violation.check) + "</code>.";
  if (seeds.size() == 1) return text + "</p>\n";
  text += seeds.size() == 2 ? " So does seed " : " So do seeds ";
  for (std::size_t i = 1; i < seeds.size(); ++i) text += (i == 1 ? "" : ", ") + std::to_string(seeds[i]);
  const auto more = group.cause->failures - seeds.size();
  return text + (more == 0 ? "" : " and " + std::to_string(more) + " more") + ".</p>\n";
}

// Embeds the scenario as a download link, for readers who have only the page.
std::string saved_with_the_page(const std::string& text, const std::string& name) {
  constexpr std::size_t kMost = 200'000;
  if (text.size() > kMost) return "";
  std::string coded;
  for (const char c : text) {
    char code[4];
    std::snprintf(code, sizeof code, "%%%02X", static_cast<unsigned char>(c));
    coded += std::isalnum(static_cast<unsigned char>(c)) ? std::string(1, c) : std::string(code);
  }
  return " (<a download=\"" + name + "\" href=\"data:application/json," + coded + "\">download " + name +
         "</a>)";
}

std::string replays(const FailureGroup& group, const std::string& folder, const std::string& file) {
  std::string text = "<h4>Reproduce</h4>\n";
  if (group.results->scenario.real_arguments)
    text += "<p>The timing of real processes varies, so the failure may take several attempts.</p>\n";
  if (!group.scenario.empty())
    text += "<p>Replay the last run shown above" + saved_with_the_page(group.scenario, file) +
            ":</p>\n<pre class=\"command\">" +
            markup("raftsim replay " + cli::shell_word(folder + "/" + file)) +
            "</pre>\n<p>Replay the original run:</p>\n";
  return text + "<pre class=\"command\">" +
         markup(replay_command(group.results->scenario, group.cause->seeds.front())) + "</pre>\n";
}

std::string article(const FailureGroup& group, const std::string& folder, const std::string& file,
                    bool has_id) {
  const auto& scenario = group.results->scenario;
  return "<article class=\"failure\"" + (has_id ? " id=\"f-" + markup(scenario.name) + "\"" : "") +
         ">\n<h3 class=\"why\">" + markup(group.why) + "</h3>\n" + seeds_html(group) +
         (scenario.about.empty() ? "" : "<p class=\"story\">" + markup(scenario.about) + "</p>\n") +
         group.html + replays(group, folder, file) + "</article>\n";
}

}  // namespace

std::vector<FailureGroup> group_failures(const std::vector<sim::Results>& all) {
  std::map<std::string, std::uint64_t> failures;  // by cause
  std::vector<FailureGroup> groups;
  for (const auto& results : all) {
    for (const auto& [key, cause] : results.summary.causes) {
      groups.push_back({&results, &cause, failures.contains(key)});
      failures[key] += cause.failures;
    }
  }
  std::ranges::stable_sort(groups, std::greater(), [&](const FailureGroup& group) {
    return std::pair(!group.is_repeated, failures[sim::cause_key(group.cause->violation)]);
  });
  return groups;
}

void examine(std::vector<FailureGroup>& groups, unsigned jobs) {
  const bool terminal = isatty(STDERR_FILENO) != 0;
  const auto began = Clock::now();
  const auto count = std::min(groups.size(), kExaminedMax);
  for (std::size_t i = 0; i < groups.size(); ++i) {
    const auto text = unchanged_text(groups[i].results->scenario);
    if (!text || i >= count) {
      leave_undrawn(groups[i],
                    !text ? text.error()
                          : "only the first " + std::to_string(kExaminedMax) +
                                " failures are drawn; run this scenario and seed alone with --report");
      continue;
    }
    if (terminal) std::fprintf(stderr, "\r\033[Kanalyzing failure %zu of %zu", i + 1, count);
    const auto left = kTimeOfAll - (Clock::now() - began);
    examine(groups[i], text.value(), jobs,
            std::max<Clock::duration>(std::chrono::seconds(1), std::min<Clock::duration>(kTimeOfOne, left)));
  }
  if (terminal && count > 0) std::fprintf(stderr, "\r\033[K");
}

std::string failure_file(std::size_t group) {
  return "failure-" + std::to_string(group + 1) + ".json";
}

std::string failures_html(const std::vector<FailureGroup>& groups, const std::string& folder) {
  std::string text;
  std::set<const sim::Results*> seen;
  for (std::size_t i = 0; i < groups.size(); ++i)
    text += article(groups[i], folder, failure_file(i), seen.insert(groups[i].results).second);
  return text;
}

}  // namespace raftsim
