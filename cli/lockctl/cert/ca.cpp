// lockctl cert ca: creates, renews or replaces a CA.
#include <algorithm>
#include <filesystem>

#include "cli/common/exit_code.hpp"
#include "cli/common/shell_word.hpp"
#include "cli/lockctl/args/values.hpp"
#include "cli/lockctl/cert/cert.hpp"
#include "cli/lockctl/cert/certificate_view.hpp"
#include "cli/lockctl/cert/folder.hpp"
#include "cli/lockctl/cert/issued.hpp"
#include "cli/lockctl/cert/new_files.hpp"
#include "cli/lockctl/output/diagnostics.hpp"

namespace lockctl {
namespace {

constexpr const char* kCaHelp = R"(
  lockctl cert ca                  a new authority, for ten years: ca.crt for every machine, ca.key for none
  lockctl cert ca --renew          ten more years. All that it has issued stays valid; copy ca.crt again

Another authority, because somebody else may have read ca.key, or it is lost, and nobody is locked out:

  lockctl cert ca --replace        1. ca.crt holds the new and the old one: copy it to every machine
  lockctl cert renew               2. all certificates are the new one's: copy them
  lockctl cert ca --forget-old     3. ca.crt holds the new one alone: copy it again

Servers and clients take changed files over by themselves.)";

struct CaOptions {
  CertFolder folder;
  pki::days lifetime;
  bool force;

  std::string old_key() const { return folder.ca_key() + ".old"; }
};

// Writes the files, then prints a summary and the next steps. The first of `certificates` is the CA's own.
int write_ca(const Global& global, const CaOptions& options, const std::vector<NewFile>& files,
             const std::string& certificates, const std::string& next) {
  if (const auto written = write_files(files, true); !written) return fail(written.failure());
  const IssuedFiles issued{options.folder.ca_certificate(), options.folder.ca_key(), {certificates, ""}};
  const auto own = pki::describe({issued.certificate_path, certificates}).value().front();
  print_notice(global.quiet,
               issued.certificate_path + ": " + own.name + ", until " + pki::date_of(own.period.not_after));
  print_issued(global, {issued}, next);
  return cli::kYes;
}

base::Status check_no_ca(const CertFolder& folder) {
  const auto certificate = folder.ca_certificate();
  if (file_exists(certificate)) {
    return base::Error{certificate +
                       " is there already: --renew gives it another lifetime, --replace puts a new authority "
                       "beside it; with --force nobody trusts any more what it has issued"};
  }
  if (!file_exists(folder.ca_key())) return base::Done{};
  return base::Error{folder.ca_key() + " is there already, without " + certificate +
                     ": with --force it is overwritten, and nothing brings a lost key back"};
}

int create_ca(const Global& global, const CaOptions& options) {
  const auto& folder = options.folder;
  if (const auto unused = check_no_ca(folder); !unused && !options.force) return fail(unused.failure());
  std::error_code error;
  if (!folder.path.empty()) std::filesystem::create_directories(folder.path, error);
  if (error) return fail("cannot make the folder " + folder.path + ": " + error.message());
  const auto made = pki::make_ca(pki::wall_now(), options.lifetime);
  const std::vector<NewFile> files = {{folder.ca_key(), made.key, Access::owner},
                                      {folder.ca_certificate(), made.certificate}};
  return write_ca(global, options, files, made.certificate,
                  "# Keep " + cli::shell_word(folder.ca_key()) +
                      " here. Next, each server's address as the others know it, and you:\n"
                      "lockctl cert server" +
                      folder.flag() + " 10.0.0.1 10.0.0.2 10.0.0.3\nlockctl cert client" + folder.flag() +
                      " alice --install\n");
}

int renew_ca(const Global& global, const CaOptions& options) {
  const auto ca = options.folder.open_ca();
  if (!ca) return fail(ca.failure());
  const auto renewed = ca->renew_itself(options.lifetime);
  if (!renewed) return fail(renewed.failure());
  const auto path = options.folder.ca_certificate();
  return write_ca(global, options, {{path, renewed.value()}}, renewed.value(),
                  "# Copy " + cli::shell_word(path) +
                      " to every machine. What it has issued stays valid until its own end.\n");
}

// This does not need the old CA's key, which may be lost.
int replace_ca(const Global& global, const CaOptions& options) {
  const auto& folder = options.folder;
  const auto path = folder.ca_certificate();
  const auto old = pki::read_pem_file(path);
  if (!old) return fail(old.failure());
  if (const auto described = pki::describe(old.value()); !described) return fail(described.failure());
  if (file_exists(options.old_key()) && !options.force) {
    return fail(
        options.old_key() +
        " is there: another replacement is under way, which `lockctl cert ca --forget-old` ends; with "
        "--force that key is lost");
  }
  const auto made = pki::make_ca(pki::wall_now(), options.lifetime);
  std::vector<NewFile> files = {{folder.ca_key(), made.key, Access::owner},
                                {path, made.certificate + old->text}};
  if (file_exists(folder.ca_key())) {
    const auto old_key = pki::read_pem_file(folder.ca_key());
    if (!old_key) return fail(old_key.failure());
    files.insert(files.begin(), {options.old_key(), old_key->text, Access::owner});
  }
  return write_ca(global, options, files, made.certificate,
                  "# 1. Copy " + cli::shell_word(path) +
                      " to every machine. Then:\n"
                      "lockctl cert renew" +
                      folder.flag() + "\n");
}

// Fails if a certificate in the folder was signed by another CA, and would no longer be trusted.
base::Status check_all_signed_by(const CertFolder& folder, const std::string& ca) {
  for (const auto& path : folder.issued()) {
    const auto file = pki::read_pem_file(path);
    const auto issued = file ? pki::describe(file.value()) : file.failure();
    if (!issued || issued->front().issuer == ca) continue;
    return base::Error{
        path + " is still of " + issued->front().issuer +
        ": `lockctl cert renew` first, and copy what it makes; with --force nobody trusts that "
        "certificate any more"};
  }
  return base::Done{};
}

int forget_old_cas(const Global& global, const CaOptions& options) {
  const auto ca = options.folder.open_ca();
  if (!ca) return fail(ca.failure());
  const auto path = options.folder.ca_certificate();
  const auto own = ca->certificate();
  const auto name = pki::describe({path, own}).value().front().name;
  const auto checked = check_all_signed_by(options.folder, name);
  if (!checked && !options.force) return fail(checked.failure());
  const auto code = write_ca(global, options, {{path, own}}, own,
                             "# Copy " + cli::shell_word(path) + " to every machine.\n");
  std::error_code error;
  if (code == cli::kYes) std::filesystem::remove(options.old_key(), error);
  return error ? fail("cannot remove " + options.old_key() + ": " + error.message()) : code;
}

struct CaFlags {
  CertFolder folder;
  LifetimeFlag days;
  bool force = false, renew = false, replace = false, forget_old = false;

  void declare(Flags& flags) {
    flags.toggle("--renew", renew, "The same authority, with a lifetime that begins now");
    flags.toggle("--replace", replace, "A new authority, trusted beside the old one");
    flags.toggle("--forget-old", forget_old, "Trust the new one alone, and remove the old key");
    days.declare(flags, "How long it is valid (3650)");
    folder.declare(flags);
    flags.toggle("--force", force, "Even if something is lost");
  }
  Action read(const Global& global) const {
    if (renew + replace + forget_old > 1)
      throw UsageError("--renew, --replace and --forget-old contradict each other: give one of them");
    const CaOptions options{folder, days.read(kCaDays), force};
    const auto act = renew ? renew_ca : replace ? replace_ca : forget_old ? forget_old_cas : create_ca;
    return [=] { return act(global, options); };
  }
};

}  // namespace

Verb cert_ca_verb() {
  return {.name = "ca",
          .about = "A private authority, its next lifetime, or its successor",
          .help = kCaHelp,
          .declare = declare<CaFlags>};
}

}  // namespace lockctl
