#include "cli/lockctl/setup/verbs.hpp"

#include <algorithm>

#include "cli/lockctl/args/lifetime_flags.hpp"
#include "cli/lockctl/args/values.hpp"
#include "cli/lockctl/cert/server_host.hpp"
#include "cli/lockctl/setup/update_cluster.hpp"
#include "net/pki/names.hpp"

namespace lockctl {
namespace {

constexpr const char* kClusterHelp = R"(
These commands write files; only `client --admin` and `revoke` contact a server. A bundle is a text
file with the addresses, certificates and private key of one machine. Every command can be repeated.

Examples:
  # Three servers with TLS, and this user as their client
  lockctl cluster init production 10.0.0.1 10.0.0.2 10.0.0.3
  for host in 10.0.0.1 10.0.0.2 10.0.0.3; do ssh $host sudo lockd setup - <$host.bundle; done
  lockctl health --wait 1m

  # A further client
  lockctl cluster client ci
  ssh runner lockctl cluster install - <ci.bundle

JSON output:
  changed (false if every file was current), written (the number of files)

Exit codes:
  0    The files were written, or were current
  1    The servers refused the request of `client --admin` or `revoke`
  2    Usage error
  120  That request may or may not have been applied; repeat the command
  124  No server replied to it; set up the servers first
  125  Failed)";

constexpr const char* kClusterInitHelp = R"(
Create a CA, write HOST.bundle for each server, and set this user up as a client in ~/.config/lockd.
This user administers a new cluster, and all other clients may lock, run jobs and use keys. Keep the
directory: with ca.key, anyone can impersonate any server or client.

Run it again in that directory to change the list of servers, or to renew the certificates that
expire within 30 days. Then install each bundle that it has rewritten. It remembers --san and --set.
A list that leaves a server out needs --force, because that server's key is revoked.

Examples:
  # Create a cluster; a port may follow each host
  lockctl cluster init production 10.0.0.1 10.0.0.2 10.0.0.3

  # Serve HTTP too, also under the name of a load balancer
  lockctl cluster init production 10.0.0.1 --set http=0.0.0.0:7180 --san locks.example

  # A second cluster, which leaves this user's set-up as it is
  lockctl cluster init staging lock1.example lock2.example lock3.example --dir staging --no-install)";

constexpr const char* kClusterClientHelp = R"(
Write NAME.bundle in the directory of `lockctl cluster init`, which keeps it current from then on.
NAME is the client's account. The bundle is also a configuration file for `lockctl --config`.

Examples:
  # Write ci.bundle, and install it on another machine
  lockctl cluster client ci
  ssh runner lockctl cluster install - <ci.bundle

  # Another administrator; the cluster must be running
  lockctl cluster client bob --admin)";

constexpr const char* kClusterInstallHelp = R"(
Write the certificates and the endpoints to ~/.config/lockd. Other settings in lockctl.toml stay.

Examples:
  # Set up this user
  lockctl cluster install ci.bundle

  # In CI, from a secret variable
  printenv LOCKD_BUNDLE | lockctl cluster install -)";

constexpr const char* kClusterRevokeHelp = R"(
Revoke the key of each client or server, and rewrite all bundles. Each machine refuses the key once
it has its new bundle. A server and the founder get a new key at once; another client gets one from
`lockctl cluster client`. A client's access keys are revoked too, so the cluster must be running.

Examples:
  # Lock a client out. Then set up the servers again
  lockctl cluster revoke ci

  # Retire the key of a server whose machine is replaced
  lockctl cluster revoke 10.0.0.2)";

constexpr const char* kClusterRotateHelp = R"(
Replace the CA and every key, as after a theft of the directory. After each step, set up the servers
and then install the clients' bundles; no client is then locked out. If the directory is lost, copy
/etc/lockd/ca.crt from a server into a new one, and run `lockctl cluster init` after the first step.

Steps:
  start   Create a new CA, which is trusted beside the old one
  switch  Give every server and client a new key
  finish  Stop trusting the old CA, and with it all old keys

Examples:
  # Begin a rotation
  lockctl cluster rotate start)";

std::vector<std::string> read_cluster_servers(const std::vector<std::string>& arguments) {
  constexpr std::uint16_t kDefaultPort = 7101;
  std::vector<std::string> addresses, hosts;
  for (auto server : read_server_hosts(arguments)) {
    if (server.host.starts_with('*') || server.host == "0.0.0.0" || server.host == "::")
      throw UsageError("'" + server.host + "' is not the address of one server");
    if (std::ranges::count(hosts, server.host) > 0)
      throw UsageError(server.host +
                       " is listed twice; each server needs its own host, such as 127.0.0.2 on this machine");
    hosts.push_back(server.host);
    if (server.port == 0) server.port = kDefaultPort;
    addresses.push_back(net::to_string(server));
  }
  if (addresses.size() > lock::kVotersMax)
    throw UsageError("a cluster has at most " + std::to_string(lock::kVotersMax) + " servers");
  return addresses;
}

std::vector<std::string> read_sans(std::vector<std::string> sans, const std::vector<std::string>& hosts) {
  for (auto& text : sans) {
    const auto san = parse_san(text);
    if (!san) throw UsageError("--san: " + san.error());
    text = san.value();
    const auto host = text.substr(0, text.find('='));
    if (host != text && std::ranges::count(hosts, host) == 0)
      throw UsageError("--san: " + host + " is not one of the listed hosts");
  }
  return sans;
}

struct InitClusterFlags {
  std::string name, user;
  std::vector<std::string> hosts, sans, settings;
  CertDirectory directory;
  LifetimeFlags lifetime;
  bool skips_install = false, force = false;

  void declare(Flags& flags) {
    flags.operand("NAME", name, "Name of the cluster: letters, digits, - and _");
    flags.operand("HOST", hosts, "DNS name or IP address of each server, optionally with :PORT");
    flags.value("--user", user, "ACCOUNT", "This user's account in the cluster (default: the login name)");
    flags.values("--san", sans, "[HOST=]NAME", "Add a name to the certificate of every server, or of HOST");
    flags.values("--set", settings, "NAME=VALUE", "A setting of lockd for every server; NAME= removes it");
    flags.toggle("--no-install", skips_install,
                 "Only write this user's bundle, and leave ~/.config/lockd as it is");
    flags.toggle("--force", force,
                 "Revoke the servers that are left out, or replace this user's other set-up");
    lifetime.declare(flags, "Validity period of new and renewed certificates (default: 365)");
    directory.declare(flags);
  }
  Action read(const Global& global) const {
    const auto is_plain = [](unsigned char c) { return std::isalnum(c) != 0 || c == '-' || c == '_'; };
    if (name.empty() || name.size() > pki::kCommonNameMax || !std::ranges::all_of(name, is_plain))
      throw UsageError("'" + name + "' is not a cluster name; give one such as production before the hosts");
    if (const auto checked = pki::check_client_name(user); !user.empty() && !checked)
      throw UsageError("--user: " + checked.error());
    for (const auto& setting : settings) {
      if (const auto parsed = cli::parse_server_setting(setting); !parsed)
        throw UsageError("--set: " + parsed.error());
    }
    ClusterList wanted{name, read_cluster_servers(hosts), user, {}, settings};
    wanted.sans = read_sans(sans, wanted.hosts());
    const auto days = lifetime.read_days(kIssuedDays);
    return action_for(global, InitCluster{directory, wanted, days, !skips_install, force});
  }
};

struct AddClientFlags {
  std::string name;
  CertDirectory directory;
  LifetimeFlags lifetime;
  bool is_admin = false;

  void declare(Flags& flags) {
    flags.operand("NAME", name, "Account name: 1 to 64 bytes, without ':'");
    flags.toggle("--admin", is_admin, "Also make it an administrator of the running cluster");
    lifetime.declare(flags, "Validity period in days (default: 365)");
    directory.declare(flags);
  }
  Action read(const Global& global) const {
    if (const auto checked = pki::check_client_name(name); !checked) throw UsageError(checked.error());
    const auto days = lifetime.read_days(kIssuedDays);
    return action_for(global, AddClient{directory, name, days, is_admin});
  }
};

struct RevokeKeysFlags {
  std::vector<std::string> names;
  CertDirectory directory;
  bool is_offline = false;

  void declare(Flags& flags) {
    flags.operand("NAME", names, "Account of a client, or host of a server");
    flags.toggle("--offline", is_offline, "Contact no server, and leave the access keys working");
    directory.declare(flags);
  }
  Action read(const Global& global) const {
    if (std::ranges::count(names, "") > 0) throw UsageError("NAME is empty; name a client or a server");
    return action_for(global, ChangeKeys{directory, Rotation::none, names, is_offline});
  }
};

struct RotateKeysFlags {
  std::string step;
  CertDirectory directory;

  void declare(Flags& flags) {
    flags.operand("STEP", step, "start, switch or finish");
    directory.declare(flags);
  }
  Action read(const Global& global) const {
    const std::map<std::string, Rotation> steps{
        {"start", Rotation::start}, {"switch", Rotation::switch_keys}, {"finish", Rotation::finish}};
    if (!steps.contains(step)) throw UsageError("unknown step '" + step + "'; use start, switch or finish");
    return action_for(global, ChangeKeys{directory, steps.at(step), {}});
  }
};

struct InstallClientFlags {
  std::string path;
  bool force = false;

  void declare(Flags& flags) {
    flags.operand("BUNDLE", path, "File written by `lockctl cluster client`, or - for standard input");
    flags.toggle("--force", force, "Replace the set-up for another cluster");
  }
  Action read(const Global& global) const { return action_for(global, InstallClient{path, force}); }
};

}  // namespace

Verb cluster_verb() {
  return {.name = "cluster",
          .about = "Set up the servers and clients of a cluster with TLS",
          .help = kClusterHelp,
          .below = {{.name = "init",
                     .about = "Create the CA and a bundle for each server, or update them",
                     .help = kClusterInitHelp,
                     .declare = declare<InitClusterFlags>},
                    {.name = "client",
                     .about = "Write the bundle of a further client",
                     .help = kClusterClientHelp,
                     .declare = declare<AddClientFlags>},
                    {.name = "install",
                     .about = "Set this user up from a client's bundle",
                     .help = kClusterInstallHelp,
                     .declare = declare<InstallClientFlags>},
                    {.name = "revoke",
                     .about = "Revoke the key of a client or server",
                     .help = kClusterRevokeHelp,
                     .declare = declare<RevokeKeysFlags>},
                    {.name = "rotate",
                     .about = "Replace the CA and all keys, in three steps",
                     .help = kClusterRotateHelp,
                     .declare = declare<RotateKeysFlags>}}};
}

}  // namespace lockctl
