// What this end proves itself by, and whose word it takes for others: a certificate, its key and authorities.
#pragma once

#include <memory>
#include <openssl/types.h>
#include <string>
#include <vector>

#include "core/base/result.hpp"
#include "net/pki/period.hpp"

namespace net {

// Each is the name of a PEM file, or PEM text.
struct CredentialFiles {
  std::string certificate;  // behind it those that lead to an authority, where there are any; empty: none
  std::string key;
  std::string authorities;  // one or more: a new one is rolled in beside the old one

  bool operator==(const CredentialFiles&) const = default;
};

// Whether one of these values is PEM text rather than a file name.
bool is_pem_text(const std::string& value);

// Of a file that holds a secret; empty: there is nothing to warn of.
std::string warning_of_readers(const std::string& key);

// When a certificate of this end's ends, or an authority.
struct Expiry {
  bool is_authority = false;
  std::string name;
  pki::Time ends;
};

struct SslDeleter {
  void operator()(SSL* ssl) const;
  void operator()(SSL_CTX* context) const;
};
using SslPtr = std::unique_ptr<SSL, SslDeleter>;

// Never change: changed files make others (credential_source.hpp).
class Credentials {
 public:
  // A client needs no certificate; a server does, one for servers and by one of the authorities.
  enum class Role { client, server };

  // The error names the file and what would be right.
  static base::Result<std::shared_ptr<const Credentials>> load(const CredentialFiles& given, Role role);

  // Of one connection. Both sides speak TLS 1.3 alone. Whoever is dialled proves to be `host`; whoever dials
  // may show a certificate, and only a valid one.
  SslPtr connect(const std::string& host) const;
  SslPtr accept() const;

  const std::vector<Expiry>& expiries() const { return expiries_; }
  // Empty: there is nothing to warn of.
  const std::string& warning() const { return warning_; }

 private:
  Credentials() = default;

  std::unique_ptr<SSL_CTX, SslDeleter> context_;
  std::vector<Expiry> expiries_;
  std::string warning_;
};

}  // namespace net
