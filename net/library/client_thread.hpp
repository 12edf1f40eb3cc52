// Runs one library client on its own thread, and tracks its holds and requests.
#pragma once

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <thread>
#include <vector>

#include "net/client/client_driver.hpp"
#include "net/library/hold.hpp"
#include "net/library/include/lockd/client.hpp"
#include "net/os/timer.hpp"

namespace lockd {

class ClientThread : public std::enable_shared_from_this<ClientThread> {
 public:
  ClientThread(client::Config config, net::Security security);

  void start();
  // Ends all requests and locks, and then the thread.
  void stop();
  bool is_this_thread() const { return std::this_thread::get_id() == thread_.get_id(); }

  // Any thread may call these. After stop() they complete at once.
  void acquire(std::string name, LockOptions options, Refusal* refusal, std::function<void(Outcome)> done);
  // Calls `done` once other clients can acquire the lock.
  void release(const std::shared_ptr<Hold>& hold, const std::function<void()>& done);

 private:
  struct Request {
    std::string name;
    LockOptions options;
    Refusal* refusal;  // null if the caller does not want it
    std::function<void(Outcome)> done;
    base::Instant started = {};
    client::CallId call = {};
    std::optional<lock::Queued> queued = {};  // the last report from the wait queue
    bool is_given_up = false;
  };
  using RequestPtr = std::shared_ptr<Request>;

  // Returns false if the thread has stopped, so that the task will never run.
  bool post(std::function<void()> task);
  void begin(const RequestPtr& request);
  void finished(const RequestPtr& request, const client::Finished& result);
  Outcome outcome_of(const Request& request, const client::Finished& result);
  NotAcquired timed_out(const Request& request, const std::optional<lock::Held>& held) const;
  Lock granted(const Request& request, const client::Finished& result, const lock::Granted& granted);
  void send_release(const std::shared_ptr<Hold>& hold, std::function<void()> done);
  void finish_release(const std::shared_ptr<Hold>& hold);
  void lose(Hold& hold, const std::string& why);
  // Returns the local lease deadline, or nullopt if it has passed.
  std::optional<base::Instant> deadline_of(const Hold& hold) const;
  bool has_live_session() const;
  void check();
  void arm();
  void give_up(Request& request);
  void close();

  const base::Duration lease_;
  boost::asio::io_context io_{1};
  boost::asio::executor_work_guard<boost::asio::io_context::executor_type> work_;
  net::Timer timer_;
  std::optional<net::ClientDriver> driver_;
  std::set<RequestPtr> requests_;
  std::set<std::shared_ptr<Hold>> holds_;
  std::string mismatch_;  // why nothing is asked of endpoints that belong to several clusters
  bool is_closing_ = false;
  bool is_armed_ = false;

  std::mutex mutex_;
  bool has_stopped_ = false;
  std::thread thread_;
};

}  // namespace lockd
