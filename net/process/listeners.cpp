#include "net/process/listeners.hpp"

#include <boost/asio/post.hpp>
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
    auto file = SocketFile::listen(io, options.socket, options.socket_mode);
    if (!file) return CannotListen{CannotListen::On::socket, file.error()};
    listeners.acceptors.push_back(file->take_acceptor());
    listeners.socket_file.emplace(std::move(file).value());
  }
  return listeners;
}

ServerAccess in_process_access(boost::asio::io_context& io, AdmitChannel admit) {
  return {[&io, on_channel = std::move(admit)](const lock::Identity& by, const std::string& origin) {
    auto ends = Channel::open();
    boost::asio::post(io, std::bind_front(on_channel, std::move(ends.server), by, origin));
    return ends.client;
  }};
}

}  // namespace net
