#include "net/client/port_probe.hpp"

#include <boost/asio/io_context.hpp>
#include <functional>
#include <list>
#include <memory>
#include <utility>

#include "core/wire/codec.hpp"
#include "net/tls/protection.hpp"
#include "net/transport/connection.hpp"
#include "net/transport/dial.hpp"

namespace net {

namespace {

class PortProbe {
 public:
  PortProbe(boost::asio::io_context& io, Turn& turn, const Security& security, const Endpoint& endpoint,
            base::Duration timeout, PortProbeResult& result, std::function<void()> done)
      : turn_(turn), result_(result), done_(std::move(done)) {
    dial_.emplace(io, endpoint, Dial::Timeouts{.lookup = timeout, .address = timeout},
                  [this, protection = towards(endpoint, security)](base::Result<Socket> socket) {
                    if (socket) return send_hello(std::move(socket).value(), protection);
                    result_.problem = socket.error();
                    done_();
                  });
  }
  ~PortProbe() {
    if (connection_) connection_->abandon();
  }

 private:
  // A server that sends nothing still counts as listening.
  void send_hello(Socket socket, const Protection& protection) {
    result_.problem.clear();
    connection_ = std::make_shared<Connection>(std::move(socket), protection, turn_, wire::kPayloadBytesMax);
    connection_->start({
        .frame =
            [this](const wire::Frame& frame) {
              const auto hello = wire::decode_server_hello(frame.payload);
              result_.is_full = hello && hello->is_full;
              if (!hello && hello.failure().code == base::ErrorCode::too_old) result_.problem = hello.error();
              finish();
            },
        .ready = {},
        .closed =
            [this](Connection::Ended ended, const std::string& why) {
              // The server refuses this client's certificate only after the handshake.
              if (ended != Connection::Ended::by_them || why != kClosedByThem) result_.problem = why;
              result_.is_certificate_refused = ended == Connection::Ended::certificate_refused;
              finish();
            },
    });
    connection_->send(wire::encode_frame(wire::FrameType::client_hello, {}));
  }

  // Only the first call counts, because the server may close the connection after its reply.
  void finish() {
    if (const auto done = std::exchange(done_, {})) done();
  }

  Turn& turn_;
  PortProbeResult& result_;
  std::function<void()> done_;
  std::optional<Dial> dial_;
  std::shared_ptr<Connection> connection_;
};

}  // namespace

std::vector<PortProbeResult> probe_ports(const std::vector<std::string>& endpoints, const Security& security,
                                         base::Duration timeout) {
  std::vector<PortProbeResult> results(endpoints.size(), {"no reply"});
  boost::asio::io_context io(1);
  Turn turn(io);
  std::list<PortProbe> probes;
  auto pending = endpoints.size();
  const auto done = [&] {
    if (--pending == 0) io.stop();
  };
  for (std::size_t i = 0; i < endpoints.size(); ++i) {
    const auto endpoint = parse_client_endpoint(endpoints[i]);
    if (endpoint) {
      probes.emplace_back(io, turn, security, endpoint.value(), timeout, results[i], done);
    } else {
      results[i].problem = endpoint.error();
      done();
    }
  }
  if (pending > 0) io.run_for(timeout);
  return results;
}

}  // namespace net
