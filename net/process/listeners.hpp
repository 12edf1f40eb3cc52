// How clients reach a server process: its listening sockets, and channels from its own threads.
#pragma once

#include <boost/asio/io_context.hpp>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "net/process/run_server.hpp"
#include "net/transport/channel.hpp"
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

// `admit` runs on the event loop, with the server's end of each new channel.
using AdmitChannel =
    std::function<void(std::shared_ptr<Channel>, const lock::Identity&, const std::string& origin)>;
ServerAccess in_process_access(boost::asio::io_context& io, AdmitChannel admit);

}  // namespace net
