// lockctl dev endpoints: prints the addresses of the local cluster, for all clients or for a named one.
#include <algorithm>
#include <array>

#include "cli/common/exit_code.hpp"
#include "cli/common/shell_word.hpp"
#include "cli/lockctl/args/values.hpp"
#include "cli/lockctl/dev/addresses.hpp"
#include "cli/lockctl/dev/dev.hpp"
#include "cli/lockctl/dev/leader.hpp"
#include "cli/lockctl/dev/relay/relay_process.hpp"
#include "cli/lockctl/output/diagnostics.hpp"

namespace lockctl {
namespace {

constexpr const char* kDevEndpointsHelp = R"help(
With a NAME, which needs a cluster from `lockctl dev up --faults`, the client gets addresses of its
own. `lockctl dev partition NAME` and `lockctl dev delay` then affect only the programs that use
them. A name keeps its addresses until the cluster is deleted.

--env sets the variables that `lockctl dev run` gives its command, except for LOCKD_DEV_DIR.

Examples:
  # Run a command as the client `worker`
  LOCKD_ENDPOINTS=$(lockctl dev endpoints worker) lockctl run deploy -- ./deploy.sh

  # Set all addresses, and the certificates of --tls, in this shell
  eval "$(lockctl dev endpoints --env)"

JSON output:
  One object: endpoints, folder, and, if those ports are enabled, http, http_urls and redis.)help";

constexpr std::size_t kNamedClientsMax = 32;
constexpr std::size_t kClientNameBytesMax = 64;

struct DevEndpoints {
  std::string folder;
  DevParty client;
  std::string DevAddresses::*protocol;  // nullptr for --env
};

void check_dev_client_name(const std::string& name) {
  const auto is_letter = [](char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); };
  const auto is_allowed = [&](char c) {
    return is_letter(c) || (c >= '0' && c <= '9') || c == '-' || c == '_' || c == '.';
  };
  if (is_role(name) || is_server_party(name) || name == kAllServers || name == kAllClients || name == "all") {
    throw UsageError("NAME: '" + name + "' cannot name a client; choose one such as `worker`, or see " +
                     "`lockctl dev status` for the addresses of a server");
  }
  if (!is_letter(name.front()) || name.size() > kClientNameBytesMax ||
      !std::ranges::all_of(name, is_allowed)) {
    throw UsageError("NAME: '" + name + "' must begin with a letter, and have at most " +
                     std::to_string(kClientNameBytesMax) + " letters, digits, dots, hyphens and underscores");
  }
}

base::Status check_is_served(const DevCluster& cluster, const DevEndpoints& wanted) {
  const auto& settings = cluster.settings;
  const char* missing = wanted.protocol == &DevAddresses::http && !settings.has_http     ? "--http"
                        : wanted.protocol == &DevAddresses::redis && !settings.has_redis ? "--redis"
                                                                                         : nullptr;
  if (missing != nullptr) {
    return base::Error{"the cluster in " + cluster.folder + " was started without " + missing +
                       "; replace it with `lockctl dev down` and `lockctl dev up " + missing + "`"};
  }
  if (wanted.client == kUnnamedClient) return base::Done{};
  if (!settings.has_relay) return check_has_relay(cluster);
  // See add_named_client().
  if (settings.has_tls && (wanted.protocol == nullptr || wanted.protocol == &DevAddresses::endpoint)) {
    return base::Error{
        "with --tls, a named client has only the addresses of --http and --redis; use `lockctl dev partition "
        "clients`, or a cluster without --tls"};
  }
  return base::Done{};
}

base::Result<DevCluster> name_client(const DevEndpoints& wanted) {
  auto found = lock_dev_cluster(wanted.folder);
  if (!found) return found.failure();
  auto& cluster = found->cluster;
  if (const auto relay = check_has_relay(cluster); !relay) return relay.failure();
  const auto names = cluster.named_clients();
  if (names.size() >= kNamedClientsMax && std::ranges::count(names, wanted.client) == 0) {
    return base::Error{"the cluster already has " + std::to_string(kNamedClientsMax) +
                       " named clients; use one of the names in `lockctl dev status`"};
  }
  if (const auto added = add_named_client(cluster, wanted.client); !added) return added.failure();
  if (const auto published = publish_dev_cluster(cluster); !published) return published.failure();
  return std::move(cluster);
}

void print_exports(const std::vector<std::string>& variables) {
  for (const auto& variable : variables) {
    const auto value = variable.find('=') + 1;
    print(value == 0
              ? "unset " + variable + "\n"
              : "export " + variable.substr(0, value) + cli::shell_word(variable.substr(value)) + "\n");
  }
}

int execute(const Global& global, const DevEndpoints& wanted) {
  auto cluster = open_dev_cluster(global, wanted.folder);
  if (!cluster) return fail(cluster.failure(), cli::kNo);
  if (const auto served = check_is_served(cluster.value(), wanted); !served)
    return fail(served.failure(), cli::kUsage);
  if (wanted.client != kUnnamedClient) cluster = name_client(wanted);
  if (!cluster) return fail(cluster.failure(), cli::kNo);
  const ClientAddresses addresses(cluster.value(), wanted.client);
  if (wanted.protocol == nullptr) {
    print_exports(addresses.variables());
  } else {
    addresses.print_for(global, wanted.protocol);
  }
  return cli::kYes;
}

struct DevEndpointsFlags : DirFlags {
  std::vector<std::string> names;
  bool http = false, redis = false, env = false;

  void declare(Flags& flags) {
    flags.optional_operand("NAME", names, "Name of a client that can be cut off alone");
    flags.toggle("--http", http, "Print the HTTP URL of the first running server instead");
    flags.toggle("--redis", redis, "Print the Redis addresses instead");
    flags.toggle("--env", env, "Print shell commands that set all addresses as variables");
    DirFlags::declare(flags);
  }
  Action read(const Global& global) const {
    if (std::ranges::count(std::array{http, redis, env}, true) > 1)
      throw UsageError("--http, --redis and --env exclude each other; --env prints all addresses");
    if (names.size() > 1 || (names.size() == 1 && names.front().empty()))
      throw UsageError("NAME: give one name that is not empty, or none");
    if (!names.empty()) check_dev_client_name(names.front());
    const auto protocol = env     ? nullptr
                          : http  ? &DevAddresses::http
                          : redis ? &DevAddresses::redis
                                  : &DevAddresses::endpoint;
    return action_for(global, DevEndpoints{folder, names.empty() ? kUnnamedClient : names.front(), protocol});
  }
};

}  // namespace

Verb dev_endpoints_verb() {
  return {.name = "endpoints",
          .about = "Print the cluster's addresses, or those of a named client",
          .help = kDevEndpointsHelp,
          .declare = declare<DevEndpointsFlags>};
}

}  // namespace lockctl
