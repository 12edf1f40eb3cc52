// Authenticates the other end of a connection that a server has accepted.
#pragma once

#include <optional>
#include <string>

#include "core/api/identity.hpp"
#include "core/base/result.hpp"
#include "net/transport/stream.hpp"

namespace net {

// Identifies a client by its certificate, its local user and its access key. A client with none of them is
// anonymous. Fails if the client presents unusable credentials.
base::Result<lock::Identity> identity_of(const Stream& stream, const std::string& access_key);

// The identity in the other end's certificate. Returns nullopt if it has shown no usable certificate.
std::optional<lock::Identity> certificate_identity_of(const Stream& stream);

// Checks that the caller may act as the cluster's server at `address`. A plaintext connection passes, unless
// it has been refused earlier.
base::Status check_server(const Stream& stream, const std::string& address);

}  // namespace net
