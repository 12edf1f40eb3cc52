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

std::unique_ptr<client::Driver> Backend::open_driver(const Admission& admission, client::Config config,
                                                     const lock::Identity& identity) {
  Security security;
  security.connect_in_process = [admission, identity] { return admission(identity); };
  return std::make_unique<ClientDriver>(io_, std::move(config), std::move(security));
}

}  // namespace net::redis
