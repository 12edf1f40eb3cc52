#include "cli/lockctl/setup/cluster_list.hpp"

#include <algorithm>
#include <sstream>

#include "cli/common/bundle.hpp"
#include "cli/common/config_text.hpp"
#include "cli/common/join.hpp"
#include "cli/common/read_input.hpp"
#include "cli/common/toml_edit.hpp"
#include "cli/lockctl/cert/server_host.hpp"
#include "net/pki/names.hpp"

namespace lockctl {
namespace {

constexpr std::size_t kListBytesMax = 16u << 20;

// Returns no settings for invalid text. A line of clients, as 0.6.0 wrote it, can exceed the reader's limits.
std::vector<cli::Setting> parse_list(std::string text) {
  if (const auto at = text.find("\nclients = "); at != std::string::npos)
    text.erase(at, text.find("]\n", at) + 1 - at);
  std::istringstream input(text);
  const auto limited = cli::read_config_text(input);
  if (!base::holds_alternative<std::string>(limited)) return {};
  const auto parsed = cli::parse_toml(base::get<std::string>(limited));
  const auto* settings = base::get_if<std::vector<cli::Setting>>(&parsed);
  return settings ? *settings : std::vector<cli::Setting>();
}

bool is_valid(const ClusterList& list) {
  const auto all_pass = [](const std::vector<std::string>& texts, const auto& parse) {
    return std::ranges::all_of(texts, [&](const std::string& text) { return parse(text).ok(); });
  };
  return !list.name.empty() && !list.servers.empty() && pki::check_client_name(list.user) &&
         all_pass(list.servers, [](const auto& text) { return net::parse_endpoint(text); }) &&
         all_pass(list.servers, parse_server_host) && all_pass(list.sans, parse_san) &&
         all_pass(list.settings, cli::parse_server_setting);
}

}  // namespace

std::vector<std::string> ClusterList::hosts() const {
  std::vector<std::string> all(servers.size());
  std::ranges::transform(servers, all.begin(),
                         [](const auto& server) { return net::parse_endpoint(server)->host; });
  return all;
}

std::vector<std::string> ClusterList::names_of(const std::string& host) const {
  std::vector names{host};
  for (const auto& text : sans) {
    const auto san = parse_san(text).value();
    const auto further = san.starts_with(host + "=") ? san.substr(host.size() + 1) : san;
    if (further.find('=') == std::string::npos && std::ranges::count(names, further) == 0)
      names.push_back(further);
  }
  return names;
}

base::Result<std::string> parse_san(const std::string& text) {
  const auto equals = text.find('=');
  const auto first = parse_server_host(text.substr(0, equals));
  if (!first) return first.failure();
  if (equals == std::string::npos) return first->host;
  const auto second = parse_server_host(text.substr(equals + 1));
  if (!second) return second.failure();
  return first->host + "=" + second->host;
}

base::Result<ClusterList> read_cluster_list(const CertDirectory& directory) {
  const auto path = directory.cluster_list();
  ClusterList list;
  if (!file_exists(path)) return list;
  const auto text = cli::read_input(path, kListBytesMax);
  if (!text) return text.failure();
  for (const auto& [name, values, line] : parse_list(text.value())) {
    if (name == "name") list.name = cli::join(values);
    if (name == "servers") list.servers = values;
    if (name == "user") list.user = cli::join(values);
    if (name == "sans") list.sans = values;
    if (name == "settings") list.settings = values;
  }
  if (is_valid(list)) return list;
  return base::Error{path + " was not written by `lockctl cluster init`; use another directory with --dir"};
}

std::string text_of(const ClusterList& list) {
  return "# Written by `lockctl cluster init`.\nname = " + cli::toml_string(list.name) +
         "\nservers = " + cli::toml_array(list.servers) + "\nuser = " + cli::toml_string(list.user) +
         "\nsans = " + cli::toml_array(list.sans) + "\nsettings = " + cli::toml_array(list.settings) + "\n";
}

}  // namespace lockctl
