#include "net/server/open_files.hpp"

#include <algorithm>
#include <limits>
#include <sys/resource.h>

namespace net {

namespace {

// These are for the store, the log, certificates being read, name lookups and the event loop.
constexpr std::size_t kReservedFiles = 24;

// Each peer has an incoming and an outgoing connection, and a third while one is replaced. The reserve covers
// at least 8 peers, and the largest cluster if files are plentiful.
std::size_t peer_files(std::size_t open_files) {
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

std::size_t service_connections_max(std::size_t open_files) {
  return std::clamp<std::size_t>(open_files / 16, 8, 1'000);
}

ServerLimits limits_for(std::size_t open_files) {
  ServerLimits limits;
  const auto free = open_files - std::min(open_files, kReservedFiles + peer_files(open_files));
  limits.strangers_max = std::clamp<std::size_t>(free / 4, 2, limits.strangers_max);
  limits.visitors_max = std::clamp<std::size_t>(free / 4, 2, limits.visitors_max);
  const auto taken = std::min(free, limits.strangers_max + limits.visitors_max);
  limits.clients_max = std::clamp<std::size_t>(free - taken, 1, limits.clients_max);
  return limits;
}

}  // namespace net
