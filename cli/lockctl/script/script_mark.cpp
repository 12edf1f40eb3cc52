#include "cli/lockctl/script/script_mark.hpp"

#include <algorithm>
#include <cstdint>
#include <fstream>
#include <iterator>
#include <string>
#include <sys/resource.h>
#include <unistd.h>

#include "cli/lockctl/process/process_probe.hpp"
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
  rlimit limit{};
  if (has_mark(pid, script) || ::prlimit(pid, RLIMIT_LOCKS, nullptr, &limit) != 0) return;
  limit.rlim_cur = kMarkedLimit | (marks_in(limit.rlim_cur) << kMarkBits | mark_for(script)) % kMarkedLimit;
  ::prlimit(pid, RLIMIT_LOCKS, &limit, nullptr);
}

bool has_mark(pid_t pid, const cli::Process& script) {
  for (auto marks = marks_in(limit_of(pid)); marks != 0; marks >>= kMarkBits) {
    if ((marks & kMarkMask) == mark_for(script)) return true;
  }
  return false;
}

std::vector<pid_t> possible_orphans(const std::vector<cli::Process>& ancestors) {
  std::vector<pid_t> pids;
  for (const auto& ancestor : ancestors)
    std::ranges::copy(cli::children_of(ancestor.pid, cli::Threads::first), std::back_inserter(pids));
  return pids;
}

// These programs reset their own limits through pam_limits(8), and stay in the process group of their caller.
// Another shell of that group may be an ancestor of the script, and has then started them itself.
bool is_orphan_of(const cli::Process& process, const cli::Process& script) {
  if (process.pid == script.pid) return false;
  if (has_mark(process.pid, script)) return true;
  if (process.group != script.group || (process.parent != 1 && ::getsid(process.parent) == script.session))
    return false;
  const auto name = command_name_of(process.pid);
  return name == "sudo" || name == "su" || name == "runuser";
}

}  // namespace lockctl
