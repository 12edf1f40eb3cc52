// lockctl cert client: issues a key and a certificate for a client.
#include <algorithm>
#include <filesystem>

#include "cli/common/exit_code.hpp"
#include "cli/lockctl/args/lifetime_flags.hpp"
#include "cli/lockctl/args/values.hpp"
#include "cli/lockctl/cert/cert.hpp"
#include "cli/lockctl/cert/directory.hpp"
#include "cli/lockctl/cert/issued.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "net/pki/certificate.hpp"
#include "net/pki/names.hpp"
#include "net/tls/client_security.hpp"

namespace lockctl {
namespace {

constexpr const char* kCertClientHelp = R"(
NAME becomes the certificate's common name (CN), which the servers use as the client's account. Use
a separate name for each person or machine that needs its own permissions or audit entries.

Examples:
  # Issue your own certificate and install it in ~/.config/lockd, where lockctl finds it
  lockctl cert client alice --install

  # Write ci.crt and ci.key, to be copied to another machine
  lockctl cert client ci)";

struct ClientOptions {
  CertDirectory directory;
  std::string name;
  pki::days lifetime;
  bool install, force;
};

std::string copy_steps(const ClientOptions& options, const IssuedFiles& issued) {
  const std::string directory = ".config/lockd/";
  return "# Copy the files to the client machine, where lockctl finds them automatically:\n"
         "ssh HOST mkdir -p .config/lockd\n" +
         copy_line({options.directory.ca_certificate()}, "HOST", directory + "ca.crt") +
         copy_line({issued.certificate_path}, "HOST", directory + "client.crt") +
         copy_line({issued.key_path}, "HOST", directory + "client.key");
}

// Fails if replacing the file at `path` by `authorities` would drop a trusted CA.
base::Status check_installed_ca(const std::string& path, const std::string& authorities) {
  if (!file_exists(path)) return base::Done{};
  const auto file = pki::read_pem_file(path);
  if (!file) return file.failure();
  const auto trusted = pki::describe(file.value());
  if (!trusted) return trusted.failure();
  const auto instead = pki::describe({path, authorities}).value();
  for (const auto& one : trusted.value()) {
    if (std::ranges::find(instead, one.name, &pki::Description::name) == instead.end()) {
      return base::Error{path + " already exists and trusts another CA, " + one.name +
                         "; use --force to overwrite it and stop trusting that CA"};
    }
  }
  return base::Done{};
}

base::Status install_client(const Global& global, const ClientOptions& options,
                            const pki::CertificateAuthority& ca, const IssuedFiles& issued) {
  const auto directory = std::filesystem::path(issued.certificate_path).parent_path();
  const auto authorities = pki::read_pem_file(options.directory.ca_certificate());
  if (!authorities) return authorities.failure();
  const auto path = (directory / "ca.crt").string();
  const auto trusted = check_installed_ca(path, authorities->text);
  if (!trusted && !options.force) return trusted;
  std::error_code error;
  std::filesystem::create_directories(directory, error);
  if (error)
    return base::Error{"cannot create directory " + directory.string() + ": " + error.message(),
                       base::ErrorCode::system};
  if (auto written = write_issued(global, options.directory, ca, {issued}, options.force); !written)
    return written;
  // The file may have a new revocation.
  const auto current = pki::read_pem_file(authorities->path);
  return current ? write_files({{path, current->text}}, true) : current.failure();
}

int execute(const Global& global, const ClientOptions& options) {
  const auto ca = options.directory.valid_ca();
  if (!ca) return fail(ca.failure());
  auto stem = options.directory.file(file_stem(options.name));
  if (options.install) {
    const auto directory = net::home_folder();
    if (!directory) return fail(directory.failure());
    stem = directory.value() + "/client";
  }
  const IssuedFiles issued{stem + ".crt", stem + ".key", ca->issue_client(options.name, options.lifetime)};
  const auto written = options.install
                           ? install_client(global, options, ca.value(), issued)
                           : write_issued(global, options.directory, ca.value(), {issued}, options.force);
  if (!written) return fail(written.failure());
  print_notices(global, ca.value(), {issued}, options.lifetime);
  print_issued(global, {issued},
               options.install
                   ? "# lockctl now uses this certificate. To show its permissions:\nlockctl access\n"
                   : options.directory.copy_advice(copy_steps(options, issued)));
  return cli::kYes;
}

struct ClientFlags {
  std::string name;
  CertDirectory directory;
  LifetimeFlags lifetime;
  bool install = false, force = false;

  void declare(Flags& flags) {
    flags.operand("NAME", name, "Account name: 1 to 64 bytes, without ':'");
    flags.toggle("--install", install, "Install it for the current user in ~/.config/lockd");
    lifetime.declare(flags, "Validity period in days (default: 365)");
    directory.declare(flags);
    flags.toggle("--force,--replace", force,
                 "Overwrite existing files with a new key, and revoke the old one");
  }
  Action read(const Global& global) const {
    if (const auto checked = pki::check_client_name(name); !checked) throw UsageError(checked.error());
    return action_for(global,
                      ClientOptions{directory, name, lifetime.read_days(kIssuedDays), install, force});
  }
};

}  // namespace

Verb cert_client_verb() {
  return {.name = "client",
          .about = "Issue a client certificate and key",
          .help = kCertClientHelp,
          .declare = declare<ClientFlags>};
}

}  // namespace lockctl
