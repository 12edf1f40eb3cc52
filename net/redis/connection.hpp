// One connection that speaks the protocol of Redis.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <string>

#include "core/redis/protocol/resp.hpp"
#include "net/os/timer.hpp"
#include "net/redis/backend.hpp"
#include "net/server/gate.hpp"
#include "net/transport/stream.hpp"

namespace net::redis {

using ::redis::CommandReader;
using ::redis::Reply;
using ::redis::Session;

class Connection : public std::enable_shared_from_this<Connection> {
 public:
  using Closed = std::function<void(const std::string& why)>;

  // `allows_plain` accepts clients without TLS even if the server has a certificate.
  Connection(Socket socket, Protection protection, Backend& backend, boost::asio::io_context& io,
             bool allows_plain);

  // Calls `closed` once, unless the connection is abandoned.
  void start(Gate& gate, Closed closed);
  void close(const std::string& why);
  void abandon();

 private:
  struct PeerState {
    bool has_hung_up = false;
    std::chrono::milliseconds silence{0};  // since its last data arrived
  };

  void open_session();
  PeerState peer_state();
  bool is_input_outdated();
  // Ends the session, and closes the connection when its output has been sent.
  void disconnect();
  void refuse_connection(const std::string& why);
  void report_buffered();
  void read();
  void dispatch();
  void write(const Reply& reply, int protocol);
  void flush();
  // The client sends nothing more. Commands that have arrived still run.
  void on_end_of_input(const std::string& why);

  Stream stream_;
  Backend& backend_;
  boost::asio::io_context& io_;
  bool allows_plain_;
  CommandReader reader_;
  std::shared_ptr<Session> session_;
  std::unique_ptr<Gate::Pass> pass_;
  Closed closed_;
  ::redis::ServerAddress local_;
  std::string remote_;                                // address and port
  Timer deadline_;                                    // for the handshake, and then for each write
  std::chrono::steady_clock::time_point last_start_;  // of a command
  std::string input_;
  std::string queued_;
  std::string writing_;
  bool is_open_ = true;
  bool is_reading_ = false;
  bool has_command_ = false;  // a command has not finished
  bool closes_after_flush_ = false;
  bool is_input_closed_ = false;
  bool is_output_closed_ = false;  // replies are discarded
};

}  // namespace net::redis
