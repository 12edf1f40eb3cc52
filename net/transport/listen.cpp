#include "net/transport/listen.hpp"

#include <algorithm>
#include <boost/asio/executor_work_guard.hpp>
#include <utility>

#include "net/dns/name_lookup.hpp"

namespace net {

namespace {

using boost::asio::ip::tcp;

// Whether this machine has that address.
bool is_own(boost::asio::io_context& io, const boost::asio::ip::address& address) {
  tcp::socket socket(io);
  boost::system::error_code error;
  socket.open(tcp::endpoint(address, 0).protocol(), error);
  if (!error) socket.bind({address, 0}, error);
  return !error;
}

}  // namespace

base::Result<tcp::endpoint> address_to_listen_on(const Endpoint& endpoint) {
  boost::system::error_code is_name;
  const auto numeric = boost::asio::ip::make_address(endpoint.host, is_name);
  if (!is_name) return tcp::endpoint(numeric, endpoint.port);
  boost::asio::io_context io(1);
  const auto work = boost::asio::make_work_guard(io);
  auto& lookup = NameLookup::of(io);
  const auto token = lookup.look_up(endpoint.host, [] {});
  const auto& known = lookup.known(endpoint.host);
  // Half an answer could be the other family's address the next time.
  while (known.in_progress) io.run_one();
  if (known.addresses.empty()) return base::Error{"cannot resolve " + to_string(endpoint) + ": " + known.why};
  const auto own = std::ranges::find_if(known.addresses, [&](const auto& each) { return is_own(io, each); });
  return tcp::endpoint(own != known.addresses.end() ? *own : known.addresses.front(), endpoint.port);
}

base::Error not_loopback(const Endpoint& endpoint) {
  return {to_string(endpoint) +
          " is not a loopback address, and traffic would be neither encrypted nor authenticated; set --cert, "
          "--key and --ca, listen on 127.0.0.1 or [::1], or accept the risk with --insecure"};
}

base::Result<boost::asio::ip::tcp::acceptor> listen(boost::asio::io_context& io, const Endpoint& endpoint,
                                                    bool everywhere) {
  const auto resolved = address_to_listen_on(endpoint);
  if (!resolved) return resolved.failure();
  const auto& address = resolved.value();
  if (!everywhere && !address.address().is_loopback()) return not_loopback(endpoint);
  tcp::acceptor acceptor(io);
  boost::system::error_code error;
  acceptor.open(address.protocol(), error);
  if (!error) acceptor.set_option(tcp::acceptor::reuse_address(true), error);
  if (!error) acceptor.bind(address, error);
  if (!error) acceptor.listen(boost::asio::socket_base::max_listen_connections, error);
  if (!error) return acceptor;
  auto why = error.message();
  if (error == boost::system::errc::address_in_use)
    why += "; stop the process that uses it, or change the port";
  if (error == boost::system::errc::address_not_available) why += "; use an address of this machine";
  return base::Error{"cannot listen on " + to_string(endpoint) + ": " + why, base::ErrorCode::system};
}

}  // namespace net
