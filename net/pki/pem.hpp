// Parses and writes certificates and keys in PEM (RFC 7468). Errors name the file and the remedy. This header
// is internal to net/pki.
#pragma once

#include <openssl/types.h>
#include <string>
#include <vector>

#include "net/pki/handles.hpp"
#include "net/pki/pem_file.hpp"

namespace pki {

// A null `library` selects OpenSSL's default context. The file must hold at least one certificate, and may
// hold other text between certificates.
base::Result<std::vector<X509Handle>> parse_certificates(const PemFile& file,
                                                         OSSL_LIB_CTX* library = nullptr);
// The file may hold no CRL.
base::Result<std::vector<CrlHandle>> parse_crls(const PemFile& file, OSSL_LIB_CTX* library = nullptr);
// Never prompts for a passphrase.
base::Result<KeyHandle> parse_key(const PemFile& file, OSSL_LIB_CTX* library = nullptr);

std::string pem_of(X509& certificate);
std::string pem_of(X509_CRL& crl);
std::string pem_of(EVP_PKEY& key);

// Returns the contents of a memory BIO.
std::string written(const BioHandle& memory);

}  // namespace pki
