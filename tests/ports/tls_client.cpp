#include "tests/ports/tls_client.hpp"

#include <arpa/inet.h>
#include <array>
#include <cstring>
#include <fcntl.h>
#include <map>
#include <memory>
#include <mutex>
#include <netinet/tcp.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <stdexcept>
#include <unistd.h>

#include "core/wire/codec.hpp"
#include "core/wire/frame.hpp"

namespace ports_test {
namespace {

SSL_CTX* context_of(const std::string& account) {
  static std::mutex mutex;
  static std::map<std::string, std::shared_ptr<SSL_CTX>> contexts;
  const std::lock_guard lock(mutex);
  auto& context = contexts[account];
  if (context) return context.get();
  context.reset(SSL_CTX_new(TLS_client_method()), SSL_CTX_free);
  SSL_CTX_set_mode(context.get(), SSL_MODE_ENABLE_PARTIAL_WRITE);
  if (account.empty()) return context.get();
  SSL_CTX_use_certificate_chain_file(context.get(), (account + ".crt").c_str());
  SSL_CTX_use_PrivateKey_file(context.get(), (account + ".key").c_str(), SSL_FILETYPE_PEM);
  return context.get();
}

}  // namespace

TlsClient::TlsClient(int port) : socket_(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)) {
  const timeval timeout{20, 0};
  const int on = 1;
  ::setsockopt(socket_, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof timeout);
  ::setsockopt(socket_, SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof timeout);
  ::setsockopt(socket_, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  const sockaddr_in address{AF_INET, htons(static_cast<std::uint16_t>(port)), {htonl(INADDR_LOOPBACK)}, {}};
  if (::connect(socket_, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0) return;
  ::close(socket_);
  throw std::runtime_error("cannot connect to port " + std::to_string(port));
}

// A reset discards what the server has not read, and leaves no socket in TIME_WAIT.
TlsClient::~TlsClient() {
  const linger reset{1, 0};
  ::setsockopt(socket_, SOL_SOCKET, SO_LINGER, &reset, sizeof reset);
  SSL_free(ssl_);
  ::close(socket_);
}

void TlsClient::shake_hands(const std::string& account) {
  ssl_ = SSL_new(context_of(account));
  SSL_set_fd(ssl_, socket_);
  if (SSL_connect(ssl_) != 1) throw std::runtime_error("the TLS handshake has failed");
}

void TlsClient::send(std::string_view bytes) {
  for (std::size_t sent = 0; !bytes.empty(); bytes.remove_prefix(sent)) {
    if (SSL_write_ex(ssl_, bytes.data(), bytes.size(), &sent) != 1) throw std::runtime_error("cannot send");
  }
}

std::string_view TlsClient::send_some(std::string_view bytes) {
  ::fcntl(socket_, F_SETFL, O_NONBLOCK);
  ERR_clear_error();
  std::size_t sent = 0;
  while (!bytes.empty() && SSL_write_ex(ssl_, bytes.data(), bytes.size(), &sent) == 1)
    bytes.remove_prefix(sent);
  return bytes.empty() || SSL_get_error(ssl_, 0) == SSL_ERROR_WANT_WRITE ? bytes : std::string_view();
}

void TlsClient::read_more() {
  std::array<char, 16u << 10> bytes{};
  std::size_t count = 0;
  if (SSL_read_ex(ssl_, bytes.data(), bytes.size(), &count) != 1) throw std::runtime_error("no reply");
  input_.append(bytes.data(), count);
}

std::string TlsClient::take(std::size_t bytes) {
  while (input_.size() < bytes) read_more();
  auto taken = input_.substr(0, bytes);
  input_.erase(0, bytes);
  return taken;
}

std::string TlsClient::take_until(std::string_view end) {
  while (input_.find(end) == std::string::npos) read_more();
  return take(input_.find(end) + end.size());
}

std::string TlsClient::call_redis(const std::string& command) {
  send(command);
  return take_until("\r\n");
}

std::string TlsClient::call_http(const std::string& request) {
  constexpr std::string_view kLength = "Content-Length: ";
  send(request);
  const auto head = take_until("\r\n\r\n");
  return head + take(std::stoul(head.substr(head.find(kLength) + kLength.size())));
}

std::string TlsClient::take_frame() {
  constexpr std::size_t kLengthAt = 5;
  std::uint32_t length = 0;
  std::memcpy(&length, take(wire::kHeaderBytes).data() + kLengthAt, sizeof length);
  return take(length);
}

void TlsClient::say_hello() {
  send(wire::encode_frame(wire::FrameType::client_hello, wire::encode(wire::ClientHello{})));
  take_frame();
}

lock::Reply TlsClient::call_native(const std::string& frame) {
  send(frame);
  return wire::decode_reply(take_frame(), base::kLevelNewest).value().reply;
}

}  // namespace ports_test
