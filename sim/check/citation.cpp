#include "sim/check/citation.hpp"

#include <algorithm>
#include <cctype>
#include <map>
#include <sstream>

#include "sim/check/counterexample.hpp"
#include "sim/check/models/callers.hpp"

namespace check {

namespace {

// A check may have changed an operation's arguments, or added one that the file does not have.
std::string source_of(const Recording& recording, const Operation& operation) {
  const auto found = std::ranges::find_if(recording.history, [&](const Operation& one) {
    return one.start == operation.start && one.client == operation.client && one.key == operation.key &&
           one.op.index() == operation.op.index();
  });
  const auto place = static_cast<std::size_t>(found - recording.history.begin());
  if (place >= recording.lines.size()) return "";
  const auto line = std::to_string(recording.lines[place]);
  if (recording.files.empty()) return "line " + line;
  return std::prev(recording.files.upper_bound(place))->second + ":" + line;
}

// Replaces `from` where no digit follows it.
void replace_all(std::string& text, const std::string& from, const std::string& to) {
  for (auto at = text.find(from); at != std::string::npos; at = text.find(from, at + 1)) {
    if (std::isdigit(static_cast<unsigned char>(text[at + from.size()])) == 0)
      text.replace(at, from.size(), to);
  }
}

void shorten(const History& history, NotLinearizable& found) {
  const auto origin = std::ranges::min(history, {}, &Operation::start).start;
  const auto shift = [&](std::int64_t time) {
    const auto since = std::max(time, origin) - origin;
    replace_all(found.why, "at " + moment_text(time), "at " + seconds_text(since));
    return since;
  };
  std::map<std::uint64_t, std::uint64_t> numbers;
  for (auto& operation : found.core) {
    const auto name = client_of(operation);
    operation.client = numbers.try_emplace(operation.client, numbers.size() + 1).first->second;
    replace_all(found.why, name, client_of(operation));
    operation.start = shift(operation.start);
    if (operation.end) operation.end = shift(*operation.end);
  }
  found.drawing = draw(found.core);
  found.has_relative_times = true;
}

}  // namespace

void cite_sources(const Recording& recording, Report& report) {
  if (!report.counterexample || report.counterexample->core.empty()) return;
  auto& found = *report.counterexample;
  const auto first_drawn = found.core.size() - drawn_part(found.core).size();
  found.sources.resize(recording.lines.empty() ? 0 : found.core.size());
  for (auto i = first_drawn; i < found.sources.size(); ++i)
    found.sources[i] = source_of(recording, found.core[i]);
  const auto is_shiftable = [](const Operation& one) { return is_from_lockctl(one) && one.start >= 0; };
  if (std::ranges::all_of(recording.history, is_shiftable)) shorten(recording.history, found);
  if (found.sources.empty() && !found.has_relative_times) return;

  std::vector<std::string> lines{found.why};
  std::istringstream drawing(found.drawing);
  for (std::string line; std::getline(drawing, line);) lines.push_back("  " + line);
  const auto time = found.has_relative_times ? seconds_text : moment_text;
  for (auto i = first_drawn; i < found.sources.size(); ++i) {
    const Operation& one = found.core[i];
    lines.push_back("  " + (found.sources[i].empty() ? "not recorded" : found.sources[i]) + ": " +
                    client_of(one) + "'s " + name_of(one.op) + ", sent at " + time(one.start) +
                    (one.end ? ", answered at " + time(*one.end) : ""));
  }
  // The lines after the drawing concern another part of the history.
  const auto is_drawn = [](const std::string& line) { return line.starts_with(' '); };
  lines.insert(lines.end(), std::find_if_not(report.lines.begin() + 1, report.lines.end(), is_drawn),
               report.lines.end());
  report.lines = std::move(lines);
}

}  // namespace check
