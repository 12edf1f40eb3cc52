#include "cli/lockctl/process/supervisor.hpp"

#include <algorithm>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <csignal>
#include <deque>
#include <optional>
#include <sys/wait.h>
#include <unistd.h>

#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/process/guard_protocol.hpp"
#include "cli/lockctl/process/kill_tree.hpp"
#include "cli/lockctl/process/watchdog.hpp"
#include "core/base/duration.hpp"
#include "core/base/lifeline.hpp"
#include "core/base/overload.hpp"
#include "net/os/clock.hpp"
#include "net/os/timer.hpp"

namespace lockctl {
using namespace std::chrono_literals;

struct Supervisor::Impl {
 public:
  Impl(Lease lease, Signals& signals, guard::Guard& guard, const SupervisorConfig& config)
      : lease_(std::move(lease)),
        signals_(signals),
        config_(config),
        guard_(guard),
        channel_(lease_.io, guard.channel()),
        timer_(lease_.io) {
    signals_.handle([this](const Signal& signal) { forward(signal); }, [this] { warn_not_renewed(); });
  }
  ~Impl() { signals_.handle(nullptr); }

  CommandEnd run(const std::vector<std::string>& environment) {
    guard::raise_priority();
    watch_lease();
    if (over_ || (end_.lost && !config_.warn_when_lost)) {
      end_.lost = true;
      timer_.cancel();
      channel_.release();
      lease_.io.poll();
      return end_;
    }
    guard_.wake();
    send(guard::Start{environment});
    listen();
    while (!over_) lease_.io.run_one();
    timer_.cancel();
    channel_.release();
    lease_.io.poll();
    return end_;
  }

  void taken(const std::string& why) {
    if (end_.lost) return;
    end_.lost = true;
    report_lost(why);
    if (config_.warn_when_lost || !sent_deadline_) return;
    taken_ = true;
    const auto now = net::now();
    send(guard::Deadline{
        {now, std::min(now + config_.plan.kill_after, config_.plan.at(*sent_deadline_).kill_at)}});
  }

 private:
  void send(const guard::ToGuard& message) {
    unsent_.push_back(guard::encode(message));
    flush();
  }

  // A stopped guard does not read. Its messages are queued here, so that lease renewal continues.
  bool flush() {
    while (!unsent_.empty() && guard::send_packet(guard_.channel(), unsent_.front()) != guard::Sent::full)
      unsent_.pop_front();
    return unsent_.empty();
  }

  void listen() {
    channel_.async_wait(boost::asio::posix::stream_descriptor::wait_read,
                        lifeline_.guard([this](const boost::system::error_code& error) {
                          if (error || over_) return;
                          receive();
                          if (!over_) listen();
                        }));
  }

  void receive() {
    while (!over_) {
      const auto packet = guard::receive_packet(guard_.channel());
      if (!packet) return;
      const auto message = guard::decode_from_guard(*packet);
      if (packet->empty() || !message) return guard_is_gone();
      base::visit(base::Overload{[&](const guard::Started& m) { command_ = m.pid; },
                                 [&](const guard::NotStarted& m) {
                                   end_.exec_error = m.error;
                                   over_ = true;
                                 },
                                 [&](const guard::Stuck& m) { wait_for_stuck(m.processes); },
                                 [&](const guard::OutOfTime& m) { out_of_time(m.how); },
                                 [&](const guard::Ended& m) { ended(m); }},
                  message.value());
    }
  }

  // The kernel has killed the command, and its descendants have been reparented to this process.
  void guard_is_gone() {
    if (!end_.lost && sent_deadline_ && net::now() >= config_.plan.at(*sent_deadline_).kill_at)
      out_of_time(guard::KillStage::kill);
    if (!end_.lost) print_error("the guard process was killed, so the command was terminated too");
    const auto killed = kill_everything_below_me(
        {.command = command_, .session = ::getsid(0), .strangers = guard_.strangers()});
    end_.status = killed.status;
    end_.not_permitted = killed.not_permitted;
    end_.stuck = killed.stuck;
    over_ = true;
  }

  // A terminal's signal reaches the command directly if it is running in this process group. A hang-up,
  // however, goes only to the session leader.
  bool has_reached_command(const Signal& signal) const {
    const bool to_leader = signal.number == SIGHUP && ::getsid(0) == ::getpid();
    return signal.from_terminal && command_ != 0 && ::getpgid(command_) == ::getpgrp() && !to_leader;
  }

  void forward(const Signal& signal) {
    const bool ends = signal.number == SIGINT || signal.number == SIGQUIT || signal.number == SIGTERM ||
                      signal.number == SIGHUP;
    end_.interrupted = end_.interrupted || ends;
    if (!has_reached_command(signal)) send(guard::Forward{signal.number, signal.sender});
  }

  void warn_not_renewed() const {
    print_notice(
        config_.quiet,
        config_.lock +
            " is not renewed while the job is stopped; the command will be killed before the lease expires");
  }

  void out_of_time(guard::KillStage how) {
    guards_ = true;
    if (!end_.lost) {
      end_.over_max = lease_.at_longest && lease_.at_longest();
      print_error(config_.lock + (end_.over_max
                                      ? ": " + max_hold_reached() + "; terminating the command"
                                      : " could not be renewed in time; terminating the command before the " +
                                            format_rounded(config_.ttl) + " lease expires"),
                  cli::kLost);
    }
    if (how == guard::KillStage::kill)
      print_notice(config_.quiet, "the command did not exit after SIGTERM; sent SIGKILL");
    end_.lost = true;
  }

  // The guard no longer reads messages.
  void wait_for_stuck(std::uint64_t processes) {
    waits_for_stuck_ = true;
    print_notice(config_.quiet,
                 "still holding " + config_.lock + ": the command has exited, but " +
                     std::to_string(processes) +
                     " of its processes did not exit after SIGKILL (blocked on a device or a file server)");
  }

  std::string max_hold_reached() const {
    return "--max-hold " + base::format_duration(config_.max_hold) + " reached";
  }

  void ended(const guard::Ended& m) {
    end_.status = m.status;
    end_.left_behind = m.left_behind;
    end_.not_permitted = m.not_permitted;
    end_.stuck = m.stuck;
    over_ = true;
    // The lease may have been lost since the last check.
    check_lease();
  }

  void watch_lease() {
    check_lease();
    if (over_) return;
    timer_.start(until_next_check(), [this] {
      if (!over_) watch_lease();
    });
  }

  void check_lease() {
    const auto deadline = lease_.deadline();
    if (!deadline) {
      lost("the session expired", true);
      if (sent_deadline_) backstop();
      return;
    }
    if (config_.warn_when_lost) {
      if (net::now() < *deadline) return;
      end_.over_max = end_.over_max || (!end_.lost && lease_.at_longest && lease_.at_longest());
      lost(end_.over_max ? max_hold_reached() : "the lease expired before it could be renewed", false);
      return;
    }
    if (deadline != sent_deadline_ && !taken_ && (waits_for_stuck_ || flush())) {
      sent_deadline_ = deadline;
      if (!waits_for_stuck_) send(guard::Deadline{config_.plan.at(*deadline)});
    }
    backstop();
  }

  base::Duration until_next_check() const {
    const auto pause = std::clamp<base::Duration>(config_.ttl / 20, 5ms, 500ms);
    return sent_deadline_ ? std::clamp<base::Duration>(next_backstop() - net::now(), 1ms, pause) : pause;
  }

  base::Instant next_backstop() const {
    const auto [term_at, kill_at] = config_.plan.at(*sent_deadline_);
    if (guards_) return kill_at + config_.plan.margin / 4;
    return termed_ ? kill_at : term_at + config_.plan.kill_after / 4;
  }

  // Covers for guards that are stopped or starved. If they have not reported in time that they are acting,
  // this process does their work. If they have, it kills a quarter of the margin after them.
  void backstop() {
    receive();
    while (!over_ && net::now() >= next_backstop()) {
      if (guards_ || termed_) return guard_is_gone();
      termed_ = true;
      guard_.wake();
      signal_tree(guard_.watchdog(), SIGTERM);
    }
  }

  void report_lost(const std::string& why) const {
    print_error(config_.lock + " was lost: " + why +
                    (config_.warn_when_lost ? "; the command continues without the lock" : ""),
                cli::kLost);
  }

  void lost(const std::string& why, bool expired) {
    end_.session_expired = end_.session_expired || expired;
    if (end_.lost) return;
    end_.lost = true;
    report_lost(why);
    if (!config_.warn_when_lost) send(guard::KillNow{});
  }

  Lease lease_;
  Signals& signals_;
  SupervisorConfig config_;
  guard::Guard& guard_;
  boost::asio::posix::stream_descriptor channel_;
  net::Timer timer_;
  std::deque<std::string> unsent_;
  std::optional<base::Instant> sent_deadline_;  // the last deadline sent to the guard
  pid_t command_ = 0;
  CommandEnd end_;
  bool guards_ = false;  // the guards have reported that they are ending the command
  bool termed_ = false;  // this process has sent SIGTERM in their place
  bool taken_ = false;
  bool waits_for_stuck_ = false;
  bool over_ = false;
  base::Lifeline lifeline_;
};

Supervisor::Supervisor(Lease lease, Signals& signals, guard::Guard& guard, const SupervisorConfig& config)
    : impl_(std::make_unique<Impl>(std::move(lease), signals, guard, config)) {}

Supervisor::~Supervisor() = default;

CommandEnd Supervisor::run(const std::vector<std::string>& environment) {
  return impl_->run(environment);
}

void Supervisor::taken(const std::string& why) {
  impl_->taken(why);
}

}  // namespace lockctl
