// Validates the names that a certificate can be issued for.
#pragma once

#include <string>
#include <string_view>

#include "core/base/result.hpp"

namespace pki {

// Returns true for an IP address and false for a DNS name.
bool is_address(const std::string& host);
// Removes the zone from an address such as `fe80::1%eth0`. A zone is local to one machine, so certificates do
// not contain it (RFC 4007 §11).
std::string without_zone(const std::string& host);
// Also removes the trailing dot of an absolute DNS name, which names the same host.
std::string bare_host(const std::string& host);

constexpr std::size_t kCommonNameMax = 64;  // RFC 5280, appendix A.1, ub-common-name

// Checks the common name of a client certificate, which servers use as its account. It must be 1 to 64 bytes
// of printable UTF-8 without ':', since `unix:NAME` is a local user of the server. It must not be a name that
// access rules use for a group or for all accounts (core/api/policy.hpp).
base::Status check_client_name(std::string_view name);

}  // namespace pki
