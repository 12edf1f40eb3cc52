#include "cli/lockctl/run/lease_renewer.hpp"

#include <algorithm>
#include <boost/asio/local/stream_protocol.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <csignal>
#include <cstdlib>
#include <deque>
#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "cli/lockctl/cluster/client.hpp"

namespace lockctl {
namespace {

using LocalSockets = boost::asio::local::stream_protocol;

// See announced_holds.hpp. A connection that is not accepted would stay in the limited backlog until the
// renewer exits.
void accept_and_close(LocalSockets::acceptor& listener) {
  listener.async_accept([&listener](const boost::system::error_code& error, const LocalSockets::socket&) {
    if (!error) accept_and_close(listener);
  });
}

void renew_while_watched(const DetachedHold& hold) {
  ClusterClient cluster(hold.endpoints, std::max(kSessionTtl, hold.ttl), "keep " + hold.name);
  std::deque<LocalSockets::acceptor> listeners;
  for (const int socket : hold.announced) {
    auto& listener = listeners.emplace_back(cluster.io());
    boost::system::error_code failed;
    listener.assign(LocalSockets(), socket, failed);
    if (!failed) accept_and_close(listener);
  }
  holder::LeaseRenewer renewer(cluster, cluster.loop(), hold);
  boost::asio::posix::stream_descriptor watched(cluster.io(), hold.watched);
  watched.async_wait(boost::asio::posix::stream_descriptor::wait_read,
                     [&](const boost::system::error_code&) { renewer.on_process_exit(); });
  cluster.await([&](const holder::Done& done) { renewer.start(done); });
}

// The guard of an outer lockctl sends SIGTERM to all its descendants. Its grace period suffices for the
// release.
constexpr int kIgnored[] = {SIGHUP, SIGINT, SIGTERM, SIGPIPE};

// Only the descriptors of the hold stay open.
void detach(const DetachedHold& hold) {
  ::setsid();
  ::prctl(PR_SET_NAME, "lock-keeper");
  const int null = ::open("/dev/null", O_RDWR);
  for (int fd = 0; fd < 3; ++fd) ::dup2(null, fd);
  // If this process kept a pipe open, its reader would never see end of file.
  auto descriptors = hold.announced;
  descriptors.push_back(hold.watched);
  std::ranges::sort(descriptors);
  unsigned from = 3;
  for (const int kept : descriptors) {
    if (kept < 3) continue;
    const auto fd = static_cast<unsigned>(kept);
    if (fd > from) ::close_range(from, fd - 1, 0);
    from = fd + 1;
  }
  ::close_range(from, ~0u, 0);
  [[maybe_unused]] const int moved = ::chdir("/");
}

}  // namespace

bool start_lease_renewer(const DetachedHold& hold) {
  // The signals are ignored before the fork, because the script may exit at once and the renewer then gets
  // SIGTERM.
  using Handler = void (*)(int);
  std::vector<std::pair<int, Handler>> before;
  for (const int ignored : kIgnored) before.emplace_back(ignored, ::signal(ignored, SIG_IGN));
  const pid_t child = ::fork();
  if (child != 0) {
    for (const auto& [number, handler] : before) ::signal(number, handler);
  }
  if (child < 0) return false;
  if (child > 0) {
    int status = 0;
    ::waitpid(child, &status, 0);
    return WIFEXITED(status) && WEXITSTATUS(status) == 0;
  }
  // The second fork orphans the lease renewer, so that no process has to wait for it.
  const pid_t renewer = ::fork();
  if (renewer != 0) ::_exit(renewer > 0 ? 0 : 1);
  detach(hold);
  renew_while_watched(hold);
  ::_exit(0);
}

}  // namespace lockctl
