#include "cli/lockctl/run/wait_display.hpp"

#include <algorithm>
#include <bit>
#include <utility>

#include "cli/lockctl/cluster/endless_hold.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/wait_progress.hpp"
#include "cli/lockctl/run/blocker.hpp"
#include "cli/lockctl/script/hold_notes.hpp"
#include "cli/lockctl/script/script.hpp"
#include "core/base/lifeline.hpp"
#include "net/os/clock.hpp"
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
    if (!view.holders.empty()) hint_if_held_by_script(view.name, view.holders.front().token);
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
  void hint_if_held_by_script(const std::string& name, lock::Token token) {
    if (token == hinted_) return;
    const auto is_its = [&](const HoldNote& note) {
      return note.token == token && note.cluster == cluster_.driver().cluster();
    };
    if (std::ranges::any_of(notes_above(name), is_its) && !is_left_by_subshell(token)) {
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
    if (blocker_->endless) advise_on(blocker_->full_name, *blocker_->endless);
  }
  // Each hold is explained once, and again when its process has exited.
  void advise_on(const std::string& name, const lock::Holder& endless) {
    if (endless.token == hinted_ || net::now() < next_advice_) return;
    next_advice_ = net::now() + 10s;
    const auto advise = [this, name, endless](const std::string& acquirer) {
      const auto identity = std::to_string(endless.token.value) + acquirer;
      if (std::exchange(advised_, identity) != identity)
        print_notice(global_.quiet, advice_on_endless_hold(global_, name, endless, acquirer));
    };
    const auto query = query_for_acquirer(name, endless);
    if (!query) return advise("");
    cluster_.driver().begin(*query, 2s, lifeline_.guard([advise](const client::Finished& finished) {
      if (holder::has_reply(finished.outcome) && !holder::reply_as<lock::NotHeld>(finished.outcome))
        advise(describe_acquirer(finished.outcome));
    }));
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
  base::Instant next_advice_ = net::now() + 3s;  // Most waits are shorter.
  std::string advised_;
  std::string drained_;
  base::Lifeline lifeline_;
};

}  // namespace

std::unique_ptr<holder::WaitDisplay> display_wait(ClusterClient& cluster, Global global,
                                                  const LockOptions& options) {
  return std::make_unique<BlockerDisplay>(cluster, std::move(global), options);
}

}  // namespace lockctl
