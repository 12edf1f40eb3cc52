#include "net/transport/connection.hpp"

#include <algorithm>
#include <boost/asio/buffer.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/post.hpp>
#include <cstring>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sstream>
#include <utility>

#include "core/base/check.hpp"
#include "net/transport/unix_socket.hpp"

namespace net {

namespace {

// A client's requests are small and its connections many; who fills the buffer gets a larger one.
constexpr std::size_t kInputBytesMin = 4u << 10;
constexpr std::size_t kInputBytesMax = 256u << 10;
constexpr std::size_t kClientInputBytesMax = 32u << 10;

constexpr std::string_view kNoHttpHere =
    "HTTP/1.1 400 Bad Request\r\nContent-Type: text/plain\r\nConnection: close\r\n\r\n"
    "This port is for lockctl. For HTTP, use the address of lockd --http.\n";

constexpr std::string_view kNoTlsHere = "this port of lockd does not use TLS\r\n";
constexpr std::string_view kNoRedisHere =
    "-ERR this is the --listen port of lockd; use the port of --redis\r\n";

std::string remote_of(const Socket& socket) {
  if (is_local(socket)) return user_of(socket);
  boost::system::error_code failed;
  const auto remote = socket.remote_endpoint(failed);
  if (failed) return "an unknown address";
  boost::asio::ip::tcp::endpoint endpoint;
  std::memcpy(endpoint.data(), remote.data(), remote.size());
  std::ostringstream text;
  text << endpoint;
  return text.str();
}

}  // namespace

void set_no_delay(Socket& socket) {
  boost::system::error_code ignored;
  socket.set_option(boost::asio::ip::tcp::no_delay(true), ignored);
}

void set_keep_alive(Socket& socket, int silent_seconds, int every_seconds) {
  using boost::asio::detail::socket_option::integer;
  boost::system::error_code ignored;
  socket.set_option(boost::asio::socket_base::keep_alive(true), ignored);
  socket.set_option(integer<IPPROTO_TCP, TCP_KEEPIDLE>(silent_seconds), ignored);
  socket.set_option(integer<IPPROTO_TCP, TCP_KEEPINTVL>(every_seconds), ignored);
  socket.set_option(integer<IPPROTO_TCP, TCP_KEEPCNT>(4), ignored);
}

Connection::Connection(Socket socket, Protection protection, Turn& turn, std::size_t payload_max)
    : stream_(std::move(socket), std::move(protection)),
      turn_(turn),
      remote_(remote_of(stream_.socket())),
      reader_(payload_max),
      payload_max_(payload_max),
      input_(kInputBytesMin, '\0') {}

void Connection::charge_to(const std::shared_ptr<MemoryShares::Client>& client) {
  input_memory_ = Reservation(client);
  output_.charge_to(client);
}

// Every connection has the smallest buffers for the socket and for TLS, so those are not charged.
bool Connection::reserve_input(std::size_t frame_bytes) {
  const auto grown = input_.size() + std::max(stream_.input_memory(), kInputBytesMin) - 2 * kInputBytesMin;
  if (input_memory_.resize(grown + reader_.memory() + frame_bytes)) return true;
  close(kNoMemoryShare);
  return false;
}

void Connection::start(Handlers handlers) {
  handlers_ = std::move(handlers);
  if (!stream_.needs_handshake()) return begin();
  stream_.handshake(
      [self = shared_from_this()](const std::optional<HandshakeFailure>& f) { self->on_handshake(f); });
}

void Connection::watch_input(std::function<void(bool is_partial)> on_input) {
  on_input_ = std::move(on_input);
  stream_.on_partial_record([this] {
    if (open_) on_input_(true);
  });
}

void Connection::on_handshake(const std::optional<HandshakeFailure>& failure) {
  if (!open_) return;
  if (!failure) return begin();
  using Kind = HandshakeFailure::Kind;
  const auto ended = failure->kind == Kind::refused  ? Ended::by_us
                     : failure->kind == Kind::no_tls ? Ended::no_tls
 : failure->kind == Kind::unanswered ? Ended::unanswered
                                                     : Ended::by_them;
  end(ended, failure->why);
}

void Connection::begin() {
  ready_ = true;
  stream_.on_distrust([this](const std::string& why) { close(why); });
  if (handlers_.ready) handlers_.ready();
  flush();
  if (open_) read();
}

void Connection::read() {
  stream_.read_some(boost::asio::buffer(input_),
                    [self = shared_from_this()](const boost::system::error_code& error, std::size_t bytes) {
                      self->on_read(error, bytes);
                    });
}

void Connection::on_read(const boost::system::error_code& error, std::size_t bytes) {
  if (!open_) return;
  if (error)
    return end(is_certificate_refusal(error) ? Ended::certificate_refused : Ended::by_them,
               stream_.explain(error));
  if (traffic_) traffic_->bytes_in += bytes;
  reader_.feed(std::string_view(input_).substr(0, bytes));
  auto first = reader_.next();
  if (!turns_) return hand_over_frames(std::move(first), bytes);
  const auto* frame = first && first.value() ? &*first.value() : nullptr;
  if (!reserve_input(frame != nullptr ? frame->payload.size() : 0)) return;
  turns_->set_urgent(frame != nullptr && turns_->is_contended() && handlers_.is_urgent &&
                     handlers_.is_urgent(*frame));
  turns_->run([self = shared_from_this(), first = std::move(first), bytes]() mutable {
    self->hand_over_frames(std::move(first), bytes);
  });
}

void Connection::hand_over_frames(base::Result<std::optional<wire::Frame>> first, std::size_t bytes_read) {
  for (auto frame = std::move(first); open_ && !closes_when_sent_; frame = reader_.next()) {
    if (!frame) refuse(frame.error());
    if (!frame || !frame.value()) break;
    if (traffic_) ++traffic_->frames_in;
    handlers_.frame(*frame.value());
  }
  if (!open_) return;
  if (on_input_) on_input_(reader_.buffered() > 0);
  // A client may leave its connection open for ever, so its buffer stays small.
  const bool is_client = payload_max_ <= wire::kClientPayloadBytesMax;
  if (bytes_read == input_.size() && bytes_read < (is_client ? kClientInputBytesMax : kInputBytesMax))
    input_.assign(bytes_read * 2, '\0');
  if (reserve_input(0)) read();
}

// Whoever has come to the wrong port is told, in his own words where he speaks HTTP.
void Connection::refuse(const std::string& why) {
  const std::string_view said(input_);
  if (is_tls_alert(said)) return close(kDemandsTls);
  if (is_tls_hello(said)) {
    send(kNoTlsHere);
    return close_when_sent("TLS handshake on a port without TLS");
  }
  if (said.starts_with("HTTP/")) return close(kSpeaksHttp);
  if (said.starts_with("-ERR"))
    return close("it is a Redis port; use the port of lockd --listen, not --redis");
  if (said.starts_with('*') && said[1] >= '0' && said[1] <= '9') {
    send(kNoRedisHere);
    return close_when_sent("Redis command on the port of --listen");
  }
  constexpr std::string_view kMethods[] = {"GET ", "HEAD ", "POST ", "PUT ", "DELETE ", "OPTIONS ", "PATCH "};
  if (std::ranges::none_of(kMethods, [&](std::string_view method) { return said.starts_with(method); }))
    return close(why);
  send(kNoHttpHere);
  close_when_sent("HTTP request on the port of --listen");
}

void Connection::send(std::string_view frame) {
  if (!open_) return;
  if (output_.size() == 0) turn_.has_output(shared_from_this());
  if (!output_.append(frame)) return close(kNoMemoryShare);
  if (traffic_) ++traffic_->frames_out;
}

void Connection::flush() {
  const auto bytes = open_ && ready_ ? output_.begin_write() : std::string_view();
  if (bytes.empty()) return;
  // Nearly every write completes here, without a further pass through the event loop.
  const auto sent = stream_.write_at_once(bytes);
  if (sent == bytes.size()) return on_written({});
  stream_.write(boost::asio::buffer(bytes) + sent,
                [self = shared_from_this()](const boost::system::error_code& error, std::size_t) {
                  self->on_written(error);
                });
}

void Connection::on_written(const boost::system::error_code& error) {
  const auto written = output_.end_write();
  if (traffic_ && !error) traffic_->bytes_out += written;
  if (!open_) return;
  if (error) return end(Ended::by_them, stream_.explain(error));
  if (closes_when_sent_ && output_.size() == 0) return end(Ended::by_us, *closes_when_sent_);
  flush();
}

void Connection::end(Ended ended, std::string why) {
  if (!open_) return;
  open_ = false;
  traffic_ = nullptr;
  turns_.reset();
  stream_.close();
  output_.drop_queued();
  boost::asio::post(stream_.executor(), [self = shared_from_this(), ended, why = std::move(why)] {
    const auto closed = std::exchange(self->handlers_, {}).closed;
    if (closed) closed(ended, why);
  });
}

bool Connection::has_unread() const {
  boost::system::error_code closed;
  return stream_.socket().available(closed) > 0;
}

void Connection::close_when_sent(std::string why) {
  if (unsent() == 0) return close(std::move(why));
  closes_when_sent_ = std::move(why);
}

void Connection::abandon() {
  handlers_ = {};
  close({});
}

}  // namespace net
