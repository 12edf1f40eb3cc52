// The secret that stands for a caller without a certificate.
#pragma once

#include <string>
#include <string_view>

namespace net {

// So that scanners for leaked secrets find one.
inline constexpr std::string_view kKeyBeginning = "lockd_";

// 256 random bits as text that a shell and a URL take as it is.
std::string make_access_key();

// Its SHA-256, 32 bytes: all that a cluster keeps of it. So much randomness needs no salt and no slow hash.
std::string digest_of_access_key(std::string_view key);

}  // namespace net
