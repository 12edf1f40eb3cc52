#include "cli/lockctl/process/supervisor.hpp"

#include <algorithm>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <csignal>
#include <deque>
#include <optional>
#include <set>
#include <sys/wait.h>
#include <unistd.h>

#include "cli/common/exit_code.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/process/guard_protocol.hpp"
#include "cli/lockctl/process/kill_tree.hpp"
#include "cli/lockctl/process/loss_messages.hpp"
#include "cli/lockctl/process/process_probe.hpp"
#include "cli/lockctl/process/watchdog.hpp"
#include "core/base/lifeline.hpp"
#include "core/base/overload.hpp"
#include "net/client/event_loop.hpp"
#include "net/os/clock.hpp"
#include "net/os/timer.hpp"

namespace lockctl {
namespace {

constexpr base::Duration kLingeringNoticeAfter = std::chrono::seconds(2);

holder::Exit exit_of(const guard::Ended& ended) {
  const int signal = WIFSIGNALED(ended.status) ? WTERMSIG(ended.status) : 0;
  return {signal != 0 ? cli::kSignalBase + signal : WEXITSTATUS(ended.status), signal, ended.left_behind,
          ended.not_permitted, ended.stuck};
}

class GuardedCommand : public holder::Command {
 public:
  GuardedCommand(boost::asio::io_context& io, Signals& signals, guard::Guard& guard,
                 const std::vector<std::string>& environment)
      : signals_(signals), guard_(guard), environment_(environment), channel_(io, guard.channel()) {}
  ~GuardedCommand() override { channel_.release(); }

  void start(std::function<void()> on_report) override {
    on_report_ = std::move(on_report);
    guard_.wake();
    send(guard::Start{environment_});
    listen();
  }
  void set_kill_times(const holder::KillTimes& times) override {
    // The sender of a signal may have been reaped when the signal arrives.
    if (pid_ != 0) last_seen_ = cli::descendants_of(guard_.watchdog());
    send(guard::Deadline{times});
  }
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
    if (const auto* started = message ? base::get_if<guard::Started>(&message.value()) : nullptr)
      command_ = started->pid;
    // The signal that has ended the command must be handled before the report of that end.
    signals_.deliver();
    if (packet->empty() || !message) return holder::GuardGone{};
    return base::visit(base::Overload{[&](const guard::Started& started) {
                                        pid_ = started.pid;
                                        return receive();
                                      },
                                      [&](guard::Lingering lingering) {
                                        pid_ = 0;
                                        is_lingering_ = true;
                                        return Report(lingering);
                                      },
                                      [&](const guard::Exposed& exposed) {
                                        if (offered_.erase(exposed.signal) != 0)
                                          on_accepted_({exposed.signal});
                                        return receive();
                                      },
                                      [](const guard::Ended& ended) { return Report(exit_of(ended)); },
                                      [](const auto& other) { return Report(other); }},
                       message.value());
  }

  void terminate_directly() override {
    guard_.wake();
    const bool is_for_command_alone = guard_.kill_mode() == guard::KillMode::mixed && pid_ != 0;
    if (const auto command = is_for_command_alone ? cli::find_process(pid_) : std::nullopt)
      return signal_and_continue(*command, SIGTERM);
    signal_tree(guard_.watchdog(), SIGTERM);
  }
  // The descendants of a dead guard have been reparented to this process.
  holder::Exit kill_directly() override {
    const auto killed =
        kill_everything_below_me({.command = pid_, .session = ::getsid(0), .strangers = guard_.strangers()});
    return exit_of({killed.status, {}, killed.not_permitted, killed.stuck});
  }

  void forward(const Signal& signal) { send(guard::Forward{signal.number, signal.sender, net::now()}); }
  void offer(const Signal& ignored) {
    offered_.insert(ignored.number);
    send(guard::Forward{ignored.number, ignored.sender, net::now(), true});
  }
  // The callback gets each offered signal that the command has not ignored.
  void set_on_accepted(Signals::OnSignal on_accepted) { on_accepted_ = std::move(on_accepted); }
  // Returns true if the command or one of its processes has sent the signal. Of those that have been reaped,
  // only the command and those of the last renewal are known.
  bool has_sent(const Signal& signal) const {
    if (signal.sender <= 0) return false;
    if (std::ranges::count(lineage_of(signal.sender), guard_.watchdog(), &cli::Process::pid) > 0) return true;
    if (std::ranges::count(last_seen_, signal.sender, &cli::Process::pid) > 0) return true;
    return signal.sender == (command_ != 0 ? command_ : guard::peek_started(guard_.channel()));
  }
  bool is_lingering() const { return is_lingering_; }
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

  Signals& signals_;
  guard::Guard& guard_;
  const std::vector<std::string>& environment_;
  boost::asio::posix::stream_descriptor channel_;
  std::function<void()> on_report_;
  Signals::OnSignal on_accepted_;
  std::set<int> offered_;
  std::vector<cli::Process> last_seen_;
  std::deque<std::string> unsent_;
  pid_t pid_ = 0;
  pid_t command_ = 0;  // Unlike `pid_`, it remains after the exit.
  bool is_lingering_ = false;
  base::Lifeline lifeline_;
};

// A command that ends its helpers with `kill 0` was not told to stop, so its exit code is its result.
class SignalMeanings {
 public:
  explicit SignalMeanings(const GuardedCommand& command) : command_(command) {}

  holder::Event event_of(const Signal& signal) {
    if (signal.event() != holder::Event::stop_signal) return signal.event();
    if (!command_.has_sent(signal)) return note(signal);
    if (!is_told_to_stop_) forget_stop_signal();
    return holder::Event::user_signal;
  }
  // The signal has come from outside.
  holder::Event note(const Signal& signal) {
    note_stop_signal(signal);
    is_told_to_stop_ = is_told_to_stop_ || signal.event() == holder::Event::stop_signal;
    return signal.event();
  }

 private:
  const GuardedCommand& command_;
  bool is_told_to_stop_ = false;
};

void print_supervisor_notice(const SupervisorConfig& config, const holder::Notice& notice) {
  using Kind = holder::Notice::Kind;
  const auto max_hold = config.max_hold.count() > 0 ? std::optional(config.max_hold) : std::nullopt;
  const auto message = loss_message(
      {config.lock, "command", config.timing.ttl, max_hold, config.timing.warn_when_lost}, notice);
  if (notice.kind == Kind::lingering)
    return print_notice(config.quiet, message + "; --leftover-wait limits this wait");
  if (notice.kind == Kind::killed || notice.kind == Kind::stuck) return print_notice(config.quiet, message);
  print_error(message, notice.kind == Kind::guard_killed ? cli::kFailed : cli::kLost);
}

// Removes the handlers when they go out of scope, also after an exception.
struct SignalScope {
  Signals& signals;
  ~SignalScope() {
    signals.handle(nullptr);
    signals.handle_ignored(nullptr);
  }
};

}  // namespace

CommandEnd supervise(boost::asio::io_context& io, Signals& signals, guard::Guard& guard, holder::Lease lease,
                     const SupervisorConfig& config, const std::vector<std::string>& environment) {
  net::EventLoop loop(io);
  // A stop signal may have come since the grant.
  if (const int signal = stop_signal())
    return {.exit = {cli::kSignalBase + signal, signal}, .interrupted = true, .was_stopped = true};
  GuardedCommand command(io, signals, guard, environment);
  net::Timer lingering(io);
  holder::Supervisor supervisor(
      loop, command, std::move(lease), config.timing, [&](const holder::Notice& notice) {
        if (notice.kind != holder::Notice::Kind::lingering) return print_supervisor_notice(config, notice);
        lingering.start(kLingeringNoticeAfter,
                        [&config, notice] { print_supervisor_notice(config, notice); });
      });
  int late_stop = 0;
  SignalMeanings meanings(command);
  const SignalScope scope{signals};
  signals.handle(
      [&](const Signal& signal) {
        if (command.is_lingering() && signal.event() != holder::Event::passive_signal)
          late_stop = signal.number;
        if (supervisor.on_signal(meanings.event_of(signal))) command.forward(signal);
      },
      [&] {
        print_notice(config.quiet, config.lock +
                                       " is not renewed while the job is stopped; the command will be killed "
                                       "before the lease expires");
      });
  signals.handle_ignored([&](const Signal& signal) { command.offer(signal); });
  command.set_on_accepted(
      [&](const Signal& signal) { static_cast<void>(supervisor.on_signal(meanings.note(signal))); });
  guard::raise_priority();
  std::optional<CommandEnd> end;
  supervisor.start([&](const CommandEnd& its) { end = its; });
  while (!end) io.run_one();
  command.stop_listening();
  // The exit code of the command does not show that its leftover processes were interrupted.
  if (late_stop != 0) {
    end->exit.code = cli::kSignalBase + late_stop;
    end->exit.signal = late_stop;
  }
  return *end;
}

}  // namespace lockctl
