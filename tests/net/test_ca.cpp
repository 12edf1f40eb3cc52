#include "tests/net/test_ca.hpp"

#include <filesystem>
#include <fstream>

#include "net/pki/issue.hpp"
#include "net/pki/pem.hpp"

namespace testing_net {
namespace {

pki::KeyHandle new_key(const std::string& kind) {
  if (kind == "RSA") return pki::KeyHandle(EVP_RSA_gen(2048));
  return pki::KeyHandle(kind.starts_with("ED") ? EVP_PKEY_Q_keygen(nullptr, nullptr, kind.c_str())
                                               : EVP_EC_gen(kind.c_str()));
}

pki::Period period_of(const CertificateSpec& spec) {
  return {pki::wall_now() + spec.begins, pki::wall_now() + spec.ends};
}

}  // namespace

TestCa::TestCa(const std::string& name)
    : key_(pki::make_key()),
      certificate_(
          pki::issue(*key_, name, period_of({}),
                     {{NID_basic_constraints, "critical,CA:TRUE"}, {NID_key_usage, "critical,keyCertSign"}},
                     {nullptr, key_.get()})) {}

std::string TestCa::certificate() const {
  return pki::pem_of(*certificate_);
}

pki::Credentials TestCa::issue(const CertificateSpec& spec) const {
  std::vector<pki::Extension> extensions;
  if (!spec.alternatives.empty()) extensions.push_back({NID_subject_alt_name, spec.alternatives});
  if (!spec.usage.empty()) extensions.push_back({NID_ext_key_usage, spec.usage});
  const auto key = new_key(spec.key);
  const auto certificate =
      pki::issue(*key, spec.name, period_of(spec), extensions, {certificate_.get(), key_.get()});
  for (const auto& [type, bytes, encoding, joins_previous] : spec.subject) {
    CHECK(X509_NAME_add_entry_by_txt(X509_get_subject_name(certificate.get()), type.c_str(), encoding,
                                     reinterpret_cast<const unsigned char*>(bytes.data()),
                                     static_cast<int>(bytes.size()), -1, joins_previous ? -1 : 0) == 1);
  }
  CHECK(X509_sign(certificate.get(), key_.get(), nullptr) > 0);
  return {pki::pem_of(*certificate), pki::pem_of(*key)};
}

void write_file(const std::string& path, const std::string& text) {
  const auto next = path + ".new";
  std::ofstream(next, std::ios::binary) << text;
  std::filesystem::permissions(next,
                               std::filesystem::perms::owner_read | std::filesystem::perms::owner_write);
  std::filesystem::rename(next, path);
}

net::CredentialFiles write_files(const std::string& path, const pki::Credentials& issued,
                                 const std::string& authorities) {
  net::CredentialFiles files{path + ".crt", path + ".key", path + ".ca"};
  write_file(files.certificate, issued.certificate);
  write_file(files.key, issued.key);
  write_file(files.authorities, authorities);
  return files;
}

}  // namespace testing_net
