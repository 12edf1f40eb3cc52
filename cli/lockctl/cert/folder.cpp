#include "cli/lockctl/cert/folder.hpp"

#include <algorithm>
#include <filesystem>

#include "cli/common/shell_word.hpp"
#include "cli/lockctl/args/values.hpp"

namespace lockctl {

namespace fs = std::filesystem;

void CertFolder::declare(Flags& flags) {
  flags.value("--dir", path, "DIR", "The folder of ca.crt, ca.key and all that they issue (this one)");
}

std::string CertFolder::file(const std::string& name) const {
  return (fs::path(path) / name).string();
}

std::string CertFolder::flag() const {
  return path.empty() ? "" : " --dir " + cli::shell_word(path);
}

base::Result<pki::CertificateAuthority> CertFolder::open_ca() const {
  if (!file_exists(ca_certificate())) {
    return base::Error{"there is no " + ca_certificate() +
                       ": `lockctl cert ca` makes an authority, and --dir says where one is"};
  }
  if (!file_exists(ca_key())) {
    return base::Error{
        "there is no " + ca_key() +
        ", without which nothing is issued: --dir says where it is; `lockctl cert ca --replace` "
        "makes another authority"};
  }
  const auto certificates = pki::read_pem_file(ca_certificate());
  if (!certificates) return certificates.failure();
  const auto key = pki::read_pem_file(ca_key());
  if (!key) return key.failure();
  return pki::CertificateAuthority::open(certificates.value(), key.value(), pki::wall_now());
}

base::Result<pki::CertificateAuthority> CertFolder::valid_ca() const {
  auto ca = open_ca();
  if (!ca) return ca;
  if (const auto valid = ca->check_valid(); !valid)
    return base::Error{valid.error() + "; `lockctl cert ca --renew` gives it another lifetime"};
  return ca;
}

std::vector<std::string> CertFolder::issued() const {
  std::vector<std::string> files;
  std::error_code error;
  for (fs::directory_iterator entry(path.empty() ? "." : path, error), end; !error && entry != end;
       entry.increment(error)) {
    const auto name = entry->path().filename();
    if (name.extension() == ".crt" && name != "ca.crt") files.push_back(file(name.string()));
  }
  std::ranges::sort(files);
  return files;
}

void LifetimeFlag::declare(Flags& flags, const char* about) {
  flags.value("--days", given, "N", about);
}

pki::days LifetimeFlag::read(int otherwise) const {
  constexpr std::uint32_t kMost = 36500;
  if (given && (*given == 0 || *given > kMost))
    throw UsageError("--days: give 1 to " + std::to_string(kMost) + ", not " + std::to_string(*given));
  return pki::days(given ? static_cast<int>(*given) : otherwise);
}

// A dangling symbolic link counts as existing.
bool file_exists(const std::string& path) {
  std::error_code error;
  return fs::symlink_status(path, error).type() != fs::file_type::not_found;
}

}  // namespace lockctl
