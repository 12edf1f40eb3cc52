// A private certificate authority (CA) that issues server and client certificates.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "net/pki/pem_file.hpp"
#include "net/pki/period.hpp"
#include "net/pki/revocation.hpp"

struct evp_pkey_st;
struct x509_st;

namespace pki {

// Each member is the PEM text of one file. Keys are EC keys on P-256.
struct Credentials {
  std::string certificate;
  std::string key;
};

// Every certificate is valid from one hour before `now`, to allow for clock skew. Each CA gets a unique name.
Credentials make_ca(Time now, days lifetime);
// The same with an existing key.
base::Result<Credentials> make_ca(Time now, days lifetime, const PemFile& key);

class CertificateAuthority {
 public:
  // `certificates` may hold several CAs, such as a new and an old one. The first that matches `key` signs.
  static base::Result<CertificateAuthority> open(const PemFile& certificates, const PemFile& key, Time now);

  Time ends() const;
  // Fails if the CA is not valid now. Issuing requires a valid CA.
  base::Status check_valid() const;

  // No certificate issued below is valid for longer than the CA.

  // `hosts` holds at least one IP address or DNS name. A server also dials its peers, so the certificate is
  // valid for both ends of a connection.
  Credentials issue_server(const std::vector<std::string>& hosts, days lifetime) const;
  // The same with an existing key.
  base::Result<Credentials> issue_server(const std::vector<std::string>& hosts, days lifetime,
                                         const PemFile& key) const;
  // Requires that check_client_name() accepts `name`.
  Credentials issue_client(const std::string& name, days lifetime) const;
  // Issues a certificate with the same names, usages and key, and a lifetime that starts now. Fails if none
  // of the CAs in `certificates` has signed the old one.
  base::Result<std::string> renew(const PemFile& certificate, days lifetime) const;
  // The same with a new key.
  base::Result<Credentials> renew_with_new_key(const PemFile& certificate, days lifetime) const;
  // Returns whether this CA, and not another one of `certificates`, has signed the file's first certificate.
  bool has_signed(const PemFile& file) const;
  // Returns whether this CA is the first of several root CAs in `certificates`.
  bool is_rotating() const;

  // Returns all of `certificates`, with a new lifetime for this CA's own. Certificates that it has issued
  // stay valid. Fails unless the CA is self-signed.
  base::Result<std::string> renew_itself(days lifetime) const;
  // Returns all of `certificates`, with these files' certificates and keys added to this CA's CRL.
  base::Result<std::string> revoke(const std::vector<PemFile>& files) const;
  // Returns whether a CRL lists the file's first certificate or its key.
  bool is_revoked(const PemFile& file) const;
  // Returns only this CA's certificate, and its CRL with all revoked keys.
  std::string certificate() const;

 private:
  CertificateAuthority() = default;
  Period period(days lifetime) const;
  Credentials certify_server(const std::vector<std::string>& hosts, days lifetime, evp_pkey_st& key) const;
  base::Result<std::string> renew_for(const PemFile& file, days lifetime, evp_pkey_st* key) const;

  base::Status check_issued(X509& certificate, const std::string& path) const;

  PemFile file_;
  std::vector<std::shared_ptr<x509_st>> trusted_;
  std::shared_ptr<x509_st> certificate_;  // an element of `trusted_`
  std::shared_ptr<evp_pkey_st> key_;
  Revocations revocations_;
  Time now_;
};

}  // namespace pki
