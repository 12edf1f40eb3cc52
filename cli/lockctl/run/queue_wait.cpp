#include "cli/lockctl/run/queue_wait.hpp"

#include <algorithm>

#include "cli/lockctl/cluster/server_timeout.hpp"
#include "cli/lockctl/output/wait_progress.hpp"
#include "cli/lockctl/run/blocker.hpp"
#include "net/os/timer.hpp"

namespace lockctl {
namespace {

using namespace std::chrono_literals;

// Tells for whom the request waits, as it was seen last.
class WaitingLine {
 public:
  WaitingLine(boost::asio::io_context& io, const Global& global, const LockOptions& options)
      : timer_(io), global_(global), options_(options), progress_(global) {}

  // Unless the cluster is asked soon, it would be told late.
  bool is_urgent() const { return progress_.is_urgent(); }

  void update(const lock::NameView& view, const lock::Queued& queued) {
    const bool first = !blocker_;
    blocker_ = blocker_in(global_, options_, view);
    // Servers of the first level don't tell the place again: it is that of the beginning or better.
    if (!blocker_->ahead && view.waiters > 0) blocker_->ahead = std::min(queued.ahead, view.waiters - 1);
    if (first)
      tick();
    else
      tell();
  }

 private:
  void tell() {
    const auto ahead = blocker_->ahead;
    const auto place = !ahead        ? std::string()
                       : *ahead == 0 ? "; next in the queue"
                                     : "; " + std::to_string(*ahead) + " ahead in the queue";
    // A narrow terminal cuts the end off.
    progress_.tell("waiting for " + options_.title() + ": " + text_of(*blocker_) + place,
                   identity_of(*blocker_));
  }
  // How long it has been so changes by itself.
  void tick() {
    tell();
    timer_.start(1s, [this] { tick(); });
  }

  net::Timer timer_;
  const Global& global_;
  const LockOptions& options_;
  WaitProgress progress_;
  std::optional<Blocker> blocker_;
};

}  // namespace

QueueWait wait_in_queue(ClusterClient& cluster, Signals& signals, const Global& global,
                        const LockOptions& options, lock::Operation operation) {
  std::optional<client::Outcome> outcome;
  QueueWait waited{client::TimedOut{}, {}, false, false, {}, {}};
  WaitingLine line(cluster.io(), global, options);
  std::optional<client::CallId> call;
  ServerTimeout server_timeout(cluster, global, global.full_name(options.name), global.timeout, [&] {
    waited.silent = true;
    cluster.driver().give_up(*call);
  });
  const auto within = options.no_wait ? std::optional(global.timeout) : options.wait;
  call = cluster.begin(
      std::move(operation), within,
      [&](const client::Finished& finished) {
        outcome = finished.outcome;
        waited.sequence = finished.sequence;
      },
      [&](const lock::Queued& queued) {
        server_timeout.answered();
        const bool first = !waited.queued;
        waited.queued = queued;
        if (!first || global.quiet) return;
        server_timeout.check(line.is_urgent(),
                             [&](const lock::NameView& view) { line.update(view, *waited.queued); });
      });
  signals.handle([&](const Signal& signal) {
    if (waited.signal || !signal.ends_process()) return;
    waited.signal = signal.number;
    cluster.driver().give_up(*call);
  });
  while (!outcome) {
    cluster.io().run_one();
    waited.reached = waited.reached || cluster.driver().session().has_value();
  }
  signals.handle(nullptr);
  waited.outcome = *outcome;
  return waited;
}

}  // namespace lockctl
