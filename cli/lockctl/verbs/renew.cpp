// lockctl renew: extends the lease of a detached hold.
#include "cli/lockctl/args/values.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/verbs/hold.hpp"
#include "cli/lockctl/verbs/verbs.hpp"
#include "core/client/entry_lease.hpp"
#include "core/holder/calls.hpp"

namespace lockctl {
namespace {

constexpr const char* kRenewHelp = R"(
Extend the lease of a lock that `lockctl acquire` took. A renewal never shortens the lease.
Without -t, it renews by the lease with which the lock was acquired, and by at least 60s.
The script that has acquired the lock, and its commands, need no token.

With --stopping, keep the lock of a broken hold blocked instead, because its work has not ended.

Examples:
  # Keep the lock for at least ten more minutes
  lockctl renew deploy --token 41 -t 10m

Exit codes:
  0  The lease was renewed
  1  The lock is no longer held with this token or owner

Environment:
  LOCKD_TOKEN  The token, if --token is not given and no enclosing `lockctl run` holds NAME

JSON output:
  name, token, held, left_ms (if held; null without expiry))";

struct Renew : Hold {
  std::optional<lock::Millis> ttl;
  bool is_stopping = false;
};

OneShot renewal(const Global& global, const Hold& hold, lock::Millis ttl) {
  return {"renew " + hold.name, lock::Operation(lock::Renew{global.full_name(hold.name), hold.token, ttl})};
}

// The entries are read during a renewal by the default lease, so that only a longer one needs a second
// commit.
int renew_as_acquired(const Global& global, const Hold& hold, ClusterClient& cluster,
                      const OnLeaseReply& on_reply) {
  const auto request = renewal(global, hold, client::kDefaultLease);
  std::optional<client::Outcome> entries;
  bool has_entries = false;
  // Only a client's first request travels with the one that opens its session.
  auto outcome = cluster.await_result<client::Outcome>([&](const auto& done) {
    cluster.begin(request.question, global.timeout,
                  [done](const client::Finished& its) { done(its.outcome); });
    const lock::Query read = lock::GetEntries{global.full_name(hold.name), hold.token};
    cluster.begin(read, global.timeout, [&](const client::Finished& its) {
      entries = its.outcome;
      has_entries = true;
    });
  });
  if (holder::reply_as<lock::Renewed>(outcome) != nullptr) {
    cluster.run_until(has_entries);
    const auto ttl = client::lease_to_renew(*entries);
    if (!ttl) return conclude(global, request, cluster, *entries, unexpected);
    const auto lease = holder::reply_as<lock::Renewed>(outcome)->lease;
    if (*ttl > client::kDefaultLease && !lock::is_endless(lease.end - lease.stamp))
      outcome = cluster.ask(renewal(global, hold, *ttl).question, global.timeout).outcome;
  }
  return conclude(global, request, cluster, outcome, on_reply);
}

int execute(const Global& global, const Renew& renew) {
  const auto doing = "renew " + renew.name;
  const auto send = [&](const Hold& hold, const lock::EntryList& owned, ClusterClient& cluster) {
    if (renew.is_stopping) {
      const lock::Renew report{.name = global.full_name(hold.name),
                               .token = hold.token,
                               .ttl = renew.ttl.value_or(client::kDefaultLease),
                               .is_stopping = true};
      return report_lease(global, hold, {doing, lock::Operation(report)}, cluster);
    }
    if (renew.ttl || !owned.entries.empty())
      return report_lease(global, hold,
                          renewal(global, hold, renew.ttl.value_or(client::lease_to_renew(owned))), cluster);
    return report_lease(global, hold, [&](const OnLeaseReply& on_reply) {
      return renew_as_acquired(global, hold, cluster, on_reply);
    });
  };
  return with_token(global, renew, doing, send);
}

struct RenewFlags : HoldFlags {
  std::string ttl;
  bool is_stopping = false;

  void declare(Flags& flags) {
    HoldFlags::declare(flags);
    declare_owner(flags);
    flags.value("-t,--ttl", ttl, "DURATION",
                "New lease, counted from now (default: as acquired, at least 60s)");
    flags.toggle("--stopping", is_stopping, "Keep a broken lock blocked for this time; needs --token");
  }
  Action read(const Global& global) const {
    if (is_stopping && token.empty()) throw UsageError("--stopping needs the --token of the broken hold");
    const auto length = read_ttl(ttl, "60s", lock::widest_limits(lock::Limits()).ttl_max);
    return action_for(global, Renew{HoldFlags::read(global),
                                    ttl.empty() ? std::nullopt : std::optional(length), is_stopping});
  }
};

}  // namespace

Verb renew_verb() {
  return {.name = "renew",
          .about = "Extend the lease of an acquired lock",
          .help = kRenewHelp,
          .declare = declare<RenewFlags>,
          .names_lock = true};
}

}  // namespace lockctl
