// Opens the port that a server listens on.
#pragma once

#include <boost/asio/basic_socket_acceptor.hpp>
#include <boost/asio/generic/stream_protocol.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>

#include "core/base/result.hpp"
#include "net/dns/endpoint.hpp"

namespace net {

// Of a port, or of a Unix socket.
using Acceptor = boost::asio::basic_socket_acceptor<boost::asio::generic::stream_protocol>;

// What is wrong with any other address, without certificates and unless the operator takes it upon himself.
base::Error not_loopback(const Endpoint& endpoint);

// The first of the host's addresses that this machine has, IPv6 before IPv4; else the first of them, which
// can't be listened on. Waits for the lookup.
base::Result<boost::asio::ip::tcp::endpoint> address_to_listen_on(const Endpoint& endpoint);

// At that address, where it is loopback or `everywhere`.
base::Result<boost::asio::ip::tcp::acceptor> listen(boost::asio::io_context& io, const Endpoint& endpoint,
                                                    bool everywhere);

}  // namespace net
