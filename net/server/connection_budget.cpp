#include "net/server/connection_budget.hpp"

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

// An idle Redis connection needs 21 KiB, or 54 KiB with TLS. A port may use about a quarter of the memory.
constexpr std::size_t kConnectionBytes = 48u << 10;

}  // namespace

std::size_t raise_limit_of_open_files() {
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return std::numeric_limits<std::size_t>::max();
  limit.rlim_cur = limit.rlim_max;
  ::setrlimit(RLIMIT_NOFILE, &limit);
  return limit.rlim_cur;
}

ConnectionBudget budget_for(Resources resources, bool has_services, std::optional<std::size_t> port_max) {
  const auto files = resources.open_files;
  // HTTP and Redis each have this many pending connections, and as many that the native port leaves to them.
  const auto reserve = has_services ? std::clamp<std::size_t>(files / 16, 8, 1'000) : 0;
  const auto free = files - std::min(files, kReservedFiles + peer_files(files) + 4 * reserve);
  ServerLimits limits;
  const auto default_max = limits.clients_max;
  limits.strangers_max = std::clamp<std::size_t>(free / 4, 2, limits.strangers_max);
  limits.visitors_max = std::clamp<std::size_t>(free / 4, 2, limits.visitors_max);
  const auto native =
      std::max<std::size_t>(free - std::min(free, limits.strangers_max + limits.visitors_max), 1);
  limits.all_ports_max = native + 2 * reserve;
  limits.clients_max = std::min(native, port_max.value_or(default_max));
  const auto fitting =
      std::min({limits.all_ports_max / 8 * 3, resources.memory_bytes / 4 / kConnectionBytes, default_max});
  const auto service = std::min(std::max(native, reserve), port_max.value_or(std::max(fitting, reserve)));
  return {resources, limits, {has_services ? service : 0, reserve}};
}

}  // namespace net
