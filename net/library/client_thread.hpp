// Runs the holder::SessionLocks of one library client on its own thread.
#pragma once

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>

#include "core/holder/session_locks.hpp"
#include "net/client/client_driver.hpp"
#include "net/client/event_loop.hpp"
#include "net/library/hold.hpp"
#include "net/library/include/lockd/client.hpp"
#include "net/library/turns.hpp"

namespace lockd {

// A longer wait or lease is as good as endless, and could overflow in nanoseconds.
inline constexpr std::chrono::milliseconds kDurationMax = std::chrono::hours(24 * 365 * 20);

class ClientThread : public std::enable_shared_from_this<ClientThread> {
 public:
  // `prefix` precedes every lock name.
  ClientThread(client::Config config, net::Security security, std::string prefix);

  void start();
  // Ends all requests and locks, and then the thread.
  void stop();
  const OwnerProcess& process() const { return process_; }
  bool is_this_thread() const {
    return process_.is_this_process() && std::this_thread::get_id() == thread_.get_id();
  }

  // Any thread may call these. After stop() they complete at once.
  void acquire(std::string name, LockOptions options, Refusal* refusal, bool is_blocking,
               std::function<void(Outcome)> done);
  // Calls `done`, which may be empty, once other clients can acquire the lock.
  void release(const std::shared_ptr<Hold>& hold, const std::function<void(bool was_held)>& done);

 private:
  struct Request {
    std::shared_ptr<Hold> hold;
    LockOptions options;
    Refusal* refusal;  // null if the caller does not want it
    std::function<void(Outcome)> done;
    base::Instant started = {};
    std::unique_ptr<std::stop_callback<std::function<void()>>> on_stop = {};
  };
  using RequestPtr = std::shared_ptr<Request>;

  // Returns false if the thread has stopped, so that the task will never run.
  bool post(std::function<void()> task);
  void run_tasks();
  void begin(const RequestPtr& request);
  std::optional<NotAcquired> refuse_endless_wait(const Hold& hold);
  void on_turn(const RequestPtr& request, bool has_turn);
  holder::SessionLocks::Request request_for(const RequestPtr& request);
  Outcome failure_of(const Request& request, const holder::Acquired& acquired) const;

  const OwnerProcess process_;
  const std::string prefix_;
  boost::asio::io_context io_{1};
  boost::asio::executor_work_guard<boost::asio::io_context::executor_type> work_;
  net::EventLoop loop_{io_};
  Turns turns_{loop_};
  std::optional<net::ClientDriver> driver_;
  std::optional<holder::SessionLocks> locks_;
  std::string mismatch_;  // why nothing is asked of endpoints that belong to several clusters
  bool is_closing_ = false;
  bool has_acquired_ = false;

  std::mutex mutex_;
  std::deque<std::function<void()>> tasks_;  // run_tasks() is posted while this is not empty
  bool has_stopped_ = false;
  std::thread thread_;
};

}  // namespace lockd
