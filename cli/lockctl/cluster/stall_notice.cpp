#include "cli/lockctl/cluster/stall_notice.hpp"

#include <chrono>

#include "cli/lockctl/cluster/security.hpp"
#include "cli/lockctl/output/diagnostics.hpp"

namespace lockctl {
namespace {

constexpr std::chrono::milliseconds kStallPollInterval{500};

// Returns null unless the outcome is the health of a server that cannot store or commit entries.
const lock::ServiceState* stall_in(const client::Outcome& outcome) {
  const auto* reply = base::get_if<lock::Reply>(&outcome);
  const auto* health = reply != nullptr ? base::get_if<lock::Health>(reply) : nullptr;
  if (health == nullptr || !health->state) return nullptr;
  const auto cause = health->state->cause;
  // The disk of a follower does not hold up the cluster.
  const bool is_own_disk =
      health->role == "leader" && (cause == lock::Cause::disk_full || cause == lock::Cause::disk_stalled);
  return is_own_disk || cause == lock::Cause::commits_stalled ? &*health->state : nullptr;
}

}  // namespace

StallNotice::StallNotice(ClusterClient& cluster, bool is_quiet)
    : cluster_(cluster), is_quiet_(is_quiet), timer_(cluster.io()) {
  poll_after(kStallPollInterval);
}

void StallNotice::poll_after(base::Duration delay) {
  timer_.start(delay, [this] {
    if (!driver_) {
      client::Config config;
      config.endpoints = cluster_.endpoints();
      driver_ = std::make_unique<net::ClientDriver>(cluster_.io(), config, security());
    }
    driver_->begin(
        lock::Query(lock::GetHealth{}), kStallPollInterval, [this](const client::Finished& finished) {
          const auto* stall = stall_in(finished.outcome);
          if (stall == nullptr) return poll_after(kStallPollInterval);
          print_notice(is_quiet_, "no reply yet: " + stall->reason + "; until then, read with --stale");
        });
  });
}

}  // namespace lockctl
