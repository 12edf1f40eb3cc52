#include "net/transport/stream.hpp"

#include <boost/asio/ssl/error.hpp>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509_vfy.h>
#include <poll.h>
#include <sys/socket.h>

#include "net/os/readiness.hpp"
#include "net/tls/trust.hpp"
#include "net/transport/trust_watch.hpp"

namespace net {

namespace {

// RFC 8446 §5.1 and §6: a record starts with its type. The alert uses the version that all TLS versions
// accept.
constexpr char kHandshakeRecord = 0x16;
constexpr std::string_view kAlertRecord("\x15\x03\x03", 3);
constexpr std::string_view kProtocolVersionAlert("\x15\x03\x03\x00\x02\x02\x46", 7);

bool is_ssl(const boost::system::error_code& error) {
  return error.category() == boost::asio::error::get_ssl_category();
}

bool has_hung_up(int socket) {
  pollfd state{socket, POLLRDHUP, 0};
  return ::poll(&state, 1, 0) > 0;
}

// Returns why the peer has refused this end's certificate, or nullptr if the error is another one.
const char* reason_of_refusal(const boost::system::error_code& error) {
  if (!is_ssl(error)) return nullptr;
  switch (ERR_GET_REASON(static_cast<unsigned long>(error.value()))) {
    case SSL_R_SSLV3_ALERT_CERTIFICATE_EXPIRED:
      return "it has expired";
    case SSL_R_TLSV1_ALERT_UNKNOWN_CA:
      return "unknown CA";
    case SSL_R_SSLV3_ALERT_CERTIFICATE_REVOKED:
      return "it has been revoked";
    case SSL_R_SSLV3_ALERT_UNSUPPORTED_CERTIFICATE:
      return "its key usage, or a CA in its chain, does not allow this use";
    case SSL_R_TLSV1_ALERT_DECRYPT_ERROR:
      return "its signature is invalid, or is that of another CA with the same name";
    case SSL_R_SSLV3_ALERT_BAD_CERTIFICATE:
      return "it is not valid yet, too weak or for another host";
    case SSL_R_SSLV3_ALERT_CERTIFICATE_UNKNOWN:
      return "its chain is invalid; check it with `openssl verify`";
    default:
      return nullptr;
  }
}

std::string describe_alert(const boost::system::error_code& error) {
  if (const auto* reason = reason_of_refusal(error))
    return std::string("the remote end rejected the local certificate: ") + reason;
  switch (ERR_GET_REASON(static_cast<unsigned long>(error.value()))) {
    case SSL_R_TLSV1_ALERT_PROTOCOL_VERSION:
    case SSL_R_UNSUPPORTED_PROTOCOL:
      return "it does not support TLS 1.3";
    case SSL_R_WRONG_VERSION_NUMBER:
    case SSL_R_HTTP_REQUEST:
    case SSL_R_HTTPS_PROXY_REQUEST:
    case SSL_R_PACKET_LENGTH_TOO_LONG:
      return kSpeaksNoTls;
    default:
      return "TLS: " + error.message();
  }
}

std::string describe_verify_error(long verdict, const std::string& host) {
  switch (verdict) {
    case X509_V_ERR_CERT_HAS_EXPIRED:
      return "its certificate or a CA certificate in its chain has expired";
    case X509_V_ERR_CERT_NOT_YET_VALID:
      return "its certificate is not valid yet; check the clocks of both machines";
    case X509_V_ERR_HOSTNAME_MISMATCH:
    case X509_V_ERR_IP_ADDRESS_MISMATCH:
      return "its certificate is not valid for " + host;
    case X509_V_ERR_INVALID_PURPOSE:
      return host.empty() ? "its key usage, or a CA in its chain, does not allow a client certificate"
                          : "its certificate is not a server certificate";
    case X509_V_ERR_CERT_REVOKED:
      return "its certificate or a CA certificate in its chain has been revoked";
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY:
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT:
    case X509_V_ERR_UNABLE_TO_VERIFY_LEAF_SIGNATURE:
    case X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN:
    case X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT:
    case X509_V_ERR_CERT_SIGNATURE_FAILURE:
      return "its certificate is signed by an unknown CA";
    default:
      return std::string("cannot verify its certificate: ") + X509_verify_cert_error_string(verdict);
  }
}

std::string describe_distrust(int verdict) {
  const std::string subject = "the certificate that authenticated this connection ";
  if (verdict == X509_V_ERR_CERT_HAS_EXPIRED) return subject + "has expired";
  if (verdict == X509_V_ERR_CERT_REVOKED) return subject + "has been revoked";
  return subject + "is no longer signed by a trusted CA (" + X509_verify_cert_error_string(verdict) + ")";
}

}  // namespace

struct Stream::Peer {
  Peer(Stream& stream, std::shared_ptr<const Credentials> credentials)
      : chain(*stream.tls_->ssl()),
        entry(stream.executor(), std::move(credentials), chain, [&stream](int verdict) {
          if (const auto distrusted = std::exchange(stream.distrusted_, {}))
            distrusted(describe_distrust(verdict));
        }) {}

  VerifiedChain chain;
  TrustWatch::Entry entry;
};

bool is_certificate_refusal(const boost::system::error_code& error) {
  return reason_of_refusal(error) != nullptr;
}

bool is_tls_hello(std::string_view bytes) {
  return bytes.starts_with(kHandshakeRecord) && bytes.substr(1).starts_with('\x03');
}

bool is_tls_alert(std::string_view bytes) {
  return bytes.starts_with(kAlertRecord);
}

Stream::Stream(Socket socket, Protection protection)
    : socket_(std::move(socket)), protection_(std::move(protection)) {}

Stream::~Stream() = default;

void Stream::handshake(OnHandshake done) {
  if (base::holds_alternative<TlsServer>(protection_)) return detect_protocol(done);
  const auto& dialled = base::get<TlsClient>(protection_);
  begin_tls(dialled.credentials->connect(dialled.host), TlsSession::Side::client, std::move(done));
}

// Peeks at the first byte to distinguish TLS from plaintext.
void Stream::detect_protocol(const OnHandshake& done) {
  await_input(socket_, lifeline_, [this, done](const boost::system::error_code& error) {
    char first = 0;
    const auto got = error ? -1 : ::recv(socket_.native_handle(), &first, 1, MSG_PEEK | MSG_DONTWAIT);
    if (got <= 0) return done(HandshakeFailure{HandshakeFailure::Kind::closed, kClosedByThem});
    auto& dialled = base::get<TlsServer>(protection_);
    if (first == kHandshakeRecord) {
      dialled.credentials = dialled.credentials->latest();
      return begin_tls(dialled.credentials->accept(), TlsSession::Side::server, done);
    }
    if (dialled.accepts_plaintext) return done(std::nullopt);
    [[maybe_unused]] const auto sent = ::send(socket_.native_handle(), kProtocolVersionAlert.data(),
                                              kProtocolVersionAlert.size(), MSG_NOSIGNAL | MSG_DONTWAIT);
    done(HandshakeFailure{HandshakeFailure::Kind::refused, kSpeaksNoTls});
  });
}

void Stream::begin_tls(SslPtr ssl, TlsSession::Side side, OnHandshake done) {
  tls_ = std::make_unique<TlsSession>(std::move(ssl), side, socket_);
  boost::asio::post(executor(), [this, done = std::move(done)] {
    const auto attempt = [this]() -> TlsSession::Outcome {
      // On an overloaded server the client may have given up already. Its handshake would delay the clients
      // that still wait.
      const bool is_first =
          SSL_is_server(tls_->ssl()) == 1 && BIO_number_read(SSL_get_rbio(tls_->ssl())) == 0;
      if (is_first && (!socket_.is_open() || has_hung_up(socket_.native_handle())))
        return {.error = boost::asio::error::eof};
      return tls_->handshake();
    };
    conclude(attempt(), attempt,
             [this, done](const boost::system::error_code& error, std::size_t) { on_tls(error, done); });
  });
}

void Stream::on_tls(const boost::system::error_code& error, const OnHandshake& done) {
  handshake_turns_.reset();
  if (error) return done(failure(error));
  const auto* client = base::get_if<TlsClient>(&protection_);
  if (client) keep_buffers();
  if (certificate() && socket_.is_open()) {
    const auto& credentials = client ? client->credentials : base::get<TlsServer>(protection_).credentials;
    peer_ = std::make_unique<Peer>(*this, credentials);
  }
  done(std::nullopt);
}

HandshakeFailure Stream::failure(const boost::system::error_code& error) const {
  using Kind = HandshakeFailure::Kind;
  auto* ssl = tls_->ssl();
  const auto verdict = SSL_get_verify_result(ssl);
  const auto* dialled = base::get_if<TlsClient>(&protection_);
  if (verdict != X509_V_OK)
    return {Kind::refused, describe_verify_error(verdict, dialled ? dialled->host : "")};
  const auto why = explain(error);
  if (dialled && BIO_number_read(SSL_get_rbio(ssl)) == 0)
    return {Kind::unanswered, "connection closed during the TLS handshake"};
  if (dialled && why == kSpeaksNoTls) return {Kind::no_tls, kSpeaksNoTls};
  return {is_ssl(error) ? Kind::refused : Kind::closed, why};
}

std::string Stream::explain(const boost::system::error_code& error) const {
  if (error == boost::asio::error::eof) return kClosedByThem;
  return is_ssl(error) ? describe_alert(error) : error.message();
}

std::size_t Stream::write_at_once(std::string_view bytes) {
  if (tls_) return 0;
  const auto sent = ::send(socket_.native_handle(), bytes.data(), bytes.size(), MSG_NOSIGNAL | MSG_DONTWAIT);
  return static_cast<std::size_t>(std::max<ssize_t>(sent, 0));
}

void Stream::keep_buffers() {
  if (tls_) SSL_clear_mode(tls_->ssl(), SSL_MODE_RELEASE_BUFFERS);
}

void Stream::end_output() {
  if (tls_ && socket_.is_open() && tls_->close_output() == TlsSession::Need::output) {
    return socket_.async_wait(Socket::wait_write,
                              lifeline_.guard([this](const boost::system::error_code& error) {
                                if (!error) end_output();
                              }));
  }
  boost::system::error_code ignored;
  socket_.shutdown(Socket::shutdown_send, ignored);
}

void Stream::close() {
  handshake_turns_.reset();
  peer_.reset();
  if (tls_ && socket_.is_open()) tls_->close_output();
  boost::system::error_code ignored;
  socket_.close(ignored);
}

const X509* Stream::certificate() const {
  return tls_ ? SSL_get0_peer_certificate(tls_->ssl()) : nullptr;
}

}  // namespace net
