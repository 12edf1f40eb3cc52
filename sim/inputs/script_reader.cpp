#include "sim/inputs/script_reader.hpp"

#include <algorithm>
#include <filesystem>
#include <set>

#include "cli/lockctl/call_reader.hpp"
#include "core/base/duration.hpp"
#include "core/base/parse_integer.hpp"
#include "core/holder/kill_plan.hpp"
#include "core/holder/verbs/file_lock_request.hpp"
#include "core/schedule/named_period.hpp"
#include "net/zone/zone_database.hpp"

namespace sim {
namespace {

constexpr std::size_t kScriptLineBytesMax = 2000;
constexpr Duration kScriptSleepMax = std::chrono::days(365);

bool is_one_line(std::string_view text) {
  const auto is_control = [](char c) { return static_cast<unsigned char>(c) < ' ' || c == '\x7f'; };
  return text.size() <= kScriptLineBytesMax && std::ranges::none_of(text, is_control);
}

base::Error not_one_line() {
  return base::Error{"expected one line of at most " + std::to_string(kScriptLineBytesMax) +
                     " bytes, without tabs or other control characters"};
}

// This accepts what sleep(1) accepts, which has no milliseconds.
base::Result<ScriptWork> read_work(const std::vector<std::string>& words) {
  if (words.size() == 1 && (words[0] == "true" || words[0] == "false"))
    return ScriptWork{Duration(0), words[0] == "true" ? 0 : 1};
  if (words.size() != 2 || words[0] != "sleep") {
    return base::Error{"cannot run '" + words.front() +
                       "' in a scenario; the work is `sleep DURATION`, `true` or `false`, also after `--`; "
                       "elsewhere a line can have `lockctl`, `trap` and `exit` too"};
  }
  const auto& text = words[1];
  if (text == "infinity") return ScriptWork{kScriptSleepMax};
  const auto unit = text.substr(std::min(text.find_first_not_of("0123456789."), text.size()));
  const auto takes = base::parse_duration(text);
  if (!takes || unit.size() > 1 || unit.find_first_not_of("smhd") != std::string::npos ||
      takes.value() > kScriptSleepMax)
    return base::Error{"sleep: '" + text + "' is not a time such as 0.5, 30s, 20m or 2h, of at most 365d"};
  return ScriptWork{takes.value()};
}

// Returns true if the variable at the end of this argument is the whole value of the option.
bool is_value_of(const std::string& option, const ScriptCall& call, std::size_t argument) {
  const auto& text = call.arguments.at(argument);
  return text == option + "=" || (text.empty() && argument > 0 && call.arguments.at(argument - 1) == option);
}

base::Status check_pid(const ScriptCall& call) {
  const bool needs_pid = call.renewed_acquire() != nullptr;
  if (call.pid_argument && !(needs_pid && is_value_of("--while-pid", call, *call.pid_argument)))
    return base::Error{"$$ is supported only in `lockctl acquire --while-pid $$`"};
  if (needs_pid && !call.pid_argument) return base::Error{"--while-pid is supported only with $$"};
  return base::Done{};
}

base::Status check_simulated(const ScriptCall& call) {
  if (const auto* file = base::get_if<holder::FlockArguments>(&call.call)) {
    if (file->descriptor || file->mode == holder::FileLockMode::none || !file->forks)
      return base::Error{"flock is supported only as `flock [OPTIONS] FILE COMMAND`, without -u and -F"};
  }
  const auto lock = call.lock();
  if (const auto pid = check_pid(call); !pid) return pid.failure();
  if (!call.token_variable.empty() && (lock || !is_value_of("--token", call, call.token_argument)))
    return base::Error{"$" + call.token_variable + " is supported only as the --token of release and status"};
  if (!call.sets_variable.empty() && !base::holds_alternative<holder::DetachedAcquire>(call.call))
    return base::Error{"`$(…)` is supported only as token=$(lockctl acquire …)"};
  if (!lock) return base::Done{};
  if (!lock->pattern.empty()) return base::Error{"--any is supported only with a list of names"};
  if (!call.sets_variable.empty() && lock->any != 0)
    return base::Error{"$" + call.sets_variable +
                       " would also get the names of --any or --pool; use `lockctl run`"};
  if (lock->shown) return base::Error{"--token is not supported when a lock is acquired; use --owner"};
  const auto* command = call.locked_command();
  if (command == nullptr) return base::Done{};
  const auto plan = holder::kill_plan(lock->ttl, command->kill_after, lock->request.max_hold);
  return plan ? base::Status(base::Done{}) : plan.failure();
}

base::Result<ScriptCall> read_lockctl_call(const ShellCommand& command, const Calendar& calendar) {
  ScriptCall call;
  call.sets_variable = command.assigns;
  std::vector<std::string> parsed;
  for (auto word = command.words.begin() + 1; word != command.words.end(); ++word) {
    if (word->variable == kPidVariable) {
      if (call.pid_argument) return base::Error{"a call of lockctl can use $$ only once"};
      call.pid_argument = parsed.size();
    } else if (!word->variable.empty()) {
      if (!call.token_variable.empty()) return base::Error{"a call of lockctl can use only one token"};
      call.token_variable = word->variable;
      call.token_argument = parsed.size();
    }
    call.arguments.push_back(word->text);
    // Any token or PID is valid.
    parsed.push_back(word->text + (word->variable.empty() ? "" : "1"));
  }
  auto read = lockctl::read_call(parsed, calendar.zone.name);
  if (!read) return read.failure();
  call.settings = read->settings;
  call.call = std::move(read->call);
  auto* file = base::get_if<holder::FlockArguments>(&call.call);
  // All machines have the same working directory.
  if (file != nullptr)
    file->name = holder::lock_name_of(call.settings, *file,
                                      ("/" / std::filesystem::path(file->file)).lexically_normal());
  if (const auto simulated = check_simulated(call); !simulated) return simulated.failure();
  if (file == nullptr && call.locked_command() == nullptr) return call;
  const auto& words = file != nullptr ? file->command : call.locked_command()->command;
  const auto work = read_work(words);
  if (!work) return work.failure();
  call.work = work.value();
  call.arguments.resize(call.arguments.size() - words.size());
  return call;
}

bool calls_lockctl(const ShellCommand& command) {
  return std::filesystem::path(command.words.front().text).filename() == "lockctl";
}

// The action runs at the end of `line`, so it can use all of its variables.
base::Result<ScriptStep> read_trap(const ShellCommand& trap, const ShellLine& line, const ValueOf& value_of,
                                   const Calendar& calendar) {
  const base::Error unsupported{"trap is supported only as `trap 'lockctl …' EXIT`, with one call"};
  const auto& words = trap.words;
  if (words.size() != 3 || words[2].text != "EXIT" || !words[2].variable.empty() || !trap.assigns.empty())
    return unsupported;
  std::set<std::string> assigned;
  for (const auto& command : line.commands) assigned.insert(command.assigns);
  const auto text = words[1].text + (words[1].variable.empty() ? "" : "${" + words[1].variable + "}");
  const auto action = split_shell_line(text, value_of, assigned);
  if (!action) return action.failure();
  if (!is_one_line(action->expanded)) return not_one_line();
  if (action->commands.size() != 1 || !calls_lockctl(action->commands.front())) return unsupported;
  auto call = read_lockctl_call(action->commands.front(), calendar);
  if (!call) return call.failure();
  return ScriptStep{trap.when, ScriptTrap{std::move(call).value()}};
}

// A simulated call cannot re-acquire a hold of its shell.
base::Status check_nesting(const Script& script) {
  std::set<std::string> held;
  for (const auto* call : script.calls()) {
    const auto lock = call->lock().value_or(holder::LockOptions());
    for (const auto& wanted : lock.locks) {
      const auto name = call->settings.full_name(wanted.name);
      if (held.contains(name))
        return base::Error{"a line cannot request " + name + " again after `acquire --while-pid`"};
      if (call->pid_argument) held.insert(name);
    }
  }
  return base::Done{};
}

base::Result<ScriptStep> read_script_step(const ShellCommand& command, const Calendar& calendar) {
  std::vector<std::string> words;
  words.reserve(command.words.size());
  for (const auto& word : command.words) words.push_back(word.text);
  if (calls_lockctl(command)) {
    auto call = read_lockctl_call(command, calendar);
    if (!call) return call.failure();
    return ScriptStep{command.when, std::move(call).value()};
  }
  const auto has_variable = [](const ShellWord& word) { return !word.variable.empty(); };
  if (!command.assigns.empty() || std::ranges::any_of(command.words, has_variable))
    return base::Error{"only lockctl can set or use a token, or use $$"};
  if (words.front() == "exit") {
    const auto code = words.size() == 2 ? base::parse_integer<std::uint8_t>(words[1]) : std::nullopt;
    if (words.size() > 1 && !code) return base::Error{"exit: expected a code from 0 to 255"};
    return ScriptStep{command.when, ScriptExit{code}};
  }
  const auto work = read_work(words);
  if (!work) return work.failure();
  return ScriptStep{command.when, work.value()};
}

}  // namespace

base::Result<Script> read_script(std::string_view line, const ValueOf& value_of, const Calendar& calendar) {
  if (!is_one_line(line)) return not_one_line();
  const auto split = split_shell_line(line, value_of);
  if (!split) return split.failure();
  if (!is_one_line(split->expanded)) return not_one_line();
  Script script{split->expanded, {}, calendar};
  for (const auto& command : split->commands) {
    auto step = command.words.front().text == "trap" ? read_trap(command, split.value(), value_of, calendar)
                                                     : read_script_step(command, calendar);
    if (!step) return step.failure();
    script.steps.push_back(std::move(step).value());
  }
  if (script.calls().empty())
    return base::Error{"expected a line that calls lockctl, such as `lockctl run deploy -- sleep 10`"};
  if (const auto nesting = check_nesting(script); !nesting) return nesting.failure();
  return script;
}

base::Result<Calendar> read_calendar(const std::string& start, const std::string& zone) {
  constexpr std::string_view kDate = "2026-01-01";
  auto found = net::find_zone(zone.empty() ? "UTC" : zone);
  if (!found) return found.failure();
  auto text = start.empty() ? std::string(kDate) : start;
  if (text.size() == kDate.size()) text += "T00:00";
  const auto named = client::named_period(client::Schedule::parse("1s", found.value()).value(), text);
  if (!named) return base::Error{"'" + start + "' is not a date or a time such as 2026-03-29T02:55"};
  return Calendar{named->begins, std::move(found).value(), net::find_zone};
}

}  // namespace sim
