// A connection to a port on loopback. It reads the certificates from the current directory.
#pragma once

#include <cstddef>
#include <openssl/types.h>
#include <string>
#include <string_view>

#include "core/api/request.hpp"

namespace ports_test {

// All functions but send_some() block, and throw std::runtime_error after a failure or 20 s of silence.
class TlsClient {
 public:
  // Connects without a handshake.
  explicit TlsClient(int port);
  // An empty account is anonymous.
  TlsClient(int port, const std::string& account) : TlsClient(port) { shake_hands(account); }
  ~TlsClient();
  TlsClient(const TlsClient&) = delete;
  TlsClient& operator=(const TlsClient&) = delete;

  void shake_hands(const std::string& account);
  void send(std::string_view bytes);
  // Sends what the socket takes at once, and returns the rest. It is empty if the server has closed.
  std::string_view send_some(std::string_view bytes);

  // Returns the first line of the reply, which must have only one.
  std::string call_redis(const std::string& command);
  // Returns the whole response.
  std::string call_http(const std::string& request);
  void say_hello();
  lock::Reply call_native(const std::string& frame);

 private:
  std::string take(std::size_t bytes);
  std::string take_until(std::string_view end);
  std::string take_frame();
  void read_more();

  int socket_;
  SSL* ssl_ = nullptr;
  std::string input_;
};

}  // namespace ports_test
