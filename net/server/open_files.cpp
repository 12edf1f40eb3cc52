#include "net/server/open_files.hpp"

#include <algorithm>
#include <limits>
#include <sys/resource.h>

namespace net {

namespace {

// The store, the log, certificates while they are read, name lookups, the loop's own.
constexpr std::size_t kOwn = 24;

// Each other server calls and is called, and a new connection may stand beside the one that it replaces.
// There is always room for eight of them, and for all that a cluster can have where files are plenty.
std::size_t of_peers(std::size_t open_files) {
  return std::clamp<std::size_t>(open_files / 64, 3 * 8, 3 * 255);
}

}  // namespace

std::size_t raise_limit_of_open_files() {
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return std::numeric_limits<std::size_t>::max();
  limit.rlim_cur = limit.rlim_max;
  ::setrlimit(RLIMIT_NOFILE, &limit);
  return limit.rlim_cur;
}

std::size_t connections_beside(std::size_t open_files) {
  return std::clamp<std::size_t>(open_files / 16, 8, 1'000);
}

ServerLimits limits_for(std::size_t open_files) {
  ServerLimits limits;
  const auto free = open_files - std::min(open_files, kOwn + of_peers(open_files));
  limits.strangers_max = std::clamp<std::size_t>(free / 4, 2, limits.strangers_max);
  limits.visitors_max = std::clamp<std::size_t>(free / 4, 2, limits.visitors_max);
  const auto taken = std::min(free, limits.strangers_max + limits.visitors_max);
  limits.clients_max = std::clamp<std::size_t>(free - taken, 1, limits.clients_max);
  return limits;
}

}  // namespace net
