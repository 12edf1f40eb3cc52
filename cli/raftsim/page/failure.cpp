#include "cli/raftsim/page/failure.hpp"

#include <algorithm>

#include "cli/common/markup.hpp"
#include "cli/raftsim/page/cause.hpp"
#include "cli/raftsim/page/names.hpp"
#include "cli/raftsim/page/run_drawing.hpp"
#include "cli/raftsim/page/state_data.hpp"

namespace raftsim {

using cli::markup;
using sim::Time;

namespace {

std::string picture(const sim::Examined& run, const RunDrawing& drawing) {
  return "<p class=\"key\">Time runs to the right, not to scale. <b class=\"leader\">leads</b> <b "
         "class=\"follower\">follows</b>, one colour a term · <b class=\"down\">down</b> · lines are "
         "messages, × one that was lost · <b class=\"fault\">fault</b>" +
         std::string(run.conflict ? " · <b class=\"conflict\">can't all be true</b>" : "") +
         "</p>\n<div class=\"picture\">" + drawing.names + "<div class=\"scroll\" tabindex=\"0\">" +
         drawing.lanes +
         "</div></div>\n<p class=\"told\" aria-live=\"polite\">Touch a bar or a line to read what it "
         "is.</p>\n";
}

std::string states(const sim::Examined& run, const RunDrawing& drawing) {
  return "<div class=\"states\" hidden=\"hidden\">\n<h4>What each server knew</h4>\n<label>at "
         "<output></output><input "
         "type=\"range\" min=\"0\" value=\"0\"/></label>\n<div "
         "class=\"wide\"><table><thead><tr><th></th><th>is</th>"
         "<th>term</th><th>voted for</th><th>log</th><th>committed</th><th>on "
         "disk</th><th>clock</th></tr></thead>"
         "<tbody></tbody></table></div>\n</div>\n<script type=\"application/json\">" +
         state_data(run, drawing.axis) + "</script>\n";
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
  return "<h4>What the clients saw of " + markup(run.conflict->key) +
         "</h4>\n<div class=\"wide\"><table><thead><tr><th></th><th>asked</th><th>at</th><th>was "
         "answered</th><th>at</th></tr></thead>\n<tbody>" +
         rows + "</tbody></table></div>\n";
}

std::string lines(const std::vector<sim::TraceLine>& trace_lines) {
  std::string text;
  for (const auto& line : trace_lines) text += time_text(line.at) + "  " + line.text + "\n";
  return "<pre>" + markup(text.empty() ? "nothing more" : text) + "</pre>";
}

std::string passing(const sim::Examined& run) {
  const bool plain = std::ranges::all_of(run.faults, [](const auto& fault) { return fault.what == "heal"; });
  if (run.passing.empty() && run.shrunk && run.shrunk->finished && plain)
    return "<h4>What it takes to fail</h4>\n<p>No fault, and no particular chance: every message, disk and "
           "timer in this run takes its usual time.</p>\n";
  if (run.passing.empty()) return "";
  const auto& nearest = run.passing.front();
  std::string text = "<h4>What it takes to fail</h4>\n<p>The same run would pass</p>\n<ul>\n";
  constexpr std::size_t kShownMax = 8;
  for (std::size_t i = 0; i < std::min(run.passing.size(), kShownMax); ++i)
    text += "<li>" + markup(run.passing[i].change) + "</li>\n";
  text +=
      "</ul>\n<h4>The first difference to the nearest run that passes</h4>\n<p>"
      "With the first of these changes everything is the same until " +
      time_text(nearest.diverges) + ".</p>\n<div class=\"two\"><div>this run" + lines(nearest.failing) +
      "</div><div>the run that passes" + lines(nearest.passing) + "</div></div>\n";
  return text;
}

std::string size_of(const sim::Examined& run) {
  if (!run.shrunk) return "";
  const auto& size = run.shrunk->after;
  std::string text;
  const auto add = [&](std::size_t count, const std::string& what) {
    if (count > 0)
      text += (text.empty() ? "" : ", ") + std::to_string(count) + " " + what + (count == 1 ? "" : "s");
  };
  add(size.servers, "server");
  add(size.clients, "busy client");
  add(size.operations, "operation");
  return "<p class=\"key\">The smallest run found that fails so: " + text + ".</p>\n";
}

// Returns the detail lines of the violation.
std::string remarks(const sim::Examined& run) {
  std::string text;
  for (const auto& line : run.violation.lines) text += line + "\n";
  return run.conflict || text.empty() ? "" : "<pre>" + markup(text) + "</pre>\n";
}

}  // namespace

std::string failure_html(const sim::Examined& run) {
  const auto drawing = draw_run(run);
  return "<div class=\"run\">\n" + remarks(run) + size_of(run) + picture(run, drawing) + conflict(run) +
         states(run, drawing) + passing(run) + "</div>\n";
}

}  // namespace raftsim
