#include "cli/lockctl/cert/issued.hpp"

#include "cli/common/shell_word.hpp"
#include "cli/lockctl/cert/certificate_view.hpp"
#include "cli/lockctl/output/diagnostics.hpp"

namespace lockctl {
namespace {

pki::Description description_of(const std::string& path, const std::string& certificate) {
  return pki::describe({path, certificate}).value().front();
}

// Fails if the files exist, and says what overwriting them would lose.
base::Status check_unused(const IssuedFiles& issued) {
  if (file_exists(issued.certificate_path)) {
    const auto file = pki::read_pem_file(issued.certificate_path);
    const auto existing = file ? pki::describe(file.value()) : file.failure();
    const auto what = existing ? " (" + subject_of(existing->front()) + ", valid until " +
                                     pki::date_of(existing->front().period.not_after) + ")"
                               : "";
    return base::Error{
        issued.certificate_path + " already exists" + what +
        "; extend it with `lockctl cert renew`, or use --force to replace both it and its key"};
  }
  if (!file_exists(issued.key_path)) return base::Done{};
  return base::Error{issued.key_path + " already exists; use --force to overwrite the key permanently"};
}

// Returns the certificate in force that this one replaces.
std::optional<pki::PemFile> find_replaced(const pki::CertificateAuthority& ca, const IssuedFiles& issued) {
  const auto file = pki::read_pem_file(issued.certificate_path);
  // Renewing fails for a certificate that is revoked or from another CA.
  if (!file || !ca.renew(file.value(), pki::days(1))) return std::nullopt;
  const auto name = description_of(file->path, issued.credentials.certificate).name;
  return description_of(file->path, file->text).name == name ? std::optional(file.value()) : std::nullopt;
}

}  // namespace

std::string file_stem(const std::string& name) {
  std::string stem = name;
  for (char& c : stem) {
    if (c == '/' || c == ':' || c == '*') c = '_';
  }
  if (stem.front() == '.' || stem.front() == '-') stem.front() = '_';
  return stem == "ca" ? "_ca" : stem;  // "ca" is taken by the CA
}

std::string copy_line(const std::vector<std::string>& files, const std::string& host, const std::string& as) {
  std::string line = "scp ";
  for (const auto& file : files) line += cli::shell_word(file) + " ";
  // scp would split an IPv6 address at its first colon.
  const auto target = host.find(':') == std::string::npos ? host : "[" + host + "]";
  return line + cli::shell_word(target + ":" + as) + "\n";
}

base::Status write_issued(const Global& global, const CertDirectory& directory,
                          const pki::CertificateAuthority& ca, const std::vector<IssuedFiles>& issued,
                          bool force) {
  std::vector<NewFile> files;
  std::vector<pki::PemFile> replaced;
  for (const auto& one : issued) {
    if (const auto unused = check_unused(one); !force && !unused) return unused;
    files.push_back({one.key_path, one.credentials.key, Access::owner});
    files.push_back({one.certificate_path, one.credentials.certificate});
    if (auto former = find_replaced(ca, one)) replaced.push_back(std::move(*former));
  }
  if (replaced.empty()) return write_files(files, force);
  const auto authorities = ca.revoke(replaced);
  if (!authorities) return authorities.failure();
  files.insert(files.begin(), {directory.ca_certificate(), authorities.value()});
  const auto written = write_files(files, force);
  if (written)
    print_notice(global.quiet, "what this replaces is revoked on every machine that gets the new " +
                                   directory.ca_certificate());
  return written;
}

void print_issued(const Global& global, const std::vector<IssuedFiles>& issued, const std::string& next) {
  if (global.output == Output::text) {
    if (!global.quiet) print(next);
    return;
  }
  for (const auto& one : issued) {
    print(json_of(description_of(one.certificate_path, one.credentials.certificate), one.certificate_path,
                  one.key_path, pki::wall_now()));
  }
}

void print_notices(const Global& global, const pki::CertificateAuthority& ca,
                   const std::vector<IssuedFiles>& issued, pki::days lifetime) {
  for (const auto& one : issued) {
    const auto certificate = description_of(one.certificate_path, one.credentials.certificate);
    print_notice(global.quiet, one.certificate_path + ": " + use_of(certificate) + " " +
                                   subject_of(certificate) + ", valid until " +
                                   pki::date_of(certificate.period.not_after));
  }
  if (ca.ends() < pki::wall_now() + lifetime) {
    print_notice(global.quiet,
                 "the CA expires on " + pki::date_of(ca.ends()) +
                     ", which shortens these certificates; renew it with `lockctl cert ca --renew`");
  }
}

}  // namespace lockctl
