// lockctl cert client: issues a key and a certificate for a client.
#include <algorithm>
#include <filesystem>

#include "cli/common/exit_code.hpp"
#include "cli/lockctl/args/values.hpp"
#include "cli/lockctl/cert/cert.hpp"
#include "cli/lockctl/cert/folder.hpp"
#include "cli/lockctl/cert/issued.hpp"
#include "cli/lockctl/cert/new_files.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "net/pki/certificate.hpp"
#include "net/pki/names.hpp"
#include "net/tls/client_security.hpp"

namespace lockctl {
namespace {

constexpr const char* kCertClientHelp = R"(
  lockctl cert client alice --install     yours: into ~/.config/lockd, where lockctl finds it by itself
  lockctl cert client ci                  for another machine: ci.crt and ci.key, to be copied there

NAME is who the servers take the client for: 1 to 64 bytes without ':'. Give everybody who is to be told
from others, a person or a machine, one of his own.)";

struct ClientOptions {
  CertFolder folder;
  std::string name;
  pki::days lifetime;
  bool install, force;
};

std::string copy_steps(const ClientOptions& options, const IssuedFiles& issued) {
  const std::string folder = ".config/lockd/";
  return "# To the machine that is to have it, where lockctl finds it by itself:\n"
         "ssh HOST mkdir -p .config/lockd\n" +
         copy_line({options.folder.ca_certificate()}, "HOST", folder + "ca.crt") +
         copy_line({issued.certificate_path}, "HOST", folder + "client.crt") +
         copy_line({issued.key_path}, "HOST", folder + "client.key");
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
      return base::Error{path + " is there already, for servers of " + one.name +
                         ", which this client would not trust any more: --force overwrites it"};
    }
  }
  return base::Done{};
}

base::Status install_client(const ClientOptions& options, const IssuedFiles& issued) {
  const auto folder = std::filesystem::path(issued.certificate_path).parent_path();
  const auto authorities = pki::read_pem_file(options.folder.ca_certificate());
  if (!authorities) return authorities.failure();
  const auto path = (folder / "ca.crt").string();
  const auto trusted = check_installed_ca(path, authorities->text);
  if (!trusted && !options.force) return trusted;
  std::error_code error;
  std::filesystem::create_directories(folder, error);
  if (error)
    return base::Error{"cannot make the folder " + folder.string() + ": " + error.message(),
                       base::ErrorCode::system};
  if (const auto written = write_issued({issued}, options.force); !written) return written;
  return write_files({{path, authorities->text}}, true);
}

int execute(const Global& global, const ClientOptions& options) {
  const auto ca = options.folder.valid_ca();
  if (!ca) return fail(ca.failure());
  auto stem = options.folder.file(file_stem(options.name));
  if (options.install) {
    const auto folder = net::home_folder();
    if (!folder) return fail(folder.failure());
    stem = folder.value() + "/client";
  }
  const IssuedFiles issued{stem + ".crt", stem + ".key", ca->issue_client(options.name, options.lifetime)};
  const auto written =
      options.install ? install_client(options, issued) : write_issued({issued}, options.force);
  if (!written) return fail(written.failure());
  print_notices(global, ca.value(), {issued}, options.lifetime);
  print_issued(global, {issued},
               options.install
                   ? "# lockctl shows it to the servers from now on. What it may do there:\nlockctl access\n"
                   : copy_steps(options, issued));
  return cli::kYes;
}

struct ClientFlags {
  std::string name;
  CertFolder folder;
  LifetimeFlag days;
  bool install = false, force = false;

  void declare(Flags& flags) {
    flags.operand("NAME", name, "Whom the servers take the client for");
    flags.toggle("--install", install, "For this user on this machine");
    days.declare(flags, "How long it is valid (365)");
    folder.declare(flags);
    flags.toggle("--force", force, "Overwrite what is there, with a new key");
  }
  Action read(const Global& global) const {
    if (const auto checked = pki::check_client_name(name); !checked) throw UsageError(checked.error());
    return action_for(global, ClientOptions{folder, name, days.read(kIssuedDays), install, force});
  }
};

}  // namespace

Verb cert_client_verb() {
  return {.name = "client",
          .about = "A key and a certificate for a client",
          .help = kCertClientHelp,
          .declare = declare<ClientFlags>};
}

}  // namespace lockctl
