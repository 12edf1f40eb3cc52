#include "net/transport/caller.hpp"

#include "core/api/policy.hpp"
#include "net/dns/endpoint.hpp"
#include "net/pki/x509.hpp"
#include "net/tls/access_key.hpp"
#include "net/transport/unix_socket.hpp"

namespace net {
namespace {

base::Result<std::string> account_in(const X509& certificate) {
  auto name = pki::name_of(certificate);
  if (!name) return name;
  const auto account = lock::check_account(name.value());
  if (!account) return base::Error{"invalid account name in its certificate: " + account.error()};
  return name;
}

}  // namespace

base::Result<lock::Identity> identity_of(const Stream& stream, const std::string& access_key) {
  lock::Identity identity;
  bool is_unnamed = false;
  if (is_local(stream.socket())) {
    identity.name = user_of(stream.socket());
  } else if (const auto* certificate = stream.certificate()) {
    const bool is_for_servers = pki::is_for_servers(*certificate);
    if (!is_for_servers && !pki::is_for_clients(*certificate))
      return base::Error{"its certificate is valid for neither client nor server authentication"};
    auto account = account_in(*certificate);
    // A member's version probe must be answered whatever name its certificate has.
    if (!account && !is_for_servers) return account.failure();
    identity.is_server = pki::is_server_certificate(*certificate);
    is_unnamed = !account && !identity.is_server;
    if (account) identity.name = std::move(account).value();
  } else if (!access_key.empty() && !stream.is_tls()) {
    return base::Error{"the client sent its access key in plaintext; replace the key"};
  } else {
    is_unnamed = stream.is_tls();
  }
  identity.is_unauthenticated = is_unnamed && access_key.empty();
  if (!access_key.empty()) identity.key = digest_of_access_key(access_key);
  return identity;
}

std::optional<lock::Identity> certificate_identity_of(const Stream& stream) {
  if (!stream.certificate()) return std::nullopt;
  auto identity = identity_of(stream, "");
  return identity ? std::optional(std::move(identity).value()) : std::nullopt;
}

base::Status check_server(const Stream& stream, const std::string& address) {
  if (is_local(stream.socket())) return base::Error{"servers must connect over TCP, not a Unix socket"};
  if (!stream.is_tls()) return base::Done{};
  const auto* certificate = stream.certificate();
  if (!certificate) return base::Error{"it presented no certificate"};
  if (!pki::is_for_servers(*certificate)) return base::Error{"its certificate is not a server certificate"};
  const auto endpoint = parse_endpoint(address);
  if (!endpoint) return endpoint.failure();
  if (!pki::is_valid_for(*certificate, endpoint->host))
    return base::Error{"its certificate is not valid for " + endpoint->host + ", its member address"};
  return base::Done{};
}

}  // namespace net
