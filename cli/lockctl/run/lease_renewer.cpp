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
#include "net/os/timer.hpp"

namespace lockctl {
namespace {

using namespace std::chrono_literals;

// Renews the lease, one request at a time with the lease as its timeout, until the watched process exits.
class LeaseRenewer {
 public:
  explicit LeaseRenewer(const DetachedHold& hold)
      : hold_(hold),
        cluster_(hold.endpoints, session_ttl(hold), "keep " + hold.name),
        watched_(cluster_.io(), hold.watched),
        timer_(cluster_.io()) {
    for (const int socket : hold.announced) {
      auto& listener = listeners_.emplace_back(cluster_.io());
      boost::system::error_code failed;
      listener.assign(Local(), socket, failed);
      if (!failed) accept_and_close(listener);
    }
  }

  void run() {
    watched_.async_wait(boost::asio::posix::stream_descriptor::wait_read,
                        [this](const boost::system::error_code&) { gone_ = true; });
    renew();
    while (!gone_ && !lost_) cluster_.io().run_one();
    watched_.release();
    timer_.cancel();
    if (!lost_) release_entry(cluster_, hold_, hold_.ttl);
    cluster_.close();
  }

 private:
  using Local = boost::asio::local::stream_protocol;

  // See announced_holds.hpp. A connection that is not accepted would stay in the limited backlog until the
  // renewer exits.
  static void accept_and_close(Local::acceptor& listener) {
    listener.async_accept([&listener](const boost::system::error_code& error, const Local::socket&) {
      if (!error) accept_and_close(listener);
    });
  }
  static lock::Millis session_ttl(const DetachedHold& hold) { return std::max(kSessionTtl, hold.ttl); }

  void renew() {
    cluster_.begin(lock::Operation(lock::Renew{hold_.name, hold_.token, hold_.ttl}), hold_.ttl,
                   [this](const client::Finished& finished) { renewed(finished); });
  }

  void renewed(const client::Finished& finished) {
    const auto* reply = base::get_if<lock::Reply>(&finished.outcome);
    // Most refusals are temporary: the session limit may be reached, or a limit may have changed. But if only
    // running commands remain in the hold, this entry has been released.
    const auto* refused = reply ? base::get_if<lock::Refused>(reply) : nullptr;
    lost_ = (reply && base::holds_alternative<lock::NotHeld>(*reply)) ||
            (refused && refused->code == lock::Code::renewal_of_attached);
    if (lost_) return;
    const bool renewed = reply && base::holds_alternative<lock::Renewed>(*reply);
    timer_.start(renewed ? base::Duration(hold_.ttl) / 3 : base::Duration(100ms), [this] {
      if (!gone_) renew();
    });
  }

  DetachedHold hold_;
  ClusterClient cluster_;
  boost::asio::posix::stream_descriptor watched_;
  net::Timer timer_;
  std::deque<Local::acceptor> listeners_;
  bool gone_ = false;
  bool lost_ = false;
};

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

void release_entry(ClusterClient& cluster, const DetachedHold& hold, base::Duration within) {
  const auto part = cluster.ask(lock::Operation(lock::Release{hold.name, hold.token, hold.entry}), within);
  const auto* reply = base::get_if<lock::Reply>(&part.outcome);
  const auto* refused = reply ? base::get_if<lock::Refused>(reply) : nullptr;
  if (refused && refused->kind() == lock::RefusalKind::unsupported && !hold.entered)
    cluster.ask(lock::Operation(lock::Release{hold.name, hold.token}), within);
}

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
  LeaseRenewer(hold).run();
  ::_exit(0);
}

}  // namespace lockctl
