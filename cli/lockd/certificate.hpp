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

// Fails if this server is about to become a member at a host that its certificate does not name. The only
// server of a new cluster is exempt, because clients may reach it under any name.
std::optional<Failed> check_member_host(const Options& options, const net::Credentials& credentials);

}  // namespace lockd
