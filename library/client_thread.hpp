// The thread that runs a client of the library, and what that one holds and asks for.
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

#include "library/hold.hpp"
#include "library/include/lockd/client.hpp"
#include "net/client/client_driver.hpp"
#include "net/os/timer.hpp"

namespace lockd {

class ClientThread : public std::enable_shared_from_this<ClientThread> {
 public:
  ClientThread(client::Config config, net::Security security);

  void start();
  // Ends all requests and locks, and the thread.
  void stop();
  bool is_this_thread() const { return std::this_thread::get_id() == thread_.get_id(); }

  // From any thread. After stop() they end at once.
  void acquire(std::string name, LockOptions options, Refusal* refusal, std::function<void(Outcome)> done);
  // `over`: others can have it.
  void release(const std::shared_ptr<Hold>& hold, const std::function<void()>& over);

 private:
  struct Request {
    std::string name;
    LockOptions options;
    Refusal* refusal;  // null if the caller does not want it
    std::function<void(Outcome)> done;
    base::Instant begun = {};
    client::CallId call = {};
    std::optional<lock::Queued> queued = {};  // the last report from the wait queue
    bool is_given_up = false;
  };
  using RequestPtr = std::shared_ptr<Request>;

  // False: it has stopped, and nobody will run it.
  bool post(std::function<void()> task);
  void begin(const RequestPtr& request);
  void finished(const RequestPtr& request, const client::Finished& answer);
  Outcome judge(const Request& request, const client::Finished& answer);
  NotAcquired not_in_time(const Request& request, const std::optional<lock::Held>& held) const;
  Lock granted(const Request& request, const client::Finished& answer, const lock::Granted& granted);
  void give_back(const std::shared_ptr<Hold>& hold, std::function<void()> over);
  void over(const std::shared_ptr<Hold>& hold);
  void lose(Hold& hold, const std::string& why);
  // Until when it stands; nothing: it is over.
  std::optional<base::Instant> deadline_of(const Hold& hold) const;
  bool is_heard() const;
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
  std::string mixture_;  // why nothing is asked of endpoints that belong to several clusters
  bool is_closing_ = false;
  bool is_armed_ = false;

  std::mutex mutex_;
  bool has_stopped_ = false;
  std::thread thread_;
};

}  // namespace lockd
