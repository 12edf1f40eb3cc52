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

class Waiting;

// Who waits at a server, by key. The first alone watches it.
class WaitingLines {
 public:
  // Whether he is the first.
  bool enter(const std::string& key, Waiting* who);
  // Who is the first now, where it was him before; nullptr: nobody has to be told.
  Waiting* leave(const std::string& key, Waiting* who);

 private:
  std::map<std::string, std::deque<Waiting*>> lines_;
};

class Waiting : public std::enable_shared_from_this<Waiting> {
 public:
  struct Told {
    std::function<void()> again;  // ended by found_nothing(), or by the destructor
    std::function<void()> time_is_up;
    std::function<void(const client::Outcome&)> refused;
  };

  // `within`: nothing: for ever.
  Waiting(boost::asio::io_context& io, ClientDriver& client, WaitingLines& lines,
          std::optional<std::chrono::milliseconds> within, Told told);
  ~Waiting();
  Waiting(const Waiting&) = delete;
  Waiting& operator=(const Waiting&) = delete;

  void begin(const std::vector<std::string>& keys);
  void found_nothing();

 private:
  void watch(const std::string& key);
  // There may be something.
  void look();

  boost::asio::io_context& io_;
  ClientDriver& client_;
  WaitingLines& lines_;
  Told told_;
  std::optional<std::chrono::milliseconds> within_;
  Timer timer_;
  std::vector<std::string> keys_;
  std::vector<client::CallId> watches_;
  bool is_running_ = false;
  bool has_changed_ = false;  // since it was last run
  bool is_time_up_ = false;
  std::optional<client::Outcome> refusal_;
};

}  // namespace net::redis
