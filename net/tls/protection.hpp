// The TLS role and credentials of one connection.
#pragma once

#include <memory>
#include <string>

#include "core/base/variant.hpp"
#include "net/dns/endpoint.hpp"
#include "net/tls/credential_source.hpp"
#include "net/tls/security.hpp"

namespace net {

struct Plain {};
// This end has dialled, and expects a certificate for `host`.
struct TlsClient {
  std::shared_ptr<const Credentials> credentials;
  std::string host;
};
// This end has accepted the connection. Plaintext is refused unless `accepts_plaintext` is set.
struct TlsServer {
  std::shared_ptr<const Credentials> credentials;
  bool accepts_plaintext = false;
};
using Protection = base::Variant<Plain, TlsClient, TlsServer>;

inline Protection towards(const Endpoint& endpoint, const Security& security) {
  if (!security.credentials || endpoint.is_path()) return Plain{};
  return TlsClient{security.credentials->current(), endpoint.host};
}

inline Protection from_callers(const Security& security) {
  if (!security.credentials) return Plain{};
  return TlsServer{security.credentials->current(), security.plain_too};
}

}  // namespace net
