// How this process proves itself to servers, and they to it: one value for all its connections.
#pragma once

#include <string>
#include <vector>

#include "cli/lockctl/args/global.hpp"
#include "core/base/result.hpp"
#include "net/tls/security.hpp"

namespace lockctl {

// Plain until it is opened.
const net::Security& security();

// With a local cluster of `lockctl dev`, whatever files there are for others.
void speak_plainly(const Global& global);

// As net::open_client_security, by flags and variables.
base::Status open_security(const Global& global, const std::vector<std::string>& endpoints);

// What a command that runs under a lock needs to reach the same servers in the same way: NAME=value. A file
// is passed by name, never by content; PEM text is passed as it was given.
std::vector<std::string> security_environment();

}  // namespace lockctl
