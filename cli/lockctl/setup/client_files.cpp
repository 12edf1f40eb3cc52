#include "cli/lockctl/setup/client_files.hpp"

#include <algorithm>

#include "cli/common/config_text.hpp"
#include "cli/common/join.hpp"
#include "cli/common/toml_edit.hpp"
#include "cli/lockctl/args/config_files.hpp"
#include "cli/lockctl/cert/directory.hpp"
#include "net/dns/endpoint.hpp"
#include "net/pki/certificate.hpp"

namespace lockctl {
namespace {

// These settings would take precedence over the installed files.
constexpr const char* kCredentialSettings[] = {"ca", "cert", "key", "access-key-file"};

std::vector<cli::Setting> settings_in(const std::string& path) {
  const auto file = cli::read_toml_file(path);
  return file ? file->settings : std::vector<cli::Setting>();
}

// Returns the endpoints that lockctl uses so far, without the package's single server, which is meant to
// grow.
std::vector<std::string> endpoints_in_use(const std::string& own_file) {
  for (const auto& path : {own_file, std::string(kSystemConfig)}) {
    const auto settings = settings_in(path);
    const auto found = std::ranges::find(settings, "endpoints", &cli::Setting::name);
    if (found == settings.end()) continue;
    const auto text = cli::join(found->values, ",");
    const auto normal = net::normalize_client_endpoints(text);
    auto endpoints = normal ? normal.value() : std::vector{text};
    for (const char* packaged : {"127.0.0.1:7101", "unix:/run/lockd/lockd.sock"}) {
      if (path != own_file) std::erase(endpoints, packaged);
    }
    return endpoints;
  }
  return {};
}

}  // namespace

std::string describe_other_setup(const std::string& directory, const cli::Bundle& bundle) {
  const auto path = directory + "/lockctl.toml";
  for (const auto& setting : settings_in(path)) {
    if (std::ranges::count(kCredentialSettings, setting.name) > 0)
      return path + " has its own `" + setting.name + "`";
  }
  if (const auto trusted = pki::read_pem_file(directory + "/ca.crt")) {
    const pki::PemFile offered{"", bundle.ca};
    if (!pki::share_an_authority(trusted.value(), offered)) return trusted->path + " trusts another CA";
    return pki::lacks_revocations(offered, trusted.value())
               ? trusted->path +
                     " has revocations that the bundle lacks until `lockctl cluster init` has run again"
               : "";
  }
  const auto used = endpoints_in_use(path);
  if (used.empty() || std::ranges::find_first_of(used, bundle.servers) != used.end()) return {};
  return "its endpoints are " + cli::join(used, ", ");
}

bool is_set_up_as(const std::string& directory, const std::string& account, const cli::Bundle& bundle) {
  const auto certificate = pki::read_pem_file(directory + "/client.crt");
  const auto own = certificate ? pki::describe(certificate.value()) : certificate.failure();
  const auto trusted = pki::read_pem_file(directory + "/ca.crt");
  return own && own->front().account == account && trusted &&
         pki::share_an_authority(trusted.value(), {"", bundle.ca});
}

base::Result<std::vector<cli::WantedFile>> client_files(const std::string& directory,
                                                        const cli::Bundle& bundle) {
  const auto path = directory + "/lockctl.toml";
  const auto file = file_exists(path) ? cli::read_toml_file(path) : cli::TomlFile{};
  if (!file) return file.failure();
  std::vector<cli::TomlAssignment> assignments{{"endpoints", cli::toml_array(bundle.servers)}};
  for (const char* name : kCredentialSettings) assignments.push_back({name, ""});
  const auto edited = cli::edit_toml(file->text, assignments);
  if (const auto* error = base::get_if<cli::TomlError>(&edited))
    return base::Error{path + ": cannot be updated: " + error->message};
  return std::vector<cli::WantedFile>{{directory + "/client.key", bundle.key, 0600},
                                      {directory + "/client.crt", bundle.cert},
                                      {directory + "/ca.crt", bundle.ca},
                                      {path, base::get<std::string>(edited), cli::mode_of(path, 0644)}};
}

}  // namespace lockctl
