#include "cli/raftsim/page/failure.hpp"

#include <algorithm>
#include <string>

#include "cli/common/markup.hpp"
#include "cli/raftsim/page/cause.hpp"
#include "cli/raftsim/page/names.hpp"
#include "cli/raftsim/page/overview.hpp"
#include "cli/raftsim/page/player.hpp"
#include "cli/raftsim/page/run_drawing.hpp"
#include "cli/raftsim/page/selection.hpp"
#include "cli/raftsim/page/time_axis.hpp"
#include "sim/explain/examine.hpp"

namespace raftsim {

using cli::markup;
using sim::Time;

namespace {

std::string picture(const sim::Examined& run, const RunDrawing& drawing) {
  return "<p class=\"key\">Time runs left to right and is not to scale. <b class=\"leader\">leader</b> <b "
         "class=\"follower\">follower</b>, colored by term · <b class=\"down\">down</b> · lines are "
         "messages, × marks a lost one · <b class=\"fault\">fault</b>" +
         std::string(run.conflict ? " · <b class=\"conflict\">conflicting operations</b>" : "") +
         "</p>\n<div class=\"picture\">" + drawing.names + "<div class=\"scroll\" tabindex=\"0\">" +
         drawing.lanes +
         "</div></div>\n<p class=\"told\" aria-live=\"polite\">Click a bar or a line for details.</p>\n";
}

std::string conflict(const sim::Examined& run) {
  if (!run.conflict) return "";
  std::string rows;
  for (const auto& operation : run.conflict->core) {
    rows += "<tr class=\"conflict\"><th scope=\"row\">" + markup(client_name(run, operation.client)) +
            "</th><td>" + markup(request_text(operation)) + "</td><td>" + time_text(Time(operation.start)) +
            "</td><td>" + markup(reply_text(operation)) + "</td><td>" +
            (operation.end ? time_text(Time(*operation.end)) : std::string("never")) + "</td></tr>\n";
  }
  return "<h4>Conflicting operations on " + markup(run.conflict->key) +
         "</h4>\n<div "
         "class=\"wide\"><table><thead><tr><th></th><th>request</th><th>sent</th><th>reply</th><th>received</"
         "th></tr></thead>\n<tbody>" +
         rows + "</tbody></table></div>\n";
}

std::string lines(const std::vector<sim::TraceLine>& trace_lines) {
  std::string text;
  for (const auto& line : trace_lines) text += time_text(line.at) + "  " + line.text + "\n";
  return "<pre>" + markup(text.empty() ? "no further events" : text) + "</pre>";
}

std::string passing(const sim::Examined& run) {
  const bool plain =
      std::ranges::all_of(run.whole.faults, [](const auto& fault) { return fault.what == "heal"; });
  if (run.passing.empty() && run.shrunk && run.shrunk->finished && run.shrunk->after.draws == 0 && plain)
    return "<h4>Conditions for the failure</h4>\n<p>The failure needs no fault and no special timing: all "
           "messages, disk writes and timers in this run have their default delays.</p>\n";
  if (run.passing.empty()) return "";
  const auto& nearest = run.passing.front();
  std::string text = "<h4>Conditions for the failure</h4>\n<p>The same run passes:</p>\n<ul>\n";
  constexpr std::size_t kShownMax = 8;
  for (std::size_t i = 0; i < std::min(run.passing.size(), kShownMax); ++i)
    text += "<li>" + markup(run.passing[i].change) + "</li>\n";
  // The runs may differ only in what the checks observe.
  if (nearest.failing.empty() && nearest.passing.empty()) return text + "</ul>\n";
  text +=
      "</ul>\n<h4>First difference from the closest passing run</h4>\n<p>With the first of these changes, "
      "both runs are identical until " +
      time_text(nearest.diverges) + ".</p>\n<div class=\"two\"><div>Failing run" + lines(nearest.failing) +
      "</div><div>Passing run" + lines(nearest.passing) + "</div></div>\n";
  return text;
}

std::string size_of(const sim::Examined& run) {
  if (!run.shrunk || run.shrunk->runs == 0) return "";
  const auto& size = run.shrunk->after;
  std::string text;
  const auto add = [&](std::size_t count, const std::string& what) {
    if (count > 0)
      text += (text.empty() ? "" : ", ") + std::to_string(count) + " " + what + (count == 1 ? "" : "s");
  };
  add(size.servers, "server");
  add(size.clients, "active client");
  add(size.operations, "operation");
  return "<p class=\"key\">Smallest run found with this failure: " + text + ".</p>\n";
}

}  // namespace

std::string remarks_html(const sim::Violation& violation, const std::string& headline) {
  std::string text;
  for (const auto& line : violation.lines) {
    if (line == violation.what || headline.find(line) != std::string::npos) continue;
    // An indented line is a row of a table or a diagram, and is not wrapped.
    text += line.starts_with(' ') ? markup(line) + "\n" : "<span>" + markup(line) + "</span>";
  }
  return text.empty() ? "" : "<pre class=\"remarks\">" + text + "</pre>\n";
}

std::string failure_html(const sim::Examined& run) {
  return (run.conflict ? "" : remarks_html(run.violation, cause_of(run))) + size_of(run) +
         "<div class=\"run\">\n<h4>The whole run, which fails at " + time_text(run.last) + "</h4>\n" +
         overview_html(run.whole, sim::TimeRange{run.first, run.last}, involved_clients(run)) +
         "<h4>Around the failure</h4>\n" + picture(run, draw_run(run)) + conflict(run) +
         player_html(run.whole, run.last) + passing(run) + "</div>\n";
}

}  // namespace raftsim
