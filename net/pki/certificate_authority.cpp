#include "net/pki/certificate_authority.hpp"

#include <algorithm>
#include <openssl/rand.h>

#include "net/pki/issue.hpp"
#include "net/pki/names.hpp"
#include "net/pki/pem.hpp"
#include "net/pki/x509.hpp"

namespace pki {
namespace {

// The random suffix lets people, and programs that look up an issuer by name, distinguish CAs.
std::string ca_name() {
  unsigned char bytes[4];
  CHECK(RAND_bytes(bytes, sizeof bytes) == 1);
  return "lockd authority " + hex_of(bytes, sizeof bytes);
}

std::string alternative_names(const std::vector<std::string>& hosts) {
  std::string names =
      hosts.front().size() > kCommonNameMax ? "critical" : "";  // RFC 5280 §4.2.1.6: the subject is empty
  for (const auto& host : hosts)
    names += std::string(names.empty() ? "" : ",") + (is_address(host) ? "IP:" : "DNS:") + host;
  return names;
}

std::vector<Extension> end_entity(const char* extended_key_usage) {
  return {{NID_basic_constraints, "critical,CA:FALSE"},
          {NID_key_usage, "critical,digitalSignature"},
          {NID_ext_key_usage, extended_key_usage}};
}

bool is_issued_by(X509& certificate, X509& issuer) {
  return X509_check_issued(&issuer, &certificate) == X509_V_OK &&
         X509_verify(&certificate, X509_get0_pubkey(&issuer)) == 1;
}

Credentials certify_ca(Time now, days lifetime, EVP_PKEY& key) {
  const auto certificate = issue(key, ca_name(), period_from(now, lifetime),
                                 {{NID_basic_constraints, "critical,CA:TRUE,pathlen:0"},
                                  {NID_key_usage, "critical,keyCertSign,cRLSign"}},
                                 {nullptr, &key});
  return {pem_of(*certificate), pem_of(key)};
}

}  // namespace

Credentials make_ca(Time now, days lifetime) {
  return certify_ca(now, lifetime, *make_key());
}

base::Result<Credentials> make_ca(Time now, days lifetime, const PemFile& key) {
  const auto parsed = parse_key(key);
  if (!parsed) return parsed.failure();
  return certify_ca(now, lifetime, *parsed.value());
}

base::Result<CertificateAuthority> CertificateAuthority::open(const PemFile& certificates,
                                                              const PemFile& key_file, Time now) {
  auto trusted = parse_certificates(certificates);
  if (!trusted) return trusted.failure();
  auto key = parse_key(key_file);
  if (!key) return key.failure();
  CertificateAuthority ca;
  for (auto& one : trusted.value()) ca.trusted_.emplace_back(std::move(one));
  ca.key_ = std::move(key).value();
  const auto own = std::ranges::find_if(ca.trusted_, [&](const auto& one) {
    return EVP_PKEY_eq(X509_get0_pubkey(one.get()), ca.key_.get()) == 1;
  });
  if (own == ca.trusted_.end()) {
    return base::Error{key_file.path + " does not match " + certificates.path +
                       "; use the key and certificate of the same CA"};
  }
  if (X509_check_ca(own->get()) == 0)
    return base::Error{certificates.path + " is not a CA certificate and cannot sign others"};
  auto revocations = Revocations::parse(certificates, ca.trusted_);
  if (!revocations) return revocations.failure();
  ca.revocations_ = std::move(revocations).value();
  ca.certificate_ = *own;
  ca.file_ = certificates;
  ca.now_ = now;
  return ca;
}

Time CertificateAuthority::ends() const {
  return period_of(*certificate_).not_after;
}

base::Status CertificateAuthority::check_valid() const {
  const auto begins = period_of(*certificate_).not_before;
  if (ends() <= now_) return base::Error{"the CA in " + file_.path + " expired on " + date_of(ends())};
  if (begins <= now_) return base::Done{};
  return base::Error{"the CA in " + file_.path + " is not valid before " + date_of(begins) +
                     "; check the system clock"};
}

Period CertificateAuthority::period(days lifetime) const {
  auto period = period_from(now_, lifetime);
  period.not_after = std::min(period.not_after, ends());
  return period;
}

Credentials CertificateAuthority::certify_server(const std::vector<std::string>& hosts, days lifetime,
                                                 EVP_PKEY& key) const {
  CHECK(!hosts.empty());
  auto extensions = end_entity("serverAuth,clientAuth");
  extensions.push_back({NID_subject_alt_name, alternative_names(hosts)});
  const auto certificate =
      issue(key, hosts.front(), period(lifetime), extensions, {certificate_.get(), key_.get()});
  return {pem_of(*certificate), pem_of(key)};
}

Credentials CertificateAuthority::issue_server(const std::vector<std::string>& hosts, days lifetime) const {
  return certify_server(hosts, lifetime, *make_key());
}

base::Result<Credentials> CertificateAuthority::issue_server(const std::vector<std::string>& hosts,
                                                             days lifetime, const PemFile& key) const {
  const auto parsed = parse_key(key);
  if (!parsed) return parsed.failure();
  return certify_server(hosts, lifetime, *parsed.value());
}

Credentials CertificateAuthority::issue_client(const std::string& name, days lifetime) const {
  CHECK(check_client_name(name).ok());
  const auto key = make_key();
  const auto certificate =
      issue(*key, name, period(lifetime), end_entity("clientAuth"), {certificate_.get(), key_.get()});
  return {pem_of(*certificate), pem_of(*key)};
}

base::Status CertificateAuthority::check_issued(X509& certificate, const std::string& path) const {
  const bool ours =
      std::ranges::any_of(trusted_, [&](const auto& issuer) { return is_issued_by(certificate, *issuer); });
  if (!ours) return base::Error{path + " was not signed by the CA in " + file_.path};
  if (X509_check_ca(&certificate) != 0) return base::Error{path + " is a CA certificate"};
  return base::Done{};
}

bool CertificateAuthority::is_revoked(const PemFile& file) const {
  return revocations_.contains(file, trusted_);
}

base::Result<std::string> CertificateAuthority::revoke(const std::vector<PemFile>& files) const {
  SharedCertificates added;
  for (const auto& file : files) {
    auto certificates = parse_certificates(file);
    if (!certificates) return certificates.failure();
    added.emplace_back(std::move(certificates->front()));
    if (const auto issued = check_issued(*added.back(), file.path); !issued) return issued.failure();
  }
  std::string text;
  for (const auto& one : trusted_) text += pem_of(*one);
  text += revocations_.sign(*certificate_, *key_, added, now_) + revocations_.others_than(*certificate_);
  if (text.size() <= kPemBytesMax) return text;
  return base::Error{file_.path + " would exceed 1 MiB, the limit for a PEM file; create a new CA"};
}

bool CertificateAuthority::has_signed(const PemFile& file) const {
  const auto certificates = parse_certificates(file);
  return certificates && is_issued_by(*certificates->front(), *certificate_);
}

bool CertificateAuthority::is_rotating() const {
  const auto is_root = [](const auto& ca) { return is_issued_by(*ca, *ca); };
  return certificate_ == trusted_.front() && std::ranges::count_if(trusted_, is_root) > 1;
}

base::Result<std::string> CertificateAuthority::renew(const PemFile& file, days lifetime) const {
  return renew_for(file, lifetime, nullptr);
}

base::Result<Credentials> CertificateAuthority::renew_with_new_key(const PemFile& file, days lifetime) const {
  const auto key = make_key();
  const auto certificate = renew_for(file, lifetime, key.get());
  if (!certificate) return certificate.failure();
  return Credentials{certificate.value(), pem_of(*key)};
}

base::Result<std::string> CertificateAuthority::renew_for(const PemFile& file, days lifetime,
                                                          EVP_PKEY* key) const {
  const auto certificates = parse_certificates(file);
  if (!certificates) return certificates.failure();
  auto& certificate = *certificates.value().front();
  if (const auto issued = check_issued(certificate, file.path); !issued) return issued.failure();
  if (is_revoked(file)) return base::Error{file.path + " is revoked; issue a new certificate and key"};
  return pem_of(*reissue(certificate, period(lifetime), {certificate_.get(), key_.get()}, key));
}

base::Result<std::string> CertificateAuthority::renew_itself(days lifetime) const {
  if (!is_issued_by(*certificate_, *certificate_)) {
    return base::Error{"the CA in " + file_.path + " is an intermediate CA; only its issuer, " +
                       shown_name(X509_get_issuer_name(certificate_.get())) + ", can renew it"};
  }
  const auto renewed = reissue(*certificate_, period_from(now_, lifetime), {nullptr, key_.get()});
  std::string text;
  for (const auto& one : trusted_) text += pem_of(one == certificate_ ? *renewed : *one);
  return text + revocations_.sign(*renewed, *key_, {}, now_) + revocations_.others_than(*renewed);
}

std::string CertificateAuthority::certificate() const {
  return pem_of(*certificate_) + revocations_.sign(*certificate_, *key_, {}, now_);
}

}  // namespace pki
