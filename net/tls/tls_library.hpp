// OpenSSL with what TLS 1.3 needs, and nothing else.
#pragma once

#include <openssl/types.h>

namespace net {

// Its default provider has hundreds of algorithms, and OpenSSL 3.0 looks through them for every certificate
// that it reads: half of what a handshake costs, and of what lockctl needs to get ready for one. What is read
// and spoken by this context knows elliptic curves, Edwards curves and RSA. Made once, and there until the
// process ends; nullptr, which stands for all of OpenSSL, where its provider can't be reduced.
OSSL_LIB_CTX* tls_library();

}  // namespace net
