// One HTTP/1.1 connection. It handles one request at a time.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "core/base/time.hpp"
#include "core/http/responder.hpp"
#include "net/http/request_reader.hpp"
#include "net/os/timer.hpp"
#include "net/server/gate.hpp"
#include "net/transport/stream.hpp"

namespace net::http {

struct ConnectionLimits {
  RequestLimits request = {};
  base::Duration handshake_timeout = std::chrono::seconds(10);  // also covers the first byte of a request
  base::Duration request_timeout = std::chrono::seconds(30);    // from its first byte to its last
  base::Duration idle_timeout = std::chrono::seconds(75);       // between two requests
  base::Duration write_timeout = std::chrono::seconds(30);      // for one write
  std::size_t unsent_bytes_max = 1u << 20;                      // of a stream; one chunk may exceed it
  // A request that awaits its response gets an interim response this often, or none.
  std::optional<base::Duration> interim_interval = {};
};

// HAProxy, as Debian configures it, gives up on a silent server after 50 s, and nginx after 60 s.
inline constexpr std::chrono::seconds kInterimIntervalForProxies{45};

class Connection : public ::http::Responder, public std::enable_shared_from_this<Connection> {
 public:
  struct Handlers {
    // Receives a request without its body, if the body arrives later. May be empty.
    std::function<void(const Request&)> head = {};
    // Receives the next request only after the response to this one.
    std::function<void(Request)> request;
    // Is called once unless the connection is abandoned, even while a request awaits its response.
    std::function<void(const std::string& why)> closed;
  };

  Connection(Socket socket, Protection protection, ConnectionLimits limits);

  // `origin` describes the client in the log.
  void start(Gate& gate, std::string origin, Handlers handlers);
  // Responds to a request whose body has not arrived, and closes. Does nothing if the body has arrived.
  void refuse_early(const Response& response);
  void respond(const Response& response) override;
  // Disconnects a client that does not read the stream.
  void push(std::string_view text) override;
  void end_stream() override;
  void close(const std::string& why);
  void abandon();

  // Returns true if no request or response is in progress.
  bool is_idle() const { return !has_request_ && !reader_.has_begun() && writing_.empty(); }
  bool is_open() const { return is_open_; }
  const Stream& stream() const { return stream_; }
  // Requires an open connection.
  Gate::Pass& pass() { return *pass_; }

 private:
  void on_handshake(const std::optional<HandshakeFailure>& failure);
  void refuse_connection(const std::string& why);
  void report_buffered();
  void read();
  void on_read(const boost::system::error_code& error, std::size_t bytes);
  void dispatch();
  void schedule_interim(std::string_view text);
  void refuse(const RequestReader::Malformed& malformed);
  void abort_request(const Response& response);
  void write(std::string_view text);
  void flush();
  void on_written(const boost::system::error_code& error);
  // Closes the connection after `timeout`. A later call replaces the timer.
  void close_after(base::Duration timeout, const char* why);

  Stream stream_;
  ConnectionLimits limits_;
  RequestReader reader_;
  Handlers handlers_;
  std::string input_;
  std::string queued_;
  std::string writing_;
  Timer deadline_;
  Timer write_deadline_;
  std::unique_ptr<Gate::Pass> pass_;
  bool is_open_ = true;
  bool is_reading_ = false;
  bool has_request_ = false;  // a request awaits its response
  bool is_head_ = false;      // its response has no body
  bool keeps_alive_ = true;
  bool closes_after_flush_ = false;
};

}  // namespace net::http
