#include "cli/lockctl/renewer/renewer.hpp"

#include <algorithm>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <memory>
#include <optional>
#include <unistd.h>
#include <utility>

#include "cli/lockctl/cluster/client.hpp"
#include "cli/lockctl/held_work/process_probe.hpp"
#include "cli/lockctl/process/loss_messages.hpp"
#include "cli/lockctl/renewer/orphaned_work.hpp"
#include "cli/lockctl/renewer/renewer_process.hpp"
#include "cli/lockctl/renewer/script_command.hpp"
#include "cli/lockctl/script/hold_notes.hpp"
#include "core/holder/lease_renewer.hpp"
#include "net/os/local_listeners.hpp"
#include "net/os/readiness.hpp"

namespace lockctl {
namespace {

// What the renewer inherits. It exists before the token is printed, so that the script's next command finds
// it.
struct Inherited {
  std::vector<int> announcements;
  int dismissals;  // the RenewerSocket
  ScriptStderr errors;
  holder::KillPlan plan;
};

// Any user may connect, and could otherwise take the protection from the script.
bool may_dismiss(int connection, const cli::Process& script) {
  return is_peer_owner_of(connection, ::getpid()) || is_peer_owner_of(connection, script.pid) ||
         is_among(script, lineage_of(peer_process_of(connection)));
}

void renew_while_watched(const RenewedHold& hold, ScriptWork& script, const Inherited& inherited,
                         RenewerWatchdog& watchdog) {
  const auto ttl = hold.grant.ttl.value_or(kSessionTtl);
  ClusterClient cluster(hold.endpoints, std::max(kSessionTtl, ttl), "keep " + hold.grant.name,
                        {.is_nested = false});
  std::optional<holder::LeaseRenewer> renewer;
  const auto on_kept = [&, is_reported = false](const std::string& processes) mutable {
    renewer->set_kept_for(processes);
    if (hold.pending_release || std::exchange(is_reported, true)) return;
    inherited.errors.print(
        script,
        "still holding " + hold.title + ": the script has ended, but has left these processes: " + processes,
        /*is_error=*/false);
  };
  OrphanedWork orphans(cluster, script, hold.grant.granted.token, hold.names, on_kept);
  ScriptCommand command(cluster.loop(), script, watchdog, inherited.plan, [&] { orphans.update(); });
  boost::asio::posix::stream_descriptor exit(cluster.io());
  const base::Lifeline lifeline;
  if (const auto descriptors = script.descriptors(); !descriptors.empty()) {
    exit.assign(descriptors.front());
    net::await_input(exit, lifeline, [&](const boost::system::error_code&) { command.on_exit(); });
  }
  bool is_at_risk = false;
  const auto on_notice = [&](const holder::Notice& notice) {
    is_at_risk = notice.kind != holder::Notice::Kind::renewed;
    watchdog.set_warned(is_at_risk);
    inherited.errors.print(
        script,
        loss_message({hold.title, hold.pending_release ? "remaining work" : "script", ttl, {}, !hold.kills},
                     notice));
  };
  renewer.emplace(
      cluster, cluster.loop(), command,
      holder::LeaseRenewer::Config{
          hold.grant, inherited.plan, hold.kills, on_notice,
          [&](base::Instant deadline) { watchdog.set_deadline(deadline); },
          hold.pending_release ? std::optional(lock::EndedEntry{hold.origin, lock::EntryEnd::released})
                               : std::nullopt});

  net::LocalListeners listeners(cluster.io());
  // A connection that is not accepted would stay in the limited backlog until the renewer exits.
  for (const int socket : inherited.announcements) listeners.add(socket, [](const auto&) {});
  listeners.add(inherited.dismissals, [&](net::LocalSockets::socket accepted) {
    if (!may_dismiss(accepted.native_handle(), script.script())) return;
    const auto connection = std::make_shared<net::LocalSockets::socket>(std::move(accepted));
    net::await_input(*connection, lifeline, [&, connection](const boost::system::error_code&) {
      if (!is_dismissal(connection->native_handle())) return;
      if (!renewer->dismiss()) return refuse_dismissal(connection->native_handle());
      watchdog.dismiss();
      listeners.close();
    });
  });
  cluster.await([&](const holder::Done& done) { renewer->start(done); });
  // A script that has acquired the lock for one of its jobs is no former holder after that job.
  if (!is_at_risk && has_exited(script.script()))
    remove_notes(hold.grant.name, hold.grant.entry, hold.origin);
}

}  // namespace

RenewerSocket RenewedHold::socket_for(const ScriptWork& script) const {
  return RenewerSocket::of(cluster, endpoints, grant.granted.token, grant.entry, names, script.script().pid);
}

bool start_lease_renewer(const RenewedHold& hold, ScriptWork& script) {
  const Inherited inherited{
      .announcements = hold.pending_release
                           ? std::vector{listen_on(*hold.pending_release)}
                           : announce_hold(hold.owners, {hold.cluster, hold.grant.granted.token}),
      .dismissals = listen_on(hold.socket_for(script).name()),
      .errors = ScriptStderr(script.script().pid, /*keeps_file=*/true),
      .plan = holder::plan_for(hold.grant, net::now())};
  auto kept = inherited.announcements;
  kept.push_back(inherited.dismissals);
  const bool is_started = start_renewer_process(
      {.watchdog = {hold.title, inherited.plan, hold.kills, hold.grant.deadline},
       .kept = kept,
       .run = [&](RenewerWatchdog& watchdog) { renew_while_watched(hold, script, inherited, watchdog); }},
      script, inherited.errors);
  const int error = errno;
  std::ranges::for_each(kept, ::close);
  errno = error;
  return is_started;
}

}  // namespace lockctl
