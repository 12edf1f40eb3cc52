#include "net/pki/x509.hpp"

#include <algorithm>
#include <arpa/inet.h>
#include <ctime>
#include <openssl/x509v3.h>
#include <optional>

#include "core/base/hex.hpp"
#include "net/pki/handles.hpp"
#include "net/pki/names.hpp"
#include "net/pki/pem.hpp"

namespace pki {
namespace {

constexpr std::size_t kShownNameBytesMax = 256;
// RFC 9525 §6.3: a wildcard is a whole label.
constexpr unsigned kHostFlags = X509_CHECK_FLAG_NEVER_CHECK_SUBJECT | X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS;

// A malformed time, which a foreign certificate may have, becomes 1970 and therefore lies in the past.
Time time_of(const ASN1_TIME* time) {
  std::tm parts{};
  if (ASN1_TIME_to_tm(time, &parts) != 1) return {};
  return Time(std::chrono::seconds(::timegm(&parts)));
}

std::string address_text(const ASN1_OCTET_STRING& address) {
  char text[INET6_ADDRSTRLEN];
  const int family = ASN1_STRING_length(&address) == 4 ? AF_INET : AF_INET6;
  if (family == AF_INET6 && ASN1_STRING_length(&address) != 16) return "";
  return ::inet_ntop(family, ASN1_STRING_get0_data(&address), text, sizeof text);
}

// The subject alternative names of these types, in the certificate's order.
std::vector<std::string> alternative_names_of(const X509& certificate, std::initializer_list<int> types) {
  const NamesHandle names(
      static_cast<GENERAL_NAMES*>(X509_get_ext_d2i(&certificate, NID_subject_alt_name, nullptr, nullptr)));
  std::vector<std::string> found;
  for (int i = 0; i < sk_GENERAL_NAME_num(names.get()); ++i) {
    int type = 0;
    const auto* value = static_cast<const ASN1_STRING*>(
        GENERAL_NAME_get0_value(sk_GENERAL_NAME_value(names.get(), i), &type));
    if (std::ranges::find(types, type) == types.end()) continue;
    found.push_back(type == GEN_IPADD ? address_text(*value) : text_of(value));
  }
  return found;
}

// Whether the attribute is part of a multi-valued RDN, such as CN=kim+UID=7.
bool shares_its_rdn(const X509_NAME* name, int at) {
  const auto rdn_of = [&](int index) {
    const auto* entry = X509_NAME_get_entry(name, index);
    return entry ? X509_NAME_ENTRY_set(entry) : -1;
  };
  return rdn_of(at - 1) == rdn_of(at) || rdn_of(at + 1) == rdn_of(at);
}

// Returns "" if there is no common name, and nullopt if no single common name stands for the subject: there
// are different ones, or one is only part of its RDN or is not text.
std::optional<std::string> sole_common_name(const X509_NAME* name) {
  std::optional<std::string> found;
  for (int at = -1; (at = X509_NAME_get_index_by_NID(name, NID_commonName, at)) >= 0;) {
    const auto* value = X509_NAME_ENTRY_get_data(X509_NAME_get_entry(name, at));
    auto text = text_of(value);
    const bool is_text = !text.empty() || ASN1_STRING_length(value) == 0;
    if (!is_text || shares_its_rdn(name, at) || (found && *found != text)) return std::nullopt;
    found = std::move(text);
  }
  return found.value_or("");
}

// In the form of RFC 2253, which escapes separators and control characters. Returns "" on failure.
std::string distinguished_name(const X509_NAME* name) {
  const BioHandle memory(BIO_new(BIO_s_mem()));
  const bool is_whole =
      X509_NAME_print_ex(memory.get(), name, 0, XN_FLAG_RFC2253 & ~ASN1_STRFLGS_ESC_MSB) > 0;
  return is_whole ? written(memory) : "";
}

std::string unchecked_name_of(const X509& certificate) {
  const auto* subject = X509_get_subject_name(&certificate);
  const auto common = sole_common_name(subject);
  if (!common) return distinguished_name(subject);
  if (!common->empty()) return *common;
  auto names = alternative_names_of(certificate, {GEN_DNS, GEN_EMAIL, GEN_URI});
  if (names.empty()) names = alternative_names_of(certificate, {GEN_IPADD});
  return names.empty() ? "" : names.front();
}

// Returns nullopt if the certificate has no extended key usage.
std::optional<std::uint32_t> purposes(const X509& certificate) {
  auto* mutable_certificate = const_cast<X509*>(&certificate);  // OpenSSL caches parsed extensions in it
  if ((X509_get_extension_flags(mutable_certificate) & EXFLAG_XKUSAGE) == 0) return std::nullopt;
  return X509_get_extended_key_usage(mutable_certificate);
}

}  // namespace

std::string text_of(const ASN1_STRING* string) {
  unsigned char* utf8 = nullptr;
  const int length = ASN1_STRING_to_UTF8(&utf8, string);
  if (length < 0) return {};
  std::string text(reinterpret_cast<const char*>(utf8), static_cast<std::size_t>(length));
  OPENSSL_free(utf8);
  return text;
}

std::string shown_name(const X509_NAME* name) {
  const auto common = sole_common_name(name);
  return common && !common->empty() ? *common : distinguished_name(name);
}

std::vector<std::string> hosts_of(const X509& certificate) {
  return alternative_names_of(certificate, {GEN_DNS, GEN_IPADD});
}

std::string hex_of(const unsigned char* bytes, std::size_t size) {
  return base::hex_bytes({reinterpret_cast<const char*>(bytes), size});
}

Period period_of(const X509& certificate) {
  return {time_of(X509_get0_notBefore(&certificate)), time_of(X509_get0_notAfter(&certificate))};
}

bool have_same_name_and_key(const X509& a, const X509& b) {
  return ASN1_STRING_cmp(X509_get0_pubkey_bitstr(&a), X509_get0_pubkey_bitstr(&b)) == 0 &&
         X509_subject_name_cmp(&a, &b) == 0;
}

X509* find_issuer(X509& certificate, const std::vector<std::shared_ptr<X509>>& cas) {
  std::vector<X509*> fitting;
  for (const auto& ca : cas)
    if (X509_check_issued(ca.get(), &certificate) == X509_V_OK) fitting.push_back(ca.get());
  for (auto* ca : fitting)
    if (fitting.size() == 1 || X509_verify(&certificate, X509_get0_pubkey(ca)) == 1) return ca;
  return nullptr;
}

base::Result<std::string> name_of(const X509& certificate) {
  auto name = unchecked_name_of(certificate);
  if (name.empty()) return base::Error{"its certificate has no common name or SAN"};
  const bool is_printable =
      std::ranges::none_of(name, [](char c) { return static_cast<unsigned char>(c) < 0x20 || c == 0x7f; });
  if (!is_printable || name.size() > kShownNameBytesMax)
    return base::Error{
        "the name in its certificate is longer than 256 bytes or contains a control character"};
  if (name.starts_with("unix:"))
    return base::Error{"the name in its certificate starts with unix:, which is reserved for local users"};
  return name;
}

bool is_for_servers(const X509& certificate) {
  const auto given = purposes(certificate);
  const bool is_denied = X509_get0_reject_objects(const_cast<X509*>(&certificate)) != nullptr;
  return given && (*given & XKU_SSL_SERVER) != 0 && !is_denied;
}

// The mark is one of OpenSSL's local trust settings, which are not part of the signed certificate.
void deny_servers(X509& certificate) {
  CHECK(X509_add1_reject_object(&certificate, OBJ_nid2obj(NID_server_auth)) == 1);
}

bool is_for_clients(const X509& certificate) {
  const auto given = purposes(certificate);
  return !given || (*given & XKU_SSL_CLIENT) != 0;
}

bool is_server_certificate(const X509& certificate) {
  if (!is_for_servers(certificate)) return false;
  if (!is_for_clients(certificate)) return true;
  const auto name = name_of(certificate);
  if (!name) return false;
  // A wildcard is compared as text.
  const auto hosts = hosts_of(certificate);
  return std::ranges::find(hosts, name.value()) != hosts.end() || is_valid_for(certificate, name.value());
}

bool is_valid_for(const X509& certificate, const std::string& known_as) {
  const auto host = bare_host(known_as);
  auto* mutable_certificate = const_cast<X509*>(&certificate);
  if (is_address(host)) return X509_check_ip_asc(mutable_certificate, host.c_str(), 0) == 1;
  const auto has = [&](const std::string& name) {
    return X509_check_host(mutable_certificate, name.data(), name.size(), kHostFlags, nullptr) == 1;
  };
  // To OpenSSL, a leading dot stands for every subdomain.
  return !host.empty() && !host.starts_with('.') && (has(host) || has(host + "."));
}

void expect_host(X509_VERIFY_PARAM& parameters, const std::string& known_as) {
  const auto host = bare_host(known_as), absolute = host + ".";
  // If setting the host failed silently, every host would be accepted.
  if (is_address(host)) {
    CHECK(X509_VERIFY_PARAM_set1_ip_asc(&parameters, host.c_str()) == 1);
    return;
  }
  X509_VERIFY_PARAM_set_hostflags(&parameters, kHostFlags);
  CHECK(X509_VERIFY_PARAM_set1_host(&parameters, host.data(), host.size()) == 1);
  CHECK(X509_VERIFY_PARAM_add1_host(&parameters, absolute.data(), absolute.size()) == 1);
}

}  // namespace pki
