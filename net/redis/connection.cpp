#include "net/redis/connection.hpp"

#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/post.hpp>
#include <cstring>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <utility>

#include "core/redis/protocol/limits.hpp"
#include "net/transport/caller.hpp"

namespace net::redis {
namespace {

using ::redis::kCommandBytesMax;

constexpr std::size_t kReadBytes = 16u << 10;
// The server disconnects a subscriber that leaves this much unread.
constexpr std::size_t kUnsentBytesMax = 8u << 20;
constexpr std::chrono::seconds kHandshakeTimeout{10};
constexpr std::chrono::seconds kWriteTimeout{30};

std::pair<std::string, std::string> host_and_port(const Socket::endpoint_type& endpoint) {
  boost::asio::ip::tcp::endpoint tcp;
  if (endpoint.size() <= tcp.capacity()) std::memcpy(tcp.data(), endpoint.data(), endpoint.size());
  return {tcp.address().to_string(), std::to_string(tcp.port())};
}

}  // namespace

Connection::Connection(Socket socket, Protection protection, Backend& backend, boost::asio::io_context& io,
                       bool allows_plain)
    : stream_(std::move(socket), std::move(protection)),
      backend_(backend),
      io_(io),
      allows_plain_(allows_plain),
      reader_(kCommandBytesMax),
      deadline_(stream_.executor()),
      input_(kReadBytes, '\0') {}

void Connection::start(Gate& gate, Closed closed) {
  closed_ = std::move(closed);
  // These fail only if the client has disconnected, which the first read reports.
  boost::system::error_code ignored;
  const auto [host, port] = host_and_port(stream_.socket().local_endpoint(ignored));
  const auto [remote_host, remote_port] = host_and_port(stream_.socket().remote_endpoint(ignored));
  local_ = {host, port};
  remote_ = remote_host + ":" + remote_port;
  const auto refuse = [this](const std::string& why) { refuse_connection(why); };
  pass_ = gate.enter(remote_ + " by Redis", {.close = refuse});
  stream_.on_distrust(refuse);
  if (!stream_.needs_handshake()) return open_session();
  deadline_.start(kHandshakeTimeout, [this] { close("TLS handshake timed out"); });
  stream_.handshake([self = shared_from_this()](const std::optional<HandshakeFailure>& failure) {
    if (!self->is_open_) return;
    if (!failure) return self->open_session();
    failure->kind == HandshakeFailure::Kind::refused ? self->refuse_connection(failure->why)
                                                     : self->close(failure->why);
  });
}

void Connection::refuse_connection(const std::string& why) {
  if (is_open_) pass_->log_closed(why);
  close(why);
}

void Connection::report_buffered() {
  if (!is_open_) return;
  pass_->set_buffered(reader_.buffered() + session_->buffered() + queued_.capacity() + writing_.capacity());
}

void Connection::open_session() {
  deadline_.cancel();
  const std::weak_ptr<Connection> weak = weak_from_this();
  session_ = std::make_shared<Session>(Session::Context{
      backend_.shared(), remote_, local_,
      [weak](const std::string& key) -> base::Result<lock::Identity> {
        const auto self = weak.lock();
        if (!self) return base::Error{"the client disconnected"};
        if (!key.empty() && !self->stream_.is_tls())
          return base::Error{"access keys are accepted only over TLS; use TLS or omit the password"};
        return identity_of(self->stream_, key);
      },
      std::bind_front(&Backend::open_driver, &backend_, pass_->admission()),
      [weak](const Reply& reply, int protocol) {
        if (const auto self = weak.lock()) self->write(reply, protocol);
      },
      [weak] {
        const auto self = weak.lock();
        return self && self->is_open_ && !self->peer_state().has_hung_up;
      },
      [weak] {
        if (const auto self = weak.lock()) self->disconnect();
      },
      std::bind_front(&Gate::Pass::may_see, pass_.get()),
      std::bind_front(&Gate::Pass::authorize, pass_.get())});
  std::string rejection;
  if (!stream_.is_tls() && !allows_plain_) rejection = "this port requires TLS";
  if (const auto status = session_->begin(); !status) rejection = status.error();
  if (!rejection.empty()) {
    pass_->log_refusal(rejection);
    closes_after_flush_ = true;
    return write({::redis::Failure{"NOAUTH " + rejection}}, 2);
  }
  read();
}

Connection::PeerState Connection::peer_state() {
  tcp_info info{};
  socklen_t size = sizeof(info);
  if (::getsockopt(stream_.native_handle(), IPPROTO_TCP, TCP_INFO, &info, &size) != 0) return {};
  return {info.tcpi_state != TCP_ESTABLISHED, std::chrono::milliseconds(info.tcpi_last_data_recv)};
}

// A client that gives up on a paused server, or on a slow command, leaves its further commands behind.
bool Connection::is_input_outdated() {
  const auto now = std::chrono::steady_clock::now();
  if (now - std::exchange(last_start_, now) < ::redis::kHangUpGrace) return false;
  const auto [has_hung_up, silence] = peer_state();
  return has_hung_up && silence >= ::redis::kHangUpGrace;
}

void Connection::disconnect() {
  if (!is_open_) return;
  session_->end();
  has_command_ = false;
  closes_after_flush_ = true;
  flush();
}

// Reading continues during a command, so that a disconnect is noticed.
void Connection::read() {
  if (!is_open_ || is_input_closed_ || is_reading_ || reader_.unread() > kCommandBytesMax) return;
  is_reading_ = true;
  stream_.read_some(boost::asio::buffer(input_),
                    [self = shared_from_this()](const boost::system::error_code& error, std::size_t bytes) {
                      self->is_reading_ = false;
                      if (!self->is_open_) return;
                      if (error) return self->on_end_of_input(self->stream_.explain(error));
                      self->reader_.feed(std::string_view(self->input_).substr(0, bytes));
                      self->dispatch();
                      self->read();
                    });
}

void Connection::on_end_of_input(const std::string& why) {
  if (!is_open_) return;
  is_input_closed_ = true;
  // A blocked command may never finish, and no client waits for it now.
  if (!session_ || session_->is_blocked()) return close(why);
  session_->hang_up();
  dispatch();
}

void Connection::dispatch() {
  // The loop avoids recursion when commands finish synchronously. It pauses while the client leaves too many
  // replies unread.
  while (is_open_ && !has_command_ && !closes_after_flush_ &&
         queued_.size() + writing_.size() < kUnsentBytesMax) {
    auto next = reader_.next();
    if (base::holds_alternative<CommandReader::Incomplete>(next)) {
      closes_after_flush_ = is_input_closed_;
      break;
    }
    if (const auto* malformed = base::get_if<CommandReader::Malformed>(&next)) {
      pass_->log_refusal(malformed->why);
      closes_after_flush_ = true;
      write(::redis::error(malformed->why), 2);
      break;
    }
    if (is_input_outdated()) {
      ++backend_.shared().counters.cancelled;
      return close("the client hung up before its command could start");
    }
    has_command_ = true;
    // The connection may close during the command, which resets session_.
    const auto session = session_;
    const auto is_synchronous = std::make_shared<bool>(true);
    session->handle(std::move(base::get<::redis::Arguments>(next)),
                    [self = shared_from_this(), is_synchronous] {
                      self->has_command_ = false;
                      if (self->session_ && self->session_->is_over()) self->closes_after_flush_ = true;
                      if (*is_synchronous) return;
                      // The next command may replace the driver, so it must not run inside this callback of
                      // the driver.
                      boost::asio::post(self->io_, [self] {
                        self->dispatch();
                        self->read();
                      });
                    });
    *is_synchronous = false;
  }
  flush();
  report_buffered();
}

void Connection::write(const Reply& reply, int protocol) {
  if (!is_open_ || is_output_closed_) return;
  const bool is_push = base::holds_alternative<::redis::Push>(reply.value);
  if (is_push && queued_.size() + writing_.size() > kUnsentBytesMax)
    return close("the client is not reading its pub/sub messages");
  ::redis::write(reply, protocol, queued_);
  flush();
  // The session may be in the middle of a command, and must not end there.
  if (queued_.size() + writing_.size() > kReadBytes)
    boost::asio::post(io_, [self = shared_from_this()] { self->report_buffered(); });
}

void Connection::flush() {
  if (!is_open_ || !writing_.empty()) return;
  if (queued_.empty()) {
    if (closes_after_flush_ && !has_command_) close("last reply sent");
    return;
  }
  std::swap(queued_, writing_);
  deadline_.start(kWriteTimeout, [this] { close("timed out writing a reply"); });
  stream_.write(boost::asio::buffer(writing_),
                [self = shared_from_this()](const boost::system::error_code& error, std::size_t) {
                  self->writing_.clear();
                  if (self->writing_.capacity() > kReadBytes) self->writing_.shrink_to_fit();
                  self->report_buffered();
                  self->deadline_.cancel();
                  if (error) {
                    self->is_output_closed_ = true;
                    self->queued_.clear();
                    return self->on_end_of_input(self->stream_.explain(error));
                  }
                  self->dispatch();
                });
}

void Connection::close(const std::string& why) {
  if (!std::exchange(is_open_, false)) return;
  deadline_.cancel();
  stream_.close();
  if (const auto session = std::exchange(session_, {})) session->end();
  if (pass_) pass_->leave();
  boost::asio::post(stream_.executor(), [self = shared_from_this(), why] {
    self->pass_.reset();
    if (const auto closed = std::exchange(self->closed_, {})) closed(self->remote_ + ": " + why);
  });
}

void Connection::abandon() {
  closed_ = {};
  if (const auto session = std::exchange(session_, {})) session->abandon();
  close({});
  pass_.reset();
}

}  // namespace net::redis
