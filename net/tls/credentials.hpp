// The TLS credentials of this process: its certificate, its key and the CAs that it trusts.
#pragma once

#include <memory>
#include <openssl/types.h>
#include <optional>
#include <string>
#include <vector>

#include "core/base/result.hpp"
#include "net/pki/period.hpp"

namespace net {

// Each is the name of a PEM file, or PEM text.
struct CredentialFiles {
  std::string certificate;  // followed by any intermediate certificates; may be empty
  std::string key;
  std::string authorities;  // one or more CAs, so that a new CA can be added beside the old one

  // The variable or configuration line that each value came from, for error messages. Empty for a flag.
  struct Origins {
    std::string certificate, key, authorities;

    bool operator==(const Origins&) const = default;
  };
  Origins origins = {};

  bool operator==(const CredentialFiles&) const = default;
};

// Whether one of these values is PEM text rather than a file name.
bool is_pem_text(const std::string& value);

// Returns how a message refers to a file: by `name`, followed by `origin` unless that is empty.
std::string with_origin(const std::string& name, const std::string& origin);

// Returns a warning if all users can read the secret file `key`, and "" otherwise.
std::string warning_of_readers(const std::string& key);

// The expiry of this process's certificate or of a trusted CA.
struct Expiry {
  bool is_authority = false;
  std::string name;
  pki::Time ends;
};

struct SslDeleter {
  void operator()(SSL* ssl) const;
};
using SslPtr = std::unique_ptr<SSL, SslDeleter>;

class CredentialSource;
struct Trust;

// Credentials are immutable. Changed files produce a new object (credential_source.hpp).
class Credentials : public std::enable_shared_from_this<Credentials> {
 public:
  // A client needs no certificate. A server needs a server certificate that one of the CAs has signed.
  enum class Role { client, server };

  // An error names the file and the remedy.
  static base::Result<std::shared_ptr<Credentials>> load(const CredentialFiles& given, Role role,
                                                         pki::Time now = pki::wall_now());
  // Returns the future time at which a certificate starts to be valid and load() succeeds, if there is one.
  static std::optional<pki::Time> usable_from(const CredentialFiles& given, Role role);
  // Returns a copy that also obeys the CRLs in the CA file of `given`, or nullptr if that has none.
  std::shared_ptr<Credentials> with_revocations_of(const CredentialFiles& given) const;

  // Returns the current credentials of the source that has loaded these, or these if there is none.
  std::shared_ptr<const Credentials> latest() const;

  // These create the state of one connection, which uses TLS 1.3 only. The server must prove to be `host`.
  // The client's certificate is optional, but must be valid if it is sent. This object must outlive the
  // handshake.
  SslPtr connect(const std::string& host) const;
  SslPtr accept() const;

  const Trust& trust() const { return *trust_; }
  // Returns nullptr for a client without a certificate.
  const X509* certificate() const;
  const std::vector<Expiry>& expiries() const { return expiries_; }
  const std::vector<std::string>& warnings() const { return warnings_; }

 private:
  friend CredentialSource;

  Credentials() = default;
  SslPtr new_ssl() const;

  std::shared_ptr<SSL_CTX> context_;
  std::shared_ptr<const Trust> trust_;
  std::vector<Expiry> expiries_;
  std::vector<std::string> warnings_;
  std::weak_ptr<CredentialSource> source_;
};

}  // namespace net
