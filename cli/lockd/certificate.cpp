#include "cli/lockd/certificate.hpp"

#include <thread>

#include "net/pki/x509.hpp"

namespace lockd {

base::Status load_when_valid(const net::Log& log, net::CredentialSource& source) {
  for (bool is_logged = false;; is_logged = true) {
    auto loaded = source.load();
    if (loaded) return loaded;
    // The certificate may have become valid since that attempt.
    if (!source.usable_from()) return source.load();
    if (!is_logged) log.error(loaded.error() + "; waiting until it is valid");
    std::this_thread::sleep_for(std::chrono::seconds(1));
  }
}

base::Status check_host(const net::Credentials& credentials, const std::string& host) {
  if (pki::is_valid_for(*credentials.certificate(), host)) return base::Done{};
  return base::Error{"the certificate is not valid for " + host +
                     ", this server's address; issue one with `lockctl cert server " + host + "`"};
}

std::optional<Failed> check_member_host(const Options& options, const net::Credentials& credentials) {
  if (options.no_port || store::Store::exists(options.data)) return std::nullopt;
  std::optional<net::Endpoint> address;
  if (options.join) address = options.join->address;
  if (const auto& members = options.members; members && members->listed != std::vector{members->self})
    address = options.advertise.value_or(members->self);
  if (!address) return std::nullopt;
  const auto checked = check_host(credentials, address->host);
  return checked ? std::nullopt : std::optional(Failed{checked.error(), EX_CONFIG, "cert"});
}

}  // namespace lockd
