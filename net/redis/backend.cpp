#include "net/redis/backend.hpp"

#include <ctime>
#include <utility>

#include "net/client/client_driver.hpp"

namespace net::redis {
namespace {

std::chrono::nanoseconds read_clock(clockid_t clock) {
  timespec time{};
  ::clock_gettime(clock, &time);
  return std::chrono::seconds(time.tv_sec) + std::chrono::nanoseconds(time.tv_nsec);
}

}  // namespace

std::chrono::nanoseconds ThreadCpuClock::thread_time() {
  return read_clock(CLOCK_THREAD_CPUTIME_ID);
}

std::chrono::nanoseconds ThreadCpuClock::coarse_time() {
  return read_clock(CLOCK_MONOTONIC_COARSE);
}

Backend::Backend(boost::asio::io_context& io, Admission server)
    : io_(io),
      loop_(io),
      shared_{loop_, cpu_clock_, [this, server = std::move(server)](client::Config config) {
                return open_driver(server, std::move(config), {std::string(lock::kLocalRoot)});
              }} {}

std::unique_ptr<client::Driver> Backend::open_driver(const Admission& admission, client::Config config,
                                                     const lock::Identity& identity) {
  Security security;
  security.connect_in_process = [admission, identity] { return admission(identity); };
  return std::make_unique<ClientDriver>(io_, std::move(config), std::move(security));
}

}  // namespace net::redis
