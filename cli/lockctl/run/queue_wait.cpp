#include "cli/lockctl/run/queue_wait.hpp"

#include <algorithm>
#include <bit>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <unistd.h>
#include <utility>

#include "cli/lockctl/cluster/server_timeout.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/reader_watch.hpp"
#include "cli/lockctl/output/wait_progress.hpp"
#include "cli/lockctl/run/blocker.hpp"
#include "cli/lockctl/script/script.hpp"
#include "core/base/lifeline.hpp"
#include "core/holder/verbs/lock_request.hpp"
#include "net/os/readiness.hpp"
#include "net/os/timer.hpp"

namespace lockctl {
namespace {

using namespace std::chrono_literals;

// Prints the last known blocker of the request.
class BlockerDisplay {
 public:
  BlockerDisplay(ClusterClient& cluster, const Global& global, const LockOptions& options)
      : cluster_(cluster), timer_(cluster.io()), global_(global), options_(options), progress_(global) {}

  // Returns whether the blocker should be queried at once, because it would be printed at once.
  bool is_urgent() const { return progress_.is_urgent(); }

  void update(const lock::NameView& view) {
    if (!view.holders.empty()) hint_if_left_by_subshell(view.holders.front().token);
    // A listing is large and a pool can have many waiters, so only those that are being watched list it
    // often.
    ++updates_;
    if (!options_.is_for_members() || !(is_urgent() || std::has_single_bit(updates_) || updates_ % 16 == 0))
      return show(view);
    cluster_.driver().begin(members_query(global_, options_), 2s,
                            lifeline_.guard([this, view](const client::Finished& finished) {
                              if (const auto* members = holder::reply_as<lock::Listing>(finished.outcome))
                                drained_ = drained_members(global_, options_, *members);
                              show(view);
                            }));
  }

 private:
  void hint_if_left_by_subshell(lock::Token token) {
    if (token == hinted_ || !is_left_by_subshell(token)) return;
    hinted_ = token;
    print_hint(global_.quiet,
               "a subshell that has exited took this lock, and with --while-pid $$ it lasts until the whole "
               "script exits; release it in the subshell, or pass the subshell's own PID: "
               "me=$(exec sh -c 'echo $PPID')");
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
  const Global& global_;
  const LockOptions& options_;
  WaitProgress progress_;
  std::optional<Blocker> blocker_;
  unsigned updates_ = 0;
  lock::Token hinted_;
  std::string drained_;
  base::Lifeline lifeline_;
};

}  // namespace

QueueWait wait_in_queue(ClusterClient& cluster, Signals& signals, const Global& global,
                        const LockOptions& options, lock::Operation operation,
                        std::function<bool()> has_period_ended) {
  BlockerDisplay display(cluster, global, options);
  bool is_queued = false;
  std::optional<holder::Acquisition> acquisition;
  // The output of any other request belongs to a command, which runs with or without a reader.
  const auto* acquire = base::get_if<lock::Acquire>(&operation);
  const bool prints_token = acquire != nullptr && acquire->detached && !acquire->terms.is_pinned;
  std::optional<ReaderWatch> reader;
  const auto on_queued = [&](const lock::Queued&) {
    if (prints_token && !reader) reader.emplace();
    if (std::exchange(is_queued, true) || global.quiet) return;
    if (!options.no_wait && !options.wait) hint_if_timeout_mistaken(global);
    acquisition->watch_status(display.is_urgent(), [&](const lock::NameView& view) { display.update(view); });
  };
  auto config = holder::acquisition_config(global, options, std::move(has_period_ended));
  config.on_silence = silence_printer(cluster, global);
  config.on_queued = on_queued;
  acquisition.emplace(cluster, cluster.driver(), cluster.loop(), std::move(config));
  int first_signal = 0;
  signals.handle([&](const Signal& signal) {
    if (first_signal != 0 || !signal.ends_wait(options.stage)) return;
    first_signal = signal.number;
    acquisition->interrupt();
  });
  const base::Lifeline lifeline;
  boost::asio::posix::stream_descriptor watched(cluster.io());
  if (const int copy = options.watched < 0 ? -1 : ::dup(options.watched); copy >= 0) {
    watched.assign(copy);
    net::await_input(watched, lifeline, [&](const boost::system::error_code&) { acquisition->interrupt(); });
  }
  const auto acquired = cluster.await_result<holder::Acquired>(
      [&](const auto& done) { acquisition->start(std::move(operation), done); });
  signals.handle(nullptr);
  return {acquired, first_signal};
}

}  // namespace lockctl
