#include "net/tls/credentials.hpp"

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>
#include <sys/stat.h>

#include "core/base/check.hpp"
#include "net/pki/names.hpp"
#include "net/pki/pem.hpp"
#include "net/pki/x509.hpp"
#include "net/tls/secret_file.hpp"
#include "net/tls/tls_library.hpp"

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

base::Status check_time(const std::string& path, const X509& certificate) {
  const auto [begins, ends] = pki::period_of(certificate);
  if (ends <= pki::wall_now()) return base::Error{path + ": the certificate has expired; renew it"};
  if (begins > pki::wall_now())
    return base::Error{path + ": the certificate is not valid yet; check the system clock"};
  return base::Done{};
}

Expiry expiry_of(const X509& certificate, bool is_authority) {
  const auto name = pki::name_of(certificate);
  return {is_authority, name ? name.value() : "", pki::period_of(certificate).not_after};
}

// Checks that other processes with the same CAs would accept this certificate.
base::Status check_chain(const PemSettings& files, SSL_CTX* context) {
  const std::unique_ptr<X509_STORE_CTX, pki::FreeWith<X509_STORE_CTX_free>> check(
      X509_STORE_CTX_new_ex(tls_library(), nullptr));
  STACK_OF(X509)* chain = nullptr;
  SSL_CTX_get0_chain_certs(context, &chain);
  X509_STORE_CTX_init(check.get(), SSL_CTX_get_cert_store(context), SSL_CTX_get0_certificate(context), chain);
  X509_VERIFY_PARAM_set_flags(X509_STORE_CTX_get0_param(check.get()), X509_V_FLAG_PARTIAL_CHAIN);
  if (X509_verify_cert(check.get()) == 1) return base::Done{};
  ERR_clear_error();
  return base::Error{files.certificate.name + ": the certificate is not signed by a CA in " +
                     files.authorities.name + " (" +
                     X509_verify_cert_error_string(X509_STORE_CTX_get_error(check.get())) + ")"};
}

base::Status use_certificate(const PemSettings& files, SSL_CTX* context, std::vector<Expiry>& expiries) {
  auto chain = read_certificates(files.certificate);
  if (!chain) return chain.failure();
  const auto& own = *chain->front();
  if (auto valid = check_time(files.certificate.name, own); !valid) return valid;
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
  expiries.push_back(expiry_of(own, false));
  return base::Done{};
}

base::Status use_cas(const PemSetting& setting, SSL_CTX* context, std::vector<Expiry>& expiries) {
  const auto authorities = read_certificates(setting);
  if (!authorities) return authorities.failure();
  bool is_any_valid = false;
  for (const auto& ca : authorities.value()) {
    is_any_valid = is_any_valid || check_time(setting.name, *ca).ok();
    X509_STORE_add_cert(SSL_CTX_get_cert_store(context), ca.get());
    expiries.push_back(expiry_of(*ca, true));
  }
  if (!is_any_valid) return check_time(setting.name, *authorities->front());
  return base::Done{};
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
  X509_VERIFY_PARAM_set_flags(SSL_CTX_get0_param(context), X509_V_FLAG_PARTIAL_CHAIN);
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
void SslDeleter::operator()(SSL_CTX* context) const {
  SSL_CTX_free(context);
}

base::Result<std::shared_ptr<const Credentials>> Credentials::load(const CredentialFiles& given, Role role) {
  const auto files = settings_in(given);
  const std::shared_ptr<Credentials> credentials(new Credentials);
  credentials->context_.reset(new_context());
  auto* context = credentials->context_.get();
  if (!given.certificate.empty()) {
    if (auto used = use_certificate(files, context, credentials->expiries_); !used) return used.failure();
  }
  if (auto used = use_cas(files.authorities, context, credentials->expiries_); !used) return used.failure();
  if (role == Role::server) {
    if (!pki::is_for_servers(*SSL_CTX_get0_certificate(context)))
      return base::Error{files.certificate.name +
                         ": not a server certificate: it lacks the extended key usage serverAuth"};
    if (auto verified = check_chain(files, context); !verified) return verified.failure();
  }
  credentials->warning_ = warning_of_readers(given.key);
  return std::shared_ptr<const Credentials>(credentials);
}

SslPtr Credentials::connect(const std::string& known_as) const {
  const auto host = pki::without_zone(known_as);
  SslPtr ssl(SSL_new(context_.get()));
  CHECK(ssl != nullptr);
  auto* expected = SSL_get0_param(ssl.get());
  // If setting the host failed silently, every host would be accepted.
  if (pki::is_address(host)) {
    CHECK(X509_VERIFY_PARAM_set1_ip_asc(expected, host.c_str()) == 1);
  } else {
    X509_VERIFY_PARAM_set_hostflags(expected, X509_CHECK_FLAG_NEVER_CHECK_SUBJECT);
    CHECK(X509_VERIFY_PARAM_set1_host(expected, host.data(), host.size()) == 1);
    SSL_set_tlsext_host_name(ssl.get(), host.c_str());
  }
  return ssl;
}

SslPtr Credentials::accept() const {
  SslPtr ssl(SSL_new(context_.get()));
  CHECK(ssl != nullptr);
  // A peer dials with a server certificate. The usage is checked later, according to the hello.
  SSL_set_purpose(ssl.get(), X509_PURPOSE_ANY);
  return ssl;
}

}  // namespace net
