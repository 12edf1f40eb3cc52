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
// What an outburst has allocated is given back.
constexpr std::size_t kOutputBytesKept = 16u << 10;

constexpr std::string_view kNoHttpHere =
    "HTTP/1.1 400 Bad Request\r\nContent-Type: text/plain\r\nConnection: close\r\n\r\n"
    "This port is for lockctl. For HTTP, use the address of lockd --http.\n";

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

void Connection::report_buffered() {
  if (handlers_.buffered) handlers_.buffered(reader_.buffered() + unsent());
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
  hand_over_frames();
  if (open_) report_buffered();
  if (!open_) return;
  if (on_input_) on_input_(reader_.buffered() > 0);
  // A client may leave its connection open for ever, so its buffer stays small.
  const bool is_client = payload_max_ <= wire::kClientPayloadBytesMax;
  if (bytes == input_.size() && bytes < (is_client ? kClientInputBytesMax : kInputBytesMax))
    input_.assign(bytes * 2, '\0');
  read();
}

void Connection::hand_over_frames() {
  while (open_ && !closes_when_sent_) {
    auto frame = reader_.next();
    if (!frame) return refuse(frame.error());
    if (!frame.value()) return;
    if (traffic_) ++traffic_->frames_in;
    handlers_.frame(*frame.value());
  }
}

// Whoever has come to the wrong port is told, in his own words where he speaks HTTP.
void Connection::refuse(const std::string& why) {
  const std::string_view said(input_);
  if (is_tls_alert(said)) return close(kDemandsTls);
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
  if (queued_.empty() && writing_.empty()) turn_.has_output(shared_from_this());
  queued_ += frame;
  if (traffic_) ++traffic_->frames_out;
  report_buffered();
}

void Connection::flush() {
  if (!open_ || !ready_ || !writing_.empty() || queued_.empty()) return;
  std::swap(queued_, writing_);
  // Nearly every write completes here, without a further pass through the event loop.
  const auto sent = stream_.write_at_once(writing_);
  if (sent == writing_.size()) return on_written({});
  stream_.write(boost::asio::buffer(writing_) + sent,
                [self = shared_from_this()](const boost::system::error_code& error, std::size_t) {
                  self->on_written(error);
                });
}

void Connection::on_written(const boost::system::error_code& error) {
  if (traffic_ && !error) traffic_->bytes_out += writing_.size();
  writing_.clear();
  if (writing_.capacity() > kOutputBytesKept) writing_.shrink_to_fit();
  if (!open_) return;
  report_buffered();
  if (error) return end(Ended::by_them, stream_.explain(error));
  if (closes_when_sent_ && queued_.empty()) return end(Ended::by_us, *closes_when_sent_);
  flush();
}

void Connection::end(Ended ended, std::string why) {
  if (!open_) return;
  open_ = false;
  traffic_ = nullptr;
  stream_.use_slices(nullptr);
  stream_.close();
  queued_.clear();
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
