// What the connections of the HTTP and Redis ports have in common: the gate, the TLS handshake, buffers that
// are charged to the client, and a logged reason when the server closes one.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "core/base/time.hpp"
#include "net/os/timer.hpp"
#include "net/server/gate.hpp"
#include "net/transport/output_buffer.hpp"
#include "net/transport/stream.hpp"

namespace net {

class PortConnection : public std::enable_shared_from_this<PortConnection> {
 public:
  using Closed = std::function<void(const std::string& why)>;

  virtual ~PortConnection() = default;

  // Closes the connection against the client's wish, and logs the reason.
  void close(const std::string& why);
  // Closes it without calling back.
  void abandon();

  bool is_open() const { return is_open_; }
  const Stream& stream() const { return stream_; }
  // Requires an open connection.
  Gate::Pass& pass() { return *pass_; }
  const Gate::Pass& pass() const { return *pass_; }

 protected:
  struct Config {
    base::Duration handshake_timeout, write_timeout;
    // Otherwise the output that follows within one pass of the event loop shares a write.
    bool writes_at_once = false;
  };
  PortConnection(Socket socket, Protection protection, Config config);

  // Calls `closed` once unless the connection is abandoned. See Gate::Handlers for `is_idle`.
  void open(Gate& gate, std::string origin, Closed closed, std::function<bool()> is_idle = {});
  // Reads on if wants_input() is true.
  void read();
  // Sets the memory of the input that has not been used yet. Returns false after closing the connection.
  bool reserve_input(std::size_t bytes);
  // Returns false, and sends nothing, if the client's account has no room.
  [[nodiscard]] bool try_write(std::string_view bytes);
  // Closes the connection if the client's account has no room.
  void write(std::string_view bytes);
  // Starts the time of the write in progress again, if there is one.
  void restart_write_timeout();
  bool has_rights() const { return pass_->has_rights(); }
  std::size_t unsent() const { return output_.size(); }
  // Closes a connection that the client has ended, or asked to end.
  void end(const std::string& why);
  // Runs `work` in the client's turn, unless the connection closes first.
  void in_turn(std::function<void()> work);
  // Runs `work` soon and never from within this call, unless the connection closes first.
  void post(std::function<void()> work);
  Stream& writable_stream() { return stream_; }

 private:
  // The handshake is complete.
  virtual void on_ready() = 0;
  virtual bool wants_input() const = 0;
  virtual void on_input(std::string_view bytes) = 0;
  // A read or a write has failed. After a write, all further output is discarded.
  virtual void on_end_of_input(const std::string& why) = 0;
  // A write has completed.
  virtual void on_written() = 0;
  virtual void on_closing(bool is_abandoned) = 0;

  void on_handshake(const std::optional<HandshakeFailure>& failure);
  void watch_for_reset();
  void flush();
  void finish_write(const boost::system::error_code& error);
  void shut(const std::string& why, bool is_abandoned);

  Stream stream_;
  Config config_;
  std::unique_ptr<Gate::Pass> pass_;
  Closed closed_;
  Timer deadline_;  // for the handshake, and then for each write
  Timer reset_check_;
  std::string input_;
  Reservation input_memory_;
  OutputBuffer output_;
  bool is_open_ = true;
  bool is_reading_ = false;
  bool is_watching_for_reset_ = false;
  bool is_output_closed_ = false;
};

}  // namespace net
