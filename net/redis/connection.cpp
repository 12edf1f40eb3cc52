#include "net/redis/connection.hpp"

#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/post.hpp>
#include <cstring>
#include <utility>

#include "net/redis/protocol/limits.hpp"
#include "net/transport/caller.hpp"

namespace net::redis {
namespace {

constexpr std::size_t kReadBytes = 16u << 10;
// Who doesn't read his messages is cut off.
constexpr std::size_t kUnsentBytesMax = 8u << 20;
constexpr std::chrono::seconds kHandshakeWithin{10};
constexpr std::chrono::seconds kWriteWithin{30};

std::pair<std::string, std::string> host_and_port(const Socket::endpoint_type& endpoint) {
  boost::asio::ip::tcp::endpoint tcp;
  if (endpoint.size() <= tcp.capacity()) std::memcpy(tcp.data(), endpoint.data(), endpoint.size());
  return {tcp.address().to_string(), std::to_string(tcp.port())};
}

}  // namespace

Connection::Connection(Socket socket, Protection protection, Shared& shared, boost::asio::io_context& io,
                       bool plainly)
    : stream_(std::move(socket), std::move(protection)),
      shared_(shared),
      io_(io),
      plainly_(plainly),
      reader_(kCommandBytesMax),
      deadline_(stream_.executor()),
      input_(kReadBytes, '\0') {}

void Connection::start(Closed closed) {
  closed_ = std::move(closed);
  if (!stream_.needs_handshake()) return greet();
  deadline_.start(kHandshakeWithin, [this] { close("no handshake in time"); });
  stream_.shake_hands([self = shared_from_this()](const std::optional<HandshakeFailure>& failure) {
    if (!self->is_open_) return;
    failure ? self->close(failure->why) : self->greet();
  });
}

void Connection::greet() {
  deadline_.cancel();
  boost::system::error_code gone;
  const auto remote = stream_.socket().remote_endpoint(gone);
  const auto local = gone ? remote : stream_.socket().local_endpoint(gone);
  if (gone) return close("it has gone");
  const auto [host, port] = host_and_port(local);
  const auto [caller, callers_port] = host_and_port(remote);
  from_ = caller + ":" + callers_port;
  const std::weak_ptr<Connection> weak = weak_from_this();
  conversation_ = std::make_shared<Conversation>(Conversation::Surroundings{
      io_, shared_, from_, host, port,
      [weak](const std::string& key) -> base::Result<lock::Identity> {
        const auto self = weak.lock();
        if (!self) return base::Error{"it has gone"};
        if (!key.empty() && !self->stream_.is_tls())
          return base::Error{"no password is needed here: access keys are taken over TLS alone"};
        return identity_of(self->stream_, key);
      },
      [weak](const Answer& answer, int protocol) {
        if (const auto self = weak.lock()) self->write(answer, protocol);
      },
      [weak] {
        const auto self = weak.lock();
        return self && !self->has_left_;
      }});
  std::string wrong;
  if (!stream_.is_tls() && !plainly_) wrong = "this port speaks TLS alone";
  if (const auto status = conversation_->begin(); !status) wrong = status.error();
  if (!wrong.empty()) {
    ends_when_sent_ = true;
    return write({Failure{"NOAUTH " + wrong}}, 2);
  }
  read();
}

// Also while a command is under way: that is how one learns that nobody waits for its answer any more.
void Connection::read() {
  if (!is_open_ || has_left_ || is_reading_ || reader_.unread() > kCommandBytesMax) return;
  is_reading_ = true;
  stream_.read_some(boost::asio::buffer(input_),
                    [self = shared_from_this()](const boost::system::error_code& error, std::size_t bytes) {
                      self->is_reading_ = false;
                      if (!self->is_open_) return;
                      if (error) return self->hear_end(self->stream_.explain(error));
                      self->reader_.feed(std::string_view(self->input_).substr(0, bytes));
                      self->hand_over();
                      self->read();
                    });
}

void Connection::hear_end(const std::string& why) {
  if (!is_open_) return;
  has_left_ = true;
  // For what may never come nobody waits any more.
  if (!conversation_ || conversation_->is_waiting()) return close(why);
  hand_over();
}

void Connection::hand_over() {
  // A command that is answered at once is followed by the next without a call within a call. Who doesn't read
  // his answers gets no more of them.
  while (is_open_ && !is_asked_ && !ends_when_sent_ && queued_.size() + writing_.size() < kUnsentBytesMax) {
    auto next = reader_.next();
    if (base::holds_alternative<CommandReader::Incomplete>(next)) {
      ends_when_sent_ = has_left_;
      break;
    }
    if (const auto* malformed = base::get_if<CommandReader::Malformed>(&next)) {
      ends_when_sent_ = true;
      return write(error(malformed->why), 2);
    }
    is_asked_ = true;
    // Whoever is cut off while he is heard has no conversation any more.
    const auto conversation = conversation_;
    const auto is_within = std::make_shared<bool>(true);
    conversation->hear(std::move(base::get<Words>(next)), [self = shared_from_this(), is_within] {
      self->is_asked_ = false;
      if (*is_within) return;
      // Behind the call of the client's driver from which this comes: the next command may put another in its
      // place.
      boost::asio::post(self->io_, [self] {
        self->hand_over();
        self->read();
      });
    });
    *is_within = false;
    if (conversation->is_over()) ends_when_sent_ = true;
  }
  flush();
}

void Connection::write(const Answer& answer, int protocol) {
  if (!is_open_ || is_deaf_) return;
  const bool is_told_unasked = base::holds_alternative<Push>(answer.value);
  if (is_told_unasked && queued_.size() + writing_.size() > kUnsentBytesMax)
    return close("it does not read its messages");
  redis::write(answer, protocol, queued_);
  flush();
}

void Connection::flush() {
  if (!is_open_ || !writing_.empty()) return;
  if (queued_.empty()) {
    if (ends_when_sent_ && !is_asked_) close("it has said goodbye");
    return;
  }
  std::swap(queued_, writing_);
  deadline_.start(kWriteWithin, [this] { close("it does not read its answers"); });
  stream_.write(boost::asio::buffer(writing_),
                [self = shared_from_this()](const boost::system::error_code& error, std::size_t) {
                  self->writing_.clear();
                  self->deadline_.cancel();
                  if (error) {
                    self->is_deaf_ = true;
                    self->queued_.clear();
                    return self->hear_end(self->stream_.explain(error));
                  }
                  self->hand_over();
                });
}

void Connection::close(const std::string& why) {
  if (!std::exchange(is_open_, false)) return;
  deadline_.cancel();
  stream_.close();
  if (const auto conversation = std::exchange(conversation_, {})) conversation->end();
  boost::asio::post(stream_.executor(), [self = shared_from_this(), why] {
    if (const auto closed = std::exchange(self->closed_, {})) closed(self->from_ + ": " + why);
  });
}

void Connection::abandon() {
  closed_ = {};
  if (const auto conversation = std::exchange(conversation_, {})) conversation->abandon();
  close({});
}

}  // namespace net::redis
