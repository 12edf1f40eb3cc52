#include "cli/lockctl/cert/directory.hpp"

#include <algorithm>
#include <filesystem>
#include <memory>

#include "cli/common/shell_word.hpp"
#include "cli/common/staged_file.hpp"

namespace lockctl {

namespace fs = std::filesystem;

void CertDirectory::declare(Flags& flags) {
  flags.value("--dir", path, "DIR", "Directory of the CA and its certificates (default: current directory)");
}

std::string CertDirectory::file(const std::string& name) const {
  return (fs::path(path) / name).string();
}

std::string CertDirectory::flag() const {
  return path.empty() ? "" : " --dir " + cli::shell_word(path);
}

std::string CertDirectory::copy_advice(const std::string& advice) const {
  return file_exists(cluster_list()) ? "# The bundles are outdated now. Run `lockctl cluster init` again, "
                                       "and install those that it rewrites.\n"
                                     : advice;
}

base::Result<pki::CertificateAuthority> CertDirectory::open_ca() const {
  if (!file_exists(ca_certificate())) {
    return base::Error{"no CA found: " + ca_certificate() +
                       " does not exist; create one with `lockctl cert ca`, or use --dir"};
  }
  if (!file_exists(ca_key())) {
    return base::Error{"cannot sign certificates: " + ca_key() +
                       " does not exist; use --dir, or rotate the CA with `lockctl cluster rotate start`, or "
                       "without bundles `lockctl cert ca --replace`"};
  }
  const auto certificates = pki::read_pem_file(ca_certificate());
  if (!certificates) return certificates.failure();
  const auto key = pki::read_pem_file(ca_key());
  if (!key) return key.failure();
  return pki::CertificateAuthority::open(certificates.value(), key.value(), pki::wall_now());
}

base::Result<pki::CertificateAuthority> CertDirectory::valid_ca() const {
  auto ca = open_ca();
  if (!ca) return ca;
  if (const auto valid = ca->check_valid(); !valid)
    return base::Error{valid.error() + "; renew it with `lockctl cert ca --renew`"};
  return ca;
}

std::vector<std::string> CertDirectory::issued() const {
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

// A dangling symbolic link counts as existing.
bool file_exists(const std::string& path) {
  std::error_code error;
  return fs::symlink_status(path, error).type() != fs::file_type::not_found;
}

base::Status write_files(const std::vector<NewFile>& files, bool replace) {
  std::vector<std::unique_ptr<cli::StagedFile>> staged;
  for (const auto& file : files) {
    const unsigned mode = file.access == Access::owner ? 0600 : 0644;
    staged.push_back(std::make_unique<cli::StagedFile>(file.path, mode));
    staged.back()->write(file.text);
    if (const auto whole = staged.back()->finish(); !whole) return whole;
  }
  for (const auto& file : staged) {
    if (const auto placed = file->put_in_place(replace); !placed) return placed;
  }
  for (const auto& file : staged) file->sync_folder();
  return base::Done{};
}

}  // namespace lockctl
