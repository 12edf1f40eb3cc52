#include "sim/check/history/jepsen/calls.hpp"

#include <algorithm>

#include "sim/check/history/drawing.hpp"

namespace check {

namespace {

// In the order of Function.
constexpr const char* kFunctions[] = {"read",   "write", "cas", "get",     "put",
                                      "append", "txn",   "add", "acquire", "release"};

constexpr std::pair<std::string_view, const char*> kOtherWorkloads[] = {
    {"transfer", "bank"}, {"enqueue", "queue"},       {"dequeue", "queue"},       {"drain", "queue"},
    {"send", "kafka"},    {"poll", "kafka"},          {"assign", "kafka"},        {"subscribe", "kafka"},
    {"echo", "echo"},     {"broadcast", "broadcast"}, {"generate", "unique-ids"},
};

// Returns the keyword in a form that fits into an error of one line.
std::string keyword(const Edn& value) {
  std::string word(value.name().substr(0, 60));
  std::ranges::replace_if(
      word, [](unsigned char c) { return c < 0x20; }, ' ');
  return ":" + word;
}

// A nemesis may have any keyword as its name, but a client that has one must not be ignored.
bool is_of_nemesis(const Event& event) {
  const auto type = event.type.name();
  return event.process.name() == "nemesis" || (event.process.atom.starts_with(':') && type != "ok" &&
                                               type != "fail" && !function_named(event.f.name()));
}

// Elle's examples omit the :process and the :f of such events.
bool has_steps(const Event& event) {
  return event.value.is_list() && std::ranges::all_of(event.value.items, &Edn::is_list);
}

base::Result<Function> function_of(const Event& event) {
  const Edn& f = event.f;
  if (const auto known = function_named(f.name())) return *known;
  if (f.is_nil() && (has_steps(event) || event.type.name() != "invoke")) return Function::txn;
  std::string message = f.is_nil() ? "missing :f" : "unknown :f " + keyword(f);
  for (const auto& [name, workload] : kOtherWorkloads) {
    if (name == f.name()) message += std::string(": the ") + workload + " workload is not supported";
  }
  return base::Error{message +
                     "; expected :read, :write, :cas, :get, :put, :append, :txn, :add, :acquire or :release"};
}

// Returns the name of the fault that an event with this name ends, or nullopt if it begins one.
std::optional<std::string> fault_ended_by(std::string_view name) {
  if (name == "resume") return "pause";
  if (name.starts_with("stop")) return "start" + std::string(name.substr(4));
  for (const auto* word : {"heal", "recover", "reset", "restart", "resume", "revive"}) {
    if (name.starts_with(word)) return "";
  }
  return std::nullopt;
}

}  // namespace

const char* name_of(Function function) {
  return kFunctions[static_cast<std::size_t>(function)];
}

std::optional<Function> function_named(std::string_view name) {
  const auto* known = std::ranges::find(kFunctions, name);
  if (known == std::end(kFunctions)) return std::nullopt;
  return static_cast<Function>(known - kFunctions);
}

void Calls::begin_file(const std::string& name, std::size_t first_line) {
  recording.files[first_line] = name;
  recording.clients.begin_file(name);
}

std::optional<EventTime> Calls::time_of(const Event& event) const {
  const auto time = parse_event_time(event.time);
  return time && options_.time_unit && is_numeric_time(event.time) ? in_seconds(*time, *options_.time_unit)
                                                                   : time;
}

base::Status Calls::add_merged_time(const Event& event, std::uint64_t process) {
  if (const auto checked = check_time_form(event); !checked) return checked;
  const auto time = time_of(event).value();
  if (times.goes_back(process, time)) {
    return base::Error{"the time of process " + recording.clients.name_of(process) +
                       " goes back; put its older events first, or if its clock was set back, give that step "
                       "as --clock-error"};
  }
  auto& [first, last] = periods.try_emplace(recording.files.rbegin()->second, time, time).first->second;
  first = std::min(first, time);
  last = std::max(last, time);
  return base::Done{};
}

base::Status Calls::check_time_form(const Event& event) {
  if (!parse_event_time(event.time))
    return base::Error{std::string(event.time.is_nil() ? "missing :time" : "unknown form of :time") +
                       "; --merge needs the time of each event, such as 2026-01-31T09:26:53.25Z or a number"};
  const bool is_local = is_local_time(event.time);
  if (std::exchange(has_local_times_, is_local).value_or(is_local) != is_local)
    return base::Error{
        "some times are local and others are not; give each date its zone, such as Z or +01:00"};
  const bool is_numeric = is_numeric_time(event.time);
  const bool is_mixed = std::exchange(has_numeric_times_, is_numeric).value_or(is_numeric) != is_numeric;
  if (options_.time_unit || !(is_mixed || (is_numeric && options_.clock_error.count() > 0)))
    return base::Done{};
  return base::Error{std::string(is_mixed
                                     ? "some times are dates and others numbers; if those count from 1970"
                                     : "--clock-error needs the unit of times that are numbers") +
                     ", add --time-unit s, ms, us or ns"};
}

base::Status Calls::add(Event&& event) {
  using enum EventTimes::Role;
  const bool is_merged = !recording.files.empty();
  if (is_merged) event.line += recording.files.rbegin()->first - 1;
  auto& now = recording.last_position;
  now = std::max(now + 1, static_cast<std::int64_t>(event.line));
  recording.positions_are_lines &= now == static_cast<std::int64_t>(event.line);
  // One program may write the name of a lock as a number, and another as a string.
  if (is_merged && event.key.is_atom() && !event.key.is_nil())
    event.key = {Edn::Kind::string,
                 std::string(event.key.kind == Edn::Kind::string ? event.key.atom : event.key.name())};
  if (is_of_nemesis(event)) {
    add_time(event, other, std::nullopt);
    add_fault(event.f.name());
    ++recording.ignored[{"event of the nemesis", "events of the nemesis"}];
    return base::Done{};
  }
  const bool is_omitted = event.process.is_nil() && has_steps(event);
  if (!is_omitted && event.process.name().empty())
    return base::Error{"missing :process; expected a number or a name, as in {:process 0, …}"};
  const std::optional process = recording.clients.number_of(is_omitted ? "0" : event.process.name());
  if (const auto timed = is_merged ? add_merged_time(event, *process) : base::Done{}; !timed) return timed;
  const auto type = event.type.name();
  if (!is_event_type(type))
    return base::Error{"unknown :type " + keyword(event.type) + "; expected :invoke, :ok, :fail or :info"};
  const auto function = function_of(event);
  if (!function.ok()) return function.failure();
  const auto pending = pending_.find(*process);
  if ((type == "invoke") != (pending == pending_.end())) {
    return base::Error{keyword(event.type) + " of process " + recording.clients.name_of(*process) +
                       (type == "invoke" ? ", which has a pending operation; expected its outcome first"
                                         : ", which has no pending operation; expected :invoke first")};
  }
  const bool is_success = type == "ok";
  add_time(event, type == "invoke" ? invocation : is_success ? completion : other, process);
  if (type == "invoke") {
    pending_[*process] = calls.size();
    calls.push_back({.process = *process,
                     .function = function.value(),
                     .key = event.key.is_nil() ? "" : event.key.text(),
                     .argument = std::move(event.value),
                     .start = now,
                     .start_line = event.line});
    return base::Done{};
  }
  Call& call = calls[pending->second];
  pending_.erase(pending);
  return complete(call, event, event.f.is_nil() && !is_success ? call.function : function.value());
}

void Calls::add_time(const Event& event, EventTimes::Role role, std::optional<std::uint64_t> process) {
  const auto time = time_of(event);
  recording.has_times |= time.has_value();
  if (options_.keeps_events) {
    const auto written = parse_event_time(event.time);
    const bool is_relative =
        counts_nanoseconds && written && whole_number(event.time.atom) && written->whole >= 0;
    recording.events.push_back({recording.last_position, process.value_or(~std::uint64_t{0}), event.line,
                                is_relative ? seconds_text(written->whole)
                                : time      ? event.time.atom
                                            : ""});
  }
  times.add(recording.last_position, event.line, role, process, time);
  if (time || event.time.is_nil()) return;
  ++recording.ignored[{"time of an unknown form", "times of an unknown form"}];
  if (role != EventTimes::Role::other) recording.open.try_emplace(Assumption::unread_times, event.line);
}

base::Status Calls::complete(Call& call, Event& event, Function function) const {
  if (function != call.function)
    return base::Error{keyword(event.type) + " of :" + name_of(function) +
                       "; expected :" + name_of(call.function)};
  if (!event.key.is_nil() && call.key != event.key.text())
    return base::Error{keyword(event.type) + " with another :key; expected the key that was invoked"};
  const auto type = event.type.name();
  call.outcome = type == "ok" ? Call::Outcome::ok : type == "fail" ? Call::Outcome::failed : call.outcome;
  call.result = std::move(event.value);
  call.end = recording.last_position;
  call.end_line = event.line;
  return base::Done{};
}

// Jepsen has no schema for these events, so their names decide. Each is logged twice: at its call and return.
void Calls::add_fault(std::string_view name) {
  if (std::exchange(last_fault_event_, name) == name) return;
  const bool restarts = name == "start" && open_faults_.contains("kill");
  const auto ended = restarts ? "kill" : fault_ended_by(name);
  if (!ended) {
    if (open_faults_.emplace(name, recording.faults.size()).second)
      recording.faults.push_back({std::string(name), recording.last_position});
    return;
  }
  // An event that names no fault in particular ends all of them.
  const auto named = open_faults_.find(*ended);
  const bool ends_all = ended->empty() || (*ended == "start" && named == open_faults_.end());
  const auto first = ends_all ? open_faults_.begin() : named;
  const auto last = ends_all || named == open_faults_.end() ? open_faults_.end() : std::next(named);
  for (auto fault = first; fault != last; ++fault)
    recording.faults[fault->second].to = recording.last_position;
  open_faults_.erase(first, last);
}

}  // namespace check
