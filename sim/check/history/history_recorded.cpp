#include "sim/check/history/history_recorded.hpp"

#include <algorithm>
#include <cctype>
#include <functional>
#include <map>

#include "sim/check/history/edn.hpp"
#include "sim/check/history/history_file.hpp"
#include "sim/check/history/micro_ops_edn.hpp"

namespace check {

namespace {

// What :fail means differs between recorders.
enum class Failure { did_not_happen, value_differed };

// One line of a recorded log: a process calls, or learns.
struct RecordedEvent {
  std::uint64_t process = 0;
  std::string type;  // invoke ok fail info
  std::string f;     // read write cas get put append txn
  std::string key;
  std::vector<Value> values;  // one, or two for a compare-and-set
  MicroOps ops = {};          // of a txn
  Failure failure = Failure::did_not_happen;
};

// Pairs calls with outcomes; the place in the log is the time.
class Pairing {
 public:
  // The complaint about this event, if there is one.
  std::optional<std::string> add(const RecordedEvent& event) {
    ++now_;
    if (event.type == "invoke") return call(event);
    const auto open = open_.find(event.process);
    if (open == open_.end()) {
      return ":" + event.type + " of process " + std::to_string(event.process) +
             ", which has no pending operation; expected :invoke first";
    }
    const std::size_t at = open->second;
    open_.erase(open);
    if (event.type == "ok") return succeed(at, event);
    if (event.type == "fail") return fail(at, event.failure);
    return std::nullopt;
  }

  History finish() {
    History kept;
    for (std::size_t i = 0; i < history_.size(); ++i) {
      if (!dropped_[i]) kept.push_back(std::move(history_[i]));
    }
    return kept;
  }

 private:
  std::optional<std::string> call(const RecordedEvent& event) {
    if (open_.count(event.process)) {
      return ":invoke of process " + std::to_string(event.process) +
             ", which has a pending operation; expected its outcome first";
    }
    const auto value = [&](std::size_t i) { return i < event.values.size() ? event.values[i] : Value(); };
    const auto text = [&] { return std::string(value(0).value_or("")); };
    Operation operation{event.process, event.key, Read{}, now_, std::nullopt, std::nullopt};
    if (event.f == "write") operation.op = Write{value(0)};
    if (event.f == "get") operation.op = Get{};
    if (event.f == "put") operation.op = Put{text()};
    if (event.f == "append") operation.op = Append{text()};
    if (event.f == "txn") operation.op = Txn{event.ops};
    if (event.f == "cas") {
      if (event.values.size() != 2) return ":cas needs two values; expected [from to]";
      operation.op = Cas{value(0), value(1)};
    }
    open_[event.process] = history_.size();
    history_.push_back(std::move(operation));
    dropped_.push_back(false);
    return std::nullopt;
  }

  std::optional<std::string> succeed(std::size_t at, const RecordedEvent& event) {
    Operation& operation = history_[at];
    operation.end = now_;
    if (event.f != name_of(operation.op))
      return ":ok of :" + event.f + "; expected :" + name_of(operation.op);
    if (event.f == "read" || event.f == "get") {
      const Value seen = event.values.empty() ? Value() : event.values.front();
      // Knossos: a read of nil is a read whose value nobody knows. In Jepsen's own it is the value.
      if (!seen && event.failure == Failure::did_not_happen && event.key.empty()) dropped_[at] = true;
      operation.ret = ValueSeen{seen};
    } else if (event.f == "cas") {
      operation.ret = Swapped{true};
    } else if (event.f == "txn") {
      operation.ret = Committed{event.ops};
      if (!is_outcome(get<Txn>(operation.op), *operation.ret))
        return ":ok does not match the invoked :txn; expected the same steps";
    } else {
      operation.ret = Done{};
    }
    return std::nullopt;
  }

  std::optional<std::string> fail(std::size_t at, Failure failure) {
    Operation& operation = history_[at];
    operation.end = now_;
    if (failure == Failure::value_differed && holds_alternative<Cas>(operation.op)) {
      operation.ret = Swapped{false};
    } else {
      dropped_[at] = true;
    }
    return std::nullopt;
  }

  std::int64_t now_ = 0;
  History history_;
  std::vector<bool> dropped_;
  std::map<std::uint64_t, std::size_t> open_;
};

bool known_type(const std::string& type) {
  return type == "invoke" || type == "ok" || type == "fail" || type == "info";
}
bool known_function(const std::string& f) {
  return f == "read" || f == "write" || f == "cas" || f == "get" || f == "put" || f == "append";
}

Value value_of(const Edn& edn) {
  return edn.is_nil() ? Value() : Value(edn.atom);
}

// `[key value]` where its function takes one value, `[key [from to]]` of a compare-and-set: the form of
// jepsen.independent, for many keys.
bool read_values(const Edn& edn, RecordedEvent& event) {
  const Edn* its = &edn;
  const bool swaps = event.f == "cas";
  const bool is_pair = edn.is_list && edn.items.size() == 2 && !edn.items[0].is_list;
  if (is_pair && edn.items[1].is_list == swaps) {
    event.key = edn.items[0].atom;
    its = &edn.items[1];
  }
  if (!its->is_list) {
    event.values = {value_of(*its)};
    return true;
  }
  if (!swaps) return false;
  for (const auto& item : its->items) {
    if (item.is_list) return false;
    event.values.push_back(value_of(item));
  }
  return true;
}

// Of a transaction that failed, or perhaps did, the steps are known from its call.
base::Status read_ops(const Edn* value, RecordedEvent& event) {
  if (event.type != "invoke" && event.type != "ok") return base::Done{};
  auto ops = read_micro_ops(value ? *value : Edn(), event.type == "ok");
  if (!ops.ok()) return ops.failure();
  event.ops = std::move(ops).value();
  return base::Done{};
}

base::Status read_arguments(const Edn* value, RecordedEvent& event) {
  if (event.f == "txn") return read_ops(value, event);
  if (!known_function(event.f))
    return base::Error{"unknown :f :" + event.f +
                       "; expected :read, :write, :cas, :get, :put, :append or :txn"};
  if (value && !read_values(*value, event)) {
    return base::Error{"invalid :value for :" + event.f +
                       "; expected a value or [key value], or for :cas [from to] or [key [from to]]"};
  }
  return base::Done{};
}

std::string without_colon(const std::string& word) {
  return word.substr(word.rfind(':', 0) == 0 ? 1 : 0);
}

std::optional<std::uint64_t> parse_process(const std::string& word) {
  if (word.empty() || word.size() > 18) return std::nullopt;
  std::uint64_t out = 0;
  for (const char c : word) {
    if (c < '0' || c > '9') return std::nullopt;
    out = out * 10 + static_cast<std::uint64_t>(c - '0');
  }
  return out;
}

const Edn* find(const Edn& map, std::string_view key) {
  for (std::size_t i = 0; i + 1 < map.items.size(); i += 2) {
    if (map.items[i].atom == key) return &map.items[i + 1];
  }
  return nullptr;
}

// An error of one line may quote the result.
std::string word_at(const Edn& map, std::string_view key) {
  const Edn* found = find(map, key);
  auto word = found ? without_colon(found->atom) : "";
  std::ranges::replace_if(
      word, [](unsigned char c) { return c < 0x20; }, ' ');
  return word;
}

constexpr std::string_view kLoggers[] = {"jepsen.util", "jepsen.print"};

bool begins_with_event(std::string_view text) {
  EdnReader in(text);
  const auto process = in.atom().value_or("");
  const auto type = in.atom().value_or("");
  return (process.starts_with(':') || parse_process(process)) && type.starts_with(':') &&
         known_type(type.substr(1));
}

struct LoggedEvent {
  std::string_view text;  // from the process on
  Failure failure = Failure::did_not_happen;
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
    if (EdnReader in(line); in.atom() && in.atom() == kLoggers[0])
      return LoggedEvent{rest, Failure::value_differed};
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

base::Result<History> parse_edn(std::string_view text, const std::string& file) {
  EdnReader in(text);
  Pairing pairing;
  const auto where = [&] { return file + ":" + std::to_string(in.line()) + ": "; };
  const char close = in.take('[') ? ']' : in.take('(') ? ')' : '\0';
  while (in.peek() != close) {
    const auto map = in.peek() == '{' || in.peek() == '#' ? in.value() : std::nullopt;
    if (!in.exceeded().empty()) return base::Error{where() + in.exceeded()};
    if (!map || !map->is_list)
      return base::Error{where() +
                         "expected an event such as {:process 0, :type :invoke, :f :read, :value nil}"};
    const Edn* process = find(*map, ":process");
    // The fault injector is a process, too, with a name.
    if (process && process->atom.starts_with(':')) continue;
    const auto number = parse_process(process ? process->atom : "");
    if (!number)
      return base::Error{where() + "missing numeric :process; expected an event such as {:process 0, …}"};
    RecordedEvent event;
    event.process = *number;
    event.type = word_at(*map, ":type");
    event.f = word_at(*map, ":f");
    if (const Edn* key = find(*map, ":key")) event.key = key->atom;
    if (!known_type(event.type))
      return base::Error{where() + "unknown :type :" + event.type +
                         "; expected :invoke, :ok, :fail or :info"};
    if (const auto read = read_arguments(find(*map, ":value"), event); !read)
      return base::Error{where() + read.error()};
    if (const auto wrong = pairing.add(event)) return base::Error{where() + *wrong};
  }
  return pairing.finish();
}

base::Result<History> parse_jepsen_etcd(std::string_view text, const std::string& file) {
  Pairing pairing;
  std::size_t line_number = 0;
  while (!text.empty()) {
    ++line_number;
    const auto newline = text.find('\n');
    const auto logged = event_in(text.substr(0, newline));
    text = newline == std::string_view::npos ? std::string_view() : text.substr(newline + 1);
    if (!logged) continue;
    const auto where = file + ":" + std::to_string(line_number) + ": ";
    EdnReader in(logged->text);
    const auto who = in.atom().value_or("");
    // The fault injector's.
    if (who.starts_with(':')) continue;
    const auto process = parse_process(who);
    RecordedEvent event;
    event.type = without_colon(in.atom().value_or(""));
    event.f = without_colon(in.atom().value_or(""));
    const auto value = in.value();
    if (!in.exceeded().empty()) return base::Error{where + in.exceeded()};
    event.failure = logged->failure;
    const auto read = value ? read_arguments(&*value, event) : base::Done{};
    if (!read && event.failure == Failure::did_not_happen) return base::Error{where + read.error()};
    if (!process || !known_type(event.type) || !value || !read) {
      return base::Error{where +
                         "not an event; expected a line such as `INFO  jepsen.util - 0 :invoke :read nil`"};
    }
    event.process = *process;
    if (const auto wrong = pairing.add(event)) return base::Error{where + *wrong};
  }
  return pairing.finish();
}

}  // namespace check
