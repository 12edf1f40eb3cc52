// The ports through which the subcommands use their process. lockctl implements them with sockets, signals
// and child processes, and blocks in each task. The simulator suspends instead.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/base/task.hpp"
#include "core/holder/acquisition.hpp"
#include "core/holder/once_run.hpp"
#include "core/holder/session_hold.hpp"
#include "core/holder/supervisor.hpp"
#include "core/holder/verbs/options.hpp"

namespace holder {

using base::Task;

// Shows what a queued request waits for. It exists for one wait.
class WaitDisplay {
 public:
  virtual ~WaitDisplay() = default;

  // Which updates the display needs, once the request is queued.
  enum class Updates : std::uint8_t { none, with_probes, at_once };
  // Is called when the request is first queued.
  virtual Updates on_queued() = 0;
  virtual void on_status(const lock::NameView& view) = 0;
};

// What the user is told. The exit code is decided already, and is the `code` of these methods.
class Reports {
 public:
  virtual ~Reports() = default;

  virtual void on_error(const base::Error& /*error*/, int /*code*/) {}
  virtual void on_failure(const std::string& /*message*/, int /*code*/) {}
  // `context` precedes the text of the refusal.
  virtual void on_refusal(const lock::Refused& /*refused*/, int /*code*/, const std::string& /*context*/) {}
  virtual void on_notice(const std::string& /*message*/) {}

  // These are called while the connection exists. The first precedes each wait, and may return null.
  virtual std::unique_ptr<WaitDisplay> display_wait(const Settings& /*settings*/,
                                                    const LockOptions& /*options*/,
                                                    const lock::Operation& /*request*/) {
    return nullptr;
  }
  // Follows each wait, and returns its Acquired::explanation. It may query what has blocked the request.
  virtual std::vector<std::string> explain_wait(const Settings& /*settings*/, const LockOptions& /*options*/,
                                                const Acquired& /*acquired*/) {
    return {};
  }
  virtual void on_key_wait(const LockOptions& /*options*/) {}
  virtual void on_key_held(const LockOptions& /*options*/) {}
  // The outcome is no reply, or not the expected one.
  virtual void on_request_failed(const client::Outcome& /*outcome*/, int /*code*/) {}

  virtual void on_not_granted(const LockOptions& /*options*/, const Acquired& /*acquired*/, int /*code*/) {}
  virtual void on_pool_name_granted(const LockOptions& /*options*/) {}
  virtual void on_release_failed(const LockOptions& /*held*/, Release /*release*/) {}

  // These two are called while the connection exists. The first concerns a Once that was not granted.
  virtual void on_job_not_run(const Once& /*once*/, const Acquired& /*acquired*/, Duration /*timeout*/,
                              int /*code*/) {}
  virtual void on_job_result(const Once& /*once*/, const lock::Granted& /*granted*/,
                             const JobResult& /*result*/, const CommandOutcome& /*outcome*/) {}
  virtual void on_result_changed(const Once& /*once*/) {}
  virtual void on_other_schedule(const Once& /*once*/, const lock::Period& /*last*/) {}
  // The caller requests the next attempt, so the output of the last one is no result.
  virtual void on_retry() {}
  virtual void on_job_zone(const Once& /*once*/) {}
  virtual void on_future_period(const Once& /*once*/, const lock::Period& /*last*/) {}
};

// One run of the user's command.
struct Work {
  // What protects it. A key has only the token of `granted`, and a majority of clusters not even that.
  enum class Lock : std::uint8_t { hold, key, majority };

  LockOptions held;  // with the names that were granted
  lock::Granted granted;
  Lease lease;
  Supervisor::Config timing;
  std::optional<std::int64_t> period = {};  // its start, in milliseconds since 1970
  Lock lock = Lock::hold;
};

struct WorkEnd {
  CommandEnd end;
  JobOutput output = {};  // of a job
};

class Process {
 public:
  // What a connection is for.
  struct Purpose {
    lock::Millis session_ttl;
    std::string doing;                      // shown to other clients
    std::optional<lock::Token> shown = {};  // the detached hold that the session may re-acquire
    bool is_interruptible = false;          // A signal ends a wait, and not the process.
    // If these are set, supervise() may run this command once. `job` is the same object, or null.
    const LockedCommand* command = nullptr;
    const Once* job = nullptr;
    KillPlan plan = {};
  };

  virtual ~Process() = default;
  virtual Reports& reports() = 0;

  virtual std::int64_t wall_millis() const = 0;
  virtual Instant now() const = 0;
  virtual base::Result<client::Zone> find_zone(const std::string& name) const = 0;
  // Requires that there is no connection.
  virtual Task<> pause(Duration time) = 0;

  // These are the functions of the same names in cli/lockctl/process/signals.hpp.
  virtual int stop_signal() const { return 0; }
  virtual int possible_stop_signal() const { return 0; }
  virtual int ended_by(int signal) { return kSignalBase + signal; }
  // Returns a Ctrl-C or Ctrl-\ that has arrived since the last command ended, or 0.
  virtual int late_signal() const { return 0; }
  // Returns true if this process runs under a command that has the same hold.
  virtual bool is_nested(lock::Token /*token*/) const { return false; }
  // Returns true if standard output is a terminal or /dev/null, where no program can rely on it.
  virtual bool may_cut_output() const { return false; }
  // Returns true if `who`, the description of a client, is that of a process on this machine.
  virtual bool is_on_this_machine(const std::string& who) const = 0;
  // Returns the host and the id of this process.
  virtual std::string address() const = 0;
  // Returns true if the name matches the pattern of --any.
  virtual bool matches(const std::string& pattern, const std::string& name) const { return name == pattern; }

  // Starts a new client of the cluster. Requires that there is none. Use class Connection instead.
  virtual Task<base::Status> connect(const Purpose& purpose) = 0;
  virtual void disconnect() = 0;

  // The following require a connection.
  virtual client::Driver& driver() = 0;
  // Drives the same client, for the queries that only test whether the cluster replies.
  virtual client::Driver& probes() { return driver(); }
  virtual client::EventLoop& loop() = 0;
  virtual Task<> until(const bool& is_done) = 0;
  virtual std::string why_not_reached(Duration /*timeout*/) { return "the cluster did not reply"; }
  // May be empty. It tells the user that the process is still trying.
  virtual SilenceTimer::OnSilence silence_notices() { return {}; }
  // Returns the sessions and holds that this process runs under.
  virtual client::AncestryMap ancestry() const { return {}; }
  // Calls `handler` for each event that ends a wait with these options, until defer_interrupts(). Its
  // argument is the signal, or 0 if LockOptions::watched is readable. A signal that arrives without a handler
  // waits for the next one. Requires an interruptible Purpose.
  virtual void handle_interrupts(const LockOptions& options, std::function<void(int signal)> handler) = 0;
  virtual void defer_interrupts() = 0;
  // Runs the command of the Purpose, and returns when none of its processes is left.
  virtual Task<WorkEnd> supervise(const Work& work) = 0;

  // Sends an Acquire or a Once, and waits for its outcome. See Acquisition::Config for `has_period_ended`.
  Task<Acquired> wait_in_queue(const Settings& settings, const LockOptions& options,
                               const lock::Operation& request, const std::function<bool()>& has_period_ended);
  // Does that for the names of `requested`. `detached` is the lease of a hold that outlives the session.
  // A grant for a pattern lists its names.
  Task<Acquired> acquire(const Settings& settings, const LockOptions& requested,
                         std::optional<lock::Millis> detached);

  // Calls `begin` with a callback, and returns the result that the callback receives.
  template <class Result, class Begin>
  Task<Result> result_of(Begin begin) {
    std::optional<Result> result;
    bool is_done = false;
    begin([&](const Result& its) {
      result = its;
      is_done = true;
    });
    co_await until(is_done);
    co_return std::move(result).value();
  }
  // Does the same for a callback without a result.
  template <class Begin>
  Task<> end_of(Begin begin) {
    bool is_done = false;
    begin([&] { is_done = true; });
    co_await until(is_done);
  }
  Task<client::Outcome> ask(const client::Question& question, Duration within,
                            lock::Consistency consistency = lock::Consistency::linearizable);
  // See close_session() and dismiss_session().
  Task<> close();
  Task<> dismiss();

  // These report an error, and return `code`.
  int fail(const base::Error& error, int code = kFailed);
  int fail(const std::string& message, int code = kFailed);
  int exit_code_of(const CommandOutcome& outcome);

 private:
  Task<Acquired> await_outcome(const Settings& settings, const LockOptions& options,
                               const lock::Operation& request, const std::function<bool()>& has_period_ended);
};

// Ends the connection of a process when it goes out of scope.
class Connection {
 public:
  explicit Connection(Process& process) : process_(process) {}
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;
  ~Connection() { process_.disconnect(); }

  // Replaces the earlier one.
  Task<base::Status> open(const Process::Purpose& purpose) {
    process_.disconnect();
    return process_.connect(purpose);
  }

 private:
  Process& process_;
};

}  // namespace holder
