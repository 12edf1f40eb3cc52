// The bytes of a connection, over TCP or a Unix socket: plain, or TLS.
#pragma once

#include <boost/asio/post.hpp>
#include <boost/asio/write.hpp>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "net/os/time_slices.hpp"
#include "net/tls/credentials.hpp"
#include "net/tls/protection.hpp"
#include "net/tls/tls_session.hpp"

namespace net {

// Why there was no handshake.
struct HandshakeFailure {
  // `no_tls`: this end has dialled, and the other one waits for plain frames.
  enum class Kind { refused, closed, no_tls };
  Kind kind;
  std::string why;  // for the log
};

class Stream {
 public:
  using OnHandshake = std::function<void(const std::optional<HandshakeFailure>&)>;

  Stream(Socket socket, Protection protection);

  // Before anything is read or written, unless it is Plain. What `done` holds keeps this object.
  bool needs_handshake() const { return !base::holds_alternative<Plain>(protection_); }
  void shake_hands(OnHandshake done);

  // What comes is taken in these slices; nullptr: as it comes.
  void take_in(TimeSlices* slices) { slices_ = slices; }

  template <class Handler>
  void read_some(boost::asio::mutable_buffer into, Handler handler) {
    if (tls_) return read_tls(into, std::move(handler));
    socket_.async_read_some(into, in_time(std::move(handler)));
  }
  template <class Handler>
  void write(boost::asio::const_buffer from, Handler handler) {
    if (tls_) return write_tls(from, std::move(handler));
    boost::asio::async_write(socket_, from, std::move(handler));
  }
  // What became of a read or write, for the log.
  std::string explain(const boost::system::error_code& error) const;
  // The other end learns that nothing follows what was written.
  void end_output();
  void close();
  // OpenSSL's two, of 16 KiB each, also between records. To allocate them anew for each costs a busy server a
  // tenth of its time.
  void keep_buffers();

  const Socket& socket() const { return socket_; }
  Socket::executor_type executor() { return socket_.get_executor(); }
  bool is_tls() const { return tls_ != nullptr; }
  // That of the other end, which has been verified; nullptr: it has shown none.
  const X509* certificate() const;
  // When that ends, or one that it rests on.
  std::optional<pki::Time> trusted_until() const;

 private:
  void look_who_speaks(const OnHandshake& done);
  void begin_tls(SslPtr ssl, TlsSession::Side side, OnHandshake done);
  void on_tls(const boost::system::error_code& error, const OnHandshake& done);
  HandshakeFailure failure(const boost::system::error_code& error) const;

  template <class Handler>
  auto in_time(Handler handler) {
    return [this, handler = std::move(handler)](const boost::system::error_code& error,
                                                std::size_t bytes) mutable {
      if (!slices_) return handler(error, bytes);
      slices_->run([handler = std::move(handler), error, bytes]() mutable { handler(error, bytes); });
    };
  }
  template <class Handler>
  void read_tls(boost::asio::mutable_buffer into, Handler handler) {
    auto attempt = [this, into] { return tls_->read(into); };
    if (!tls_->has_input()) return attempt_with(TlsSession::Need::input, attempt, std::move(handler));
    boost::asio::post(executor(), [this, attempt, handler = std::move(handler)]() mutable {
      conclude(attempt(), attempt, std::move(handler));
    });
  }
  template <class Handler>
  void write_tls(boost::asio::const_buffer from, Handler handler) {
    auto attempt = [this, from] { return tls_->write(from); };
    const auto outcome = attempt();
    if (outcome.need != TlsSession::Need::nothing)
      return attempt_with(outcome.need, attempt, std::move(handler));
    boost::asio::post(executor(), [outcome, handler = std::move(handler)]() mutable {
      handler(outcome.error, outcome.bytes);
    });
  }
  // Once the session has what it needs, and as often as it takes. `handler` keeps this object.
  template <class Attempt, class Handler>
  void attempt_with(TlsSession::Need need, Attempt attempt, Handler handler) {
    auto again = [this, attempt, handler = std::move(handler)](const boost::system::error_code& error,
                                                               std::size_t received = 0) mutable {
      if (error) return handler(error, std::size_t{0});
      if (received > 0) tls_->received(received);
      conclude(attempt(), attempt, std::move(handler));
    };
    if (need == TlsSession::Need::input)
      return socket_.async_read_some(tls_->input_buffer(), in_time(std::move(again)));
    socket_.async_wait(Socket::wait_write, std::move(again));
  }
  template <class Attempt, class Handler>
  void conclude(const TlsSession::Outcome& outcome, Attempt attempt, Handler handler) {
    if (outcome.need != TlsSession::Need::nothing)
      return attempt_with(outcome.need, attempt, std::move(handler));
    handler(outcome.error, outcome.bytes);
  }

  Socket socket_;
  Protection protection_;
  std::unique_ptr<TlsSession> tls_;
  TimeSlices* slices_ = nullptr;
};

// Whether a plain connection was answered by a server that speaks TLS alone.
bool is_tls_alert(std::string_view bytes);
inline constexpr const char* kDemandsTls = "it speaks TLS alone: name the authority of its certificate";
inline constexpr const char* kSpeaksNoTls = "it speaks no TLS";
inline constexpr const char* kSpeaksHttp = "it speaks HTTP: name the port of --listen, not that of --http";
// Without a word on why.
inline constexpr const char* kClosedByThem = "closed by the other side";

}  // namespace net
