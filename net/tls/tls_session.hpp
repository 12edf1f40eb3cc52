// A non-blocking TLS session. It reads ciphertext from a buffer and writes it directly to the socket.
#pragma once

#include <boost/asio/buffer.hpp>
#include <boost/asio/error.hpp>
#include <boost/asio/generic/stream_protocol.hpp>
#include <cstddef>
#include <openssl/bio.h>
#include <string>
#include <string_view>

#include "net/tls/credentials.hpp"

namespace net {

// A TCP or Unix socket.
using Socket = boost::asio::generic::stream_protocol::socket;

class TlsSession {
 public:
  enum class Side { client, server };
  // What the caller must wait for before it repeats the operation.
  enum class Need { nothing, input, output };

  struct Outcome {
    Need need = Need::nothing;
    boost::system::error_code error = {};
    std::size_t bytes = 0;
  };

  // `socket` must outlive the session, but may be closed earlier.
  TlsSession(SslPtr ssl, Side side, Socket& socket);
  // OpenSSL stores the address of this object.
  TlsSession(const TlsSession&) = delete;
  TlsSession& operator=(const TlsSession&) = delete;

  Outcome handshake();
  // Reads at most one record.
  Outcome read(boost::asio::mutable_buffer into);
  // Writes the whole buffer.
  Outcome write(boost::asio::const_buffer from);
  // Sends close_notify (RFC 8446 §6.1), unless it has been sent or the session is incomplete or has failed.
  Need close_output();

  // Returns whether received input is still unread. If so, waiting for the socket could block forever.
  bool has_input() const;
  // Returns the buffer for the next receive. Requires that all earlier input has been consumed.
  boost::asio::mutable_buffer input_buffer();
  std::size_t input_memory() const { return input_buffer_.size(); }
  void received(std::size_t bytes) { input_ = std::string_view(input_buffer_).substr(0, bytes); }

  SSL* ssl() const { return ssl_.get(); }

 private:
  static const BIO_METHOD* transport();
  static int take_input(BIO* bio, char* into, int size);
  static int send(BIO* bio, const char* from, int size);

  Outcome outcome(int result, std::size_t bytes);

  Socket& socket_;
  std::string input_buffer_;
  std::string_view input_;
  boost::system::error_code send_error_;
  bool is_output_closed_ = false;
  SslPtr ssl_;
};

}  // namespace net
