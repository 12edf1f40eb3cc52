#include "net/server/hang_ups.hpp"

#include <csignal>
#include <utility>

namespace net {

namespace {

void mask_hang_ups(int how) {
  sigset_t signals;
  ::sigemptyset(&signals);
  ::sigaddset(&signals, SIGHUP);
  ::pthread_sigmask(how, &signals, nullptr);
}

}  // namespace

void hold_hang_ups() {
  mask_hang_ups(SIG_BLOCK);
}

HangUps::HangUps(boost::asio::io_context& io, std::function<void()> reload)
    : signals_(io, SIGHUP), reload_(std::move(reload)) {
  await();
  mask_hang_ups(SIG_UNBLOCK);
}

void HangUps::await() {
  signals_.async_wait(lifeline_.guard([this](const boost::system::error_code& cancelled, int) {
    if (cancelled) return;
    if (reload_) reload_();
    await();
  }));
}

}  // namespace net
