#include "sim/check/history/jepsen/events.hpp"

#include <algorithm>
#include <array>

#include "core/base/parse_integer.hpp"
#include "sim/check/history/jepsen/json_reader.hpp"
#include "sim/check/history/read_text.hpp"

namespace check {

namespace {

base::Error at_line(std::size_t line, const std::string& message) {
  return {std::to_string(line) + ": " + message};
}

// Jepsen adds these to its events, and they do not affect a verdict.
constexpr std::string_view kRemarks[] = {"index", "error", "exception"};

// Counts the fields that no check uses. Only the first few names are kept.
class IgnoredFields {
 public:
  void add(std::string_view name) {
    constexpr std::size_t kNamesMax = 4;
    if (std::ranges::find(kRemarks, name) != std::end(kRemarks)) return;
    name = name.substr(0, 30);
    auto known = counts_.find(name);
    if (known == counts_.end())
      known = counts_.try_emplace(std::string(counts_.size() < kNamesMax ? name : "")).first;
    ++known->second;
  }
  void report(Recording& recording) const {
    for (const auto& [name, count] : counts_) {
      auto quoted = "\"" + name + "\"";
      std::ranges::replace_if(
          quoted, [](unsigned char c) { return c < 0x20; }, ' ');
      const auto what = name.empty() ? "other field" : "unknown field";
      const auto which = name.empty() ? "" : " " + quoted;
      recording.ignored[{what + which, what + ("s" + which)}] += count;
    }
  }

 private:
  std::map<std::string, std::uint64_t, std::less<>> counts_;
};

constexpr std::pair<std::string_view, Edn Event::*> kEventFields[] = {
    {"process", &Event::process}, {"type", &Event::type}, {"f", &Event::f},
    {"value", &Event::value},     {"key", &Event::key},   {"time", &Event::time}};

base::Result<Event> event_of(Edn& map, std::size_t line, IgnoredFields& ignored) {
  if (map.items.size() % 2 != 0)
    return base::Error{"a field has no value; expected names and values in pairs"};
  Event event{line};
  std::array<bool, std::size(kEventFields)> is_set = {};
  for (std::size_t i = 0; i < map.items.size(); i += 2) {
    const auto name = map.items[i].name();
    const auto* field = std::ranges::find(kEventFields, name, [](const auto& one) { return one.first; });
    if (field == std::end(kEventFields)) {
      ignored.add(name);
    } else if (std::exchange(is_set[static_cast<std::size_t>(field - kEventFields)], true)) {
      return base::Error{"the event has :" + std::string(name) + " twice; expected each field once"};
    } else {
      event.*field->second = std::move(map.items[i + 1]);
    }
  }
  return event;
}

template <class Reader>
base::Status read_maps(Reader in, const std::string& example, Calls& calls) {
  IgnoredFields ignored;
  const auto unexpected = [&](std::size_t line, const std::string& message) {
    const auto rest = in.rest();
    const bool has_hole = rest.substr(0, rest.find('\n')).find('\0') != std::string_view::npos;
    return at_line(line, has_hole ? kZeroByteError : message);
  };
  const char close = in.take('[') ? ']' : in.take('(') ? ')' : '\0';
  while (close == '\0' ? !in.rest().empty() : !in.take(close)) {
    const auto line = in.line();
    auto map = in.value();
    if (!in.exceeded().empty()) return at_line(line, in.exceeded());
    if (!map || map->kind != Edn::Kind::map) return unexpected(line, "expected an event such as " + example);
    auto event = event_of(*map, line, ignored);
    if (!event.ok()) return at_line(line, event.error());
    if (const auto added = calls.add(std::move(event).value()); !added) return at_line(line, added.error());
  }
  if (!in.rest().empty()) return unexpected(in.line(), "unexpected text after the end of the history");
  ignored.report(calls.recording);
  return base::Done{};
}

constexpr std::string_view kLoggers[] = {"jepsen.util", "jepsen.print"};
constexpr std::string_view kRunnerLogger = "jepsen.core";

bool has_logger(std::string_view text) {
  return std::ranges::any_of(kLoggers,
                             [&](auto logger) { return text.find(logger) != std::string_view::npos; });
}

// Jepsen's own messages have a level, and then a thread or a logger with its name.
bool has_jepsen_message(std::string_view text) {
  for (auto level = text.find("INFO"); level != std::string_view::npos; level = text.find("INFO")) {
    text.remove_prefix(level);
    const auto line = text.substr(0, text.find('\n'));
    if (line.find_first_of(" \t") == 4 && line.find("jepsen") != std::string_view::npos) return true;
    text.remove_prefix(line.size());
  }
  return false;
}

bool begins_with_event(std::string_view text) {
  EdnReader in(text);
  const auto process = in.atom().value_or("");
  const auto type = in.atom().value_or("");
  return (process.starts_with(':') || base::parse_integer<std::uint64_t>(process)) &&
         (type == ":invoke" || type == ":ok" || type == ":fail" || type == ":info");
}

// Returns whether the text has a type before a function, as in `:ok :read`, or begins with a
// process and a keyword or a type.
bool has_part_of_event(std::string_view text) {
  for (auto colon = text.find(':'); colon != std::string_view::npos; colon = text.find(':', colon + 1)) {
    auto rest = text.substr(colon + 1);
    const auto type = rest.substr(0, rest.find_first_not_of("abcdefghijklmnopqrstuvwxyz"));
    if (!is_event_type(type)) continue;
    rest.remove_prefix(std::min(rest.size(), rest.find_first_not_of(" \t", type.size())));
    if (rest.starts_with(':') && function_named(rest.substr(1, rest.find_first_of(" \t\r") - 1))) return true;
  }
  EdnReader in(text);
  return base::parse_integer<std::int64_t>(in.atom().value_or("")) &&
         (in.peek() == ':' || is_event_type(in.atom().value_or("")));
}

struct LoggedEvent {
  std::string_view text;  // from the process on
  bool is_of_porcupine = false;
};

// Returns the event in a line of history.txt, of jepsen.log or of Jepsen's console, if it has one.
std::optional<LoggedEvent> event_in(std::string_view line) {
  if (begins_with_event(line)) return LoggedEvent{line};
  for (const auto logger : kLoggers) {
    const auto at = line.find(logger);
    if (at == std::string_view::npos) continue;
    auto rest = line.substr(at + logger.size());
    if (rest.starts_with(':')) rest.remove_prefix(1);
    rest.remove_prefix(std::min(rest.size(), rest.find_first_not_of("- \t")));
    // Porcupine's etcd logs have only the level before this logger, and all its lines are events.
    if (EdnReader in(line); in.atom() && in.atom() == kLoggers[0]) return LoggedEvent{rest, true};
    if (begins_with_event(rest)) return LoggedEvent{rest};
  }
  return std::nullopt;
}

constexpr const char* kNotAnEvent =
    "not an event; expected a line such as `INFO  jepsen.util - 0 :invoke :read nil`";

base::Status add_logged_event(std::string_view text, std::size_t line, Calls& calls) {
  EdnReader in(text);
  const auto word = [&] { return Edn{Edn::Kind::word, in.atom().value_or("")}; };
  Event event{line, word(), word(), word()};
  // The nemesis may log any text as its value.
  auto value = event.process.atom.starts_with(':') ? Edn() : in.value();
  if (!in.exceeded().empty()) return base::Error{in.exceeded()};
  if (in.rest().find('\0') != std::string_view::npos) return base::Error{kZeroByteError};
  if (!value || !begins_with_event(text)) return base::Error{kNotAnEvent};
  if (!in.rest().empty() && has_part_of_event(in.rest()))
    return base::Error{"a second event follows the first; expected one on each line"};
  event.value = *std::move(value);
  return calls.add(std::move(event));
}

void ignore_line(Calls& calls) {
  ++calls.recording.ignored[{"line that is not an event", "lines that are not events"}];
}

base::Status add_logged_line(std::string_view text, std::size_t line, Calls& calls) {
  const auto logged = event_in(text);
  const auto other = logged ? text.substr(0, text.size() - logged->text.size()) : text;
  if (other.find('\0') != std::string_view::npos) return base::Error{kZeroByteError};
  if (has_part_of_event(other)) return base::Error{kNotAnEvent};
  if (logged) {
    calls.is_of_porcupine |= logged->is_of_porcupine;
    return add_logged_event(logged->text, line, calls);
  }
  if (text.find_first_not_of(" \t\r") != std::string_view::npos) ignore_line(calls);
  return base::Done{};
}

}  // namespace

bool is_jepsen_log(std::string_view text) {
  return text.starts_with("INFO") || begins_with_event(text) || has_logger(text) || has_jepsen_message(text);
}

bool is_jepsen_json(std::string_view text) {
  JsonReader in(text);
  in.take('[');
  const auto first = in.value();
  return first && (first->find("process") || (first->find("type") && !first->find("op")));
}

base::Status read_edn_events(std::string_view text, Calls& calls) {
  return read_maps(EdnReader(text), "{:process 0, :type :invoke, :f :read, :value nil}", calls);
}

base::Status read_json_events(std::string_view text, Calls& calls) {
  return read_maps(JsonReader(text), R"({"process": 0, "type": "invoke", "f": "read", "value": null})",
                   calls);
}

base::Status read_logged_events(std::string_view text, Calls& calls) {
  // The test runner prints the options and the analysis as indented maps, whose lines can resemble events.
  bool is_in_runners_message = false;
  for (std::size_t number = 1; !text.empty(); ++number) {
    const auto newline = text.find('\n');
    const auto line = text.substr(0, newline);
    is_in_runners_message =
        (is_in_runners_message && !has_logger(line)) || line.find(kRunnerLogger) != std::string_view::npos;
    if (is_in_runners_message && line.starts_with(' ')) {
      ignore_line(calls);
    } else if (const auto added = add_logged_line(line, number, calls); !added) {
      return at_line(number, added.error());
    }
    text = newline == std::string_view::npos ? std::string_view() : text.substr(newline + 1);
  }
  return base::Done{};
}

}  // namespace check
