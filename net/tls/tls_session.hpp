// TLS between two buffers of ciphertext: what a socket has received, and what it takes at once.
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

// Over TCP or a Unix socket.
using Socket = boost::asio::generic::stream_protocol::socket;

class TlsSession {
 public:
  enum class Side { client, server };
  // What has to come first, before the same is tried again.
  enum class Need { nothing, input, room };

  struct Outcome {
    Need need = Need::nothing;
    boost::system::error_code error = {};
    std::size_t bytes = 0;
  };

  // `socket` outlives it, and may be closed meanwhile.
  TlsSession(SslPtr ssl, Side side, Socket& socket);
  // OpenSSL holds its address.
  TlsSession(const TlsSession&) = delete;
  TlsSession& operator=(const TlsSession&) = delete;

  Outcome shake_hands();
  // Of one record, at most.
  Outcome read(boost::asio::mutable_buffer into);
  // All of it.
  Outcome write(boost::asio::const_buffer from);

  // What has been received may hold more than was read: to wait for further input could be in vain.
  bool has_input() const;
  // For what is received next, once the last of it has been needed.
  boost::asio::mutable_buffer input_buffer();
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
  SslPtr ssl_;
};

}  // namespace net
