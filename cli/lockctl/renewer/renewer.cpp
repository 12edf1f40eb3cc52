#include "cli/lockctl/renewer/renewer.hpp"

#include <algorithm>
#include <boost/asio/local/stream_protocol.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <csignal>
#include <fcntl.h>
#include <list>
#include <memory>
#include <optional>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>
#include <utility>

#include "cli/common/write_all.hpp"
#include "cli/lockctl/cluster/client.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/process/descriptors.hpp"
#include "cli/lockctl/process/loss_messages.hpp"
#include "cli/lockctl/process/watchdog.hpp"
#include "cli/lockctl/renewer/orphaned_work.hpp"
#include "cli/lockctl/renewer/script_command.hpp"
#include "cli/lockctl/script/abstract_sockets.hpp"
#include "cli/lockctl/script/announced_holds.hpp"
#include "core/holder/calls.hpp"
#include "core/holder/lease_renewer.hpp"
#include "net/os/readiness.hpp"

namespace lockctl {
namespace {

using LocalSockets = boost::asio::local::stream_protocol;

// Passes each connection to a listening socket to a callback.
class Listeners {
 public:
  using OnConnection = std::function<void(LocalSockets::socket)>;
  explicit Listeners(boost::asio::io_context& io) : io_(io) {}

  void add(int socket, const OnConnection& on_connection) {
    auto& listener = listeners_.emplace_back(io_);
    boost::system::error_code failed;
    listener.assign(LocalSockets(), socket, failed);
    if (!failed) accept(listener, on_connection);
  }
  void close() {
    boost::system::error_code ignored;
    for (auto& listener : listeners_) listener.close(ignored);
  }

 private:
  static void accept(LocalSockets::acceptor& listener, const OnConnection& on_connection) {
    listener.async_accept(
        [&listener, on_connection](const boost::system::error_code& error, LocalSockets::socket connection) {
          if (error) return;
          on_connection(std::move(connection));
          accept(listener, on_connection);
        });
  }

  boost::asio::io_context& io_;
  std::list<LocalSockets::acceptor> listeners_;
};

// What the renewer inherits. It exists before the token is printed, so that the script's next command finds
// it.
struct Inherited {
  std::vector<int> announcements;
  int releases;  // a socket of own_release.hpp
  ScriptStderr errors;
  holder::KillPlan plan;
};

// Tells the lease renewer about the releases of its script.
class ReleaseService {
 public:
  ReleaseService(ClusterClient& cluster, const RenewedHold& hold, int socket, const WatchedScript& script,
                 holder::LeaseRenewer& renewer)
      : driver_(cluster.driver()), hold_(hold), renewer_(renewer), listeners_(cluster.io()) {
    listeners_.add(socket, [this, &script](LocalSockets::socket connection) {
      const pid_t peer = peer_process_of(connection.native_handle());
      const pid_t orphan = script.find_orphan_above(peer);
      const bool is_trusted = is_trusted_peer(connection.native_handle(), script.pid());
      if (is_trusted || orphan != 0 || is_among(script.process(), lineage_of(peer)))
        follow({std::move(connection), is_trusted, orphan});
    });
  }

 private:
  struct Peer {
    LocalSockets::socket socket;
    bool is_trusted;  // It is false for a command that the script runs as another user.
    pid_t orphan;
  };
  // It is closed once the outcome of its release has been handled.
  using Connection = std::shared_ptr<Peer>;

  void follow(Peer accepted) {
    await_message(std::make_shared<Peer>(std::move(accepted)), {});
    renewer_.on_release_begun();
  }

  void await_message(const Connection& connection, ReleaseMessage previous) {
    net::await_input(
        connection->socket, lifeline_, [this, connection, previous](const boost::system::error_code&) {
          if (previous.report == ReleaseReport::unrelated) return renewer_.on_release_withdrawn();
          auto message = receive_message(connection->socket.native_handle());
          if (!message.cluster) message.cluster = previous.cluster;
          if (message.report == ReleaseReport::chosen) renewer_.on_release_of_entry();
          if (message.report == ReleaseReport::chosen || message.report == ReleaseReport::unrelated)
            return await_message(connection, message);
          check_cluster(connection, message);
        });
  }

  // Servers of 0.1.0 report no id.
  base::ClusterId own_cluster() const { return driver_.cluster() ? driver_.cluster() : hold_.cluster; }

  bool may_be_own_cluster(base::ClusterId cluster) const {
    return !cluster || !own_cluster() || cluster == own_cluster();
  }

  // Another cluster may have replaced the hold's since the last renewal. Any request shows whether it has.
  void check_cluster(const Connection& connection, ReleaseMessage message) {
    if (message.report == ReleaseReport::withdrawn || may_be_own_cluster(message.cluster))
      return on_outcome(connection, message.report);
    driver_.begin(lock::Query(lock::GetStatus{hold_.grant.name}), hold_.grant.ttl,
                  lifeline_.guard([this, connection, message](const client::Finished&) {
                    on_outcome(connection, may_be_own_cluster(message.cluster) ? message.report
                                                                               : ReleaseReport::withdrawn);
                  }));
  }

  void on_outcome(const Connection& connection, ReleaseReport report) {
    if (report == ReleaseReport::needs_orphan)
      send_orphan(connection->socket.native_handle(), connection->orphan);
    if (!connection->is_trusted) {
      const bool claims_release = report == ReleaseReport::unknown || report == ReleaseReport::released;
      return claims_release ? check_audit_trail() : renewer_.on_release_withdrawn();
    }
    // Without an id, only a renewal shows whether the release was in this cluster.
    if (report == ReleaseReport::unknown || (report == ReleaseReport::released && !own_cluster()))
      return renewer_.on_release_ended();
    if (report == ReleaseReport::needs_origin) send_origin(connection->socket.native_handle(), hold_.origin);
    if (report != ReleaseReport::released) return renewer_.on_release_withdrawn();
    listeners_.close();
    renewer_.on_released();
  }

  // Another user must not be able to hide a break or an expiry, or to end the renewals of an entry that
  // exists. The audit trail rules out the former, and the next renewal the latter.
  void check_audit_trail() {
    driver_.begin(lock::Query(lock::GetAudit{hold_.grant.name}), hold_.grant.ttl,
                  lifeline_.guard([this](const client::Finished& finished) {
                    const auto* last = holder::last_event_of(hold_.grant.granted.token, finished.outcome);
                    const bool is_lost =
                        last != nullptr &&
                        (last->what == "broken" || last->what == "expired" || last->what == "over-max");
                    if (is_lost || !holder::reply_as<lock::AuditTrail>(finished.outcome))
                      return renewer_.on_release_withdrawn();
                    renewer_.on_release_ended();
                  }));
  }

  client::Driver& driver_;
  const RenewedHold& hold_;
  holder::LeaseRenewer& renewer_;
  Listeners listeners_;
  base::Lifeline lifeline_;
};

void renew_while_watched(const RenewedHold& hold, WatchedScript& script, const Inherited& inherited,
                         RenewerWatchdog& watchdog) {
  const auto ttl = hold.grant.ttl.value_or(kSessionTtl);
  ClusterClient cluster(hold.endpoints, std::max(kSessionTtl, ttl), "keep " + hold.grant.name);
  Listeners listeners(cluster.io());
  // A connection that is not accepted would stay in the limited backlog until the renewer exits.
  const auto announce = [&](int socket) { listeners.add(socket, [](const LocalSockets::socket&) {}); };
  std::ranges::for_each(inherited.announcements, announce);
  std::optional<holder::LeaseRenewer> renewer;
  const auto on_kept = [&, is_reported = false](const std::string& processes) mutable {
    renewer->set_kept_for(processes);
    if (std::exchange(is_reported, true)) return;
    inherited.errors.print(
        script,
        "still holding " + hold.title + ": the script has ended, but has left these processes: " + processes,
        /*is_error=*/false);
  };
  OrphanedWork orphans(
      cluster, script,
      {{hold.cluster, hold.grant.granted.token}, hold.owners, hold.names, announce, on_kept});
  ScriptCommand command(cluster.loop(), script, watchdog, inherited.plan, [&] { orphans.update(); });
  boost::asio::posix::stream_descriptor exit(cluster.io(), script.descriptor());
  const base::Lifeline lifeline;
  net::await_input(exit, lifeline, [&](const boost::system::error_code&) { command.on_exit(); });
  const auto on_notice = [&](const holder::Notice& notice) {
    watchdog.set_warned(notice.kind != holder::Notice::Kind::renewed);
    inherited.errors.print(script, loss_message({hold.title, "script", ttl, {}, !hold.kills}, notice));
  };
  renewer.emplace(
      cluster, cluster.loop(), command,
      holder::LeaseRenewer::Config{hold.grant, inherited.plan, hold.kills, on_notice,
                                   [&](base::Instant deadline) { watchdog.set_deadline(deadline); }});
  ReleaseService releases(cluster, hold, inherited.releases, script, *renewer);
  cluster.await([&](const holder::Done& done) { renewer->start(done); });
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
  kept.insert(kept.end(),
              {inherited.releases, inherited.errors.descriptor(), script.descriptor(), orphaned, ready});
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
  const AnnouncedHold announced{hold.cluster, hold.grant.granted.token};
  auto announcements = announce_hold(hold.owners, announced);
  if (const int socket = announce_endpoints(announced, hold.endpoints); socket >= 0)
    announcements.push_back(socket);
  const Inherited inherited{
      .announcements = std::move(announcements),
      .releases = listen_for_releases(script.pid(), hold.owners, announced.token, hold.grant.entry),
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
