#include "cli/lockctl/run/wait_display.hpp"

#include <bit>
#include <utility>

#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/wait_progress.hpp"
#include "cli/lockctl/run/blocker.hpp"
#include "cli/lockctl/script/script.hpp"
#include "core/base/lifeline.hpp"
#include "net/os/timer.hpp"

namespace lockctl {
namespace {

using namespace std::chrono_literals;

// Prints the last known blocker of the request.
class BlockerDisplay : public holder::WaitDisplay {
 public:
  BlockerDisplay(ClusterClient& cluster, Global global, const LockOptions& options)
      : cluster_(cluster),
        timer_(cluster.io()),
        global_(std::move(global)),
        options_(options),
        progress_(global_) {}

  Updates on_queued() override {
    if (global_.quiet) return Updates::none;
    if (!options_.no_wait && !options_.wait) hint_if_timeout_mistaken(global_);
    return progress_.is_urgent() ? Updates::at_once : Updates::with_probes;
  }

  void on_status(const lock::NameView& view) override {
    if (!view.holders.empty()) hint_if_held_by_script(view.holders.front().token);
    // A pool can have many waiters, so only those that are being watched query it often.
    ++updates_;
    if (!options_.is_for_members() ||
        !(progress_.is_urgent() || std::has_single_bit(updates_) || updates_ % 16 == 0))
      return show(view);
    // A listing is large. It is needed only to explain why a free member is not granted.
    cluster_.driver().begin(lock::Query(lock::GetStatus{global_.full_name(options_.name)}), 2s,
                            lifeline_.guard([this, view](const client::Finished& finished) {
                              const auto* pool = holder::reply_as<lock::NameView>(finished.outcome);
                              if (pool && pool->pool && pool->pool->drained > 0)
                                return show_with_drained(view);
                              if (pool) drained_.clear();
                              show(view);
                            }));
  }

 private:
  void show_with_drained(const lock::NameView& view) {
    cluster_.driver().begin(members_query(global_, options_), 2s,
                            lifeline_.guard([this, view](const client::Finished& finished) {
                              if (const auto* members = holder::reply_as<lock::Listing>(finished.outcome))
                                drained_ = drained_members(global_, options_, *members);
                              show(view);
                            }));
  }
  void hint_if_held_by_script(lock::Token token) {
    if (token == hinted_) return;
    if (runs_under_plain_hold(token)) {
      print_hint(global_.quiet,
                 "this script holds the lock itself, so the wait lasts until it releases it; to "
                 "re-acquire the lock, pass --token " +
                     std::to_string(token.value));
    } else if (is_left_by_subshell(token)) {
      print_hint(global_.quiet,
                 "a subshell that has exited took this lock, and it lasts until the whole script exits; "
                 "release it in the subshell");
    } else {
      return;
    }
    hinted_ = token;
  }
  void show(const lock::NameView& view) {
    const bool first = !blocker_;
    blocker_ = blocker_in(global_, options_, view);
    blocker_->drained = drained_;
    if (first)
      tick();
    else
      report();
  }
  void report() {
    const auto ahead = blocker_->ahead;
    const auto place = !ahead        ? std::string()
                       : *ahead == 0 ? "; next in the queue"
                                     : "; " + std::to_string(*ahead) + " ahead in the queue";
    // The position comes last, because a narrow terminal truncates the line.
    progress_.report("waiting for " + options_.title() + ": " + text_of(*blocker_) + place,
                     identity_of(*blocker_));
  }
  // The text is refreshed every second, because it contains the elapsed time.
  void tick() {
    report();
    timer_.start(1s, [this] { tick(); });
  }

  ClusterClient& cluster_;
  net::Timer timer_;
  const Global global_;
  const LockOptions& options_;
  WaitProgress progress_;
  std::optional<Blocker> blocker_;
  unsigned updates_ = 0;
  lock::Token hinted_;
  std::string drained_;
  base::Lifeline lifeline_;
};

}  // namespace

std::unique_ptr<holder::WaitDisplay> display_wait(ClusterClient& cluster, Global global,
                                                  const LockOptions& options) {
  return std::make_unique<BlockerDisplay>(cluster, std::move(global), options);
}

}  // namespace lockctl
