// One connection that speaks the protocol of Redis.
#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <string>

#include "core/redis/pipeline.hpp"
#include "core/redis/protocol/resp.hpp"
#include "net/redis/backend.hpp"
#include "net/server/port_connection.hpp"

namespace net::redis {

using ::redis::CommandReader;
using ::redis::Reply;
using ::redis::Session;

class Connection : public PortConnection {
 public:
  // `allows_plain` accepts clients without TLS even if the server has a certificate.
  Connection(Socket socket, Protection protection, Backend& backend, bool allows_plain);

  // Calls `closed` once, unless the connection is abandoned.
  void start(Gate& gate, const Closed& closed);

 private:
  struct PeerState {
    bool has_hung_up = false;
    std::chrono::milliseconds silence{0};  // since its last data arrived
    std::chrono::milliseconds stall{0};    // since it last accepted data
  };

  void on_ready() override;
  bool wants_input() const override;
  void on_input(std::string_view bytes) override;
  // The client sends nothing more. Commands that have arrived still run.
  void on_end_of_input(const std::string& why) override;
  void on_written() override { dispatch(); }
  void on_closing(bool is_abandoned) override;

  Session::Context session_context();
  PeerState peer_state();
  bool is_input_outdated();
  // Returns true if no command starts until the client reads some of its replies.
  bool awaits_reading() const;
  // Closes the connection soon if the client can neither send more nor reads.
  void watch_for_deadlock();
  // Ends the session, and closes the connection when its output has been sent.
  void disconnect();
  // Gives the next command its turn, or closes the connection if none will come.
  void dispatch();
  void take_command();
  void fill_pipeline();
  void run();
  void send(const Reply& reply, int protocol);

  Backend& backend_;
  bool allows_plain_;
  CommandReader reader_;
  ::redis::Pipeline pipeline_;
  std::optional<std::string> malformed_;  // what is wrong with the input after the pipeline
  std::shared_ptr<Session> session_;
  Reservation session_memory_;
  Timer deadlock_check_;
  ::redis::ServerAddress local_;
  std::string remote_;                                // address and port
  std::chrono::steady_clock::time_point last_start_;  // of a command
  bool has_command_ = false;                          // a command waits for its turn, or has not finished
  bool is_starting_ = false;                          // Session::handle() has not returned
  bool is_urgent_ = false;                            // The last command may renew or release a lock.
  bool is_watching_for_deadlock_ = false;
  bool closes_after_flush_ = false;
  bool is_input_closed_ = false;
};

}  // namespace net::redis
