// Decides whether the certificate chain of a peer is trusted, in the handshake and afterwards.
#pragma once

#include <memory>
#include <openssl/types.h>
#include <vector>

#include "net/pki/handles.hpp"
#include "net/pki/revocation.hpp"

namespace net {

// The contents of a CA file. Verdicts are X509_V_OK or one of OpenSSL's X509_V_ERR codes.
struct Trust {
  // A server is dialled. A caller is a client or another server.
  enum class Peer { server, caller };

  static base::Result<Trust> parse(const pki::PemFile& file);

  // Runs the verification that `check` is set up for, and then checks revocations and purposes. Returns the
  // verdict, which `check` also stores.
  int verify(X509_STORE_CTX& check, Peer peer) const;

  pki::SharedCertificates cas;
  std::shared_ptr<X509_STORE> store;  // holds `cas`
  pki::Revocations revocations;
};

// The chain that a peer has presented in a completed handshake.
class VerifiedChain {
 public:
  // Requires that the peer has sent a certificate. `ssl` must outlive this object. If the chain does not
  // allow servers, pki::is_for_servers() is false for the peer's certificate from now on.
  explicit VerifiedChain(SSL& ssl);

  // Returns the earliest expiry in the chain.
  pki::Time until() const { return until_; }
  // Returns the name in the peer's certificate if the peer is a client, and otherwise "".
  std::string client_name() const;
  // Returns the verdict for the same peer under `trust`. It checks no signature while `trust` has the chain's
  // CA or a renewal of it.
  int verify_again(const Trust& trust, pki::Time now);

 private:
  void adopt(const STACK_OF(X509) * chain);
  int verify_from_scratch(const Trust& trust);

  SSL& ssl_;
  std::vector<pki::X509Handle> chain_;  // from the peer's certificate to the trusted CA
  pki::Time until_;
};

}  // namespace net
