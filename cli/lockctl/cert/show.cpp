// lockctl cert show: prints the subject, usage, expiry and issuer of certificates.
#include <sys/stat.h>

#include "cli/common/exit_code.hpp"
#include "cli/common/shell_word.hpp"
#include "cli/common/table.hpp"
#include "cli/lockctl/cert/cert.hpp"
#include "cli/lockctl/cert/certificate_view.hpp"
#include "cli/lockctl/cert/directory.hpp"
#include "cli/lockctl/output/diagnostics.hpp"

namespace lockctl {
namespace {

constexpr const char* kCertShowHelp = R"(
This warns about certificates that expire within 30 days and have less than a third of their
lifetime left. It also checks that the key next to a certificate (ci.key for ci.crt) matches it and
is readable only by its owner.

Examples:
  # List all certificates in this directory
  lockctl cert show

  # Show one certificate, from any CA
  lockctl cert show /etc/lockd/server.crt

Exit codes:
  0  All certificates are valid
  1  A certificate has expired, is not yet valid, is revoked, or does not match its key)";

struct ShownCertificate {
  std::string file;
  pki::Description certificate;
};

// Returns `ci.key` for `ci.crt`, or "" if this user cannot read such a file.
std::string key_beside(const std::string& path) {
  const auto key = path.substr(0, path.rfind('.')) + ".key";
  return path.ends_with(".crt") && ::access(key.c_str(), R_OK) == 0 ? key : "";
}

// Returns false if the key is unusable. A CA's certificate may share its file with others.
bool check_key(const Global& global, const pki::PemFile& file, const std::string& path) {
  struct stat status {};
  if (::stat(path.c_str(), &status) == 0 && (status.st_mode & 077) != 0)
    print_notice(global.quiet,
                 path + " is readable by other users; run `chmod 600 " + cli::shell_word(path) + "`");
  const auto key = pki::read_pem_file(path);
  const auto matches = key ? pki::is_key_of(key.value(), file) : key.failure();
  if (matches && matches.value()) return true;
  print_error(matches ? path + " does not match " + file.path : matches.error());
  return false;
}

// Returns false if the certificate is not valid now.
bool check_period(const Global& global, const ShownCertificate& shown, pki::Time now) {
  const auto [from, until] = shown.certificate.period;
  const auto label = shown.file + " (" + subject_of(shown.certificate) + ")";
  if (until <= now) print_error(label + " expired on " + pki::date_of(until));
  if (from > now)
    print_error(label + " is not valid before " + pki::date_of(from) + "; check the system clock");
  if (ends_soon(shown.certificate, now)) {
    print_notice(global.quiet, label + " expires in " + std::to_string((until - now) / pki::days(1)) +
                                   " days; run `lockctl cert " +
                                   (shown.certificate.is_authority ? "ca --renew`" : "renew`"));
  }
  return from <= now && now < until;
}

void print_certificates(const Global& global, const std::vector<ShownCertificate>& all, pki::Time now) {
  std::vector<std::vector<std::string>> rows;
  for (const auto& [file, certificate] : all) {
    if (global.output == Output::json) print(json_of(certificate, file, key_beside(file), now));
    rows.push_back({file, use_of(certificate), subject_of(certificate),
                    pki::date_of(certificate.period.not_after),
                    certificate.is_self_signed ? "itself" : certificate.issuer});
  }
  if (global.output == Output::text) print(cli::table({"FILE", "USE", "FOR", "UNTIL", "BY"}, rows));
}

int show_certificates(const Global& global, const CertDirectory& directory,
                      const std::vector<std::string>& paths) {
  const auto cas = pki::read_pem_file(directory.ca_certificate());
  const auto now = pki::wall_now();
  std::vector<ShownCertificate> all;
  bool all_usable = true;
  for (const auto& path : paths) {
    const auto file = pki::read_pem_file(path);
    if (!file) return fail(file.failure());
    const auto certificates = pki::describe(file.value());
    if (!certificates) return fail(certificates.failure());
    for (const auto& one : certificates.value()) all.push_back({path, one});
    if (cas && pki::is_revoked_in(cas.value(), file.value())) {
      print_error(path + " is revoked in " + cas->path + "; delete it, or issue a new certificate and key");
      all_usable = false;
    }
    const auto key = key_beside(path);
    if (!key.empty()) all_usable &= check_key(global, file.value(), key);
  }
  print_certificates(global, all, now);
  for (const auto& one : all) all_usable &= check_period(global, one, now);
  return all_usable ? cli::kYes : cli::kNo;
}

struct ShowFlags {
  std::vector<std::string> files;
  CertDirectory directory;

  void declare(Flags& flags) {
    flags.optional_operand("FILE", files,
                           "Certificates or certificate chains (default: all in the directory)");
    directory.declare(flags);
  }
  Action read(const Global& global) const {
    return [global, *this] {
      auto paths = files;
      if (paths.empty()) paths = directory.issued();
      if (files.empty() && file_exists(directory.ca_certificate()))
        paths.insert(paths.begin(), directory.ca_certificate());
      if (paths.empty()) return fail("no certificates found; specify a FILE or --dir DIR");
      return show_certificates(global, directory, paths);
    };
  }
};

}  // namespace

Verb cert_show_verb() {
  return {.name = "show",
          .about = "Show the subject, expiry date and issuer of certificates",
          .help = kCertShowHelp,
          .declare = declare<ShowFlags>,
          .aliases = {"list", "ls"}};
}

}  // namespace lockctl
