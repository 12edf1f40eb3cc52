#include "net/server/listener.hpp"

#include <utility>

#include "net/os/clock.hpp"
#include "net/transport/connection.hpp"

namespace net {

namespace {

// The listener pauses this long when accept fails for lack of descriptors or memory.
constexpr base::Duration kAcceptPause = std::chrono::milliseconds(100);
// At the limit of descriptors, accept fails and succeeds in turn, so the log is rate-limited.
constexpr base::Duration kFailureLogInterval = std::chrono::seconds(10);
// A client whose machine has vanished is noticed within about two minutes.
constexpr int kClientSilentSecondsMax = 60, kProbeEverySeconds = 15;

}  // namespace

Listener::Listener(boost::asio::io_context& io, const Log& log, Acceptor acceptor, OnAccept on_accept)
    : log_(log), acceptor_(std::move(acceptor)), on_accept_(std::move(on_accept)), pause_(io) {
  accept();
}

void Listener::close() {
  boost::system::error_code ignored;
  pause_.cancel();
  acceptor_.close(ignored);
}

void Listener::accept() {
  acceptor_.async_accept(lifeline_.guard([this](const boost::system::error_code& error, Socket socket) {
    if (!acceptor_.is_open()) return;
    if (error == boost::asio::error::connection_aborted) return accept();
    if (error) return pause(error.message());
    set_no_delay(socket);
    set_keep_alive(socket, kClientSilentSecondsMax, kProbeEverySeconds);
    on_accept_(std::move(socket));
    accept();
  }));
}

void Listener::pause(const std::string& why) {
  if (!logged_at_ || now() - *logged_at_ >= kFailureLogInterval) {
    log_.error("cannot accept connections: " + why + "; retrying");
    logged_at_ = now();
  }
  pause_.start(kAcceptPause, [this] { accept(); });
}

}  // namespace net
