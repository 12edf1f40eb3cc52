#include "net/server/reload_signal.hpp"

#include <csignal>
#include <utility>

namespace net {

namespace {

void mask_sighup(int how) {
  sigset_t signals;
  ::sigemptyset(&signals);
  ::sigaddset(&signals, SIGHUP);
  ::pthread_sigmask(how, &signals, nullptr);
}

}  // namespace

void block_reload_signal() {
  mask_sighup(SIG_BLOCK);
}

ReloadSignal::ReloadSignal(boost::asio::io_context& io, std::function<void()> reload)
    : signals_(io, SIGHUP), reload_(std::move(reload)) {
  await();
  mask_sighup(SIG_UNBLOCK);
}

void ReloadSignal::await() {
  signals_.async_wait(lifeline_.guard([this](const boost::system::error_code& cancelled, int) {
    if (cancelled) return;
    if (reload_) reload_();
    await();
  }));
}

}  // namespace net
