#include "cli/lockctl/cluster/inner_acquirers.hpp"

#include <algorithm>
#include <unistd.h>

#include "cli/lockctl/cluster/abstract_sockets.hpp"
#include "cli/lockctl/process/process_names.hpp"
#include "cli/lockctl/process/process_probe.hpp"

namespace lockctl {
namespace {

constexpr const char* kAcquirerSockets = "lockctl-inner";

SocketName record_of(const AnnouncedHold& hold, std::uint64_t name_hash, const cli::Process& acquirer) {
  return {kAcquirerSockets,
          {hold.cluster.value, hold.token.value, name_hash, static_cast<std::uint64_t>(acquirer.pid),
           acquirer.started}};
}

bool is_wrapper(const cli::Process& process) {
  const auto name = command_name_of(process.pid);
  return name == kLockctlName || name == kGuardName;
}

}  // namespace

int record_inner_acquirer(const AnnouncedHold& hold, std::uint64_t name_hash, pid_t acquirer) {
  const auto process = cli::find_process(acquirer);
  return process ? listen_on(record_of(hold, name_hash, *process)) : -1;
}

bool is_inner_acquirer_record(int socket) {
  return has_kind(socket, kAcquirerSockets);
}

std::optional<std::vector<cli::Process>> above_inner_acquirer(const AnnouncedHold& hold,
                                                              std::uint64_t name_hash) {
  const auto ancestors = lineage_of(::getppid());
  for (auto one = ancestors.begin(); one != ancestors.end() && !is_wrapper(*one); ++one) {
    for (const auto hash : {name_hash, kSeveralNames}) {
      if (is_socket_of_owner(record_of(hold, hash, *one), one->pid))
        return std::vector(one + 1, ancestors.end());
    }
  }
  return std::nullopt;
}

}  // namespace lockctl
