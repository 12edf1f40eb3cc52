// Loads and checks a server's certificate at start-up.
#pragma once

#include <optional>

#include "cli/lockd/options.hpp"
#include "net/log/log.hpp"
#include "net/tls/credential_source.hpp"

namespace lockd {

// Waits while the only fault of the files is that a certificate is not valid yet.
base::Status load_when_valid(const net::Log& log, net::CredentialSource& source);

// Fails unless the certificate names `host`, this server's address.
base::Status check_host(const net::Credentials& credentials, const std::string& host);
// Makes a reload keep the present certificate unless the new one passes check_host().
void require_host(net::CredentialSource& source, const std::string& host);

// Returns this server's host according to its settings. Returns nullopt if it has no port, or if only its
// store has the address.
std::optional<std::string> stated_host(const Options& options);

}  // namespace lockd
