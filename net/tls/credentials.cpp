#include "net/tls/credentials.hpp"

#include <algorithm>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>
#include <set>
#include <sys/stat.h>

#include "core/base/check.hpp"
#include "net/pki/names.hpp"
#include "net/pki/pem.hpp"
#include "net/pki/x509.hpp"
#include "net/tls/credential_source.hpp"
#include "net/tls/secret_file.hpp"
#include "net/tls/tls_library.hpp"
#include "net/tls/trust.hpp"

namespace net {

namespace {

// These limit the certificate chain of an unauthenticated peer.
constexpr int kChainBytesMax = 32 << 10;
constexpr int kChainDepthMax = 8;

// One of the three settings. Messages use `name`: `value` may be a secret.
struct PemSetting {
  std::string value;
  std::string name;
};
struct PemSettings {
  PemSetting certificate, key, authorities;
};

PemSettings settings_in(const CredentialFiles& files) {
  const auto setting = [](const std::string& value, const std::string& origin, const char* given_by,
                          const std::string& file_name) {
    if (!is_pem_text(value)) return PemSetting{value, with_origin(file_name, origin)};
    return PemSetting{value, "the PEM text of " + (origin.empty() ? given_by : origin)};
  };
  const char* const key = "--key or LOCKD_KEY";
  const auto& origins = files.origins;
  return {setting(files.certificate, origins.certificate, "--cert or LOCKD_CERT", files.certificate),
          setting(files.key, origins.key, key, name_of_secret_file(files.key, key)),
          setting(files.authorities, origins.authorities, "--ca or LOCKD_CA", files.authorities)};
}

base::Result<pki::PemFile> read_pem(const PemSetting& setting) {
  if (!is_pem_text(setting.value)) return pki::read_pem_file(setting.value, setting.name);
  if (setting.value.find('\n') == std::string::npos)
    return base::Error{setting.name + " has no line breaks; pass it unchanged, as in \"$(cat FILE)\""};
  return pki::PemFile{setting.name, setting.value};
}

base::Result<std::vector<pki::X509Handle>> read_certificates(const PemSetting& setting) {
  const auto file = read_pem(setting);
  if (!file) return file.failure();
  return pki::parse_certificates(file.value(), tls_library());
}

base::Result<pki::KeyHandle> read_key(const PemSetting& setting) {
  const auto file = read_pem(setting);
  if (!file) return file.failure();
  return pki::parse_key(file.value(), tls_library());
}

base::Result<Trust> read_trust(const PemSetting& setting) {
  const auto file = read_pem(setting);
  if (!file) return file.failure();
  return Trust::parse(file.value());
}

base::Status check_time(const std::string& path, const X509& certificate, pki::Time now) {
  const auto [begins, ends] = pki::period_of(certificate);
  if (ends <= now) return base::Error{path + ": the certificate has expired; renew it"};
  if (begins > now) return base::Error{path + ": the certificate is not valid yet; check the system clock"};
  return base::Done{};
}

Expiry expiry_of(const X509& certificate, bool is_authority) {
  const auto name = pki::name_of(certificate);
  return {is_authority, name ? name.value() : "", pki::period_of(certificate).not_after};
}

// Checks that other processes with the same CAs would accept this certificate.
base::Status check_chain(const PemSettings& files, SSL_CTX* context, const Trust& trust, pki::Time now) {
  const pki::CheckHandle check(X509_STORE_CTX_new_ex(tls_library(), nullptr));
  STACK_OF(X509)* chain = nullptr;
  SSL_CTX_get0_chain_certs(context, &chain);
  CHECK(check &&
        X509_STORE_CTX_init(check.get(), trust.store.get(), SSL_CTX_get0_certificate(context), chain) == 1);
  X509_STORE_CTX_set_time(check.get(), 0, now.time_since_epoch().count());
  const int verdict = trust.verify(*check, Trust::Peer::server);
  ERR_clear_error();
  const auto invalid = [&](const std::string& why) {
    return base::Error{files.certificate.name + ": " + why};
  };
  switch (verdict) {
    case X509_V_OK:
      return base::Done{};
    case X509_V_ERR_CERT_REVOKED:
      return invalid("the certificate or its CA is revoked in " + files.authorities.name +
                     "; issue a new certificate and key");
    case X509_V_ERR_CERT_NOT_YET_VALID:
      return invalid("a CA certificate in its chain is not valid yet; check the system clock");
    case X509_V_ERR_CERT_HAS_EXPIRED:
      return invalid("a CA certificate in its chain has expired; renew that");
    case X509_V_ERR_INVALID_PURPOSE:
      return invalid(
          "its key usage, or a CA in its chain, does not allow TLS servers; check it with `openssl verify "
          "-purpose sslserver`");
    default:
      return invalid("the certificate is not signed by a CA in " + files.authorities.name + " (" +
                     X509_verify_cert_error_string(verdict) + ")");
  }
}

base::Status use_certificate(const PemSettings& files, SSL_CTX* context, pki::Time now) {
  auto chain = read_certificates(files.certificate);
  if (!chain) return chain.failure();
  const auto& own = *chain->front();
  if (auto valid = check_time(files.certificate.name, own, now); !valid) return valid;
  const auto key = read_key(files.key);
  if (!key) return key.failure();
  if (X509_check_private_key(&own, key->get()) != 1) {
    ERR_clear_error();
    return base::Error{files.key.name + ": the key does not match " + files.certificate.name};
  }
  bool is_accepted = SSL_CTX_use_certificate(context, chain->front().get()) == 1 &&
                     SSL_CTX_use_PrivateKey(context, key->get()) == 1;
  for (std::size_t i = 1; i < chain->size(); ++i)
    is_accepted = is_accepted && SSL_CTX_add1_chain_cert(context, chain->at(i).get()) == 1;
  ERR_clear_error();
  if (!is_accepted)
    return base::Error{files.certificate.name +
                       ": the key is too weak for TLS 1.3; issue a new certificate and key"};
  return base::Done{};
}

base::Status check_any_valid(const std::string& path, const Trust& trust, pki::Time now) {
  if (std::ranges::any_of(trust.cas, [&](const auto& ca) { return check_time(path, *ca, now).ok(); }))
    return base::Done{};
  return check_time(path, *trust.cas.front(), now);
}

int verify_peer(X509_STORE_CTX* check, void*) {
  const auto* ssl =
      static_cast<const SSL*>(X509_STORE_CTX_get_ex_data(check, SSL_get_ex_data_X509_STORE_CTX_idx()));
  const auto& trust = static_cast<const Credentials*>(SSL_get_app_data(ssl))->trust();
  return trust.verify(*check, SSL_is_server(ssl) ? Trust::Peer::caller : Trust::Peer::server) == X509_V_OK;
}

SSL_CTX* new_context() {
  auto* context = SSL_CTX_new_ex(tls_library(), nullptr, TLS_method());
  CHECK(context != nullptr);
  SSL_CTX_set_min_proto_version(context, TLS1_3_VERSION);
  // The first suite that the peer supports is used. Most processors accelerate SHA-256, but not SHA-384.
  CHECK(SSL_CTX_set_ciphersuites(
            context, "TLS_AES_128_GCM_SHA256:TLS_AES_256_GCM_SHA384:TLS_CHACHA20_POLY1305_SHA256") == 1);
  // A resumed session would outlive the certificate and the CA that it depends on, and would save less than a
  // millisecond.
  SSL_CTX_set_num_tickets(context, 0);
  SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_OFF);
  // The chain is sent as it is in the file; otherwise OpenSSL would rebuild it in every handshake. Idle
  // connections, of which there may be thousands, release their buffers (see Stream::keep_buffers).
  SSL_CTX_set_mode(context, SSL_MODE_NO_AUTO_CHAIN | SSL_MODE_RELEASE_BUFFERS);
  // Read-ahead takes all available input in one call, where a record's header would need a call of its own.
  SSL_CTX_set_read_ahead(context, 1);
  SSL_CTX_set_max_cert_list(context, kChainBytesMax);
  SSL_CTX_set_verify_depth(context, kChainDepthMax);
  SSL_CTX_set_verify(context, SSL_VERIFY_PEER, nullptr);
  SSL_CTX_set_cert_verify_callback(context, verify_peer, nullptr);
  return context;
}

}  // namespace

bool is_pem_text(const std::string& value) {
  return value.find("-----BEGIN") != std::string::npos;
}

std::string with_origin(const std::string& name, const std::string& origin) {
  return origin.empty() ? name : name + " (from " + origin + ")";
}

std::string warning_of_readers(const std::string& key) {
  struct stat found {};
  if (key.empty() || ::stat(key.c_str(), &found) != 0 || (found.st_mode & S_IROTH) == 0) return "";
  return key + " is readable by all users; restrict it with chmod 600";
}

void SslDeleter::operator()(SSL* ssl) const {
  SSL_free(ssl);
}

base::Result<std::shared_ptr<Credentials>> Credentials::load(const CredentialFiles& given, Role role,
                                                             pki::Time now) {
  const auto files = settings_in(given);
  std::shared_ptr<Credentials> credentials(new Credentials);
  credentials->context_.reset(new_context(), SSL_CTX_free);
  auto* context = credentials->context_.get();
  if (!given.certificate.empty()) {
    if (auto used = use_certificate(files, context, now); !used) return used.failure();
    credentials->expiries_.push_back(expiry_of(*credentials->certificate(), false));
  }
  auto read = read_trust(files.authorities);
  if (!read) return read.failure();
  credentials->trust_ = std::make_shared<const Trust>(std::move(read).value());
  const auto& trust = credentials->trust();
  if (auto valid = check_any_valid(files.authorities.name, trust, now); !valid) return valid.failure();
  SSL_CTX_set1_cert_store(context, trust.store.get());
  for (const auto& ca : trust.cas) credentials->expiries_.push_back(expiry_of(*ca, true));
  if (role == Role::server) {
    if (!pki::is_for_servers(*SSL_CTX_get0_certificate(context)))
      return base::Error{files.certificate.name +
                         ": not a server certificate: it lacks the extended key usage serverAuth"};
    if (auto verified = check_chain(files, context, trust, now); !verified) return verified.failure();
  }
  if (auto warning = warning_of_readers(given.key); !warning.empty())
    credentials->warnings_.push_back(std::move(warning));
  for (const auto& ca : trust.revocations.outdated(now)) {
    credentials->warnings_.push_back(files.authorities.name + ": the CRL of " + ca +
                                     " is outdated; it stays in force, but replace it with a current one");
  }
  return credentials;
}

std::optional<pki::Time> Credentials::usable_from(const CredentialFiles& given, Role role) {
  const auto files = settings_in(given);
  std::set<pki::Time> starts;
  for (const auto* setting : {&files.certificate, &files.authorities}) {
    const auto certificates = read_certificates(*setting);
    if (!certificates) return std::nullopt;
    for (const auto& each : certificates.value()) starts.insert(pki::period_of(*each).not_before);
  }
  for (auto start = starts.upper_bound(pki::wall_now()); start != starts.end(); ++start)
    if (load(given, role, *start)) return *start;
  return std::nullopt;
}

std::shared_ptr<Credentials> Credentials::with_revocations_of(const CredentialFiles& given) const {
  const auto other = read_trust(settings_in(given).authorities);
  if (!other || other->revocations.empty()) return nullptr;
  auto trust = *trust_;
  trust.revocations.add(other->revocations);
  auto copy = std::make_shared<Credentials>(*this);
  copy->trust_ = std::make_shared<const Trust>(std::move(trust));
  return copy;
}

std::shared_ptr<const Credentials> Credentials::latest() const {
  const auto source = source_.lock();
  return source ? source->latest() : shared_from_this();
}

const X509* Credentials::certificate() const {
  return SSL_CTX_get0_certificate(context_.get());
}

SslPtr Credentials::new_ssl() const {
  SslPtr ssl(SSL_new(context_.get()));
  CHECK(ssl != nullptr && SSL_set_app_data(ssl.get(), const_cast<Credentials*>(this)) == 1);
  return ssl;
}

SslPtr Credentials::connect(const std::string& known_as) const {
  auto ssl = new_ssl();
  pki::expect_host(*SSL_get0_param(ssl.get()), known_as);
  // RFC 6066 §3: the server name is no address and has no trailing dot.
  if (const auto host = pki::bare_host(known_as); !pki::is_address(host))
    SSL_set_tlsext_host_name(ssl.get(), host.c_str());
  return ssl;
}

SslPtr Credentials::accept() const {
  auto ssl = new_ssl();
  // A peer dials with a server certificate, so Trust::verify() accepts either purpose.
  SSL_set_purpose(ssl.get(), X509_PURPOSE_ANY);
  return ssl;
}

}  // namespace net
