// While there is nothing for a command such as BLPOP: it is run again once one of its keys has been written,
// until its time is up. Of those who wait for a key at one server the first is served first.
#pragma once

#include <boost/asio/io_context.hpp>
#include <chrono>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "net/client/client_driver.hpp"
#include "net/os/timer.hpp"

namespace net::redis {

class BlockedCommand;

// Who waits at a server, by key. The first alone watches it.
class BlockedQueues {
 public:
  // Whether he is the first.
  bool enter(const std::string& key, BlockedCommand* command);
  // Who is the first now, where it was him before; nullptr: nobody has to be told.
  BlockedCommand* leave(const std::string& key, BlockedCommand* command);

 private:
  std::map<std::string, std::deque<BlockedCommand*>> queues_;
};

class BlockedCommand : public std::enable_shared_from_this<BlockedCommand> {
 public:
  struct Callbacks {
    std::function<void()> retry;  // ended by found_nothing(), or by the destructor
    std::function<void()> timed_out;
    std::function<void(const client::Outcome&)> refused;
  };

  // `timeout`: nothing: for ever.
  BlockedCommand(boost::asio::io_context& io, ClientDriver& client, BlockedQueues& queues,
                 std::optional<std::chrono::milliseconds> timeout, Callbacks callbacks);
  ~BlockedCommand();
  BlockedCommand(const BlockedCommand&) = delete;
  BlockedCommand& operator=(const BlockedCommand&) = delete;

  void begin(const std::vector<std::string>& keys);
  void found_nothing();

 private:
  void watch(const std::string& key);
  // There may be something.
  void retry();

  boost::asio::io_context& io_;
  ClientDriver& client_;
  BlockedQueues& queues_;
  Callbacks callbacks_;
  std::optional<std::chrono::milliseconds> timeout_;
  Timer timer_;
  std::vector<std::string> keys_;
  std::vector<client::CallId> watches_;
  bool is_running_ = false;
  bool has_changed_ = false;  // since it was last run
  bool is_timed_out_ = false;
  std::optional<client::Outcome> refusal_;
};

}  // namespace net::redis
