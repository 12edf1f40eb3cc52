// Access keys: the secrets that identify clients without a certificate.
#pragma once

#include <string>
#include <string_view>

namespace net {

// Returns 256 random bits as text that needs no quoting in a shell or a URL.
std::string make_access_key();

// Returns the 32-byte SHA-256 digest, which is all that a cluster stores. A key has enough entropy to need
// neither a salt nor a slow hash.
std::string digest_of_access_key(std::string_view key);

}  // namespace net
