// Replaces net/tls/tls_library.cpp, which configures OpenSSL for the whole process. The process belongs to
// the application, so the application's configuration applies.
#include "net/tls/tls_library.hpp"

namespace net {

OSSL_LIB_CTX* tls_library() {
  return nullptr;
}

}  // namespace net
