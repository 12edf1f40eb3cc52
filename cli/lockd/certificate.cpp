#include "cli/lockd/certificate.hpp"

#include <algorithm>
#include <thread>

#include "core/store/store.hpp"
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
                     ", this server's address; install the one for that host, or set --advertise to a host "
                     "that it names"};
}

void require_host(net::CredentialSource& source, const std::string& host) {
  source.require([host](const net::Credentials& credentials) { return check_host(credentials, host); });
}

std::optional<std::string> stated_host(const Options& options) {
  if (options.no_port) return std::nullopt;
  if (options.advertise) return options.advertise->host;
  const auto& members = options.members;
  const bool is_listed = members && std::ranges::count(members->listed, members->self) != 0;
  // `listen` may then be another name of the member address.
  if (!is_listed && store::Store::exists(options.data)) return std::nullopt;
  const auto host = members ? members->self.host : options.join ? options.join->address.host : "";
  return host.empty() || host == "0.0.0.0" || host == "::" ? std::nullopt : std::optional(host);
}

}  // namespace lockd
