// Connects the Redis sessions of a server (core/redis) to its event loop, its clocks and the server itself.
#pragma once

#include <memory>

#include "core/redis/session.hpp"
#include "net/client/event_loop.hpp"
#include "net/tls/security.hpp"

namespace net::redis {

class ThreadCpuClock : public ::redis::CpuClock {
 public:
  std::chrono::nanoseconds thread_time() override;
  std::chrono::nanoseconds coarse_time() override;
};

class Backend {
 public:
  // `server` opens the connections that the port needs in its own name.
  Backend(boost::asio::io_context& io, Admission server);
  Backend(const Backend&) = delete;
  Backend& operator=(const Backend&) = delete;

  ::redis::Shared& shared() { return shared_; }
  // Returns a client with a channel to the server.
  std::unique_ptr<client::Driver> open_driver(const Admission& admission, client::Config config,
                                              const lock::Identity& identity);

 private:
  boost::asio::io_context& io_;
  EventLoop loop_;
  ThreadCpuClock cpu_clock_;
  ::redis::Shared shared_;
};

}  // namespace net::redis
