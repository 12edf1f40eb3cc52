// For whom a certificate can be issued.
#pragma once

#include <string>
#include <string_view>

#include "core/base/result.hpp"

namespace pki {

// Rather than a name of DNS.
bool is_address(const std::string& host);
// As a certificate has it: of `fe80::1%eth0` the end is this machine's own word (RFC 4007 §11).
std::string without_zone(const std::string& host);

constexpr std::size_t kCommonNameMax = 64;  // RFC 5280, appendix A.1, ub-common-name

// The common name of a client's certificate, by which the servers know it: 1 to 64 bytes of printable UTF-8
// without ':', since `unix:NAME` is a user of the server's own machine. Nor is it what rules have for several
// (core/api/policy.hpp).
base::Status check_client_name(std::string_view name);

}  // namespace pki
