#include "core/host/shutdown.hpp"

#include <utility>

namespace host {

Shutdown::Shutdown(Host& host, client::EventLoop& loop, const raft::Tuning& tuning, Done done)
    : host_(host), done_(std::move(done)), timeout_(loop.make_timer()) {
  for (const auto& [group, replica] : host.replicas()) {
    if (replica->status().is_leader && replica->status().voters > 1) led_.insert(group);
  }
  if (led_.empty()) {
    finish({});
    return;
  }
  timeout_->start(2 * tuning.election_max, [this] { finish({false, "leadership transfer timed out"}); });
  host.hand_over();
}

void Shutdown::after_run() {
  if (led_.empty()) return;
  Result result;
  for (const auto group : led_) {
    const auto* replica = host_.replica(group);
    if (replica == nullptr) continue;
    const auto& status = replica->status();
    if (status.is_leader) {
      if (status.is_transferring || replica->is_stepping() || replica->has_inputs()) return;
      result = {false, "leadership transfer failed"};
    } else if (!status.leader) {
      return;
    } else if (result.message.empty()) {
      result = {true, "server " + std::to_string(status.leader->value) + " is now the leader"};
    }
  }
  finish(result);
}

void Shutdown::finish(const Result& result) {
  led_.clear();
  timeout_->start(base::Duration(0), [done = std::move(done_), result] { done(result); });
}

}  // namespace host
