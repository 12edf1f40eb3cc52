// Verifies a certificate with OpenSSL.
#pragma once

#include <openssl/pem.h>
#include <openssl/x509_vfy.h>
#include <string>

#include "net/pki/certificate_authority.hpp"
#include "net/pki/handles.hpp"

namespace pki_test {

inline pki::X509Handle parsed(const std::string& pem) {
  const pki::BioHandle reader(BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size())));
  return pki::X509Handle(PEM_read_bio_X509(reader.get(), nullptr, nullptr, nullptr));
}

struct Expectation {
  int purpose = X509_PURPOSE_ANY;
  std::string host = {};     // a DNS name
  std::string address = {};  // an IPv4 or IPv6 address
  pki::Time at;
};

// Returns `ok` or the reason for the rejection. `trusted` holds one or more PEM certificates.
inline std::string verdict(const std::string& certificate, const std::string& trusted,
                           const Expectation& expected) {
  using Store = std::unique_ptr<X509_STORE, pki::FreeWith<X509_STORE_free>>;
  using Context = std::unique_ptr<X509_STORE_CTX, pki::FreeWith<X509_STORE_CTX_free>>;
  const Store store(X509_STORE_new());
  const pki::BioHandle reader(BIO_new_mem_buf(trusted.data(), static_cast<int>(trusted.size())));
  while (const auto one = pki::X509Handle(PEM_read_bio_X509(reader.get(), nullptr, nullptr, nullptr)))
    X509_STORE_add_cert(store.get(), one.get());
  const auto leaf = parsed(certificate);
  const Context context(X509_STORE_CTX_new());
  X509_STORE_CTX_init(context.get(), store.get(), leaf.get(), nullptr);
  auto* parameters = X509_STORE_CTX_get0_param(context.get());
  X509_VERIFY_PARAM_set_flags(parameters, X509_V_FLAG_X509_STRICT | X509_V_FLAG_CHECK_SS_SIGNATURE);
  X509_VERIFY_PARAM_set_time(parameters, expected.at.time_since_epoch().count());
  X509_VERIFY_PARAM_set_purpose(parameters, expected.purpose);
  if (!expected.host.empty()) X509_VERIFY_PARAM_set1_host(parameters, expected.host.c_str(), 0);
  if (!expected.address.empty()) X509_VERIFY_PARAM_set1_ip_asc(parameters, expected.address.c_str());
  X509_verify_cert(context.get());
  return X509_verify_cert_error_string(X509_STORE_CTX_get_error(context.get()));
}

}  // namespace pki_test
