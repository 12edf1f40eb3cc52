// A CA for tests, which issues both valid and invalid certificates.
#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "net/pki/certificate_authority.hpp"
#include "net/pki/handles.hpp"
#include "net/tls/credentials.hpp"

namespace testing_net {

struct Attribute {
  std::string type;  // such as CN
  std::string bytes;
  int encoding = V_ASN1_UTF8STRING;
  bool joins_previous = false;  // in one multi-valued RDN
};

struct CertificateSpec {
  std::string name;           // the common name
  std::string alternatives;   // as in openssl.cnf: DNS:lock1.example,IP:127.0.0.1; may be empty
  std::string usage;          // serverAuth, clientAuth; empty omits the extension
  std::string key = "P-256";  // a curve, ED25519, ED448 or RSA
  std::chrono::seconds begins = std::chrono::hours(-1);  // relative to now
  std::chrono::seconds ends = std::chrono::hours(24);
  std::vector<Attribute> subject = {};  // follows the common name
};

class TestCa {
 public:
  explicit TestCa(const std::string& name);

  pki::Credentials issue(const CertificateSpec& spec) const;
  std::string certificate() const;

 private:
  pki::KeyHandle key_;
  pki::X509Handle certificate_;
};

// Replaces the file atomically, as an operator would. Only its owner can read it.
void write_file(const std::string& path, const std::string& text);
// Writes PATH.crt, PATH.key and PATH.ca.
net::CredentialFiles write_files(const std::string& path, const pki::Credentials& issued,
                                 const std::string& authorities);

}  // namespace testing_net
