#include "net/pki/issue.hpp"

#include <openssl/bn.h>
#include <openssl/ec.h>

#include "net/pki/names.hpp"

namespace pki {
namespace {

constexpr auto kClockDifference = std::chrono::hours(1);
constexpr int kSerialBits = 127;  // RFC 5280 §4.1.2.2: positive, 20 octets at most

void set_serial(X509& certificate) {
  const std::unique_ptr<BIGNUM, FreeWith<BN_free>> serial(BN_new());
  CHECK(BN_rand(serial.get(), kSerialBits, BN_RAND_TOP_ONE, BN_RAND_BOTTOM_ANY) == 1);
  CHECK(BN_to_ASN1_INTEGER(serial.get(), X509_get_serialNumber(&certificate)) != nullptr);
}

void set_period(X509& certificate, const Period& period) {
  const TimeHandle from(ASN1_TIME_set(nullptr, period.not_before.time_since_epoch().count()));
  const TimeHandle until(ASN1_TIME_set(nullptr, period.not_after.time_since_epoch().count()));
  CHECK(from && until);
  CHECK(X509_set1_notBefore(&certificate, from.get()) == 1);
  CHECK(X509_set1_notAfter(&certificate, until.get()) == 1);
}

void add_extension(X509& certificate, X509* issuer, const Extension& extension) {
  X509V3_CTX context;
  X509V3_set_ctx_nodb(&context);
  X509V3_set_ctx(&context, issuer, &certificate, nullptr, nullptr, 0);
  const std::unique_ptr<X509_EXTENSION, FreeWith<X509_EXTENSION_free>> made(
      X509V3_EXT_nconf_nid(nullptr, &context, extension.nid, extension.value.c_str()));
  CHECK(made);
  CHECK(X509_add_ext(&certificate, made.get(), -1) == 1);
}

void remove_extension(X509& certificate, int nid) {
  for (int at; (at = X509_get_ext_by_NID(&certificate, nid, -1)) >= 0;)
    X509_EXTENSION_free(X509_delete_ext(&certificate, at));
}

void set_key(X509& certificate, EVP_PKEY& key) {
  CHECK(X509_set_pubkey(&certificate, &key) == 1);
  add_extension(certificate, nullptr, {NID_subject_key_identifier, "hash"});
}

void set_issuer(X509& certificate, X509& issuer) {
  CHECK(X509_set_issuer_name(&certificate, X509_get_subject_name(&issuer)) == 1);
  if (X509_get_ext_by_NID(&issuer, NID_subject_key_identifier, -1) >= 0)
    add_extension(certificate, &issuer, {NID_authority_key_identifier, "keyid:always"});
}

// OpenSSL uses the key's default digest, which is SHA-256 for EC and RSA.
void sign(X509& certificate, EVP_PKEY& key) {
  CHECK(X509_sign(&certificate, &key, nullptr) > 0);
}

}  // namespace

KeyHandle make_key() {
  KeyHandle key(EVP_EC_gen("P-256"));
  CHECK(key);
  return key;
}

X509Handle issue(EVP_PKEY& key, const std::string& common_name, const Period& period,
                 const std::vector<Extension>& extensions, const Issuer& issuer) {
  X509Handle certificate(X509_new());
  CHECK(certificate && X509_set_version(certificate.get(), X509_VERSION_3) == 1);
  set_serial(*certificate);
  set_period(*certificate, period);
  // A host name may be too long for a common name. Verification uses the alternative names anyway.
  if (!common_name.empty() && common_name.size() <= kCommonNameMax) {
    const auto* text = reinterpret_cast<const unsigned char*>(common_name.data());
    CHECK(X509_NAME_add_entry_by_NID(X509_get_subject_name(certificate.get()), NID_commonName, MBSTRING_UTF8,
                                     text, static_cast<int>(common_name.size()), -1, 0) == 1);
  }
  set_key(*certificate, key);
  for (const auto& extension : extensions) add_extension(*certificate, nullptr, extension);
  set_issuer(*certificate, issuer.certificate ? *issuer.certificate : *certificate);
  sign(*certificate, *issuer.key);
  return certificate;
}

X509Handle reissue(X509& certificate, const Period& period, const Issuer& issuer, EVP_PKEY* key) {
  X509Handle copy(X509_dup(&certificate));
  CHECK(copy);
  set_serial(*copy);
  set_period(*copy, period);
  if (key != nullptr) {
    remove_extension(*copy, NID_subject_key_identifier);
    set_key(*copy, *key);
  }
  remove_extension(*copy, NID_authority_key_identifier);
  set_issuer(*copy, issuer.certificate ? *issuer.certificate : *copy);
  sign(*copy, *issuer.key);
  return copy;
}

Period period_from(Time now, days lifetime) {
  return {now - kClockDifference, now + lifetime};
}

}  // namespace pki
