#include "cli/lockctl/output/call_log.hpp"

#include <fcntl.h>
#include <map>
#include <string_view>
#include <unistd.h>
#include <utility>

#include "cli/common/environment.hpp"
#include "cli/lockctl/output/json.hpp"
#include "core/holder/verbs/lock_request.hpp"
#include "net/os/clock.hpp"

namespace lockctl {
namespace {

constexpr const char* kCallLogVariable = "RAFTSIM_CALLS";

// One write to a file that is open for appending does not mix with those of other processes.
void log_event(const char* event, std::map<std::string, Field> fields,
               const std::vector<std::string>& names = {},
               const std::map<std::string, std::uint32_t>& slots = {}) {
  if (!is_logging_calls()) return;
  fields["event"] = std::string(event);
  fields["client"] = cli::environment("RAFTSIM_CLIENT");
  fields["pid"] = std::int64_t{::getpid()};
  fields["ns"] = std::int64_t{net::now().since_origin.count()};
  const auto line = json_object(fields, names, slots);
  const int file = ::open(cli::environment(kCallLogVariable).c_str(), O_WRONLY | O_APPEND | O_CLOEXEC);
  if (file < 0) return;
  [[maybe_unused]] const auto written = ::write(file, line.data(), line.size());
  ::close(file);
}

std::string pids_text(const std::vector<cli::Process>& processes) {
  std::string text;
  for (const auto& process : processes) text += std::to_string(process.pid) + " ";
  return text;
}

void log_lock(const char* event, const LoggedWork& work, const lock::Granted& granted) {
  if (!is_logging_calls()) return;
  const auto held = holder::held_of(work.settings, work.lock, granted);
  std::map<std::string, std::uint32_t> slots;
  for (const auto& wanted : held.locks) {
    if (base::holds_alternative<lock::Shared>(wanted.mode)) continue;
    const auto* counted = base::get_if<lock::Counted>(&wanted.mode);
    slots[work.settings.full_name(wanted.name)] = counted != nullptr ? counted->limit : 1;
  }
  log_event(event,
            {{"token", granted.token.value},
             {"processes", pids_text(work.processes)},
             {"guarded", work.is_guarded},
             {"detached", work.is_detached},
             {"expires", held.ttl != lock::kNoExpiry || held.request.max_hold.has_value()}},
            holder::full_names_of(work.settings, held, granted), slots);
}

}  // namespace

bool is_logging_calls() {
  return !cli::environment(kCallLogVariable).empty();
}

// The arguments of a command may contain secrets.
void log_call(int argc, char** argv) {
  constexpr std::size_t kTextBytesMax = 100;
  if (!is_logging_calls()) return;
  std::string text = std::string_view(argv[0]).ends_with("flock") ? "flock" : "lockctl";
  for (int i = 1; i < argc && std::string_view(argv[i]) != "--"; ++i) text += " " + std::string(argv[i]);
  log_event("call", {{"text", text.substr(0, kTextBytesMax)}});
}

void log_exit(int code) {
  log_event("exit", {{"code", std::int64_t{code}}});
}

void log_request(const LoggedWork& work) {
  log_lock("request", work, {});
}

void log_work(const LoggedWork& work, const lock::Granted& granted) {
  log_lock("work", work, granted);
}

void log_work_end(lock::Token token) {
  log_event("work_end", {{"token", token.value}});
}

void log_downgrade(lock::Token token) {
  log_event("downgrade", {{"token", token.value}});
}

void log_release(const std::string& name, const std::vector<cli::Process>& shells) {
  log_event("release", {{"processes", pids_text(shells)}}, {name});
}

}  // namespace lockctl
