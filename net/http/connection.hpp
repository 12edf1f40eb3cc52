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
#include "net/server/port_connection.hpp"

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

class Connection : public ::http::Responder, public PortConnection {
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
  bool reserve(std::size_t bytes) override { return request_memory_.resize(bytes); }
  // Runs `work` for the current request in a turn of the account that has sent it.
  void work_on_request(std::function<void()> work);
  // Makes the current request the last one, or the first one if none has arrived. The caller repeats the call
  // until it returns true, when nothing is left to send.
  bool wind_down();

  // Returns true if no request or response is in progress.
  bool is_idle() const { return !has_request_ && !reader_.has_begun() && unsent() == 0; }

 private:
  void on_ready() override { read(); }
  bool wants_input() const override;
  void on_input(std::string_view bytes) override;
  void on_end_of_input(const std::string& why) override { end(why); }
  void on_written() override;
  void on_closing(bool) override {
    deadline_.cancel();
    interim_.cancel();
  }
  void resume();
  void dispatch();
  void schedule_interim(std::string_view text, base::Duration interval);
  void refuse(const RequestReader::Malformed& malformed);
  void abort_request(const Response& response);
  std::string serialize(const Response& response) const;
  // Closes the connection after `timeout`, unless a request is in progress then. A later call replaces this
  // one.
  void close_after(base::Duration timeout, const char* why);
  void start_deadline();

  ConnectionLimits limits_;
  RequestReader reader_;
  Handlers handlers_;
  base::Instant closes_at_;
  const char* closes_for_ = "";
  Timer deadline_;
  std::optional<base::Instant> deadline_fires_at_;
  Timer interim_;
  Reservation request_memory_;
  bool is_paused_ = false;  // until the client has read its responses
  bool is_urgent_ = false;
  bool is_event_source_ = false;
  bool is_read_only_ = false;  // the request changes nothing
  bool has_request_ = false;   // a request awaits its response
  bool is_head_ = false;       // its response has no body
  bool keeps_alive_ = true;
  bool has_served_ = false;
  bool is_winding_down_ = false;
  bool closes_after_flush_ = false;
  bool is_lingering_ = false;  // after the last response
};

}  // namespace net::http
