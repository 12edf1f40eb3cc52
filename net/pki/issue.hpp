// Builds and signs one certificate. This header is internal to net/pki.
#pragma once

#include <string>
#include <vector>

#include "net/pki/certificate_authority.hpp"
#include "net/pki/handles.hpp"

namespace pki {

struct Extension {
  int nid;
  std::string value;  // as in x509v3_config(5)
};

struct Issuer {
  X509* certificate;  // nullptr for a self-signed certificate
  EVP_PKEY* key;
};

KeyHandle make_key();
X509Handle issue(EVP_PKEY& key, const std::string& common_name, const Period& period,
                 const std::vector<Extension>& extensions, const Issuer& issuer);
// Returns a copy with a new serial number, and for `key` unless that is null.
X509Handle reissue(X509& certificate, const Period& period, const Issuer& issuer, EVP_PKEY* key = nullptr);

Period period_from(Time now, days lifetime);

}  // namespace pki
