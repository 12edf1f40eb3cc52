#include "net/os/memory.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <limits>
#include <string>
#include <sys/resource.h>
#include <unistd.h>

namespace net {

namespace {

// A file that is missing or says `max` sets no limit.
std::size_t limit_in(const std::filesystem::path& file) {
  std::size_t bytes = 0;
  return std::ifstream(file) >> bytes ? bytes : std::numeric_limits<std::size_t>::max();
}

std::size_t control_group_memory() {
  const std::filesystem::path root = "/sys/fs/cgroup";
  auto least = std::min(limit_in(root / "memory.max"), limit_in(root / "memory/memory.limit_in_bytes"));
  std::ifstream groups("/proc/self/cgroup");
  for (std::string line; std::getline(groups, line);) {
    if (!line.starts_with("0::/")) continue;
    auto group = root;
    for (const auto& part : std::filesystem::path(line.substr(4)))
      least = std::min(least, limit_in((group /= part) / "memory.max"));
  }
  return least;
}

}  // namespace

std::size_t usable_memory() {
  auto least =
      static_cast<std::size_t>(::sysconf(_SC_PHYS_PAGES)) * static_cast<std::size_t>(::sysconf(_SC_PAGESIZE));
  for (const auto resource : {RLIMIT_AS, RLIMIT_DATA}) {
    if (rlimit limit{}; ::getrlimit(resource, &limit) == 0)
      least = std::min<std::size_t>(least, limit.rlim_cur);
  }
  return std::min(least, control_group_memory());
}

std::string out_of_memory_message() {
  return "out of memory: this process can use at most " + std::to_string(usable_memory() >> 20) +
         " MiB; use a smaller input, or more memory";
}

}  // namespace net
