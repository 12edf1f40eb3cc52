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

std::optional<Failed> check_member_host(const Options& options, const net::Credentials& credentials) {
  if (options.no_port) return std::nullopt;
  auto address = options.advertise;
  if (!store::Store::exists(options.data)) {
    if (options.join) address = options.join->address;
    if (const auto& bootstrap = options.bootstrap; bootstrap && bootstrap->members.size() > 1)
      address = bootstrap->members.at(bootstrap->self.value - 1);
  }
  if (!address || pki::is_valid_for(*credentials.certificate(), address->host)) return std::nullopt;
  return Failed{"the certificate is not valid for " + address->host +
                    ", this server's address; issue one with `lockctl cert server " + address->host + "`",
                EX_CONFIG, "cert"};
}

}  // namespace lockd
