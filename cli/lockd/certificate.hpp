// Loads and checks a server's certificate at start-up.
#pragma once

#include <optional>

#include "cli/lockd/failed.hpp"
#include "cli/lockd/options.hpp"
#include "net/log/log.hpp"
#include "net/tls/credential_source.hpp"

namespace lockd {

// Waits while the only fault of the files is that a certificate is not valid yet.
base::Status load_when_valid(const net::Log& log, net::CredentialSource& source);

// Fails unless the certificate names `host`, this server's address.
base::Status check_host(const net::Credentials& credentials, const std::string& host);

// Fails if this server is about to become a member at a host that its certificate does not name. A restarted
// server and the only server of a new cluster are exempt, because clients may reach them under other names.
std::optional<Failed> check_member_host(const Options& options, const net::Credentials& credentials);

}  // namespace lockd
