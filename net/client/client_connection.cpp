#include "net/client/client_connection.hpp"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <utility>

#include "core/base/check.hpp"
#include "net/os/clock.hpp"
#include "net/tls/protection.hpp"

namespace net {

namespace {

// Another server is asked meanwhile, and the lookup goes on.
constexpr base::Duration kLookupMax = std::chrono::milliseconds(250);
constexpr lock::Millis kFullChannelRetry{10};

}  // namespace

ClientConnection::ClientConnection(boost::asio::io_context& io, Turn& turn, const Security& security,
                                   base::Duration patience, Handlers handlers)
    : io_(io),
      turn_(turn),
      security_(security),
      patience_(patience),
      handlers_(std::move(handlers)),
      hello_timer_(io) {}

void ClientConnection::open(const std::string& text, const std::optional<wire::ClientRequest>& first_read,
                            base::Level level) {
  if (first_read)
    first_read_ = wire::encode_frame(wire::FrameType::request, wire::encode(*first_read, level), level);
  if (security_.connect_in_process) return enter();
  auto endpoint = parse_client_endpoint(text);
  if (!endpoint)
    return boost::asio::post(io_, [self = shared_from_this(), why = endpoint.error()] { self->gone({why}); });
  endpoint_ = std::move(endpoint).value();
  dial();
}

void ClientConnection::dial() {
  dial_.emplace(io_, endpoint_, Dial::Timeouts{.lookup = kLookupMax, .address = patience_},
                [this](base::Result<Socket> result) {
                  const auto self = shared_from_this();
                  dial_.reset();
                  if (!result) return gone({.why = result.error(), .is_unreachable = true});
                  connected(std::move(result).value());
                });
}

void ClientConnection::enter() {
  channel_ = security_.connect_in_process();
  await_hello();
  const auto weak = weak_from_this();
  channel_->start(io_, turn_,
                  {.frame =
                       [weak](const wire::Frame& frame) {
                         if (const auto self = weak.lock()) self->on_frame(frame);
                       },
                   .closed =
                       [weak] {
                         if (const auto self = weak.lock()) self->gone({"closed by the server"});
                       }});
  send_first_read();
}

void ClientConnection::connected(Socket socket) {
  set_no_delay(socket);
  const auto protection = towards(endpoint_, security_);
  const bool shows_key = base::holds_alternative<TlsClient>(protection) || endpoint_.is_path();
  connection_ = std::make_shared<Connection>(std::move(socket), protection, turn_, wire::kMessageBytesMax);
  await_hello();
  const auto weak = weak_from_this();
  connection_->start({.frame =
                          [weak](const wire::Frame& frame) {
                            if (const auto self = weak.lock()) self->on_frame(frame);
                          },
                      .ready = {},
                      .closed =
                          [weak](Connection::Ended ended, const std::string& why) {
                            if (const auto self = weak.lock()) self->on_closed(ended, why);
                          }});
  const wire::ClientHello hello{shows_key ? security_.access_key : ""};
  connection_->send(wire::encode_frame(wire::FrameType::client_hello, wire::encode(hello)));
  send_first_read();
}

void ClientConnection::send_first_read() {
  if (first_read_.empty()) return;
  channel_ ? void(channel_->send(first_read_)) : connection_->send(first_read_);
}

// Where an answer waits to be read, it is this process that is late.
void ClientConnection::await_hello() {
  hello_awaited_since_ = now();
  hello_timer_.start(patience_, [weak = weak_from_this()] {
    const auto self = weak.lock();
    if (!self) return;
    const bool is_late = self->awaits_turn() || (self->connection_ && self->connection_->has_unread());
    is_late ? self->await_hello() : self->gone({"timed out"});
  });
}

void ClientConnection::on_closed(Connection::Ended ended, const std::string& why) {
  if (ended == Connection::Ended::certificate_refused) return gone({why, true, "", true});
  const bool may_be_plaintext =
      ended == Connection::Ended::no_tls || (ended == Connection::Ended::unanswered && security_.plain_too);
  if (closed_ || !may_be_plaintext)
    return gone({why, !hello_ && ended == Connection::Ended::by_us});
  if (!security_.plain_too) return gone({why, true, "; --ca none turns TLS off"});
  security_ = {};
  dial();
}

void ClientConnection::on_frame(const wire::Frame& frame) {
  if (closed_) return;
  const auto expected = hello_ ? wire::FrameType::reply : wire::FrameType::server_hello;
  if (frame.type != expected) return gone({"unexpected frame type", !hello_});
  if (!hello_) {
    const auto hello = wire::decode_server_hello(frame.payload);
    if (!hello) {
      return gone({.why = hello.error(),
                   .is_incompatible = true,
                   .is_too_old = hello.failure().code == base::ErrorCode::too_old});
    }
    hello_timer_.cancel();
    if (hello_awaited_since_) round_trip_ = now() - *hello_awaited_since_;
    hello_ = hello.value();
    return handlers_.connected(*hello_);
  }
  auto reply = wire::decode_reply(frame.payload, frame.level);
  if (!reply) return gone({reply.error()});
  handlers_.reply(std::move(reply).value());
}

std::optional<base::Level> ClientConnection::send(const wire::ClientRequest& request) {
  CHECK(hello_);
  const auto level = std::min(hello_->newest, base::kLevelNewest);
  if (level < base::kLevelNewest && wire::level_needed(request.request) > level) return level;
  const auto payload = wire::encode(request, level);
  const auto reply_locally = [&](lock::Reply reply) {
    boost::asio::post(io_, [self = shared_from_this(), call = request.call, reply = std::move(reply)] {
      if (!self->closed_) self->handlers_.reply({call, reply});
    });
  };
  if (payload.size() > wire::kClientPayloadBytesMax) {
    // Every server would close the connection, and the client would retry until its timeout.
    reply_locally(refusal(lock::Code::frame_too_large, wire::kClientPayloadBytesMax));
  } else if (channel_ && channel_->unread() >= Channel::kWindowBytes) {
    reply_locally(lock::Busy{kFullChannelRetry, refusal(lock::Code::server_busy)});
  } else {
    const auto frame = wire::encode_frame(wire::FrameType::request, payload, level);
    channel_ ? void(channel_->send(frame)) : connection_->send(frame);
  }
  return std::nullopt;
}

void ClientConnection::gone(const Failure& failure) {
  if (closed_) return;
  const auto handlers = handlers_;
  close();
  handlers.gone(failure);
}

void ClientConnection::close() {
  if (std::exchange(closed_, true)) return;
  dial_.reset();
  hello_timer_.cancel();
  // Not abandon(): one of its handlers may be what runs us.
  if (connection_) connection_->close("no longer needed");
  if (channel_) channel_->close();
}

}  // namespace net
