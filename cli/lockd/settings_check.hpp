// Checks settings against the machine: its addresses, the certificates and the data directory. The start, a
// reload, `lockd check --config` and `lockd setup` all use this. It changes nothing and binds none of the
// server's ports.
#pragma once

#include <functional>
#include <memory>
#include <optional>

#include "cli/lockd/failed.hpp"
#include "cli/lockd/options.hpp"

namespace lockd {

using LoadCredentials =
    std::function<base::Result<std::shared_ptr<const net::Credentials>>(const net::CredentialFiles&)>;
// Is the LoadCredentials of a caller that keeps none.
base::Result<std::shared_ptr<const net::Credentials>> read_credentials(const net::CredentialFiles& files);

std::optional<Failed> check_settings(const Options& options, const LoadCredentials& load);
// Is the part of check_settings() that needs no directory to exist yet.
std::optional<Failed> check_network(const Options& options, const LoadCredentials& load);
// Checks one port. check_settings() does so for all, except for an address that only the store has.
std::optional<Failed> check_port(const Options& options, const std::string& setting,
                                 const net::Endpoint& port);

}  // namespace lockd
