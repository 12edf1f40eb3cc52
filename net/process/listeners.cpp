#include "net/process/listeners.hpp"

#include <array>
#include <boost/asio/post.hpp>
#include <sys/socket.h>
#include <utility>

namespace net {

base::Variant<Listeners, CannotListen> open_listeners(boost::asio::io_context& io,
                                                      const ServeOptions& options) {
  Listeners listeners;
  if (options.listen) {
    auto acceptor = listen(io, *options.listen, options.security.credentials || options.security.plain_too);
    if (!acceptor) return CannotListen{CannotListen::On::port, acceptor.error()};
    listeners.acceptors.push_back(std::move(acceptor).value());
  }
  if (!options.socket.empty()) {
    auto file = SocketFile::listen(io, options.socket);
    if (!file) return CannotListen{CannotListen::On::socket, file.error()};
    listeners.acceptors.push_back(file->take_acceptor());
    listeners.socket_file.emplace(std::move(file).value());
  }
  return listeners;
}

ServerAccess in_process_access(boost::asio::io_context& io, AdmitSocket admit) {
  return {[&io, on_socket = std::move(admit)](const lock::Identity& by, const std::string& origin) {
    std::array<int, 2> ends{};
    if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0) return -1;
    Socket server_end(io, Socket::protocol_type(AF_UNIX, 0), ends[0]);
    boost::asio::post(io, [on_socket, by, origin, socket = std::move(server_end)]() mutable {
      on_socket(socket, by, origin);
    });
    return ends[1];
  }};
}

}  // namespace net
