#include "sim/check/citation.hpp"

#include <algorithm>
#include <sstream>

#include "sim/check/counterexample.hpp"
#include "sim/check/models/callers.hpp"

namespace check {

namespace {

// A bare number could be taken for a line.
std::string named_time(const std::string& time) {
  return time.find_first_not_of("-.0123456789") == std::string::npos ? "time " + time : time;
}

}  // namespace

Labels::Labels(const Recording& recording, const History& first) : recording_(recording) {
  const auto& history = recording.history;
  const auto is_shiftable = [](const Operation& one) { return is_from_lockctl(one) && one.start >= 0; };
  if (!history.empty() && std::ranges::all_of(history, is_shiftable))
    origin_ = std::ranges::min(history, {}, &Operation::start).start;
  for (const auto& operation : first) client(operation.client);
}

std::string Labels::client(std::uint64_t number) {
  if (!origin_) return "client " + recording_.clients.name_of(number);
  return "client " + std::to_string(numbers_.try_emplace(number, numbers_.size() + 1).first->second);
}

std::string Labels::moment(std::int64_t at) const {
  if (origin_) return seconds_text(std::max(at, *origin_) - *origin_);
  if (recording_.last_position == 0) return named_time(moment_text(at));
  const auto events = std::ranges::equal_range(recording_.events, at, {}, &RecordedEvent::position);
  const auto position = (recording_.positions_are_lines ? "line " : "position ") + std::to_string(at);
  if (events.empty()) return position;
  const auto line = line_text(recording_, events.front().line);
  if (events.front().time.empty())
    return recording_.positions_are_lines ? line : position + " (" + line + ")";
  // Events with equal times may share a position. The lines of merged files are cited with each operation.
  const bool has_line = events.size() == 1 && recording_.files.empty();
  return named_time(events.front().time) + (has_line ? " (" + line + ")" : "");
}

std::string Labels::source(const Operation& operation) const {
  for (const auto& event :
       std::ranges::equal_range(recording_.events, operation.start, {}, &RecordedEvent::position)) {
    if (event.client == operation.client) return line_text(recording_, event.line);
  }
  if (recording_.lines.empty()) return "";
  // A check may have changed an operation's arguments, or added one that the file does not have.
  const auto found = std::ranges::find_if(recording_.history, [&](const Operation& one) {
    return one.start == operation.start && one.client == operation.client && one.key == operation.key &&
           one.op.index() == operation.op.index();
  });
  const auto place = static_cast<std::size_t>(found - recording_.history.begin());
  return place < recording_.lines.size() ? line_text(recording_, recording_.lines[place]) : "";
}

std::string Labels::relabel(const std::string& sentence, const History& operations) {
  std::map<std::string, std::string, std::less<>> labels;
  for (const auto& operation : operations) {
    labels[client_of(operation)] = labels["process " + std::to_string(operation.client)] =
        client(operation.client);
    if (!origin_ && recording_.clients.empty()) labels.erase("process " + std::to_string(operation.client));
    for (const auto at : {operation.start, operation.end.value_or(operation.start)})
      labels["at " + moment_text(at)] = "at " + moment(at);
  }
  std::string text;
  for (std::string_view rest = sentence; !rest.empty();) {
    // The longest label that matches comes last among those that are not greater.
    auto label = labels.upper_bound(rest);
    const bool matches = label != labels.begin() && rest.starts_with((--label)->first) &&
                         rest.find_first_of("0123456789", label->first.size()) != label->first.size();
    text += matches ? std::string_view(label->second) : rest.substr(0, 1);
    rest.remove_prefix(matches ? label->first.size() : 1);
  }
  return text;
}

namespace {

void cite_reading(const Recording& recording, Report& report) {
  auto& found = *report.counterexample;
  Labels labels(recording, found.core);
  found.why = labels.relabel(found.why, found.core);
  found.drawing = draw(found.core, [&](std::uint64_t client) { return labels.client(client); });
  std::vector<std::string> lines{found.why};
  std::istringstream drawing(found.drawing);
  for (std::string line; std::getline(drawing, line);) lines.push_back("  " + line);
  for (const auto& one : drawn_part(found.core)) {
    if (recording.lines.empty() && recording.files.empty()) break;
    const auto source = labels.source(one);
    const auto what = holds_alternative<Expire>(one.op) ? "lease, which could first expire at "
                                                        : name_of(one.op) + std::string(", sent at ");
    lines.push_back("  " + (source.empty() ? "not recorded" : source) + ": " + labels.client(one.client) +
                    "'s " + what + labels.moment(one.start) +
                    (one.end ? ", answered at " + labels.moment(*one.end) : ""));
  }
  // The lines after the drawing concern another part of the history.
  const auto is_drawn = [](const std::string& line) { return line.starts_with(' '); };
  lines.insert(lines.end(), std::find_if_not(report.lines.begin() + 1, report.lines.end(), is_drawn),
               report.lines.end());
  report.lines = std::move(lines);
}

}  // namespace

void cite_sources(const Recording& recording, Report& report) {
  if (!report.counterexample || report.counterexample->core.empty()) return;
  if (!changes_history(recording, report.reading)) return cite_reading(recording, report);
  Recording changed = recording;
  assume(changed, report.reading);
  cite_reading(changed, report);
}

}  // namespace check
