// A connection to a simulated Redis port. It has a real redis::Session, and records what the client sees.
#pragma once

#include <coroutine>
#include <deque>
#include <memory>

#include "core/redis/pipeline.hpp"
#include "core/redis/session.hpp"
#include "sim/client/agent.hpp"
#include "sim/workloads/redis/redis_run.hpp"

namespace sim {

// Processor time passes only when it is read, so that a script is stopped at the same point in every replay.
struct SimulatedCpuClock : redis::CpuClock {
  Duration thread_time() override { return used; }
  Duration coarse_time() override { return used += per_reading; }

  Duration used{0};
  Duration per_reading{0};
};

// The Redis port of one server. It runs on a client machine.
struct RedisPort {
  Agent& agent;
  Place server;
  RedisRun& run;
  redis::ServerAddress address{redis_host_of(server), "6379"};
  SimulatedCpuClock cpu_clock = {};
  redis::Shared shared{
      agent.loop(),
      cpu_clock,
      [this](client::Config config) { return agent.drivers().open(std::move(config), server); },
      {.instructions = 2'000},
      // The workloads' collections are small.
      redis::CollectionCache({.stored_bytes_min = 0, .memory_max = 4u << 10})};
};

// Only one coroutine uses a connection. On a closed connection, commands are not sent and get no reply.
class RedisConnection {
 public:
  RedisConnection(RedisPort& port, std::string name)
      : port_(port), name_(std::move(name)), timer_(port.agent.loop().make_timer()) {}
  RedisConnection(const RedisConnection&) = delete;
  RedisConnection& operator=(const RedisConnection&) = delete;

  void open();
  void close();
  // The port closes the connection.
  void cut();
  bool is_open() const { return session_ != nullptr; }
  bool is_blocked() const { return session_ && session_->is_blocked(); }
  // Reports a violation.
  void fail(const std::string& what) const;

  // These send commands that the port handles without the cluster, and so at once.
  observed::Reply call(const observed::Arguments& command);
  // Of an error, only the code is compared.
  void expect(const observed::Arguments& command, const observed::Reply& expected);
  void select(int database);
  void reset();
  int database() const { return database_; }

  // Sends a command that is not recorded.
  void start(const observed::Arguments& command);
  // Sends the commands of the operation, and records it.
  void start(observed::KeySet& key_set, observed::Operation operation);
  // Send commands without waiting for replies. The second records its operations, which have one call each.
  void start_pipeline(const std::vector<observed::Arguments>& commands);
  void start_pipeline(observed::KeySet& key_set, const std::vector<observed::Call>& calls);
  // Returns the replies to the last pipeline. It ends before the first that is due to a fault or a refusal.
  const std::vector<observed::Reply>& results() const { return results_; }
  // Sends WATCH, and records it if it succeeds.
  void start_watch(observed::KeySet& key_set, const observed::Arguments& keys, std::uint64_t watcher);
  // Sends SUBSCRIBE or PSUBSCRIBE. The subscriber receives all messages until stop_listening() or close().
  void start_listening(observed::Subscriber& subscriber);
  void stop_listening() { subscriber_ = nullptr; }
  // Returns true if all subscriptions are confirmed.
  bool is_listening() const { return subscriber_ && subscriber_->confirmed; }

  // The client hangs up if the next or current command has no reply after this time.
  void hang_up_after(std::optional<Duration> time);
  // Waits until the command has finished or the connection is closed.
  Task finish();
  // Returns the reply to the last command, also if the client has hung up. Nil if there was none.
  const observed::Reply& reply() const { return reply_; }
  bool has_succeeded() const { return has_reply_ && !reply_.is(observed::Reply::Kind::error); }
  // Returns true if the reply is that of the command, and not the effect of a fault or a refusal.
  bool has_result() const;
  bool was_refused() const { return !refusals_.empty(); }
  // Returns for how long the last command ran after the client had hung up.
  Duration time_after_hang_up() const { return after_hang_up_; }

  // Waits for the time, for a reply or for a message.
  struct Wait {
    RedisConnection& connection;
    bool await_ready() const { return false; }
    void await_suspend(std::coroutine_handle<> handle) { connection.waiting_ = handle; }
    void await_resume() const {}
  };
  Wait wait() { return {*this}; }
  Wait wait_for(Duration time);
  Task sleep(Duration time);

 private:
  Instant now() const { return port_.agent.loop().now(); }
  std::int64_t history_time() const { return port_.agent.world_now().count(); }
  observed::Arguments command_for(const observed::Call& call);
  void begin_request();
  void continue_pipeline();
  void on_pipelined_reply(observed::Reply reply);
  void on_effects(const client::Effects& effects);
  void on_reply(const redis::Reply& sent);
  void on_push(const observed::Reply& push);
  void on_done();
  observed::Operation::Outcome outcome_of(const observed::Operation& operation) const;
  void hang_up();
  void on_disconnected();

  RedisPort& port_;
  std::string name_;
  std::unique_ptr<client::Timer> timer_;
  std::coroutine_handle<> waiting_;
  std::shared_ptr<redis::Session> session_;
  std::uint64_t generation_ = 0;  // A session outlives its connection, and must not reach the next one.
  int database_ = 0;

  bool is_running_ = false;
  bool has_reply_ = false;
  observed::Reply reply_;
  std::function<void()> record_;           // runs when the command has finished
  bool was_unanswered_ = false;            // A request of the command has ended without a reply.
  std::vector<observed::Reply> refusals_;  // of the requests that the cluster has refused
  Instant started_at_;
  Duration cpu_at_start_{0};
  std::optional<Instant> hang_up_at_;
  std::optional<Instant> hung_up_at_;
  Duration after_hang_up_{0};

  std::shared_ptr<redis::Pipeline> pipeline_;  // while one runs
  std::unique_ptr<client::Timer> turn_timer_ = port_.agent.loop().make_timer();
  std::deque<observed::Operation*> unanswered_;  // of the pipeline; null if the command is not recorded
  std::vector<observed::Reply> results_;
  bool has_only_results_ = true;

  observed::Subscriber* subscriber_ = nullptr;
  std::size_t confirmations_ = 0;
};

}  // namespace sim
