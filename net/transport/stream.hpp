// The byte stream of a connection: TCP or a Unix socket, with or without TLS.
#pragma once

#include <boost/asio/post.hpp>
#include <boost/asio/write.hpp>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "core/base/lifeline.hpp"
#include "net/os/time_slices.hpp"
#include "net/tls/credentials.hpp"
#include "net/tls/protection.hpp"
#include "net/tls/tls_session.hpp"

namespace net {

struct HandshakeFailure {
  // The last two mean that this end has dialled. After `no_tls`, the peer has sent something else than TLS.
  // After `unanswered` it has sent nothing, as after a crash, or as a plaintext server of 0.7.0 does.
  enum class Kind { refused, closed, no_tls, unanswered };
  Kind kind;
  std::string why;  // for the log
};

class Stream {
 public:
  using OnHandshake = std::function<void(const std::optional<HandshakeFailure>&)>;

  Stream(Socket socket, Protection protection);
  ~Stream();

  // Unless the protection is Plain, the handshake precedes all reads and writes. `done` must keep this object
  // alive.
  bool needs_handshake() const { return !base::holds_alternative<Plain>(protection_); }
  void handshake(OnHandshake done);

  // Sets the callback for when the peer's certificate stops being trusted: one in its chain has expired or is
  // revoked, or its CA is removed. The event loop calls it at most once, never from within a call of this
  // object and never after close(). It may be set before or after the handshake, and must close the stream.
  void on_distrust(std::function<void(const std::string& why)> distrusted) {
    distrusted_ = std::move(distrusted);
  }

  // Sets the callback for input that completes no TLS record, and therefore no read.
  void on_partial_record(std::function<void()> callback) { on_partial_record_ = std::move(callback); }

  // The steps of the handshake run in this client's turns.
  void shake_hands_in(std::shared_ptr<TimeSlices::Client> turns) { handshake_turns_ = std::move(turns); }

  template <class Handler>
  void read_some(boost::asio::mutable_buffer into, Handler handler) {
    if (tls_) return read_tls(into, std::move(handler));
    socket_.async_read_some(into, std::move(handler));
  }
  template <class Handler>
  void write(boost::asio::const_buffer from, Handler handler) {
    if (tls_) return write_tls(from, std::move(handler));
    boost::asio::async_write(socket_, from, std::move(handler));
  }
  // Sends what the socket takes without waiting, and returns that count. It is 0 with TLS or after an error,
  // which write() then reports.
  std::size_t write_at_once(std::string_view bytes);
  // Describes the error of a read or write for the log.
  std::string explain(const boost::system::error_code& error) const;
  // Shuts down the sending side, so that the peer reads end of file. Requires that no write is in progress.
  void end_output();
  // Never blocks: with TLS, close_notify is sent only if the socket has space for it.
  void close();
  // Keeps OpenSSL's two 16 KiB buffers between records. Allocating them for each record costs a busy server a
  // tenth of its time.
  void keep_buffers();

  // Returns the size of the buffer for encrypted input, which grows with the traffic.
  std::size_t input_memory() const { return tls_ ? tls_->input_memory() : 0; }

  const Socket& socket() const { return socket_; }
  int native_handle() { return socket_.native_handle(); }
  Socket::executor_type executor() { return socket_.get_executor(); }
  bool is_tls() const { return tls_ != nullptr; }
  // Returns the peer's verified certificate, or nullptr if it has sent none.
  const X509* certificate() const;

 private:
  struct Peer;

  void detect_protocol(const OnHandshake& done);
  void begin_tls(SslPtr ssl, TlsSession::Side side, OnHandshake done);
  void on_tls(const boost::system::error_code& error, const OnHandshake& done);
  HandshakeFailure failure(const boost::system::error_code& error) const;

  template <class Handler>
  auto in_handshake_turn(Handler handler) {
    return [this, handler = std::move(handler)](const boost::system::error_code& error,
                                                std::size_t bytes) mutable {
      if (!handshake_turns_) return handler(error, bytes);
      handshake_turns_->run(
          [handler = std::move(handler), error, bytes]() mutable { handler(error, bytes); });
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
  // Repeats `attempt` each time that the session's need is met. `handler` must keep this object alive.
  template <class Attempt, class Handler>
  void attempt_with(TlsSession::Need need, Attempt attempt, Handler handler) {
    auto again = [this, attempt, handler = std::move(handler)](const boost::system::error_code& error,
                                                               std::size_t received = 0) mutable {
      if (error) return handler(error, std::size_t{0});
      if (received > 0) tls_->received(received);
      const auto outcome = attempt();
      if (received > 0 && outcome.need == TlsSession::Need::input && on_partial_record_) on_partial_record_();
      conclude(outcome, attempt, std::move(handler));
    };
    if (need == TlsSession::Need::input)
      return socket_.async_read_some(tls_->input_buffer(), in_handshake_turn(std::move(again)));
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
  std::unique_ptr<Peer> peer_;  // from the handshake until close(), if the peer has sent a certificate
  std::function<void(const std::string& why)> distrusted_;
  std::function<void()> on_partial_record_;
  std::shared_ptr<TimeSlices::Client> handshake_turns_;  // null after the handshake
  base::Lifeline lifeline_;
};

// Returns whether the error of a read is the peer's refusal of this end's certificate. In TLS 1.3, a client
// receives that after its handshake has succeeded.
bool is_certificate_refusal(const boost::system::error_code& error);

// Returns whether the first bytes on a plaintext connection come from a client that uses TLS.
bool is_tls_hello(std::string_view bytes);
// Returns whether the reply on a plaintext connection comes from a server that requires TLS.
bool is_tls_alert(std::string_view bytes);
inline constexpr const char* kDemandsTls = "it requires TLS; set --ca to the CA certificate";
inline constexpr const char* kSpeaksNoTls = "it does not use TLS";
inline constexpr const char* kSpeaksHttp = "it is an HTTP port; use the port of lockd --listen, not --http";
// The reason when the peer closes the connection without giving one.
inline constexpr const char* kClosedByThem = "connection closed by the remote end";

}  // namespace net
