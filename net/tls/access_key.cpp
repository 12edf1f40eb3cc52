#include "net/tls/access_key.hpp"

#include <algorithm>
#include <array>
#include <openssl/evp.h>
#include <openssl/rand.h>

#include "core/base/check.hpp"
#include "core/base/redact.hpp"

namespace net {

std::string make_access_key() {
  std::array<unsigned char, 32> random{};
  CHECK(RAND_bytes(random.data(), static_cast<int>(random.size())) == 1);
  // The encoding has 43 characters, one padding character and a terminating NUL.
  std::array<unsigned char, 45> text{};
  EVP_EncodeBlock(text.data(), random.data(), static_cast<int>(random.size()));
  std::string key(reinterpret_cast<const char*>(text.data()), 43);
  // The key uses the URL-safe alphabet (RFC 4648 §5).
  std::ranges::replace(key, '+', '-');
  std::ranges::replace(key, '/', '_');
  return std::string(base::kKeyBeginning) + key;
}

std::string digest_of_access_key(std::string_view key) {
  std::string digest(32, '\0');
  unsigned size = 0;
  CHECK(EVP_Digest(key.data(), key.size(), reinterpret_cast<unsigned char*>(digest.data()), &size,
                   EVP_sha256(), nullptr) == 1 &&
        size == digest.size());
  return digest;
}

}  // namespace net
