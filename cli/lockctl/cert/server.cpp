// lockctl cert server: issues a key and a certificate for each machine that runs lockd.
#include <algorithm>

#include "cli/common/exit_code.hpp"
#include "cli/common/join.hpp"
#include "cli/common/shell_word.hpp"
#include "cli/lockctl/args/lifetime_flags.hpp"
#include "cli/lockctl/args/values.hpp"
#include "cli/lockctl/cert/cert.hpp"
#include "cli/lockctl/cert/directory.hpp"
#include "cli/lockctl/cert/issued.hpp"
#include "cli/lockctl/cert/server_host.hpp"
#include "cli/lockctl/output/diagnostics.hpp"

namespace lockctl {
namespace {

constexpr const char* kCertServerHelp = R"(
Each HOST becomes a subject alternative name (SAN). Use the names or addresses that appear in
--members, --join and --endpoints; a port may follow. A certificate is valid only for its SANs, so
add localhost or 127.0.0.1 if local clients connect that way. A wildcard such as *.lockd.example
matches one DNS label. The files are named after the host: 10.0.0.1.crt and 10.0.0.1.key.

Examples:
  # Issue a certificate and key for each of three servers
  lockctl cert server 10.0.0.1 10.0.0.2 10.0.0.3

  # Issue one certificate with two SANs
  lockctl cert server --one lock1.example 10.0.0.1)";

constexpr std::uint16_t kExamplePort = 7101;

struct ServerOptions {
  CertDirectory directory;
  std::vector<net::Endpoint> servers;
  pki::days lifetime;
  bool is_one, force;
};

// For a wildcard the user has to fill in the host.
net::Endpoint listen_address(const net::Endpoint& server) {
  return {server.host.starts_with('*') ? "HOST" : server.host, server.port == 0 ? kExamplePort : server.port};
}

std::string next_steps(const ServerOptions& options, const std::vector<IssuedFiles>& issued) {
  const bool is_cluster = issued.size() > 1;
  std::vector<std::string> members;
  for (const auto& server : options.servers) members.push_back(net::to_string(listen_address(server)));
  const auto cluster =
      is_cluster ? " --members " + cli::shell_word(cli::join(members, ",")) : " --join HOST:PORT";
  std::string copy = "# Copy the files to each server:\n";
  std::string start =
      "# On a server that already runs, set cert, key and ca in its configuration file, and\n"
      "# restart it. ";
  start +=
      is_cluster
          ? "Otherwise start lockd on each server.\n# To extend a cluster, add its servers to --members:\n"
          : "Otherwise start lockd; HOST:PORT is any\n# server of the cluster:\n";
  for (std::size_t i = 0; i < issued.size(); ++i) {
    const auto stem = file_stem(options.servers[i].host);
    copy += copy_line({options.directory.ca_certificate(), issued[i].certificate_path, issued[i].key_path},
                      listen_address(options.servers[i]).host);
    start += "lockd --cert " + stem + ".crt --key " + stem +
             ".key --ca ca.crt --data /var/lib/lockd --listen " + cli::shell_word(members[i]) + cluster +
             "\n";
  }
  return copy + start;
}

// Issues one certificate per server, or with --one a single certificate for all hosts.
std::vector<IssuedFiles> issue_servers(const pki::CertificateAuthority& ca, const ServerOptions& options) {
  std::vector<IssuedFiles> issued;
  std::vector<std::string> hosts;
  for (const auto& server : options.servers) {
    hosts.push_back(server.host);
    if (options.is_one && hosts.size() < options.servers.size()) continue;
    const auto stem = options.directory.file(file_stem(hosts.front()));
    issued.push_back({stem + ".crt", stem + ".key", ca.issue_server(hosts, options.lifetime)});
    hosts.clear();
  }
  return issued;
}

int execute(const Global& global, const ServerOptions& options) {
  const auto ca = options.directory.valid_ca();
  if (!ca) return fail(ca.failure());
  const auto issued = issue_servers(ca.value(), options);
  const auto written = write_issued(global, options.directory, ca.value(), issued, options.force);
  if (!written) return fail(written.failure());
  print_notices(global, ca.value(), issued, options.lifetime);
  print_issued(global, issued, options.directory.copy_advice(next_steps(options, issued)));
  return cli::kYes;
}

std::vector<net::Endpoint> read_servers(const std::vector<std::string>& arguments) {
  std::vector<net::Endpoint> servers;
  for (const auto& server : read_server_hosts(arguments)) {
    if (std::ranges::count(servers, server.host, &net::Endpoint::host) == 0) servers.push_back(server);
  }
  return servers;
}

struct ServerCertificateFlags {
  std::vector<std::string> hosts;
  CertDirectory directory;
  LifetimeFlags lifetime;
  bool is_one = false, force = false;

  void declare(Flags& flags) {
    flags.operand("HOST", hosts, "DNS name or IP address that clients and other servers connect to");
    flags.toggle("--one", is_one, "Issue one certificate with all hosts as SANs");
    lifetime.declare(flags, "Validity period in days (default: 365)");
    directory.declare(flags);
    flags.toggle("--force,--replace", force,
                 "Overwrite existing files with a new key, and revoke the old one");
  }
  Action read(const Global& global) const {
    return action_for(global, ServerOptions{directory, read_servers(hosts), lifetime.read_days(kIssuedDays),
                                            is_one, force});
  }
};

}  // namespace

Verb cert_server_verb() {
  return {.name = "server",
          .about = "Issue a certificate and key for each server",
          .help = kCertServerHelp,
          .declare = declare<ServerCertificateFlags>};
}

}  // namespace lockctl
