#include "net/tls/trust.hpp"

#include <algorithm>
#include <openssl/err.h>
#include <openssl/ssl.h>

#include "net/pki/pem.hpp"
#include "net/pki/x509.hpp"
#include "net/tls/tls_library.hpp"

namespace net {

namespace {

using Chain = std::vector<pki::X509Handle>;

pki::X509Handle another_handle(X509* certificate) {
  CHECK(X509_up_ref(certificate) == 1);
  return pki::X509Handle(certificate);
}

Chain chain_of(const STACK_OF(X509) * stack) {
  Chain chain;
  chain.reserve(static_cast<std::size_t>(sk_X509_num(stack)));
  for (int i = 0; i < sk_X509_num(stack); ++i) chain.push_back(another_handle(sk_X509_value(stack, i)));
  return chain;
}

pki::Time earliest_expiry(const Chain& chain) {
  auto until = pki::Time::max();
  for (const auto& certificate : chain) until = std::min(until, pki::period_of(*certificate).not_after);
  return until;
}

// This is the check of `openssl verify -purpose`: key usage and extended key usage, of CAs too.
bool allows(const Chain& chain, int purpose) {
  return std::ranges::all_of(chain, [&](const auto& certificate) {
    return X509_check_purpose(certificate.get(), purpose, certificate == chain.front() ? 0 : 1) > 0;
  });
}

bool allows_clients(const Chain& chain) {
  return allows(chain, X509_PURPOSE_SSL_CLIENT);
}

bool allows_servers(const Chain& chain) {
  return pki::is_for_servers(*chain.front()) && allows(chain, X509_PURPOSE_SSL_SERVER);
}

bool has_purpose(const Chain& chain, Trust::Peer peer) {
  if (allows_servers(chain)) return true;
  if (peer == Trust::Peer::server) return false;
  // A certificate for neither purpose has no identity. Its caller gets that reason in the port's protocol.
  const auto& own = *chain.front();
  return allows_clients(chain) || (!pki::is_for_servers(own) && !pki::is_for_clients(own));
}

bool is_revoked(const Chain& chain, const Trust& trust) {
  if (trust.revocations.empty()) return false;
  for (std::size_t i = 0; i + 1 < chain.size(); ++i)
    if (trust.revocations.contains(*chain[i], chain[i + 1].get())) return true;
  // A chain ends at the first trusted CA. If that is an intermediate, the file may also have its issuers.
  auto* ca = chain.back().get();
  for (auto left = trust.cas.size(); left > 0; --left) {
    auto* issuer = pki::find_issuer(*ca, trust.cas);
    if (trust.revocations.contains(*ca, issuer)) return true;
    if (!issuer || pki::have_same_name_and_key(*issuer, *ca)) break;
    ca = issuer;
  }
  return false;
}

// The identifier of the issuer's key is left out: it restricts nothing, and a renewal may add or move it.
std::vector<X509_EXTENSION*> restrictions_of(const X509& ca) {
  std::vector<X509_EXTENSION*> extensions;
  for (int i = 0; i < X509_get_ext_count(&ca); ++i) {
    auto* extension = X509_get_ext(&ca, i);
    if (OBJ_obj2nid(X509_EXTENSION_get_object(extension)) != NID_authority_key_identifier)
      extensions.push_back(extension);
  }
  return extensions;
}

bool is_same_extension(X509_EXTENSION* a, X509_EXTENSION* b) {
  return OBJ_cmp(X509_EXTENSION_get_object(a), X509_EXTENSION_get_object(b)) == 0 &&
         X509_EXTENSION_get_critical(a) == X509_EXTENSION_get_critical(b) &&
         ASN1_STRING_cmp(X509_EXTENSION_get_data(a), X509_EXTENSION_get_data(b)) == 0;
}

// Returns a CA that is valid now and verifies the same chains as `ca`, or nullptr.
X509* find_equivalent(const X509& ca, const Trust& trust, pki::Time now) {
  for (const auto& other : trust.cas) {
    if (!pki::have_same_name_and_key(ca, *other)) continue;
    const auto [begins, ends] = pki::period_of(*other);
    if (begins <= now && now < ends &&
        std::ranges::equal(restrictions_of(ca), restrictions_of(*other), is_same_extension))
      return other.get();
  }
  return nullptr;
}

}  // namespace

base::Result<Trust> Trust::parse(const pki::PemFile& file) {
  auto certificates = pki::parse_certificates(file, tls_library());
  if (!certificates) return certificates.failure();
  Trust trust;
  trust.store.reset(X509_STORE_new(), X509_STORE_free);
  CHECK(trust.store != nullptr);
  X509_STORE_set_flags(trust.store.get(), X509_V_FLAG_PARTIAL_CHAIN);
  for (auto& ca : certificates.value()) {
    X509_STORE_add_cert(trust.store.get(), ca.get());
    trust.cas.emplace_back(std::move(ca));
  }
  auto revocations = pki::Revocations::parse(file, trust.cas, tls_library());
  if (!revocations) return revocations.failure();
  trust.revocations = std::move(revocations).value();
  return trust;
}

int Trust::verify(X509_STORE_CTX& check, Peer peer) const {
  const auto verdict = [&] {
    if (X509_verify_cert(&check) != 1) {
      const int error = X509_STORE_CTX_get_error(&check);
      return error == X509_V_OK ? X509_V_ERR_UNSPECIFIED : error;
    }
    const auto chain = chain_of(X509_STORE_CTX_get0_chain(&check));
    if (is_revoked(chain, *this)) return X509_V_ERR_CERT_REVOKED;
    return has_purpose(chain, peer) ? X509_V_OK : X509_V_ERR_INVALID_PURPOSE;
  }();
  X509_STORE_CTX_set_error(&check, verdict);
  return verdict;
}

VerifiedChain::VerifiedChain(SSL& ssl) : ssl_(ssl) {
  adopt(SSL_get0_verified_chain(&ssl));
  auto& own = *SSL_get0_peer_certificate(&ssl);
  if (pki::is_for_servers(own) && !allows_servers(chain_)) pki::deny_servers(own);
}

std::string VerifiedChain::client_name() const {
  if (SSL_is_server(&ssl_) == 0 || pki::is_server_certificate(*chain_.front())) return {};
  const auto name = pki::name_of(*chain_.front());
  return name ? name.value() : "";
}

void VerifiedChain::adopt(const STACK_OF(X509) * chain) {
  chain_ = chain_of(chain);
  until_ = earliest_expiry(chain_);
}

int VerifiedChain::verify_again(const Trust& trust, pki::Time now) {
  auto* ca = find_equivalent(*chain_.back(), trust, now);
  if (ca) {
    chain_.back() = another_handle(ca);
    until_ = earliest_expiry(chain_);
  }
  if (ca && now < until_) return is_revoked(chain_, trust) ? X509_V_ERR_CERT_REVOKED : X509_V_OK;
  return verify_from_scratch(trust);
}

// The peer keeps the identity that it has, so the new chain must allow all that the old one did.
int VerifiedChain::verify_from_scratch(const Trust& trust) {
  const pki::CheckHandle check(X509_STORE_CTX_new_ex(tls_library(), nullptr));
  CHECK(check && X509_STORE_CTX_init(check.get(), trust.store.get(), SSL_get0_peer_certificate(&ssl_),
                                     SSL_get_peer_cert_chain(&ssl_)) == 1);
  X509_VERIFY_PARAM_set_auth_level(X509_STORE_CTX_get0_param(check.get()), SSL_get_security_level(&ssl_));
  const int verdict = trust.verify(*check, Trust::Peer::caller);
  ERR_clear_error();
  if (verdict != X509_V_OK) return verdict;
  const bool was_for_clients = allows_clients(chain_), was_for_servers = allows_servers(chain_);
  adopt(X509_STORE_CTX_get0_chain(check.get()));
  const bool has_lost_purpose =
      (was_for_clients && !allows_clients(chain_)) || (was_for_servers && !allows_servers(chain_));
  return has_lost_purpose ? X509_V_ERR_INVALID_PURPOSE : X509_V_OK;
}

}  // namespace net
