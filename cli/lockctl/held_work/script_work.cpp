#include "cli/lockctl/held_work/script_work.hpp"

#include <algorithm>
#include <csignal>
#include <cstdint>
#include <fstream>
#include <iterator>
#include <map>
#include <string>
#include <sys/resource.h>
#include <unistd.h>

#include "cli/lockctl/held_work/process_probe.hpp"
#include "core/base/bytes.hpp"

namespace lockctl {
namespace {

// A marked limit has this bit, which keeps it as good as unlimited, and the marks below it.
constexpr int kMarkBits = 20, kMarks = 3;
constexpr std::uint64_t kMarkedLimit = std::uint64_t{1} << kMarks * kMarkBits;
constexpr std::uint64_t kMarkMask = (std::uint64_t{1} << kMarkBits) - 1;

std::uint64_t mark_for(const cli::Process& script) {
  return base::crc32c(std::to_string(script.pid) + "/" + std::to_string(script.started)) % kMarkMask + 1;
}

std::uint64_t marks_in(std::uint64_t limit) {
  return limit / kMarkedLimit == 1 ? limit % kMarkedLimit : 0;
}

// Only the file shows the limits of another user's process, but it takes twenty times as long.
std::uint64_t limit_of(pid_t pid) {
  if (rlimit own{}; ::prlimit(pid, RLIMIT_LOCKS, nullptr, &own) == 0) return own.rlim_cur;
  std::ifstream limits("/proc/" + std::to_string(pid) + "/limits");
  std::string word;
  while (limits >> word && word != "locks") continue;
  std::uint64_t limit = 0;
  limits >> limit;
  return limit;
}

}  // namespace

void add_mark(pid_t pid, const cli::Process& script) {
  rlimit limit{};
  if (has_mark(pid, script) || ::prlimit(pid, RLIMIT_LOCKS, nullptr, &limit) != 0) return;
  limit.rlim_cur = kMarkedLimit | (marks_in(limit.rlim_cur) << kMarkBits | mark_for(script)) % kMarkedLimit;
  ::prlimit(pid, RLIMIT_LOCKS, &limit, nullptr);
}

bool has_mark(pid_t pid, const cli::Process& script) {
  return is_marked_by(marks_of(pid), script);
}

std::uint64_t marks_of(pid_t pid) {
  return marks_in(limit_of(pid));
}

bool is_marked_by(std::uint64_t marks, const cli::Process& script) {
  for (; marks != 0; marks >>= kMarkBits) {
    if ((marks & kMarkMask) == mark_for(script)) return true;
  }
  return false;
}

bool has_room_for_mark(pid_t pid) {
  rlimit limit{};
  return ::prlimit(pid, RLIMIT_LOCKS, nullptr, &limit) != 0 || limit.rlim_max >= 2 * kMarkedLimit;
}

ScriptWork::ScriptWork(const cli::Process& script) : script_(script), ancestors_(lineage_of(script.parent)) {}

// An ancestor adopts the orphans. If the script has entered a container from outside, process 1 does.
std::vector<pid_t> ScriptWork::candidates() const {
  std::vector<pid_t> pids;
  const auto add_children = [&](pid_t reaper) {
    std::ranges::copy(cli::children_of(reaper, cli::Threads::first), std::back_inserter(pids));
  };
  for (const auto& ancestor : ancestors_) {
    if (may_adopt(ancestor)) add_children(ancestor.pid);
  }
  if (ancestors_.empty() || ancestors_.back().pid != 1) add_children(1);
  return pids;
}

// The cheapest tests come first, because every process of the machine may be a candidate. A daemon matters
// only if it can be stopped.
bool ScriptWork::accepts(pid_t pid) const {
  const bool has_left = ::getsid(pid) != script_.session;
  if (pid == script_.pid || (has_left && (!is_stopping() || ::kill(pid, 0) != 0))) return false;
  if (!has_mark(pid, script_) && (has_left || !has_lost_mark(pid))) return false;
  const auto process = cli::find_process(pid);
  return process && !is_older(*process, script_) && is_under_lock(*process);
}

// These programs reset their own limits through pam_limits(8), and stay in the process group of their caller.
// Another shell of that group may be an ancestor of the script, and has then started them itself.
bool ScriptWork::has_lost_mark(pid_t pid) const {
  const auto process = ::getpgid(pid) == script_.group ? cli::find_process(pid) : std::nullopt;
  if (!process || (process->parent != 1 && ::getsid(process->parent) == script_.session)) return false;
  const auto name = command_name_of(pid);
  return name == "sudo" || name == "su" || name == "runuser";
}

// The other children of a waiter's ancestor may be working.
std::set<pid_t> ScriptWork::find_idle() {
  std::set<pid_t> waiting;
  std::vector<pid_t> open;
  for (const pid_t waiter : waiters_) {
    if (!members().contains(waiter)) continue;
    for (const auto& helper : cli::descendants_of(waiter)) waiting.insert(helper.pid);
    open.push_back(waiter);
  }
  if (open.empty()) return waiting;
  std::multimap<std::uint64_t, pid_t> readers;  // by pipe
  std::map<pid_t, std::uint64_t> outputs;
  for (const auto& [pid, member] : members()) {
    const auto pipes = open_pipes_of(pid);
    for (const auto pipe : pipes.read) readers.emplace(pipe, pid);
    if (pipes.standard_output) outputs[pid] = *pipes.standard_output;
  }
  while (!open.empty()) {
    const pid_t pid = open.back();
    open.pop_back();
    if (!members().contains(pid) || !waiting.insert(pid).second) continue;
    open.push_back(members().at(pid).parent);
    if (!outputs.contains(pid)) continue;
    while (const auto reader = readers.extract(outputs.at(pid))) open.push_back(reader.mapped());
  }
  return waiting;
}

}  // namespace lockctl
