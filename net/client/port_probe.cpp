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

class Knock {
 public:
  Knock(boost::asio::io_context& io, Turn& turn, const Security& security, const Endpoint& endpoint,
        base::Duration within, Knocked& found, std::function<void()> done)
      : turn_(turn), found_(found), done_(std::move(done)) {
    dial_.emplace(io, endpoint, Dial::Patience{.lookup = within, .address = within},
                  [this, protection = towards(endpoint, security)](base::Result<Socket> result) {
                    if (result) return greet(std::move(result).value(), protection);
                    found_.problem = result.error();
                    done_();
                  });
  }
  ~Knock() {
    if (connection_) connection_->abandon();
  }

 private:
  // Whoever says nothing listens all the same.
  void greet(Socket socket, const Protection& protection) {
    found_.problem.clear();
    connection_ = std::make_shared<Connection>(std::move(socket), protection, turn_, wire::kPayloadBytesMax);
    connection_->start({
        .frame =
            [this](const wire::Frame& frame) {
              const auto hello = wire::decode_server_hello(frame.payload);
              found_.is_full = hello && hello->is_full;
              answered();
            },
        .ready = {},
        .closed =
            [this](Connection::Ended ended, const std::string& why) {
              // A certificate of this end is refused only after the handshake.
              if (ended != Connection::Ended::by_them || why != kClosedByThem) found_.problem = why;
              answered();
            },
    });
    connection_->send(wire::encode_frame(wire::FrameType::client_hello, {}));
  }

  // Once: who has answered may hang up then.
  void answered() {
    if (const auto done = std::exchange(done_, {})) done();
  }

  Turn& turn_;
  Knocked& found_;
  std::function<void()> done_;
  std::optional<Dial> dial_;
  std::shared_ptr<Connection> connection_;
};

}  // namespace

std::vector<Knocked> knock(const std::vector<std::string>& endpoints, const Security& security,
                           base::Duration within) {
  std::vector<Knocked> found(endpoints.size(), {"no answer"});
  boost::asio::io_context io(1);
  Turn turn(io);
  std::list<Knock> knocks;
  auto left = endpoints.size();
  const auto done = [&] {
    if (--left == 0) io.stop();
  };
  for (std::size_t i = 0; i < endpoints.size(); ++i) {
    const auto endpoint = parse_client_endpoint(endpoints[i]);
    if (endpoint) {
      knocks.emplace_back(io, turn, security, endpoint.value(), within, found[i], done);
    } else {
      found[i].problem = endpoint.error();
      done();
    }
  }
  if (left > 0) io.run_for(within);
  return found;
}

}  // namespace net
