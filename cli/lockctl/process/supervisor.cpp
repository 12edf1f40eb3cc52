#include "cli/lockctl/process/supervisor.hpp"

#include <boost/asio/posix/stream_descriptor.hpp>
#include <csignal>
#include <deque>
#include <optional>
#include <sys/wait.h>
#include <unistd.h>

#include "cli/common/exit_code.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/process/guard_protocol.hpp"
#include "cli/lockctl/process/kill_tree.hpp"
#include "cli/lockctl/process/watchdog.hpp"
#include "core/base/duration.hpp"
#include "core/base/lifeline.hpp"
#include "core/base/overload.hpp"
#include "net/client/event_loop.hpp"

namespace lockctl {
namespace {

holder::Exit exit_of(const guard::Ended& ended) {
  const int signal = WIFSIGNALED(ended.status) ? WTERMSIG(ended.status) : 0;
  return {signal != 0 ? cli::kSignalBase + signal : WEXITSTATUS(ended.status), signal, ended.left_behind,
          ended.not_permitted, ended.stuck};
}

class GuardedCommand : public holder::Command {
 public:
  GuardedCommand(boost::asio::io_context& io, guard::Guard& guard,
                 const std::vector<std::string>& environment)
      : guard_(guard), environment_(environment), channel_(io, guard.channel()) {}
  ~GuardedCommand() override { channel_.release(); }

  void start(std::function<void()> on_report) override {
    on_report_ = std::move(on_report);
    guard_.wake();
    send(guard::Start{environment_});
    listen();
  }
  void set_kill_times(const holder::KillTimes& times) override { send(guard::Deadline{times}); }
  void kill_now() override { send(guard::KillNow{}); }

  // A stopped guard does not read. Its messages are queued here, so that lease renewal continues.
  bool flush() override {
    while (!unsent_.empty() && guard::send_packet(guard_.channel(), unsent_.front()) != guard::Sent::full)
      unsent_.pop_front();
    return unsent_.empty();
  }

  std::optional<holder::GuardReport> receive() override {
    using Report = std::optional<holder::GuardReport>;
    const auto packet = guard::receive_packet(guard_.channel());
    if (!packet) return std::nullopt;
    const auto message = guard::decode_from_guard(*packet);
    if (packet->empty() || !message) return holder::GuardGone{};
    return base::visit(base::Overload{[&](const guard::Started& started) {
                                        pid_ = started.pid;
                                        return receive();
                                      },
                                      [](const guard::Ended& ended) { return Report(exit_of(ended)); },
                                      [](const auto& other) { return Report(other); }},
                       message.value());
  }

  void terminate_directly() override {
    guard_.wake();
    signal_tree(guard_.watchdog(), SIGTERM);
  }
  // The descendants of a dead guard have been reparented to this process.
  holder::Exit kill_directly() override {
    const auto killed =
        kill_everything_below_me({.command = pid_, .session = ::getsid(0), .strangers = guard_.strangers()});
    return exit_of({killed.status, 0, killed.not_permitted, killed.stuck});
  }

  void forward(const Signal& signal) {
    if (!has_reached_command(signal)) send(guard::Forward{signal.number, signal.sender});
  }
  void stop_listening() { on_report_ = nullptr; }

 private:
  void send(const guard::ToGuard& message) {
    unsent_.push_back(guard::encode(message));
    flush();
  }

  void listen() {
    channel_.async_wait(boost::asio::posix::stream_descriptor::wait_read,
                        lifeline_.guard([this](const boost::system::error_code& error) {
                          if (error || !on_report_) return;
                          on_report_();
                          listen();
                        }));
  }

  // A terminal's signal reaches the command directly if it is running in this process group. A hang-up,
  // however, goes only to the session leader.
  bool has_reached_command(const Signal& signal) const {
    const bool to_leader = signal.number == SIGHUP && ::getsid(0) == ::getpid();
    return signal.from_terminal && pid_ != 0 && ::getpgid(pid_) == ::getpgrp() && !to_leader;
  }

  guard::Guard& guard_;
  const std::vector<std::string>& environment_;
  boost::asio::posix::stream_descriptor channel_;
  std::function<void()> on_report_;
  std::deque<std::string> unsent_;
  pid_t pid_ = 0;
  base::Lifeline lifeline_;
};

void print_supervisor_notice(const SupervisorConfig& config, const holder::Notice& notice) {
  using Kind = holder::Notice::Kind;
  const auto lost = [&](const std::string& why) {
    print_error(config.lock + " was lost: " + why +
                    (config.timing.warn_when_lost ? "; the command continues without the lock" : ""),
                cli::kLost);
  };
  const auto max_hold_reached = "--max-hold " + base::format_duration(config.max_hold) + " reached";
  switch (notice.kind) {
    case Kind::taken:
      return lost(notice.why);
    case Kind::session_expired:
      return lost("the session expired");
    case Kind::lease_expired:
      return lost("the lease expired before it could be renewed");
    case Kind::max_hold_reached:
      return lost(max_hold_reached);
    case Kind::terminating_for_lease:
      return print_error(config.lock + " could not be renewed in time; terminating the command before the " +
                             format_rounded(config.timing.ttl) + " lease expires",
                         cli::kLost);
    case Kind::terminating_for_max_hold:
      return print_error(config.lock + ": " + max_hold_reached + "; terminating the command", cli::kLost);
    case Kind::killed:
      return print_notice(config.quiet, "the command did not exit after SIGTERM; sent SIGKILL");
    case Kind::stuck:
      return print_notice(
          config.quiet,
          "still holding " + config.lock + ": the command has exited, but " +
              std::to_string(notice.processes) +
              " of its processes did not exit after SIGKILL (blocked on a device or a file server)");
    case Kind::guard_killed:
      return print_error("the guard process was killed, so the command was terminated too");
  }
}

// Removes the handlers when they go out of scope, also after an exception.
struct SignalScope {
  Signals& signals;
  ~SignalScope() { signals.handle(nullptr); }
};

}  // namespace

CommandEnd supervise(boost::asio::io_context& io, Signals& signals, guard::Guard& guard, holder::Lease lease,
                     const SupervisorConfig& config, const std::vector<std::string>& environment) {
  net::EventLoop loop(io);
  GuardedCommand command(io, guard, environment);
  bool interrupted = false;
  const SignalScope scope{signals};
  signals.handle(
      [&](const Signal& signal) {
        interrupted = interrupted || signal.number == SIGINT || signal.number == SIGQUIT ||
                      signal.number == SIGTERM || signal.number == SIGHUP;
        command.forward(signal);
      },
      [&] {
        print_notice(config.quiet, config.lock +
                                       " is not renewed while the job is stopped; the command will be killed "
                                       "before the lease expires");
      });
  holder::Supervisor supervisor(
      loop, command, std::move(lease), config.timing,
      [&](const holder::Notice& notice) { print_supervisor_notice(config, notice); });
  guard::raise_priority();
  std::optional<CommandEnd> end;
  supervisor.start([&](const CommandEnd& its) { end = its; });
  while (!end) io.run_one();
  command.stop_listening();
  // The signal that ended the command may not have been handled yet.
  io.poll();
  end->interrupted = interrupted;
  return *end;
}

}  // namespace lockctl
