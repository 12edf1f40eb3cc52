#include "cli/lockctl/renewer/renewer.hpp"

#include <algorithm>
#include <boost/asio/local/stream_protocol.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <csignal>
#include <fcntl.h>
#include <map>
#include <memory>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "cli/common/write_all.hpp"
#include "cli/lockctl/cluster/abstract_sockets.hpp"
#include "cli/lockctl/cluster/client.hpp"
#include "cli/lockctl/cluster/inner_acquirers.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/process/descriptors.hpp"
#include "cli/lockctl/process/loss_messages.hpp"
#include "cli/lockctl/process/watchdog.hpp"
#include "cli/lockctl/renewer/orphaned_work.hpp"
#include "cli/lockctl/renewer/script_command.hpp"
#include "core/holder/lease_renewer.hpp"
#include "net/os/readiness.hpp"

namespace lockctl {
namespace {

using LocalSockets = boost::asio::local::stream_protocol;

// Passes each connection to a listening socket to a callback.
class Listeners {
 public:
  using Id = std::uint64_t;
  using OnConnection = std::function<void(LocalSockets::socket, Id)>;
  explicit Listeners(boost::asio::io_context& io) : io_(io) {}

  void add(int socket, const OnConnection& on_connection) {
    auto& listener = listeners_.try_emplace(++last_id_, io_).first->second;
    boost::system::error_code failed;
    listener.assign(LocalSockets(), socket, failed);
    if (!failed) accept(last_id_, on_connection);
  }
  void close(Id id) { listeners_.erase(id); }
  void keep_latest(std::size_t count) {
    while (listeners_.size() > count) listeners_.erase(listeners_.begin());
  }

 private:
  void accept(Id id, const OnConnection& on_connection) {
    if (!listeners_.contains(id)) return;
    listeners_.at(id).async_accept(
        [this, id, on_connection](const boost::system::error_code& error, LocalSockets::socket connection) {
          if (error) return;
          on_connection(std::move(connection), id);
          accept(id, on_connection);
        });
  }

  boost::asio::io_context& io_;
  std::map<Id, LocalSockets::acceptor> listeners_;
  Id last_id_ = 0;
};

// What the renewer inherits. It exists before the token is printed, so that the script's next command finds
// it.
struct Inherited {
  std::vector<int> announcements;
  RenewerSockets sockets;
  ScriptStderr errors;
  holder::KillPlan plan;
};

// Serves the sockets of own_release.hpp.
class ReleaseService {
 public:
  ReleaseService(boost::asio::io_context& io, const RenewerSockets& sockets, pid_t script,
                 holder::LeaseRenewer& renewer)
      : script_(script), renewer_(renewer), own_(io), registered_(io), acquirers_(io) {
    own_.add(sockets.releases, [this](LocalSockets::socket connection, Listeners::Id) {
      if (follow(std::move(connection), [this](int its) { on_release_ended(its); }))
        renewer_.on_release_begun();
    });
    own_.add(sockets.registrations, [this](LocalSockets::socket connection, Listeners::Id) {
      follow(std::move(connection), [this](int its) { serve_registered(receive_descriptor(its)); });
    });
  }

 private:
  // The socket of an entry remains if that is released in another way, such as by HTTP. The record of an
  // acquirer always remains.
  static constexpr std::size_t kRegisteredMax = 256;

  // Calls `on_input` once the peer has written or closed, and then closes. Returns false for an untrusted
  // peer.
  bool follow(LocalSockets::socket accepted, std::function<void(int connection)> on_input) {
    if (!is_trusted_releaser(accepted.native_handle(), script_)) return false;
    const auto socket = std::make_shared<LocalSockets::socket>(std::move(accepted));
    net::await_input(*socket, lifeline_,
                     [socket, on_input = std::move(on_input)](const boost::system::error_code&) {
                       on_input(socket->native_handle());
                     });
    return true;
  }

  void on_release_ended(int connection) {
    const auto report = receive_report(connection);
    if (report == ReleaseReport::withdrawn) return renewer_.on_release_withdrawn();
    if (report != ReleaseReport::released) return renewer_.on_release_ended();
    own_.keep_latest(0);
    renewer_.on_released();
  }

  void serve_registered(int socket) {
    if (socket < 0) return;
    if (is_inner_acquirer_record(socket)) {
      acquirers_.add(socket, [](const LocalSockets::socket&, Listeners::Id) {});
      return acquirers_.keep_latest(kRegisteredMax);
    }
    registered_.add(socket, [this](LocalSockets::socket connection, Listeners::Id id) {
      follow(std::move(connection), [this, id](int its) {
        if (receive_report(its) == ReleaseReport::released) registered_.close(id);
      });
    });
    registered_.keep_latest(kRegisteredMax);
  }

  pid_t script_;
  holder::LeaseRenewer& renewer_;
  Listeners own_, registered_, acquirers_;
  base::Lifeline lifeline_;
};

void renew_while_watched(const RenewedHold& hold, WatchedScript& script, const Inherited& inherited,
                         RenewerWatchdog& watchdog) {
  const auto ttl = hold.grant.ttl.value_or(kSessionTtl);
  ClusterClient cluster(hold.endpoints, std::max(kSessionTtl, ttl), "keep " + hold.grant.name);
  Listeners listeners(cluster.io());
  // A connection that is not accepted would stay in the limited backlog until the renewer exits.
  const auto announce = [&](int socket) {
    listeners.add(socket, [](const LocalSockets::socket&, Listeners::Id) {});
  };
  std::ranges::for_each(inherited.announcements, announce);
  OrphanedWork orphans(cluster, script,
                       {{hold.cluster, hold.grant.granted.token}, hold.owners, hold.names, announce});
  ScriptCommand command(cluster.loop(), script, watchdog, inherited.plan, [&] { orphans.update(); });
  boost::asio::posix::stream_descriptor exit(cluster.io(), script.descriptor());
  const base::Lifeline lifeline;
  net::await_input(exit, lifeline, [&](const boost::system::error_code&) { command.on_exit(); });
  const auto on_notice = [&](const holder::Notice& notice) {
    watchdog.set_warned(notice.kind != holder::Notice::Kind::renewed);
    inherited.errors.print(script, loss_message({hold.title, "script", ttl, {}, !hold.kills}, notice));
  };
  holder::LeaseRenewer renewer(cluster, cluster.loop(), command,
                               {hold.grant, inherited.plan, hold.kills, on_notice,
                                [&](base::Instant deadline) { watchdog.set_deadline(deadline); }});
  ReleaseService releases(cluster.io(), inherited.sockets, script.pid(), renewer);
  cluster.await([&](const holder::Done& done) { renewer.start(done); });
}

void detach(std::vector<int> kept) {
  ::prctl(PR_SET_NAME, kRenewerName);
  // If this process kept a pipe open, its reader would never see end of file.
  const int null = ::open("/dev/null", O_RDWR);
  for (int fd = 0; fd <= STDERR_FILENO; ++fd) ::dup2(null, fd);
  close_all_except(std::move(kept));
  [[maybe_unused]] const int moved = ::chdir("/");
}

// Writes 0 or an errno to `ready` once the script is protected. `orphaned` reaches its end when this process
// has been adopted.
[[noreturn]] void run_renewer(const RenewedHold& hold, WatchedScript& script, const Inherited& inherited,
                              int orphaned, int ready) {
  auto kept = inherited.announcements;
  kept.insert(kept.end(), {inherited.sockets.releases, inherited.sockets.registrations,
                           inherited.errors.descriptor(), script.descriptor(), orphaned, ready});
  detach(std::move(kept));
  char unused = 0;
  [[maybe_unused]] const auto ended = ::read(orphaned, &unused, 1);
  ::close(orphaned);
  script.set_reaper(::getppid());
  auto watchdog = RenewerWatchdog::start({hold.title, inherited.plan, hold.kills, hold.grant.deadline},
                                         script, inherited.errors);
  // The watchdog stays in the script's session, so no signal to one process group reaches both.
  ::setsid();
  if (hold.kills) guard::raise_priority();
  cli::write_all(ready, std::string(1, static_cast<char>(watchdog ? 0 : errno)));
  ::close(ready);
  if (!watchdog) ::_exit(1);
  renew_while_watched(hold, script, inherited, *watchdog);
  watchdog->end();
  ::_exit(0);
}

// The guard of an outer lockctl sends SIGTERM to all its descendants. Its grace period suffices for the
// release.
constexpr int kIgnored[] = {SIGHUP, SIGINT, SIGTERM, SIGPIPE};

// The signals are ignored before the fork, because the script may exit at once and the renewer then gets
// SIGTERM.
pid_t fork_ignoring_signals() {
  using Handler = void (*)(int);
  std::vector<std::pair<int, Handler>> before;
  for (const int ignored : kIgnored) before.emplace_back(ignored, ::signal(ignored, SIG_IGN));
  const pid_t child = ::fork();
  if (child == 0) return 0;
  for (const auto& [number, handler] : before) ::signal(number, handler);
  return child;
}

}  // namespace

bool start_lease_renewer(const RenewedHold& hold, WatchedScript& script) {
  const auto token = hold.grant.granted.token;
  const Inherited inherited{.announcements = announce_hold(hold.owners, {hold.cluster, token}),
                            .sockets = listen_for_releases(script.pid(), hold.owners, hold.entry()),
                            .errors = ScriptStderr(script),
                            .plan = holder::plan_for(hold.grant, net::now())};
  int orphaned[2], ready[2];
  if (::pipe2(orphaned, O_CLOEXEC) != 0 || ::pipe2(ready, O_CLOEXEC) != 0) return false;
  const pid_t child = fork_ignoring_signals();
  if (child < 0) return false;
  // The second fork orphans the lease renewer, so that no process has to wait for it.
  if (child == 0 && ::fork() == 0) run_renewer(hold, script, inherited, orphaned[0], ready[1]);
  if (child == 0) ::_exit(0);
  ::waitpid(child, nullptr, 0);
  for (const int end : {orphaned[0], orphaned[1], ready[1]}) ::close(end);
  char error = EAGAIN;
  while (::read(ready[0], &error, 1) < 0 && errno == EINTR) continue;
  ::close(ready[0]);
  errno = static_cast<unsigned char>(error);
  return error == 0;
}

}  // namespace lockctl
