// lockctl cert ca: creates, renews or replaces a CA.
#include <algorithm>
#include <filesystem>

#include "cli/common/exit_code.hpp"
#include "cli/common/shell_word.hpp"
#include "cli/lockctl/args/lifetime_flags.hpp"
#include "cli/lockctl/args/values.hpp"
#include "cli/lockctl/cert/cert.hpp"
#include "cli/lockctl/cert/certificate_view.hpp"
#include "cli/lockctl/cert/directory.hpp"
#include "cli/lockctl/cert/issued.hpp"
#include "cli/lockctl/output/diagnostics.hpp"

namespace lockctl {
namespace {

constexpr const char* kCaHelp = R"(
Without options, this creates a CA: the certificate ca.crt, which every machine needs, and the
private key ca.key, which stays here. Rotate the CA if ca.key is lost or compromised; no client is
locked out meanwhile. Servers and clients reload changed files automatically.

Examples:
  # Create a CA that is valid for ten years
  lockctl cert ca

  # Renew it; issued certificates stay valid. Then copy ca.crt to every machine
  lockctl cert ca --renew

  # Rotate, step 1: add a new CA to ca.crt. Then copy ca.crt to every machine
  lockctl cert ca --replace

  # Rotate, step 2: replace all keys and certificates. Then copy them
  lockctl cert renew

  # Rotate, step 3: remove the old CA from ca.crt. Then copy ca.crt again
  lockctl cert ca --forget-old)";

struct CaOptions {
  CertDirectory directory;
  pki::days lifetime;
  bool force;

  std::string old_key() const { return directory.ca_key() + ".old"; }
};

// Writes the files, then prints a summary and the next steps. The first of `certificates` is the CA's own.
int write_ca(const Global& global, const CaOptions& options, const std::vector<NewFile>& files,
             const std::string& certificates, const std::string& next) {
  if (const auto written = write_files(files, true); !written) return fail(written.failure());
  const IssuedFiles issued{
      options.directory.ca_certificate(), options.directory.ca_key(), {certificates, ""}};
  const auto own = pki::describe({issued.certificate_path, certificates}).value().front();
  print_notice(global.quiet, issued.certificate_path + ": " + own.name + ", valid until " +
                                 pki::date_of(own.period.not_after));
  print_issued(global, {issued}, options.directory.copy_advice(next));
  return cli::kYes;
}

base::Status check_no_ca(const CertDirectory& directory) {
  const auto certificate = directory.ca_certificate();
  if (file_exists(certificate)) {
    return base::Error{certificate +
                       " already exists; use --renew to extend it, --replace to rotate it, or --force to "
                       "overwrite it and invalidate its certificates"};
  }
  if (!file_exists(directory.ca_key())) return base::Done{};
  return base::Error{directory.ca_key() + " already exists without " + certificate +
                     "; use --force to overwrite the key permanently"};
}

int create_ca(const Global& global, const CaOptions& options) {
  const auto& directory = options.directory;
  if (const auto unused = check_no_ca(directory); !unused && !options.force) return fail(unused.failure());
  std::error_code error;
  if (!directory.path.empty()) std::filesystem::create_directories(directory.path, error);
  if (error) return fail("cannot create directory " + directory.path + ": " + error.message());
  const auto made = pki::make_ca(pki::wall_now(), options.lifetime);
  const std::vector<NewFile> files = {{directory.ca_key(), made.key, Access::owner},
                                      {directory.ca_certificate(), made.certificate}};
  return write_ca(
      global, options, files, made.certificate,
      "# Keep " + cli::shell_word(directory.ca_key()) +
          " on this machine. Next, issue certificates for the servers' addresses and for yourself:\n"
          "lockctl cert server" +
          directory.flag() + " 10.0.0.1 10.0.0.2 10.0.0.3\nlockctl cert client" + directory.flag() +
          " alice --install\n");
}

int renew_ca(const Global& global, const CaOptions& options) {
  const auto ca = options.directory.open_ca();
  if (!ca) return fail(ca.failure());
  const auto renewed = ca->renew_itself(options.lifetime);
  if (!renewed) return fail(renewed.failure());
  const auto path = options.directory.ca_certificate();
  return write_ca(global, options, {{path, renewed.value()}}, renewed.value(),
                  "# Copy " + cli::shell_word(path) +
                      " to every machine. Issued certificates stay valid until they expire.\n");
}

// This does not need the old CA's key, which may be lost.
int replace_ca(const Global& global, const CaOptions& options) {
  const auto& directory = options.directory;
  const auto path = directory.ca_certificate();
  const auto old = pki::read_pem_file(path);
  if (!old) return fail(old.failure());
  if (const auto described = pki::describe(old.value()); !described) return fail(described.failure());
  if (file_exists(options.old_key()) && !options.force) {
    return fail("a CA rotation is already in progress: " + options.old_key() +
                " exists; finish it with `lockctl cert ca --forget-old`, or use --force to discard that key");
  }
  const auto made = pki::make_ca(pki::wall_now(), options.lifetime);
  std::vector<NewFile> files = {{directory.ca_key(), made.key, Access::owner},
                                {path, made.certificate + old->text}};
  if (file_exists(directory.ca_key())) {
    const auto old_key = pki::read_pem_file(directory.ca_key());
    if (!old_key) return fail(old_key.failure());
    files.insert(files.begin(), {options.old_key(), old_key->text, Access::owner});
  }
  return write_ca(global, options, files, made.certificate,
                  "# 1. Copy " + cli::shell_word(path) +
                      " to every machine. Then:\n"
                      "lockctl cert renew" +
                      directory.flag() + "\n");
}

// Fails if a certificate in the directory was signed by another CA, and would no longer be trusted.
base::Status check_all_signed_by(const CertDirectory& directory, const pki::CertificateAuthority& ca,
                                 const std::string& name) {
  for (const auto& path : directory.issued()) {
    const auto file = pki::read_pem_file(path);
    const auto issued = file ? pki::describe(file.value()) : file.failure();
    if (!issued || issued->front().issuer == name || ca.is_revoked(file.value())) continue;
    return base::Error{
        path + " is still signed by " + issued->front().issuer +
        "; run `lockctl cert renew` and install its result first, or use --force to stop trusting it"};
  }
  return base::Done{};
}

int forget_old_cas(const Global& global, const CaOptions& options) {
  const auto ca = options.directory.open_ca();
  if (!ca) return fail(ca.failure());
  const auto path = options.directory.ca_certificate();
  const auto own = ca->certificate();
  const auto name = pki::describe({path, own}).value().front().name;
  const auto checked = check_all_signed_by(options.directory, ca.value(), name);
  if (!checked && !options.force) return fail(checked.failure());
  const auto code = write_ca(global, options, {{path, own}}, own,
                             "# Copy " + cli::shell_word(path) + " to every machine.\n");
  std::error_code error;
  if (code == cli::kYes) std::filesystem::remove(options.old_key(), error);
  return error ? fail("cannot remove " + options.old_key() + ": " + error.message()) : code;
}

struct CaFlags {
  CertDirectory directory;
  LifetimeFlags lifetime;
  bool force = false, renew = false, replace = false, forget_old = false;

  void declare(Flags& flags) {
    flags.toggle("--renew", renew, "Extend the existing CA, with a lifetime that starts now");
    flags.toggle("--replace", replace, "Start a rotation: create a new CA and keep trusting the old one");
    flags.toggle("--forget-old", forget_old,
                 "Finish a rotation: stop trusting the old CA and delete its key");
    lifetime.declare(flags, "Validity period in days (default: 3650)");
    directory.declare(flags);
    flags.toggle("--force", force, "Continue even if a key is lost or a certificate becomes untrusted");
  }
  Action read(const Global& global) const {
    if (renew + replace + forget_old > 1)
      throw UsageError("--renew, --replace and --forget-old cannot be used together");
    const CaOptions options{directory, lifetime.read_days(kCaDays), force};
    const auto act = renew ? renew_ca : replace ? replace_ca : forget_old ? forget_old_cas : create_ca;
    return [=] { return act(global, options); };
  }
};

}  // namespace

Verb cert_ca_verb() {
  return {.name = "ca",
          .about = "Create, renew or rotate the certificate authority (CA)",
          .help = kCaHelp,
          .declare = declare<CaFlags>};
}

}  // namespace lockctl
