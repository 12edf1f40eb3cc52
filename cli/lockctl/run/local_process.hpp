// Gives the subcommands of core/holder/verbs this process: its sockets, signals, guard and standard error.
// Every task blocks until it is done, so a caller uses Task::run().
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "cli/lockctl/process/guard.hpp"
#include "cli/lockctl/process/signals.hpp"
#include "cli/lockctl/run/job_capture.hpp"
#include "cli/lockctl/run/once_reports.hpp"
#include "cli/lockctl/run/retry_streams.hpp"
#include "cli/lockctl/run/wait_reports.hpp"
#include "core/holder/verbs/process.hpp"

namespace lockctl {

// Returns LOCKD_ATTEMPT and, for a scheduled job, LOCKD_PERIOD.
std::vector<std::string> job_variables(const Once& once, std::uint32_t attempt,
                                       std::optional<std::int64_t> period);

class LocalProcess : public holder::Process, private holder::Reports {
 public:
  explicit LocalProcess(const Global& global);
  ~LocalProcess() override;

  // Without this, each connection looks its endpoints up.
  void use_endpoints(std::vector<std::string> endpoints) { endpoints_ = std::move(endpoints); }
  // Prints nothing about the holder during a wait.
  void wait_quietly() { waits_quietly_ = true; }
  // See SessionOptions.
  void act_for(pid_t pid) { session_.pid = pid; }
  void exclude_holds(std::vector<lock::Token> tokens) { session_.excluded = std::move(tokens); }
  // Names the locks that a connection without a command will request.
  void expect_request(const LockOptions& options);
  // Lets the hints about a schedule concern the next call of cron, and not this one.
  void check_next_call_of_cron() { checks_next_call_ = true; }
  bool has_run_command() const { return has_run_command_; }
  RetryStreams& retry_streams() { return retry_streams_; }
  // Adds to the environment of the command.
  void add_variables(std::vector<std::string> variables) { variables_ = std::move(variables); }

  // Does what connect() does, but starts no client. This is for a caller that runs several on io().
  base::Status open_without_client(const Purpose& purpose);
  boost::asio::io_context& io() { return cluster_ ? cluster_->io() : *own_io_; }

  holder::Reports& reports() override { return *this; }
  std::int64_t wall_millis() const override;
  base::Instant now() const override;
  base::Result<client::Zone> find_zone(const std::string& name) const override;
  base::Task<> pause(base::Duration time) override;
  int stop_signal() const override { return lockctl::stop_signal(); }
  int possible_stop_signal() const override { return lockctl::possible_stop_signal(); }
  int ended_by(int signal) override { return lockctl::ended_by(signal); }
  int late_signal() const override { return late_signal_; }
  bool is_nested(lock::Token token) const override;
  bool may_cut_output() const override;
  bool is_on_this_machine(const std::string& who) const override;
  std::string address() const override;
  bool matches(const std::string& pattern, const std::string& name) const override;

  base::Task<base::Status> connect(const Purpose& purpose) override;
  void disconnect() override;
  client::Driver& driver() override { return *cluster_; }
  client::Driver& probes() override { return cluster_->driver(); }
  client::EventLoop& loop() override { return cluster_->loop(); }
  base::Task<> until(const bool& is_done) override;
  std::string why_not_reached(base::Duration timeout) override;
  holder::SilenceTimer::OnSilence silence_notices() override;
  client::AncestryMap ancestry() const override { return cluster_->ancestry(); }
  void handle_interrupts(const LockOptions& options, std::function<void(int signal)> handler) override;
  void defer_interrupts() override;
  base::Task<holder::WorkEnd> supervise(const holder::Work& work) override;

 private:
  struct ExitWatch;

  void on_error(const base::Error& error, int code) override;
  void on_failure(const std::string& message, int code) override;
  void on_refusal(const lock::Refused& refused, int code, const std::string& context) override;
  void on_notice(const std::string& message) override;
  std::unique_ptr<holder::WaitDisplay> display_wait(const holder::Settings& settings,
                                                    const LockOptions& options,
                                                    const lock::Operation& request) override;
  std::vector<std::string> explain_wait(const holder::Settings& settings, const LockOptions& options,
                                        const Acquired& acquired) override;
  void on_key_wait(const LockOptions& options) override;
  void on_key_held(const LockOptions& options) override;
  void on_request_failed(const client::Outcome& outcome, int code) override;
  void on_not_granted(const LockOptions& options, const Acquired& acquired, int code) override;
  void on_pool_name_granted(const LockOptions& options) override;
  void on_release_failed(const LockOptions& held, holder::Release release) override;
  void on_job_not_run(const Once& once, const holder::Acquired& waited, base::Duration timeout,
                      int code) override;
  void on_job_result(const Once& once, const lock::Granted& granted, const holder::JobResult& result,
                     const holder::CommandOutcome& outcome) override;
  void on_result_changed(const Once& once) override;
  void on_other_schedule(const Once& once, const lock::Period& last) override;
  void on_retry() override { retry_streams_.discard_attempt(); }
  void on_job_zone(const Once& once) override;
  void on_future_period(const Once& once, const lock::Period& last) override;

  base::Status open(const Purpose& purpose);
  base::Status fork_guard(const Purpose& purpose);
  Global global_for_wait(base::Duration timeout) const;
  std::vector<std::string> environment_of(const holder::Work& work);
  holder::WorkEnd run_command(const holder::Work& work);

  const Global& global_;
  std::optional<std::vector<std::string>> endpoints_;
  bool waits_quietly_ = false;
  bool checks_next_call_ = false;
  RetryStreams retry_streams_;
  std::vector<std::string> variables_;
  int late_signal_ = 0;
  bool has_run_command_ = false;

  // These belong to the connection, and end in reverse order.
  Purpose purpose_{};
  std::optional<JobCapture> capture_;
  std::unique_ptr<guard::Guard> guard_;
  SessionOptions session_;
  std::optional<ClusterClient> cluster_;
  std::unique_ptr<boost::asio::io_context> own_io_;  // without a client
  std::optional<Signals> signals_;
  std::unique_ptr<ExitWatch> exit_watch_;
};

}  // namespace lockctl
