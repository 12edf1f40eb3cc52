#include "net/server/listener.hpp"

#include <utility>

#include "net/os/clock.hpp"

namespace net {

namespace {

// After accept failed for want of descriptors or memory.
constexpr base::Duration kAcceptPause = std::chrono::milliseconds(100);
// Where one connection has to end for the next, accepting fails and succeeds in turn.
constexpr base::Duration kFailureToldEvery = std::chrono::seconds(10);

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
    on_accept_(std::move(socket));
    accept();
  }));
}

void Listener::pause(const std::string& why) {
  if (!told_at_ || now() - *told_at_ >= kFailureToldEvery) {
    log_.error("can't accept connections for now: " + why);
    told_at_ = now();
  }
  pause_.start(kAcceptPause, [this] { accept(); });
}

}  // namespace net
