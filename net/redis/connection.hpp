// One connection that speaks the protocol of Redis.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "net/os/timer.hpp"
#include "net/redis/protocol/resp.hpp"
#include "net/redis/session.hpp"
#include "net/transport/stream.hpp"

namespace net::redis {

class Connection : public std::enable_shared_from_this<Connection> {
 public:
  using Closed = std::function<void(const std::string& why)>;

  // `plainly`: also with who speaks no TLS, where the server does.
  Connection(Socket socket, Protection protection, Shared& shared, boost::asio::io_context& io, bool plainly);

  // `closed`: once, unless abandoned.
  void start(Closed closed);
  void close(const std::string& why);
  void abandon();

 private:
  void greet();
  void read();
  void hand_over();
  void write(const Answer& answer, int protocol);
  void flush();
  // He says nothing more. What he has said is carried out.
  void hear_end(const std::string& why);

  Stream stream_;
  Shared& shared_;
  boost::asio::io_context& io_;
  bool plainly_;
  CommandReader reader_;
  std::shared_ptr<Conversation> conversation_;
  Closed closed_;
  std::string from_;  // address and port
  Timer deadline_;    // of the handshake, then of what is written
  std::string input_;
  std::string queued_;
  std::string writing_;
  bool is_open_ = true;
  bool is_reading_ = false;
  bool is_asked_ = false;  // a command waits for its answer
  bool ends_when_sent_ = false;
  bool has_left_ = false;
  bool is_deaf_ = false;  // what is written gets nowhere
};

}  // namespace net::redis
