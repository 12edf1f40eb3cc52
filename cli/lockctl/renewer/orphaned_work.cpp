#include "cli/lockctl/renewer/orphaned_work.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "cli/lockctl/held_work/process_probe.hpp"
#include "core/holder/calls.hpp"
#include "net/client/wait_announcement.hpp"

namespace lockctl {

OrphanedWork::OrphanedWork(ClusterClient& cluster, ScriptWork& script, lock::Token token,
                           std::vector<std::string> names, std::function<void(const std::string&)> on_kept)
    : cluster_(cluster),
      script_(script),
      token_(token),
      names_(std::move(names)),
      on_kept_(std::move(on_kept)) {}

// A process in the queue does no work under this hold, and would otherwise wait forever.
void OrphanedWork::update() {
  if (script_.is_stopping() || script_.list().empty() || pending_queries_ > 0 || net::now() < next_round_)
    return;
  // The commands of an interrupted script usually end right after it.
  if (const auto text = describe_processes(script_.list()); next_round_ && !text.empty()) on_kept_(text);
  next_round_ = net::now() + std::chrono::seconds(1);
  for (const auto& name : std::vector(names_)) {
    ++pending_queries_;
    cluster_.driver().begin(
        lock::Query(lock::GetStatus{.name = name, .lists_many_waiters = true}), holder::kCleanupTimeout,
        lifeline_.guard([this](const client::Finished& finished) { on_status(finished.outcome); }));
  }
}

void OrphanedWork::on_status(const client::Outcome& outcome) {
  if (const auto* view = holder::reply_as<lock::NameView>(outcome)) {
    for (const auto& waiter : view->line) {
      const auto pid = net::local_pid_in(waiter.who);
      if (pid && net::has_announced_wait(*pid)) waiters_.push_back(*pid);
    }
    const auto its = std::ranges::find(view->holders, token_, &lock::Holder::token);
    if (its != view->holders.end() && names_.size() == 1)
      std::ranges::copy(its->with, std::back_inserter(names_));
  }
  if (--pending_queries_ == 0) script_.set_waiters(std::exchange(waiters_, {}));
}

}  // namespace lockctl
