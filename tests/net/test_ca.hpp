// Makes certificates, right and wrong ones.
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

struct Wish {
  std::string name;           // the common name
  std::string alternatives;   // as in openssl.cnf: DNS:lock1.example,IP:127.0.0.1; empty: none
  std::string usage;          // serverAuth, clientAuth; empty: nothing is said
  std::string key = "P-256";  // a curve, ED25519, ED448 or RSA
  std::chrono::seconds begins = std::chrono::hours(-1);  // from now
  std::chrono::seconds ends = std::chrono::hours(24);
  std::vector<Attribute> subject = {};  // follows the common name
};

class Authority {
 public:
  explicit Authority(const std::string& name);

  pki::Credentials issue(const Wish& wish) const;
  std::string certificate() const;

 private:
  pki::KeyHandle key_;
  pki::X509Handle certificate_;
};

// Whole, as an operator would replace it, and readable by its owner alone.
void write_file(const std::string& path, const std::string& text);
// PATH.crt, PATH.key and PATH.ca.
net::CredentialFiles write_files(const std::string& path, const pki::Credentials& issued,
                                 const std::string& authorities);

}  // namespace testing_net
