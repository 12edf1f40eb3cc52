// One connection that speaks HTTP/1.1, one request after the other.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "core/base/time.hpp"
#include "net/http/message.hpp"
#include "net/http/request_reader.hpp"
#include "net/os/timer.hpp"
#include "net/transport/stream.hpp"

namespace net::http {

struct ConnectionLimits {
  RequestLimits request = {};
  base::Duration handshake_timeout =
      std::chrono::seconds(10);                               // and from there the first request's first byte
  base::Duration request_timeout = std::chrono::seconds(30);  // from its first byte to its last
  base::Duration idle_timeout = std::chrono::seconds(75);     // between two requests
  base::Duration write_timeout = std::chrono::seconds(30);    // for the other end to take anything
  std::size_t unsent_bytes_max = 1u << 20;                    // of a stream; one piece above it is still sent
};

class Connection : public std::enable_shared_from_this<Connection> {
 public:
  struct Handlers {
    // The next one follows when this has been answered.
    std::function<void(Request)> request;
    // Once, unless abandoned; also while a request waits for its answer.
    std::function<void(const std::string& why)> closed;
  };

  Connection(Socket socket, Protection protection, ConnectionLimits limits);

  void start(Handlers handlers);
  // Of the request that was handed over last, once. Dropped where the connection has ended.
  void respond(const Response& response);
  // More of an answer that is a stream. Who doesn't read it is cut off.
  void push(std::string_view text);
  // The connection goes with it.
  void end_stream();
  void close(const std::string& why);
  void abandon();

  // Nothing is under way on it.
  bool is_idle() const { return !has_request_ && !reader_.has_begun() && writing_.empty(); }
  bool is_open() const { return is_open_; }
  const Stream& stream() const { return stream_; }

 private:
  void on_handshake(const std::optional<HandshakeFailure>& failure);
  void check_certificate_expiry();
  void read();
  void on_read(const boost::system::error_code& error, std::size_t bytes);
  void dispatch();
  void refuse(const RequestReader::Malformed& malformed);
  void write(std::string_view text);
  void flush();
  void on_written(const boost::system::error_code& error);
  // Closes unless it is called again.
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
  Timer expiry_;  // of the certificate that the other end has shown
  bool is_open_ = true;
  bool is_reading_ = false;
  bool has_request_ = false;  // a request waits for its answer
  bool is_head_ = false;      // whose body isn't wanted
  bool keeps_alive_ = true;
  bool closes_after_flush_ = false;
};

}  // namespace net::http
