#include "cli/lockctl/cluster/own_release.hpp"

#include <algorithm>
#include <unistd.h>

#include "cli/lockctl/cluster/abstract_sockets.hpp"
#include "cli/lockctl/cluster/process_probe.hpp"

namespace lockctl {
namespace {

// The numbers of a socket are the token, the pid and start time of the script, and the pid of `lockctl
// acquire`.
constexpr const char* kReleaseSockets = "lockctl-renews";
constexpr std::size_t kReleaseSocketNumbers = 4;

}  // namespace

int listen_for_releases(pid_t watched, lock::Token token) {
  const auto own = lineage_of(::getpid()), its = lineage_of(watched);
  if (its.empty()) return -1;
  const auto common = std::ranges::find_first_of(own, its, is_same_process);
  const bool is_related = common != own.end() && (common->pid != 1 || common->pid == its.front().parent);
  const auto& script = is_related ? *common : its.front();
  return listen_on({kReleaseSockets,
                    {token.value, static_cast<std::uint64_t>(script.pid), script.started,
                     static_cast<std::uint64_t>(::getpid())}});
}

bool is_trusted_releaser(int connection, pid_t watched) {
  return is_peer_owner_of(connection, ::getpid()) || is_peer_owner_of(connection, watched);
}

OwnRelease::OwnRelease(lock::Token token) {
  for (const auto& name : listening_sockets(kReleaseSockets)) {
    if (name.numbers.size() != kReleaseSocketNumbers || name.numbers[0] != token.value) continue;
    const cli::Process script{.pid = static_cast<pid_t>(name.numbers[1]), .started = name.numbers[2]};
    const auto is_script = [&](const cli::Process& process) { return is_same_process(process, script); };
    // The commands of a killed script are no longer its descendants.
    if (std::ranges::none_of(lineage_of(::getpid()), is_script) && !has_exited(script)) continue;
    if (const int connection = connect_to(name); connection >= 0) connections_.push_back(connection);
  }
}

OwnRelease::~OwnRelease() {
  for (const int connection : connections_) ::close(connection);
}

}  // namespace lockctl
