#include "cli/raftsim/page/failure.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <string>

#include "cli/common/markup.hpp"
#include "cli/raftsim/page/cause.hpp"
#include "cli/raftsim/page/names.hpp"
#include "cli/raftsim/page/overview.hpp"
#include "cli/raftsim/page/run_drawing.hpp"
#include "cli/raftsim/page/time_axis.hpp"
#include "sim/explain/examine.hpp"

namespace raftsim {

using cli::markup;
using sim::Time;

namespace {

using nlohmann::json;

constexpr std::size_t kStatesMax = 900;

json entries_of(const std::vector<sim::ServerState::Entries>& log) {
  auto all = json::array();
  for (const auto& part : log) all.push_back({part.first, part.last, part.term});
  return all;
}

// A server that has left the cluster is shown by its node id.
json node_name(const sim::Examined& run, const std::optional<std::uint64_t>& node) {
  if (!node || *node == 0) return nullptr;
  const auto at = std::ranges::find(run.record.nodes, *node);
  if (at == run.record.nodes.end()) return "server id " + std::to_string(*node);
  return name_of(run, static_cast<sim::Place>(at - run.record.nodes.begin()));
}

// Serializes the state of each server over time. Returns JSON that is safe inside a <script>. page/script.hpp
// describes the fields.
std::string state_data(const sim::Examined& run, const TimeAxis& axis) {
  json data;
  data["servers"] = json::array();
  for (sim::Place server = 0; server < run.scenario.machines(); ++server)
    data["servers"].push_back(name_of(run, server));
  data["axis"] = json::array();
  for (const auto& [time, x] : axis.places()) data["axis"].push_back({time.count() / 1000, x});
  data["last"] = run.last.count() / 1000;
  data["states"] = json::array();
  const auto& states = run.record.states;
  const auto from = states.size() - std::min(states.size(), kStatesMax);
  for (auto i = from; i < states.size(); ++i) {
    const auto& state = states[i];
    json one{{"at", state.at.count() / 1000}, {"server", state.server}};
    if (state.lives) {
      one["role"] = std::string(state.paused ? "paused " : "") + sim::name_of(state.part);
      one["up"] = state.part != sim::Part::down;
      one["term"] = state.term;
      one["vote"] = node_name(run, state.vote);
      one["leader"] = node_name(run, state.leader);
      one["committed"] = state.committed;
      one["log"] = entries_of(state.log);
      one["snapshot"] = state.snapshot;
      one["disk_term"] = state.disk_term;
      one["disk_vote"] = node_name(run, state.disk_vote);
      one["disk_log"] = entries_of(state.disk_log);
      one["unsynced"] = state.unsynced;
    }
    one["clock_us"] = state.clock_ahead.count() / 1000;
    data["states"].push_back(std::move(one));
  }
  auto text = data.dump(-1, ' ', true, json::error_handler_t::replace);
  // Escaping '<' prevents the text from closing the script or opening a comment.
  for (std::size_t at = 0; (at = text.find('<', at)) != std::string::npos;) text.replace(at, 1, "\\u003c");
  return text;
}

std::string picture(const sim::Examined& run, const RunDrawing& drawing) {
  return "<p class=\"key\">Time runs left to right and is not to scale. <b class=\"leader\">leader</b> <b "
         "class=\"follower\">follower</b>, colored by term · <b class=\"down\">down</b> · lines are "
         "messages, × marks a lost one · <b class=\"fault\">fault</b>" +
         std::string(run.conflict ? " · <b class=\"conflict\">conflicting operations</b>" : "") +
         "</p>\n<div class=\"picture\">" + drawing.names + "<div class=\"scroll\" tabindex=\"0\">" +
         drawing.lanes +
         "</div></div>\n<p class=\"told\" aria-live=\"polite\">Click a bar or a line for details.</p>\n";
}

std::string states(const sim::Examined& run, const RunDrawing& drawing) {
  return "<div class=\"states\" hidden=\"hidden\">\n<h4>Server states</h4>\n<label>at "
         "<output></output><input type=\"range\" min=\"0\" value=\"0\"/></label>\n<div "
         "class=\"wide\"><table><thead><tr><th></th><th>role</th><th>term</th><th>voted "
         "for</th><th>log</th><th>committed</th><th>on "
         "disk</th><th>clock</th></tr></thead><tbody></tbody></table></div>\n</div>\n<script "
         "type=\"application/json\">" +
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

// Returns the detail lines of the violation.
std::string remarks(const sim::Examined& run) {
  std::string text;
  for (const auto& line : run.violation.lines) text += line + "\n";
  return run.conflict || text.empty() ? "" : "<pre>" + markup(text) + "</pre>\n";
}

}  // namespace

std::string failure_html(const sim::Examined& run) {
  const auto drawing = draw_run(run);
  return remarks(run) + size_of(run) + "<h4>The whole run, which fails at " + time_text(run.last) +
         "</h4>\n" + overview_html(run.whole, run.last) +
         "<div class=\"run\">\n<h4>Around the failure</h4>\n" + picture(run, drawing) + conflict(run) +
         states(run, drawing) + passing(run) + "</div>\n";
}

}  // namespace raftsim
