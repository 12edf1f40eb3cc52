// Who has connected to a server, as far as it can make sure of that.
#pragma once

#include <optional>
#include <string>

#include "core/api/identity.hpp"
#include "core/base/result.hpp"
#include "net/transport/stream.hpp"

namespace net {

// A client, by its certificate, its user on this machine and the access key that it has shown; nobody where
// it has none of them. The error: it has shown what it can't be known by.
base::Result<lock::Identity> identity_of(const Stream& stream, const std::string& access_key);

// The identity in the other end's certificate. Returns nullopt if it has shown no usable certificate.
std::optional<lock::Identity> certificate_identity_of(const Stream& stream);

// Whether another server of the cluster may call so, which is known at that address. Plainly, where it isn't
// refused already, it may.
base::Status check_server(const Stream& stream, const std::string& address);

}  // namespace net
