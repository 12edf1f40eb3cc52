#include "cli/lockctl/script/script_mark.hpp"

#include <cstdint>
#include <fstream>
#include <string>
#include <sys/resource.h>

namespace lockctl {
namespace {

// A marked limit has this bit, which keeps it as good as unlimited, and two marks below it.
constexpr std::uint64_t kMarkedLimit = std::uint64_t{1} << 62;
constexpr int kMarkBits = 31;
constexpr std::uint64_t kMarkMask = (std::uint64_t{1} << kMarkBits) - 1;

// A pid has at most 22 bits. The start time tells most processes with the same pid apart.
std::uint64_t mark_for(const cli::Process& script) {
  return (script.started << 22 | static_cast<std::uint64_t>(script.pid)) & kMarkMask;
}

bool is_marked(std::uint64_t limit) {
  return limit >> 2 * kMarkBits == 1;
}

bool includes_mark(std::uint64_t limit, std::uint64_t mark) {
  return is_marked(limit) && ((limit & kMarkMask) == mark || (limit >> kMarkBits & kMarkMask) == mark);
}

// A marked slack, in nanoseconds, is above the kernel's default and below twice that.
constexpr std::uint64_t kDefaultSlack = 50'000;

// Every process may inherit the slack of process 1, so no other script gets the same one.
std::uint64_t slack_for(const cli::Process& script) {
  if (script.pid == 1) return kDefaultSlack + 1;
  return kDefaultSlack + 2 + static_cast<std::uint64_t>(script.pid) % (kDefaultSlack - 2);
}

// Only a process with CAP_SYS_NICE can read or write this file of another one.
std::string slack_file_of(pid_t pid) {
  return "/proc/" + std::to_string(pid) + "/timerslack_ns";
}

std::uint64_t slack_of(pid_t pid) {
  std::uint64_t slack = 0;
  std::ifstream(slack_file_of(pid)) >> slack;
  return slack;
}

// A slack that the user has chosen stays. The descendants of a real-time process, such as the guard, have
// none.
void mark_slack(pid_t pid, const cli::Process& script) {
  const auto slack = slack_of(pid);
  if (slack == 0 || (slack >= kDefaultSlack && slack < 2 * kDefaultSlack))
    std::ofstream(slack_file_of(pid)) << slack_for(script);
}

// Unlike prlimit(2), the file shows the limits of another user's process too.
std::uint64_t limit_of(pid_t pid) {
  std::ifstream limits("/proc/" + std::to_string(pid) + "/limits");
  std::string word;
  while (limits >> word && word != "locks") continue;
  std::uint64_t limit = 0;
  limits >> limit;
  return limit;
}

}  // namespace

void add_mark(pid_t pid, const cli::Process& script) {
  mark_slack(pid, script);
  rlimit limit{};
  const auto mark = mark_for(script);
  if (::prlimit(pid, RLIMIT_LOCKS, nullptr, &limit) != 0 || includes_mark(limit.rlim_cur, mark)) return;
  const std::uint64_t previous = is_marked(limit.rlim_cur) ? limit.rlim_cur & kMarkMask : 0;
  limit.rlim_cur = kMarkedLimit | previous << kMarkBits | mark;
  ::prlimit(pid, RLIMIT_LOCKS, &limit, nullptr);
}

// The limit has more bits, so the slack counts only if the limit has been reset. pam_limits(8) resets it to
// that of process 1, which may be marked.
bool has_mark(pid_t pid, const cli::Process& script) {
  const auto limit = limit_of(pid);
  if (includes_mark(limit, mark_for(script))) return true;
  return (!is_marked(limit) || limit == limit_of(1)) && slack_of(pid) == slack_for(script);
}

}  // namespace lockctl
