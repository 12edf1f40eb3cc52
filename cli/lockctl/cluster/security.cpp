#include "cli/lockctl/cluster/security.hpp"

#include <cerrno>
#include <cstring>
#include <filesystem>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include "cli/common/environment.hpp"
#include "cli/common/write_all.hpp"
#include "cli/lockctl/args/config_files.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "net/tls/credentials.hpp"

namespace lockctl {
namespace {

namespace fs = std::filesystem;

struct Opened {
  net::Security security;
  std::vector<std::string> environment;
  std::vector<std::string> endpoints = {};  // for which the credentials were read
};

Opened& opened() {
  // The value is never destroyed, because freeing it would only slow down the exit.
  static auto& value = *new Opened;
  return value;
}

// Paths are made absolute, because the command may run in another directory.
void announce(std::vector<std::string>& environment, const std::string& variable, const std::string& value) {
  if (value.empty()) return;
  std::error_code error;
  environment.push_back(variable + "=" +
                        (net::is_pem_text(value) ? value : fs::absolute(value, error).string()));
}

// A command may log its environment or change its user, so the text of a key in a file is never exported. A
// nested lockctl reads the same file. If it cannot, as from a pipe, it gets a copy that only this user can
// open.
base::Status announce_identity(std::vector<std::string>& environment, const Global& global) {
  auto key = global.security.key;
  if (global.origin_of("key").kind == Origin::Kind::file && net::is_pem_text(key)) {
    if (global.nested_config != kNoConfig) return base::Done{};
    const int copy = ::memfd_create("key", MFD_CLOEXEC);
    if (copy < 0 || ::fchmod(copy, 0600) != 0 || !cli::write_all(copy, key))
      return base::Error{std::string("cannot keep the private key: ") + std::strerror(errno),
                         base::ErrorCode::system};
    key = "/proc/" + std::to_string(::getpid()) + "/fd/" + std::to_string(copy);
  }
  announce(environment, "LOCKD_CERT", global.security.certificate);
  announce(environment, "LOCKD_KEY", key);
  return base::Done{};
}

std::vector<std::string> config_environment(const Global& global) {
  if (global.nested_config.empty()) return {};
  return {"LOCKCTL_CONFIG=" + global.nested_config};
}

// A command in another directory cannot detect that the cluster is local, so it gets LOCKD_CA=none.
void disable_tls(const Global& global) {
  opened() = {{}, config_environment(global)};
  const auto home = net::home_folder();
  std::error_code error;
  const bool has_authorities = home && fs::exists(home.value() + "/ca.crt", error);
  if (!global.security.authorities.empty() || has_authorities)
    opened().environment.emplace_back("LOCKD_CA=none");
}

}  // namespace

const net::Security& security() {
  return opened().security;
}

std::vector<std::string> security_environment() {
  return opened().environment;
}

base::Status open_local_security(const Global& global, const DevCluster& cluster) {
  if (!cluster.settings.has_tls) {
    disable_tls(global);
    return base::Done{};
  }
  const auto given = [&](const char* key, const std::string& value) {
    return global.origin_of(key).kind == Origin::Kind::file ? "" : value;
  };
  auto local = global;
  auto& files = local.security;
  files = {given("cert", files.certificate), given("key", files.key), cluster.tls_file("ca.crt"),
           given("access-key-file", files.access_key)};
  if ((files.certificate + files.key + files.access_key + cli::environment("LOCKD_ACCESS_KEY")).empty()) {
    files.certificate = cluster.tls_file("client.crt");
    files.key = cluster.tls_file("client.key");
  }
  return open_security(local, cluster.endpoints());
}

base::Status open_security(const Global& global, const std::vector<std::string>& endpoints) {
  // A key in a pipe can be read only once.
  if (!endpoints.empty() && opened().endpoints == endpoints) return base::Done{};
  const auto& given = global.security;
  auto made = net::open_client_security(given, endpoints);
  if (!made) return made.failure();
  for (const auto& warning : made->warnings) print_notice(global.quiet, warning);
  auto environment = config_environment(global);
  announce(environment, "LOCKD_ACCESS_KEY_FILE", given.access_key);
  if (given.authorities == net::kNoAuthorities) {
    environment.emplace_back("LOCKD_CA=none");
  } else if (made->security.credentials) {
    if (auto passed = announce_identity(environment, global); !passed) return passed;
    announce(environment, "LOCKD_CA", given.authorities);
  }
  opened() = {std::move(made->security), std::move(environment), endpoints};
  return base::Done{};
}

}  // namespace lockctl
