#include "cli/lockctl/script/recent_processes.hpp"

#include <fstream>
#include <string>
#include <string_view>

#include "core/base/parse_integer.hpp"

namespace lockctl {
namespace {

// Pids wrap around after about 32,000 at the earliest, unless pid_max was lowered.
constexpr pid_t kRecentPidsMax = 1024;
constexpr int kRoundsMax = 4;

// Returns 0 if the kernel does not offer the file.
pid_t read_kernel_number(const std::string& name) {
  std::string text;
  std::getline(std::ifstream("/proc/sys/kernel/" + name), text);
  return base::parse_integer<pid_t>(text).value_or(0);
}

}  // namespace

std::uint64_t count_forks() {
  constexpr std::string_view kLabel = "processes ";
  std::ifstream counters("/proc/stat");
  for (std::string line; std::getline(counters, line);) {
    if (line.starts_with(kLabel))
      return base::parse_integer<std::uint64_t>(line.substr(kLabel.size())).value_or(0);
  }
  return 0;
}

// A process that forks and exits before its test leaves a child with a later pid, so the tests continue until
// no pid is new.
bool may_have_started_since(pid_t first, std::uint64_t forks, const std::function<bool(pid_t)>& matches) {
  if (forks == 0 || read_kernel_number("pid_max") < 16 * kRecentPidsMax) return true;
  pid_t tested = first;
  for (int round = 0; round < kRoundsMax; ++round) {
    const pid_t last = read_kernel_number("ns_last_pid");
    if (last < tested || last - first > kRecentPidsMax) return true;
    if (last == tested) return count_forks() - forks > std::uint64_t{kRecentPidsMax};
    while (tested < last) {
      if (matches(++tested)) return true;
    }
  }
  return true;
}

}  // namespace lockctl
