// In the place of net/tls/tls_library.cpp, which sets OpenSSL up for a whole process: this one belongs to
// others, and what they have set counts.
#include "net/tls/tls_library.hpp"

namespace net {

OSSL_LIB_CTX* tls_library() {
  return nullptr;
}

}  // namespace net
