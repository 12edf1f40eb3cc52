#include "cli/lockctl/renewer/deferred_release.hpp"

#include <algorithm>
#include <cerrno>
#include <fcntl.h>
#include <sys/socket.h>
#include <unistd.h>

#include "cli/lockctl/cluster/client.hpp"
#include "cli/lockctl/process/background.hpp"
#include "cli/lockctl/renewer/renewer_process.hpp"
#include "core/holder/calls.hpp"
#include "core/holder/release.hpp"
#include "net/os/clock.hpp"

namespace lockctl {
namespace {

constexpr std::chrono::milliseconds kWorkScanPeriod{100};
constexpr base::Duration kWaiterSearchPeriod = std::chrono::seconds(1);
// No caller learns of a failure, and the hold may have no expiry, so the release outlasts an outage.
constexpr base::Duration kDeferredReleaseTimeout = std::chrono::hours(24);

// Returns the local processes that wait for a name of the hold.
std::vector<pid_t> find_local_waiters(ClusterClient& cluster, const holder::NamedEntry& entry) {
  std::vector<pid_t> pids;
  std::vector names{entry.name};
  for (std::size_t i = 0; i < names.size(); ++i) {
    const lock::Query query = lock::GetStatus{.name = names[i], .lists_many_waiters = true};
    const auto outcome = cluster.ask(query, holder::kCleanupTimeout).outcome;
    const auto* view = holder::reply_as<lock::NameView>(outcome);
    if (view == nullptr) continue;
    for (const auto& waiter : view->line) pids.push_back(net::local_pid_in(waiter.who).value_or(0));
    const auto its = std::ranges::find(view->holders, entry.token, &lock::Holder::token);
    if (i == 0 && its != view->holders.end()) std::ranges::copy(its->with, std::back_inserter(names));
  }
  return pids;
}

void await_work(StartedWork& work, ClusterClient& cluster, const holder::NamedEntry& entry, int socket) {
  auto next_search = net::now() + kWorkScanPeriod;
  for (auto left = work.processes(); !left.empty(); left = work.processes()) {
    await_exit(left.front(), kWorkScanPeriod);
    // A connection that is not accepted would stay in the limited backlog.
    while (::close(::accept(socket, nullptr, nullptr)) == 0) continue;
    if (net::now() >= next_search) {
      work.set_waiters(find_local_waiters(cluster, entry));
      next_search = net::now() + kWaiterSearchPeriod;
    }
    work.scan();
  }
}

}  // namespace

// The socket exists before the caller continues, so that its next release finds it.
bool release_after_work(LocalShell& shell, const holder::NamedEntry& entry,
                        const std::vector<std::string>& endpoints) {
  const int socket = listen_on(LocalShell::pending_release_of(entry));
  if (const pid_t child = fork_renewer({socket}); child != 0) {
    const int error = errno;
    ::close(socket);
    errno = error;
    return child > 0;
  }
  ::fcntl(socket, F_SETFL, O_NONBLOCK);
  ClusterClient cluster(endpoints, kSessionTtl, "release", {.is_nested = false});
  await_work(shell.work().value(), cluster, entry, socket);
  shell.use(cluster.for_shell(kDeferredReleaseTimeout));
  // The request names its entry, so it can be repeated if its session has ended during an outage.
  for (const auto until = net::now() + kDeferredReleaseTimeout; net::now() < until;) {
    const auto outcome = holder::end_entry(shell, entry).run();
    if (holder::has_reply(outcome) && !holder::reply_as<lock::SessionExpired>(outcome)) break;
  }
  cluster.dismiss();
  ::_exit(0);
}

}  // namespace lockctl
