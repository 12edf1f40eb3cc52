#include "tests/net/tls_link.hpp"

#include <sys/socket.h>

#include "core/base/check.hpp"
#include "tests/net/support.hpp"

namespace testing_net {

bool run_loop_until(boost::asio::io_context& io, const std::function<bool()>& is_done) {
  const auto deadline = std::chrono::steady_clock::now() + kPatience;
  while (!is_done() && std::chrono::steady_clock::now() < deadline) {
    io.restart();
    io.run_one_until(deadline);
  }
  return is_done();
}

std::pair<net::Socket, net::Socket> socket_pair(boost::asio::io_context& io) {
  int ends[2] = {-1, -1};
  CHECK(::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) == 0);
  const net::Socket::protocol_type protocol(AF_UNIX, 0);
  return {net::Socket(io, protocol, ends[0]), net::Socket(io, protocol, ends[1])};
}

TlsLink::TlsLink(boost::asio::io_context& io, const net::TlsClient& client, const net::TlsServer& server)
    : io_(io), turn_(io) {
  auto sockets = socket_pair(io);
  start(dialed, std::move(sockets.first), client);
  start(accepted, std::move(sockets.second), server);
  CHECK(run_loop_until(
      io, [this] { return (dialed.is_ready || dialed.ended) && (accepted.is_ready || accepted.ended); }));
}

TlsLink::~TlsLink() {
  dialed.connection->abandon();
  accepted.connection->abandon();
}

void TlsLink::start(End& end, net::Socket socket, const net::Protection& protection) {
  end.connection = std::make_shared<net::Connection>(std::move(socket), protection, turn_, 0);
  end.connection->start({.frame = [](const wire::Frame&) {},
                         .ready = [&end] { end.is_ready = true; },
                         .closed =
                             [&end](net::Connection::Ended ended, const std::string& why) {
                               end.ended = ended;
                               end.why = why;
                             }});
}

bool TlsLink::closes() {
  return run_loop_until(io_, [this] { return dialed.ended && accepted.ended; });
}

}  // namespace testing_net
