#include "cli/lockctl/run/run_redlock.hpp"

#include <algorithm>
#include <random>
#include <utility>

#include "cli/common/exit_code.hpp"
#include "cli/lockctl/cluster/endpoints.hpp"
#include "cli/lockctl/cluster/security.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/wait_progress.hpp"
#include "cli/lockctl/process/signals.hpp"
#include "cli/lockctl/run/blocker.hpp"
#include "cli/lockctl/run/local_process.hpp"
#include "cli/lockctl/run/redlock.hpp"
#include "core/api/refusal_class.hpp"
#include "core/base/duration.hpp"
#include "core/holder/kill_plan.hpp"

namespace lockctl {
namespace {

using namespace std::chrono_literals;

// The pause between attempts is random, so that two clients do not keep splitting the clusters between them.
base::Duration random_pause() {
  std::random_device random;
  return std::chrono::milliseconds(20 + random() % 180);
}

class RedlockRun {
 public:
  RedlockRun(const Global& global, const LockedCommand& held, Redlock& red, boost::asio::io_context& io,
             base::Duration needed)
      : global_(global), held_(held), redlock_(red), io_(io), needed_(needed) {
    if (held.lock.wait) until_ = net::now() + *held.lock.wait;
  }

  void interrupt(int signal) { signal_ = signal_.value_or(signal); }

  // Returns nullopt if a majority is held, and otherwise the exit code.
  std::optional<int> acquire() {
    const auto code = try_until_decided();
    progress_.clear();
    return code;
  }

  void close() {
    redlock_.close();
    while (!redlock_.closed()) step();
  }

 private:
  std::optional<int> try_until_decided() {
    for (;;) {
      redlock_.begin_try();
      while (!redlock_.decided() && !signal_ && !silent() && !too_late()) step();
      const auto granted = redlock_.granted();
      // The sessions may be older than this try.
      const bool held = redlock_.validity() > needed_ && redlock_.deadline() > net::now() + needed_;
      if (held && !signal_) return std::nullopt;
      is_denied_ = is_denied_ || (redlock_.answered() > granted && !redlock_.refusal());
      const bool away = is_unreachable();
      const auto why = away && !signal_ ? why_silent() : std::string();
      redlock_.give_back();
      const auto give_up_at = net::now() + held_.lock.ttl + 5s;
      while (!redlock_.settled() && net::now() < give_up_at) {
        step();
        redlock_.give_back();
      }
      if (signal_) return ended_by(*signal_);
      if (away) return fail(why, cli::kFailed);
      if (!held_.lock.no_wait && !until_ && redlock_.blocker()) hint_if_timeout_mistaken(global_);
      const auto pause = net::now() + random_pause();
      const bool is_last = held_.lock.no_wait || (until_ && pause >= *until_ && redlock_.has_any_reply());
      if (const auto refused = redlock_.refusal(); refused && (is_last || redlock_.is_refused_for_good())) {
        return fail(*refused, lock::class_of(*refused).run_exit_code,
                    "cannot acquire " + held_.lock.title() + ": ");
      }
      report(granted);
      if (is_last) return not_in_time(granted);
      while (net::now() < pause && !signal_) step();
      if (signal_) return ended_by(*signal_);
    }
  }

  void step() {
    if (io_.stopped()) io_.restart();
    io_.run_one_for(5ms);
    if (const auto now = net::now(); now - std::exchange(last_step_, now) > 1s) awake_since_ = now;
  }

  // The wait may be very short, so the clusters get a second to show that they are reachable.
  bool too_late() const {
    return until_ && net::now() >= *until_ && (redlock_.has_any_reply() || redlock_.silent_for() >= 1s);
  }
  // No server could reply while this process was not running, as during a suspend of its machine.
  bool silent() const {
    return std::min(redlock_.silent_for(), last_step_ - awake_since_) >= global_.timeout;
  }

  bool is_unreachable() const {
    if (silent() || (!redlock_.has_any_reply() && too_late())) return true;
    // With an even number of clusters, the replies of half of them can decide a try.
    const auto denied = redlock_.answered() - redlock_.granted();
    return held_.lock.no_wait && redlock_.answered() < redlock_.majority() &&
           denied <= redlock_.clusters() - redlock_.majority();
  }

  std::string why_silent() const {
    std::string why;
    for (const auto& endpoints : redlock_.silent())
      why += (why.empty() ? "" : "; ") +
             why_not_reached(endpoints, std::min(global_.timeout, redlock_.silent_for()));
    return "no majority of the " + std::to_string(redlock_.clusters()) + " clusters is reachable: " + why;
  }

  // Returns "" or a description followed by `; `.
  std::string holder() const {
    const auto view = redlock_.blocker();
    return view ? text_of(blocker_in(global_, held_.lock, *view)) + "; " : "";
  }

  void report(std::size_t granted) {
    const auto clusters = std::to_string(granted) + " of " + std::to_string(redlock_.clusters()) +
                          " clusters granted it, " + std::to_string(redlock_.answered()) + " replied";
    if (redlock_.silent_for() >= 5s) {
      print_notice(global_.quiet,
                   "no majority of the clusters has replied for " +
                       format_rounded(std::chrono::floor<std::chrono::seconds>(redlock_.silent_for())) +
                       "; still trying");
    }
    const auto view = redlock_.blocker();
    progress_.report("waiting for " + held_.lock.title() + ": " + holder() + clusters,
                     view ? view->holders.front().who : clusters);
  }

  // Slow or missing replies do not show that the lock is busy.
  int not_in_time(std::size_t granted) const {
    print_notice(
        global_.quiet && is_denied_,
        held_.lock.not_acquired() +
            (held_.lock.wait ? " within " + base::format_duration(*held_.lock.wait) : std::string()) + ": " +
            holder() + std::to_string(granted) + " of " + std::to_string(redlock_.clusters()) +
            " clusters granted it, " + std::to_string(redlock_.majority()) + " are needed; see `" +
            status_command(global_, held_.lock.name) + "` on each cluster");
    return is_denied_ ? held_.lock.timeout_code : cli::kFailed;
  }

  const Global& global_;
  const LockedCommand& held_;
  Redlock& redlock_;
  boost::asio::io_context& io_;
  base::Duration needed_;
  std::optional<base::Instant> until_;
  base::Instant last_step_ = net::now();
  base::Instant awake_since_ = last_step_;
  std::optional<int> signal_;
  bool is_denied_ = false;  // A cluster has replied that the lock is held.
  WaitProgress progress_{global_};
};

lock::Acquire request_of(const Global& global, const LockOptions& options) {
  lock::Acquire request;
  for (const auto& wanted : options.locks)
    request.locks.push_back({global.full_name(wanted.name), wanted.mode});
  request.note = options.request.note;
  request.lock_delay = options.request.lock_delay;
  return request;
}

}  // namespace

int run_redlock(const Global& global, const LockedCommand& held) {
  if (held.lock.request.max_hold)
    return fail("--max-hold cannot be used with --red: no single cluster knows when the hold started");
  const auto clusters = parse_clusters(global.endpoints, global.origin_of("endpoints").name);
  if (!clusters) return fail(clusters.failure());
  if (const auto opened = open_security(global, clusters->front()); !opened) return fail(opened.failure());
  const auto plan = holder::kill_plan(held.lock.ttl, held.kill_after);
  if (!plan) return fail(plan.failure());
  LocalProcess process(global);
  const LocalProcess::Purpose purpose{
      held.lock.ttl, "run " + held.lock.public_command, {}, true, &held, nullptr, plan.value()};
  if (const auto opened = process.open_without_client(purpose); !opened)
    return process.fail(opened.failure());
  Redlock red(process.io(), clusters.value(), request_of(global, held.lock), held.lock.ttl, purpose.doing);
  RedlockRun run(global, held, red, process.io(), plan->kill_after + plan->margin);
  process.handle_interrupts(held.lock, [&](int signal) { run.interrupt(signal); });
  if (const auto code = run.acquire()) return run.close(), *code;
  if (global.verbose) {
    print_error(held.lock.title() + " is held on " + std::to_string(red.granted()) + " of " +
                std::to_string(red.clusters()) + " clusters; --red provides no fencing token");
  }
  holder::Work work{
      held.lock, {}, {[&] { return red.deadline(); }}, {held.lock.ttl, plan.value(), held.warn_when_lost}};
  work.lock = holder::Work::Lock::majority;
  const auto ended = process.supervise(work).run();
  run.close();
  return process.exit_code_of(holder::outcome_of(ended.end));
}

}  // namespace lockctl
