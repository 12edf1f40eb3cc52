// lockctl cert renew: extends the lifetime of issued certificates.
#include <algorithm>
#include <filesystem>

#include "cli/common/exit_code.hpp"
#include "cli/common/file_update.hpp"
#include "cli/lockctl/args/lifetime_flags.hpp"
#include "cli/lockctl/cert/cert.hpp"
#include "cli/lockctl/cert/directory.hpp"
#include "cli/lockctl/cert/issued.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "net/pki/certificate.hpp"
#include "net/tls/client_security.hpp"

namespace lockctl {
namespace {

constexpr const char* kCertRenewHelp = R"(
A renewed certificate keeps its subject, SANs and key, so only the .crt file has to be copied, and
its private key does not have to be on this machine. During a rotation of the CA, a key that is
beside its certificate is replaced too, because it may have been stolen with the directory.

Examples:
  # Renew all certificates in this directory, and the one installed with --install
  lockctl cert renew

  # Renew one certificate
  lockctl cert renew 10.0.0.1.crt)";

struct RenewOptions {
  CertDirectory directory;
  std::vector<std::string> files;
  pki::days lifetime;
};

base::Result<IssuedFiles> renewed_certificate(const pki::CertificateAuthority& ca, const std::string& path,
                                              pki::days lifetime) {
  const auto file = pki::read_pem_file(path);
  if (!file) return file.failure();
  const std::string key = std::filesystem::path(path).replace_extension(".key");
  if (!ca.has_signed(file.value()) && file_exists(key)) {
    const auto credentials = ca.renew_with_new_key(file.value(), lifetime);
    if (!credentials) return credentials.failure();
    return IssuedFiles{path, key, credentials.value()};
  }
  auto certificate = ca.renew(file.value(), lifetime);
  if (!certificate) return certificate.failure();
  return IssuedFiles{path, "", {certificate.value(), ""}};
}

// Renews all certificates that this CA has issued, and prints a notice for each other one.
std::vector<IssuedFiles> renew_all(const Global& global, const pki::CertificateAuthority& ca,
                                   const RenewOptions& options) {
  std::vector<IssuedFiles> issued;
  for (const auto& path : options.directory.issued()) {
    auto one = renewed_certificate(ca, path, options.lifetime);
    if (one) {
      issued.push_back(std::move(one).value());
    } else {
      print_notice(global.quiet, "skipped: " + one.error());
    }
  }
  const auto own = net::home_folder();
  if (!own || !file_exists(own.value() + "/client.crt")) return issued;
  // The installed certificate may belong to another cluster, so a failure is not reported.
  if (auto one = renewed_certificate(ca, own.value() + "/client.crt", options.lifetime))
    issued.push_back(std::move(one).value());
  return issued;
}

base::Result<std::vector<IssuedFiles>> renew_given(const pki::CertificateAuthority& ca,
                                                   const RenewOptions& options) {
  std::vector<IssuedFiles> issued;
  for (const auto& path : options.files) {
    auto one = renewed_certificate(ca, path, options.lifetime);
    if (!one) return one.failure();
    issued.push_back(std::move(one).value());
  }
  return issued;
}

// Prints copy commands for servers only: the name of a client does not say where its certificate goes.
std::string renewal_steps(const CertDirectory& directory, const std::vector<IssuedFiles>& issued) {
  const bool has_new_keys =
      std::ranges::any_of(issued, [](const auto& one) { return !one.key_path.empty(); });
  std::string steps =
      has_new_keys
          ? "# Copy each certificate and its new key over the old ones. No restart is needed:\n"
          : "# Copy each certificate over the old one. The keys are unchanged, and no restart is needed:\n";
  for (const auto& one : issued) {
    const auto certificate = pki::describe({one.certificate_path, one.credentials.certificate})->front();
    std::vector files{one.certificate_path};
    if (!one.key_path.empty()) files.push_back(one.key_path);
    if (certificate.for_servers && !certificate.hosts.empty() && !certificate.hosts.front().starts_with('*'))
      steps += copy_line(files, certificate.hosts.front());
  }
  const auto trusted = pki::read_pem_file(directory.ca_certificate());
  const auto authorities = trusted ? pki::describe(trusted.value()) : trusted.failure();
  if (authorities && authorities->size() > 1)
    steps += "# After copying all of them, remove the old CA:\nlockctl cert ca" + directory.flag() +
             " --forget-old\n";
  return steps;
}

int execute(const Global& global, const RenewOptions& options) {
  const auto ca = options.directory.valid_ca();
  if (!ca) return fail(ca.failure());
  const auto issued =
      options.files.empty() ? renew_all(global, ca.value(), options) : renew_given(ca.value(), options);
  if (!issued) return fail(issued.failure());
  if (issued->empty()) return fail("nothing to renew: found no certificate signed by this CA");
  // The key comes first, so that a repetition still finds the certificate of the old CA.
  std::vector<cli::WantedFile> files;
  for (const auto& one : issued.value()) {
    if (!one.key_path.empty()) files.push_back({one.key_path, one.credentials.key, 0600});
    files.push_back({one.certificate_path, one.credentials.certificate});
  }
  if (const auto written = cli::update_files(files); !written) return fail(written.failure());
  print_notices(global, ca.value(), issued.value(), options.lifetime);
  print_issued(global, issued.value(),
               options.directory.copy_advice(renewal_steps(options.directory, issued.value())));
  return cli::kYes;
}

struct RenewCertificateFlags {
  std::vector<std::string> files;
  CertDirectory directory;
  LifetimeFlags lifetime;

  void declare(Flags& flags) {
    flags.optional_operand("FILE", files, "Certificates to renew (default: all)");
    lifetime.declare(flags, "Validity period in days, from now (default: 365)");
    directory.declare(flags);
  }
  Action read(const Global& global) const {
    return action_for(global, RenewOptions{directory, files, lifetime.read_days(kIssuedDays)});
  }
};

}  // namespace

Verb cert_renew_verb() {
  return {.name = "renew",
          .about = "Renew certificates",
          .help = kCertRenewHelp,
          .declare = declare<RenewCertificateFlags>};
}

}  // namespace lockctl
