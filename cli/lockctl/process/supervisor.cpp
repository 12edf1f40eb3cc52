#include "cli/lockctl/process/supervisor.hpp"

#include <algorithm>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <csignal>
#include <deque>
#include <optional>
#include <set>
#include <unistd.h>

#include "cli/common/exit_code.hpp"
#include "cli/lockctl/held_work/command_tree.hpp"
#include "cli/lockctl/held_work/process_probe.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/process/guard_protocol.hpp"
#include "cli/lockctl/process/loss_messages.hpp"
#include "cli/lockctl/process/watchdog.hpp"
#include "core/base/lifeline.hpp"
#include "core/base/overload.hpp"
#include "net/client/event_loop.hpp"
#include "net/os/clock.hpp"

namespace lockctl {
namespace {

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
                                      [&](const guard::SentToGroup& sent) {
                                        sent_to_group_.push_back(sent);
                                        return receive();
                                      },
                                      [&](const guard::KeptFor& kept) {
                                        on_kept_(kept.processes);
                                        return receive();
                                      },
                                      [](const guard::Ended& ended) { return Report(guard::exit_of(ended)); },
                                      [](const auto& other) { return Report(other); }},
                       message.value());
  }

  void terminate_directly() override {
    guard_.wake();
    guard::CommandTree({guard_.watchdog(), ::getsid(0), pid_, guard_.kill_mode()}).terminate_by_mode();
  }
  // The descendants of a dead guard have been reparented to this process.
  holder::Exit kill_directly() override {
    const auto killed =
        guard::CommandTree({::getpid(), ::getsid(0), pid_, guard_.kill_mode(), guard_.strangers()})
            .kill_all();
    return guard::exit_of({killed.status, {}, killed.not_permitted, killed.stuck});
  }

  void forward(const Signal& signal) { send(guard::Forward{signal.number, signal.sender, net::now()}); }
  void offer(const Signal& ignored) {
    offered_.insert(ignored.number);
    send(guard::Forward{ignored.number, ignored.sender, net::now(), true});
  }
  // The callback gets each offered signal that the command has not ignored.
  void set_on_accepted(Signals::OnSignal on_accepted) { on_accepted_ = std::move(on_accepted); }
  // The callback gets the processes that keep the lock after the command's exit.
  void set_on_kept(std::function<void(const std::string&)> on_kept) { on_kept_ = std::move(on_kept); }
  enum class Sender : std::uint8_t { command, other, vanished };
  // Any descendant counts as the command. Of the processes that have been reaped, only the command is known.
  Sender sender_of(const Signal& signal) const {
    if (signal.sender <= 0) return Sender::other;
    if (signal.sender == (command_ != 0 ? command_ : guard::peek_started(guard_.channel())))
      return Sender::command;
    const auto lineage = lineage_of(signal.sender);
    if (std::ranges::count(lineage, guard_.watchdog(), &cli::Process::pid) > 0) return Sender::command;
    // A lineage that does not reach the first process was cut short by an exit, or by the mount option
    // hidepid.
    const pid_t unseen = lineage.empty() ? signal.sender : lineage.back().parent;
    const bool is_hidden = unseen != 0 && ::kill(unseen, 0) != 0 && errno == EPERM;
    return unseen == 0 || is_hidden ? Sender::other : Sender::vanished;
  }
  // Requires that the command has ended.
  bool was_sent_to_group(const Signal& signal) const {
    return std::ranges::count(sent_to_group_, guard::SentToGroup{signal.number, signal.sender}) > 0;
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
  std::function<void(const std::string&)> on_kept_;
  std::set<int> offered_;
  std::vector<guard::SentToGroup> sent_to_group_;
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
    using enum GuardedCommand::Sender;
    const auto event = signal.event();
    const bool interrupts = event == holder::Event::stop_signal || event == holder::Event::hangup_signal ||
                            event == holder::Event::quit_signal;
    const auto sender = interrupts || command_.is_lingering() ? command_.sender_of(signal) : other;
    if (sender == other || (sender == vanished && !interrupts)) return note(signal, command_.is_lingering());
    if (sender == vanished && doubtful_.size() < kDoubtfulMax)
      doubtful_.push_back({signal, command_.is_lingering()});
    if (!is_told_to_stop_) forget_stop_signal();
    return holder::Event::passive_signal;
  }
  // The signal has come from outside.
  holder::Event note(const Signal& signal, bool is_late = false) {
    note_stop_signal(signal);
    is_told_to_stop_ = is_told_to_stop_ || signal.event() == holder::Event::stop_signal;
    if (is_late && signal.event() != holder::Event::passive_signal) late_stop_ = signal.number;
    return signal.event();
  }

  // A vanished sender that has signaled the whole group was probably a process of the command, so a success
  // counts. A failure does not, because an outside `kill` may have caused it.
  void conclude(CommandEnd& end) {
    for (const auto& [signal, is_late] : doubtful_) {
      if (command_.was_sent_to_group(signal)) {
        end.interrupted = end.interrupted || !is_late;
        note_possible_stop_signal(signal);
        continue;
      }
      end.interrupted = true;
      end.was_stopped = note(signal, is_late) == holder::Event::stop_signal || is_late || end.was_stopped;
    }
    // The exit code of the command does not show that its leftover processes were interrupted.
    if (late_stop_ == 0) return;
    end.exit.code = cli::kSignalBase + late_stop_;
    end.exit.signal = late_stop_;
  }

 private:
  static constexpr std::size_t kDoubtfulMax = 32;
  struct Doubtful {
    Signal signal;
    bool is_late;  // The command had exited.
  };

  const GuardedCommand& command_;
  std::vector<Doubtful> doubtful_;
  bool is_told_to_stop_ = false;
  int late_stop_ = 0;
};

void print_supervisor_notice(const SupervisorConfig& config, const holder::Notice& notice) {
  using Kind = holder::Notice::Kind;
  const auto max_hold = config.max_hold.count() > 0 ? std::optional(config.max_hold) : std::nullopt;
  const auto message = loss_message(
      {config.lock, "command", config.timing.ttl, max_hold, config.timing.warn_when_lost}, notice);
  if (notice.kind == Kind::killed || notice.kind == Kind::stuck)
    return print_notice(config.quiet && notice.kind == Kind::killed, message);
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
  command.set_on_kept([&](const std::string& processes) {
    print_notice(/*quiet=*/false, "still holding " + config.lock + ": the command has exited, but has left " +
                                      processes + " running; see --leftover-wait");
  });
  holder::Supervisor supervisor(
      loop, command, std::move(lease), config.timing,
      [&](const holder::Notice& notice) { print_supervisor_notice(config, notice); });
  SignalMeanings meanings(command);
  const SignalScope scope{signals};
  signals.handle(
      [&](const Signal& signal) {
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
  while (!end) {
    io.run_one();
    write_pending_messages();
  }
  command.stop_listening();
  meanings.conclude(*end);
  return *end;
}

}  // namespace lockctl
