#include "net/server/port_connection.hpp"

#include <boost/asio/post.hpp>
#include <poll.h>
#include <utility>

namespace net {
namespace {

// The buffer for one read grows when a client with a permission fills it.
constexpr std::size_t kReadBytesMin = 2u << 10, kReadBytesMax = 16u << 10;
constexpr std::chrono::seconds kResetCheckInterval{1};

}  // namespace

PortConnection::PortConnection(Socket socket, Protection protection, Config config)
    : stream_(std::move(socket), std::move(protection)),
      config_(config),
      deadline_(stream_.executor()),
      reset_check_(stream_.executor()),
      input_(kReadBytesMin, '\0') {}

void PortConnection::open(Gate& gate, std::string origin, Closed closed, std::function<bool()> is_idle) {
  closed_ = std::move(closed);
  const auto refuse = [this](const std::string& why) { close(why); };
  pass_ = gate.enter(std::move(origin), {.close = refuse, .is_idle = std::move(is_idle)});
  input_memory_ = Reservation(pass_->memory());
  output_.charge_to(pass_->memory());
  stream_.on_distrust(refuse);
  if (!stream_.needs_handshake()) return on_ready();
  deadline_.start(config_.handshake_timeout, [this] { close("TLS handshake timed out"); });
  stream_.shake_hands_in(gate.handshakes());
  stream_.handshake(std::bind_front(&PortConnection::on_handshake, shared_from_this()));
}

void PortConnection::on_handshake(const std::optional<HandshakeFailure>& failure) {
  if (!is_open_) return;
  deadline_.cancel();
  if (!failure) return on_ready();
  failure->kind == HandshakeFailure::Kind::refused ? close(failure->why) : end(failure->why);
}

void PortConnection::read() {
  if (!is_open_ || is_reading_) return;
  if (!wants_input()) return watch_for_reset();
  is_reading_ = true;
  stream_.read_some(
      boost::asio::buffer(input_),
      [this, self = shared_from_this()](const boost::system::error_code& error, std::size_t bytes) {
        if (!is_open_) return;
        if (error) return on_end_of_input(stream_.explain(error));
        on_input(std::string_view(input_).substr(0, bytes));
        if (is_open_ && bytes == input_.size() && pass_->has_rights()) input_.resize(kReadBytesMax);
        is_reading_ = false;
        read();
      });
}

// Without a read, nothing else reports a reset or a failed keepalive. A client that has only shut down its
// output still gets its replies.
void PortConnection::watch_for_reset() {
  if (std::exchange(is_watching_for_reset_, true)) return;
  reset_check_.start(kResetCheckInterval, [this] {
    is_watching_for_reset_ = false;
    pollfd socket{.fd = stream_.native_handle(), .events = 0, .revents = 0};
    if (is_reading_ || ::poll(&socket, 1, 0) <= 0) return read();
    is_reading_ = true;
    on_end_of_input("the connection was reset");
  });
}

bool PortConnection::reserve_input(std::size_t bytes) {
  if (is_open_ && !input_memory_.resize(bytes)) close(kNoMemoryShare);
  return is_open_;
}

bool PortConnection::try_write(std::string_view bytes) {
  if (!is_open_ || is_output_closed_) return true;
  if (!output_.append(bytes)) return false;
  flush();
  return true;
}

void PortConnection::write(std::string_view bytes) {
  if (!try_write(bytes)) close(kNoMemoryShare);
}

void PortConnection::restart_write_timeout() {
  if (unsent() > 0)
    deadline_.start(config_.write_timeout, [this] { close("timed out writing to the client"); });
}

void PortConnection::flush() {
  const auto bytes = output_.begin_write();
  if (bytes.empty()) return;
  const auto sent = stream_.write_at_once(bytes);
  if (sent == bytes.size() && config_.writes_at_once) return finish_write({});
  if (sent == bytes.size())
    return boost::asio::post(stream_.executor(), [self = shared_from_this()] { self->finish_write({}); });
  restart_write_timeout();
  stream_.write(boost::asio::buffer(bytes) + sent,
                [self = shared_from_this()](const boost::system::error_code& error, std::size_t) {
                  self->deadline_.cancel();
                  self->finish_write(error);
                });
}

void PortConnection::finish_write(const boost::system::error_code& error) {
  output_.end_write();
  if (!is_open_) return;
  if (error) {
    is_output_closed_ = true;
    output_.drop_queued();
    return on_end_of_input(stream_.explain(error));
  }
  flush();
  if (is_open_) on_written();
}

void PortConnection::in_turn(std::function<void()> work) {
  if (!is_open_) return;
  pass_->turns()->run([self = shared_from_this(), work = std::move(work)] {
    if (self->is_open_) work();
  });
}

void PortConnection::post(std::function<void()> work) {
  boost::asio::post(stream_.executor(), [self = shared_from_this(), work = std::move(work)] {
    if (self->is_open_) work();
  });
}

void PortConnection::close(const std::string& why) {
  if (is_open_) pass_->log_closed(why);
  shut(why, false);
}

void PortConnection::end(const std::string& why) {
  shut(why, false);
}

void PortConnection::abandon() {
  closed_ = {};
  shut({}, true);
  pass_.reset();
}

void PortConnection::shut(const std::string& why, bool is_abandoned) {
  if (!std::exchange(is_open_, false)) return;
  deadline_.cancel();
  reset_check_.cancel();
  stream_.close();
  output_.drop_queued();
  on_closing(is_abandoned);
  if (pass_) pass_->leave();
  boost::asio::post(stream_.executor(), [self = shared_from_this(), why] {
    self->pass_.reset();
    if (const auto closed = std::exchange(self->closed_, {})) closed(why);
  });
}

}  // namespace net
