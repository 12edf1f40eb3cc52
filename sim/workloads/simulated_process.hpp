// One lockctl process on a client's machine, on which the subcommands of core/holder/verbs run. ProcessChecks
// observes it.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/workloads/process_checks.hpp"
#include "sim/workloads/user_command.hpp"

namespace sim {

// Drops the session and the pending requests. The client's next request comes from a new process.
Task exit_process(Agent& agent);

class SimulatedProcess : public holder::Process, private holder::Reports {
 public:
  struct Config {
    holder::Settings settings;
    // The true time at the start of the run.
    client::WallSeconds wall_start = 0;
    client::FindZone find_zone = client::find_utc;
    std::optional<lock::Millis> session_ttl = {};  // replaces the lease of every session
    // The process gets SIGTERM at this time, or as soon afterwards as it catches that signal.
    std::optional<Duration> signal_after = {};
    bool stops_at_wind_down = false;  // It then gets SIGTERM in any attempt other than its first.
    bool is_quiet = false;            // as with -q
    bool refuses_claims = false;      // See ObservedDriver.
    bool crashes_alone = false;       // Otherwise its command does not survive a crash of the client.
  };

  SimulatedProcess(Agent& agent, Config config, UserCommand& command);
  ~SimulatedProcess() override;

  Agent& agent() { return agent_; }
  const holder::Settings& settings() const { return config_.settings; }
  ProcessChecks& checks() { return checks_; }
  // Returns processes that have not started yet. They replace the earlier ones.
  std::shared_ptr<SimulatedCommand> create_processes(const holder::KillPlan& plan,
                                                     const CommandScript& script);
  // The next sessions run under these detached holds.
  void run_under(std::vector<lock::Token> holds) { inherited_ = std::move(holds); }
  // Sends SIGTERM to the process, or to its command while the process does not catch that signal.
  void terminate();
  // Ends the process, which has returned this code.
  Task exit(int code);

  holder::Reports& reports() override { return *this; }
  std::int64_t wall_millis() const override;
  Instant now() const override { return agent_.clock().now(); }
  base::Result<client::Zone> find_zone(const std::string& name) const override {
    return config_.find_zone(name);
  }
  Task pause(Duration time) override;
  int stop_signal() const override { return signal_; }
  int possible_stop_signal() const override { return signal_; }
  bool is_on_this_machine(const std::string& who) const override { return who == agent_.name(); }
  std::string address() const override { return agent_.name(); }

  base::Task<base::Status> connect(const Purpose& purpose) override;
  void disconnect() override;
  client::Driver& driver() override { return *driver_; }
  client::Driver& probes() override { return driver_->unobserved(); }
  client::EventLoop& loop() override { return agent_.loop(); }
  Task until(const bool& is_done) override { co_await agent_.until_true(is_done); }
  void handle_interrupts(const holder::LockOptions& options,
                         std::function<void(int signal)> handler) override;
  void defer_interrupts() override { on_signal_ = nullptr; }
  base::Task<holder::WorkEnd> supervise(const holder::Work& work) override;

 private:
  std::unique_ptr<holder::WaitDisplay> display_wait(const holder::Settings& settings,
                                                    const holder::LockOptions& options,
                                                    const lock::Operation& request) override;
  std::vector<std::string> explain_wait(const holder::Settings& settings, const holder::LockOptions& options,
                                        const holder::Acquired& acquired) override;
  void on_job_result(const holder::Once& once, const lock::Granted& granted, const holder::JobResult& result,
                     const holder::CommandOutcome& outcome) override;

  void drop_processes();
  void expect_signal();
  void deliver_signal();
  base::Task<holder::CommandEnd> run_command(const holder::Work& work);

  Agent& agent_;
  Config config_;
  UserCommand& command_;
  ProcessChecks checks_;
  std::vector<lock::Token> inherited_;
  std::optional<Instant> signal_at_;  // until it is caught
  int signal_ = 0;
  bool is_signal_pending_ = false;  // No handler has received it.
  bool has_attempted_ = false;

  // These belong to the connection.
  bool runs_job_ = false;
  bool is_interruptible_ = false;
  std::unique_ptr<ObservedDriver> driver_;
  std::unique_ptr<client::Timer> signal_timer_;
  std::function<void(int signal)> on_signal_;
  std::unique_ptr<client::Timer> report_timer_;
  std::shared_ptr<SimulatedCommand> processes_;
};

}  // namespace sim
