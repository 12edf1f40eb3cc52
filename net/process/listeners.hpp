// How clients reach a server process: its listening sockets, and connections from its own threads.
#pragma once

#include <boost/asio/io_context.hpp>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "net/process/run_server.hpp"
#include "net/transport/listen.hpp"
#include "net/transport/unix_socket.hpp"

namespace net {

struct Listeners {
  std::vector<Acceptor> acceptors;
  std::optional<SocketFile> socket_file;
};

// Opens the port and the Unix socket of `options`.
base::Variant<Listeners, CannotListen> open_listeners(boost::asio::io_context& io,
                                                      const ServeOptions& options);

// `admit` runs on the event loop, with the server's end of each new connection.
using AdmitSocket = std::function<void(Socket&, const lock::Identity&, const std::string& origin)>;
ServerAccess in_process_access(boost::asio::io_context& io, AdmitSocket admit);

}  // namespace net
