// An OpenSSL library context with only the algorithms that TLS 1.3 needs.
#pragma once

#include <openssl/types.h>

namespace net {

// The default provider has hundreds of algorithms, and OpenSSL 3.0 searches them forevery certificate that
// it parses. That is half of the cost of a handshake and of lockctl's TLS start-up. This context supports
// elliptic curves, Edwards curves and RSA. It is created once and never freed. Returns nullptr, which selects
// OpenSSL's default context, if the provider cannot be reduced.
OSSL_LIB_CTX* tls_library();

}  // namespace net
