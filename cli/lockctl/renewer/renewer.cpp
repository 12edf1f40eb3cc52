#include "cli/lockctl/renewer/renewer.hpp"

#include <algorithm>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <memory>
#include <optional>
#include <unistd.h>
#include <utility>

#include "cli/lockctl/cluster/client.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/process/abstract_sockets.hpp"
#include "cli/lockctl/process/loss_messages.hpp"
#include "cli/lockctl/renewer/orphaned_work.hpp"
#include "cli/lockctl/renewer/renewer_process.hpp"
#include "cli/lockctl/renewer/script_command.hpp"
#include "cli/lockctl/script/announced_holds.hpp"
#include "core/holder/calls.hpp"
#include "core/holder/lease_renewer.hpp"
#include "net/os/local_listeners.hpp"
#include "net/os/readiness.hpp"

namespace lockctl {
namespace {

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
                 holder::LeaseRenewer& renewer, net::LocalListeners& announcements)
      : driver_(cluster.driver()),
        hold_(hold),
        renewer_(renewer),
        announcements_(announcements),
        listeners_(cluster.io()) {
    listeners_.add(socket, [this, &script](net::LocalSockets::socket connection) {
      const pid_t peer = peer_process_of(connection.native_handle());
      const pid_t orphan = script.find_orphan_above(peer);
      const bool is_trusted = is_trusted_peer(connection.native_handle(), script.pid());
      if (is_trusted || orphan != 0 || is_among(script.process(), lineage_of(peer)))
        follow({std::move(connection), is_trusted, orphan});
    });
  }

 private:
  struct Peer {
    net::LocalSockets::socket socket;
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

  // The driver knows none before its first connection.
  base::ClusterId own_cluster() const { return driver_.cluster() ? driver_.cluster() : hold_.cluster; }

  bool may_be_own_cluster(base::ClusterId cluster) const { return !cluster || cluster == own_cluster(); }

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
      const bool claims_release = report == ReleaseReport::unknown || report == ReleaseReport::released ||
                                  report == ReleaseReport::deferred;
      return claims_release ? check_audit_trail() : renewer_.on_release_withdrawn();
    }
    if (report == ReleaseReport::unknown) return renewer_.on_release_ended();
    if (report == ReleaseReport::deferred) {
      // A script that has released must not re-acquire the lock while its job works.
      announcements_.close();
      return renewer_.on_release_deferred();
    }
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
                    if (holder::is_loss(last) || !holder::reply_as<lock::AuditTrail>(finished.outcome))
                      return renewer_.on_release_withdrawn();
                    renewer_.on_release_ended();
                  }));
  }

  client::Driver& driver_;
  const RenewedHold& hold_;
  holder::LeaseRenewer& renewer_;
  net::LocalListeners& announcements_;
  net::LocalListeners listeners_;
  base::Lifeline lifeline_;
};

void renew_while_watched(const RenewedHold& hold, WatchedScript& script, const Inherited& inherited,
                         RenewerWatchdog& watchdog) {
  const auto ttl = hold.grant.ttl.value_or(kSessionTtl);
  ClusterClient cluster(hold.endpoints, std::max(kSessionTtl, ttl), "keep " + hold.grant.name);
  net::LocalListeners listeners(cluster.io());
  // A connection that is not accepted would stay in the limited backlog until the renewer exits.
  const auto announce = [&](int socket) { listeners.add(socket, [](const net::LocalSockets::socket&) {}); };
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
  ScriptCommand command(cluster.loop(), script, watchdog, inherited.plan, [&] {
    if (script.is_work_orphaned()) orphans.update();
  });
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
  ReleaseService releases(cluster, hold, inherited.releases, script, *renewer, listeners);
  cluster.await([&](const holder::Done& done) { renewer->start(done); });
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
      .errors = ScriptStderr(script.pid(), /*keeps_file=*/true),
      .plan = holder::plan_for(hold.grant, net::now())};
  auto kept = inherited.announcements;
  kept.push_back(inherited.releases);
  return start_renewer_process(
      {.watchdog = {hold.title, inherited.plan, hold.kills, hold.grant.deadline},
       .kept = std::move(kept),
       .on_adopted = [&] { script.set_reaper(::getppid()); },
       .run = [&](RenewerWatchdog& watchdog) { renew_while_watched(hold, script, inherited, watchdog); }},
      script, inherited.errors);
}

}  // namespace lockctl
