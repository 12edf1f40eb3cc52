// A port with its own event loop and thread, for a protocol that runs next to the server (HTTP, Redis).
#pragma once

#include <boost/asio/io_context.hpp>
#include <optional>
#include <string>
#include <thread>

#include "core/base/result.hpp"
#include "net/dns/endpoint.hpp"
#include "net/log/log.hpp"
#include "net/server/listener.hpp"
#include "net/tls/security.hpp"

namespace net {

// The owner declares this member before everything that uses io(), and calls stop() before it destroys those.
class ServiceThread {
 public:
  ~ServiceThread() { stop(); }

  boost::asio::io_context& io() { return io_; }

  // Listens at `endpoint`, logs that it serves `protocol` there, and starts the thread, which runs
  // `on_accept`. Without credentials or `plain_too`, the endpoint must be a loopback address.
  base::Status start(const Log& log, const std::string& protocol, const Endpoint& endpoint,
                     const Security& security, Listener::OnAccept on_accept);
  // Closes the listener. Only the thread may call this.
  void stop_accepting() { listener_->close(); }
  // Stops the event loop and waits for the thread, if it was started.
  void stop();

 private:
  boost::asio::io_context io_{1};
  std::optional<Listener> listener_;
  std::thread thread_;
};

}  // namespace net
