#include "sim/check/history/jepsen/events.hpp"

#include <algorithm>

#include "core/base/parse_integer.hpp"
#include "sim/check/history/jepsen/json_reader.hpp"

namespace check {

namespace {

base::Error at_line(std::size_t line, const std::string& message) {
  return {std::to_string(line) + ": " + message};
}

Event event_of(Edn map, std::size_t line) {
  const auto take = [&](std::string_view key) {
    Edn* found = map.find(key);
    return found ? std::move(*found) : Edn();
  };
  return {line,
          take("process"),
          take("type"),
          take("f"),
          take("value"),
          take("key"),
          base::parse_integer<std::int64_t>(take("time").atom)};
}

template <class Reader>
base::Result<Calls> read_maps(Reader in, const std::string& example) {
  Calls calls;
  const char close = in.take('[') ? ']' : in.take('(') ? ')' : '\0';
  while (in.peek() != close) {
    const auto line = in.line();
    auto map = in.value();
    if (!in.exceeded().empty()) return at_line(line, in.exceeded());
    if (!map || map->kind != Edn::Kind::map) return at_line(line, "expected an event such as " + example);
    if (const auto added = calls.add(event_of(*std::move(map), line)); !added)
      return at_line(line, added.error());
  }
  if (close != '\0' && in.take(close) && in.peek() != '\0')
    return at_line(in.line(), "unexpected text after the end of the history");
  return calls;
}

constexpr std::string_view kLoggers[] = {"jepsen.util", "jepsen.print"};

bool begins_with_event(std::string_view text) {
  EdnReader in(text);
  const auto process = in.atom().value_or("");
  const auto type = in.atom().value_or("");
  return (process.starts_with(':') || base::parse_integer<std::uint64_t>(process)) &&
         (type == ":invoke" || type == ":ok" || type == ":fail" || type == ":info");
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

}  // namespace

bool is_jepsen_log(std::string_view text) {
  return text.starts_with("INFO") || begins_with_event(text) ||
         std::ranges::any_of(kLoggers,
                             [&](auto logger) { return text.find(logger) != std::string_view::npos; });
}

bool is_jepsen_json(std::string_view text) {
  JsonReader in(text);
  in.take('[');
  const auto first = in.value();
  return first && (first->find("process") || (first->find("type") && !first->find("op")));
}

base::Result<Calls> read_edn_events(std::string_view text) {
  return read_maps(EdnReader(text), "{:process 0, :type :invoke, :f :read, :value nil}");
}

base::Result<Calls> read_json_events(std::string_view text) {
  return read_maps(JsonReader(text), R"({"process": 0, "type": "invoke", "f": "read", "value": null})");
}

base::Result<Calls> read_logged_events(std::string_view text) {
  Calls calls;
  for (std::size_t line = 1; !text.empty(); ++line) {
    const auto newline = text.find('\n');
    const auto logged = event_in(text.substr(0, newline));
    text = newline == std::string_view::npos ? std::string_view() : text.substr(newline + 1);
    if (!logged) continue;
    calls.is_of_porcupine |= logged->is_of_porcupine;
    EdnReader in(logged->text);
    const auto word = [&] { return Edn{Edn::Kind::word, in.atom().value_or("")}; };
    Event event{line, word(), word(), word()};
    // The nemesis may log any text as its value.
    auto value = event.process.atom.starts_with(':') ? Edn() : in.value();
    if (!in.exceeded().empty()) return at_line(line, in.exceeded());
    if (!value || !begins_with_event(logged->text))
      return at_line(line, "not an event; expected a line such as `INFO  jepsen.util - 0 :invoke :read nil`");
    event.value = *std::move(value);
    if (const auto added = calls.add(std::move(event)); !added) return at_line(line, added.error());
  }
  return calls;
}

}  // namespace check
