#include "net/tls/tls_session.hpp"

#include <algorithm>
#include <boost/asio/error.hpp>
#include <boost/asio/ssl/error.hpp>
#include <cerrno>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <sys/socket.h>

#include "core/base/check.hpp"

namespace net {

namespace {

// As in Connection, the buffer starts small, since most requests are small, and grows when it fills up.
constexpr std::size_t kCiphertextBytesMin = 4u << 10;
constexpr std::size_t kCiphertextBytesMax = 64u << 10;

long control_transport(BIO*, int command, long, void*) {
  return command == BIO_CTRL_FLUSH ? 1 : 0;
}

}  // namespace

const BIO_METHOD* TlsSession::transport() {
  static const auto* const method = [] {
    auto* created = BIO_meth_new(BIO_get_new_index() | BIO_TYPE_SOURCE_SINK, "lockd");
    CHECK(created != nullptr);
    BIO_meth_set_read(created, take_input);
    BIO_meth_set_write(created, send);
    BIO_meth_set_ctrl(created, control_transport);
    return created;
  }();
  return method;
}

TlsSession::TlsSession(SslPtr ssl, Side side, Socket& socket) : socket_(socket), ssl_(std::move(ssl)) {
  auto* bio = BIO_new(transport());
  CHECK(bio != nullptr);
  BIO_set_data(bio, this);
  BIO_set_init(bio, 1);
  SSL_set_bio(ssl_.get(), bio, bio);
  side == Side::client ? SSL_set_connect_state(ssl_.get()) : SSL_set_accept_state(ssl_.get());
}

int TlsSession::take_input(BIO* bio, char* into, int size) {
  auto& input = static_cast<TlsSession*>(BIO_get_data(bio))->input_;
  BIO_clear_retry_flags(bio);
  if (input.empty()) {
    BIO_set_retry_read(bio);
    return -1;
  }
  const auto taken = input.copy(into, static_cast<std::size_t>(size));
  input.remove_prefix(taken);
  return static_cast<int>(taken);
}

int TlsSession::send(BIO* bio, const char* from, int size) {
  auto& self = *static_cast<TlsSession*>(BIO_get_data(bio));
  BIO_clear_retry_flags(bio);
  const auto sent =
      ::send(self.socket_.native_handle(), from, static_cast<std::size_t>(size), MSG_DONTWAIT | MSG_NOSIGNAL);
  if (sent >= 0) return static_cast<int>(sent);
  // A server that refuses the certificate sends an alert and closes. The client's read finds that reason.
  if ((errno == EPIPE || errno == ECONNRESET) && SSL_is_server(self.ssl()) == 0) return size;
  if (errno == EAGAIN || errno == EINTR) {
    BIO_set_retry_write(bio);
  } else {
    self.send_error_.assign(errno, boost::system::system_category());
  }
  return -1;
}

TlsSession::Outcome TlsSession::outcome(int result, std::size_t bytes) {
  if (result == 1) return {.bytes = bytes};
  switch (SSL_get_error(ssl_.get(), result)) {
    case SSL_ERROR_WANT_READ:
      return {.need = Need::input};
    case SSL_ERROR_WANT_WRITE:
      return {.need = Need::output};
    case SSL_ERROR_ZERO_RETURN:
      return {.error = boost::asio::error::eof};
    default:
      break;
  }
  if (const auto why = ERR_get_error())
    return {.error = {static_cast<int>(why), boost::asio::error::get_ssl_category()}};
  return {.error = send_error_ ? send_error_ : boost::asio::error::connection_aborted};
}

// Each operation clears OpenSSL's error queue, so that an older error is not attributed to it.
TlsSession::Outcome TlsSession::handshake() {
  ERR_clear_error();
  return outcome(SSL_do_handshake(ssl_.get()), 0);
}

TlsSession::Outcome TlsSession::read(boost::asio::mutable_buffer into) {
  ERR_clear_error();
  std::size_t bytes = 0;
  const int result = SSL_read_ex(ssl_.get(), into.data(), into.size(), &bytes);
  return outcome(result, bytes);
}

TlsSession::Outcome TlsSession::write(boost::asio::const_buffer from) {
  ERR_clear_error();
  std::size_t bytes = 0;
  const int result = SSL_write_ex(ssl_.get(), from.data(), from.size(), &bytes);
  const auto written = outcome(result, bytes);
  // The peer has sent an incomplete handshake message, which no correct peer does.
  if (written.need == Need::input) return {.error = boost::asio::error::connection_aborted};
  return written;
}

TlsSession::Need TlsSession::close_output() {
  if (is_output_closed_ || SSL_is_init_finished(ssl_.get()) == 0 || send_error_) return Need::nothing;
  ERR_clear_error();
  const int result = SSL_shutdown(ssl_.get());
  is_output_closed_ = result >= 0 || SSL_get_error(ssl_.get(), result) != SSL_ERROR_WANT_WRITE;
  ERR_clear_error();
  return is_output_closed_ ? Need::nothing : Need::output;
}

bool TlsSession::has_input() const {
  return !input_.empty() || SSL_has_pending(ssl_.get()) == 1;
}

boost::asio::mutable_buffer TlsSession::input_buffer() {
  CHECK(input_.empty());
  const bool was_full =
      input_.data() != nullptr && input_.data() == input_buffer_.data() + input_buffer_.size();
  if (was_full && input_buffer_.size() < kCiphertextBytesMax) input_buffer_.resize(input_buffer_.size() * 2);
  if (input_buffer_.empty()) input_buffer_.resize(kCiphertextBytesMin);
  return boost::asio::buffer(input_buffer_);
}

}  // namespace net
