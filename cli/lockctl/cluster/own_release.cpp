#include "cli/lockctl/cluster/own_release.hpp"

#include <algorithm>
#include <unistd.h>

#include "cli/lockctl/cluster/abstract_sockets.hpp"
#include "cli/lockctl/process/process_probe.hpp"

namespace lockctl {
namespace {

// The numbers of a socket are the token, the pid and start time of the script, and the pid of `lockctl
// acquire`.
constexpr const char* kReleaseSockets = "lockctl-renews";
constexpr std::size_t kReleaseSocketNumbers = 4;

std::vector<SocketName> renewers_of(lock::Token token) {
  auto names = listening_sockets(kReleaseSockets);
  std::erase_if(names, [&](const SocketName& name) {
    return name.numbers.size() != kReleaseSocketNumbers || name.numbers[0] != token.value;
  });
  return names;
}

cli::Process script_of(const SocketName& renewer) {
  return {.pid = static_cast<pid_t>(renewer.numbers[1]), .started = renewer.numbers[2]};
}

bool is_for_ancestor(const SocketName& renewer) {
  return is_among(script_of(renewer), lineage_of(::getpid()));
}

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

bool is_renewed_for_ancestor(lock::Token token) {
  return std::ranges::any_of(renewers_of(token), is_for_ancestor);
}

OwnRelease::OwnRelease(lock::Token token) {
  for (const auto& name : renewers_of(token)) {
    // The commands of a killed script are no longer its descendants.
    if (!is_for_ancestor(name) && !has_exited(script_of(name))) continue;
    if (const int connection = connect_to(name); connection >= 0) connections_.push_back(connection);
  }
}

OwnRelease::~OwnRelease() {
  for (const int connection : connections_) ::close(connection);
}

}  // namespace lockctl
