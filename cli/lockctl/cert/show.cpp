// lockctl cert show: prints the subject, usage, expiry and issuer of certificates.
#include <sys/stat.h>

#include "cli/common/exit_code.hpp"
#include "cli/common/table.hpp"
#include "cli/lockctl/cert/cert.hpp"
#include "cli/lockctl/cert/certificate_view.hpp"
#include "cli/lockctl/cert/folder.hpp"
#include "cli/lockctl/output/diagnostics.hpp"

namespace lockctl {
namespace {

constexpr const char* kCertShowHelp = R"(
  lockctl cert show                          all in this folder
  lockctl cert show /etc/lockd/server.crt    this one, whoever issued it

Says which end within a month, or are over, and which key beside its certificate, such as ci.key beside
ci.crt, belongs to another or can be read by others. Exit 1: one of them is of no use now.)";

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
    print_notice(global.quiet, path + " can be read by others: chmod 600 " + path);
  const auto key = pki::read_pem_file(path);
  const auto belongs = key ? pki::is_key_of(key.value(), file) : key.failure();
  if (belongs && belongs.value()) return true;
  print_error(belongs ? path + " does not belong to " + file.path : belongs.error());
  return false;
}

// Returns false if the certificate is not valid now.
bool check_period(const Global& global, const ShownCertificate& shown, pki::Time now) {
  const auto [from, until] = shown.certificate.period;
  const auto whole = shown.file + " (" + subject_of(shown.certificate) + ")";
  if (until <= now) print_error(whole + " ended on " + pki::date_of(until));
  if (from > now)
    print_error(whole + " begins on " + pki::date_of(from) + ": is this machine's clock right?");
  if (ends_soon(shown.certificate, now)) {
    print_notice(global.quiet, whole + " ends in " + std::to_string((until - now) / pki::days(1)) +
                                   " days: `lockctl cert " +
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

int show_certificates(const Global& global, const std::vector<std::string>& paths) {
  const auto now = pki::wall_now();
  std::vector<ShownCertificate> all;
  bool is_fit = true;
  for (const auto& path : paths) {
    const auto file = pki::read_pem_file(path);
    if (!file) return fail(file.failure());
    const auto certificates = pki::describe(file.value());
    if (!certificates) return fail(certificates.failure());
    for (const auto& one : certificates.value()) all.push_back({path, one});
    const auto key = key_beside(path);
    if (!key.empty()) is_fit &= check_key(global, file.value(), key);
  }
  print_certificates(global, all, now);
  for (const auto& one : all) is_fit &= check_period(global, one, now);
  return is_fit ? cli::kYes : cli::kNo;
}

struct ShowFlags {
  std::vector<std::string> files;
  CertFolder folder;

  void declare(Flags& flags) {
    flags.optional_operand("FILE", files,
                           "Certificates, or chains of them; all in the folder if none is given");
    folder.declare(flags);
  }
  Action read(const Global& global) const {
    return [global, *this] {
      auto paths = files;
      if (paths.empty()) paths = folder.issued();
      if (files.empty() && file_exists(folder.ca_certificate()))
        paths.insert(paths.begin(), folder.ca_certificate());
      if (paths.empty()) return fail("there is no certificate here: give a FILE, or --dir DIR");
      return show_certificates(global, paths);
    };
  }
};

}  // namespace

Verb cert_show_verb() {
  return {.name = "show",
          .about = "Whose certificates these are, and until when",
          .help = kCertShowHelp,
          .declare = declare<ShowFlags>};
}

}  // namespace lockctl
