// lockctl cert server: issues a key and a certificate for each machine that runs lockd.
#include <algorithm>

#include "cli/common/exit_code.hpp"
#include "cli/common/join.hpp"
#include "cli/common/shell_word.hpp"
#include "cli/lockctl/args/values.hpp"
#include "cli/lockctl/cert/cert.hpp"
#include "cli/lockctl/cert/folder.hpp"
#include "cli/lockctl/cert/issued.hpp"
#include "cli/lockctl/cert/server_host.hpp"
#include "cli/lockctl/output/diagnostics.hpp"

namespace lockctl {
namespace {

constexpr const char* kCertServerHelp = R"(
  lockctl cert server 10.0.0.1 10.0.0.2 10.0.0.3        three machines, each with a key of its own
  lockctl cert server --one lock1.example 10.0.0.1      one machine that is known by both

HOST is what others call the machine: what stands in --bootstrap, --join and --endpoints, where a port
may follow. A certificate is for these alone, so name localhost or 127.0.0.1 too if clients on the
machine itself use that. *.lockd.example is for every name with one word in the star's place.

The files are called after the host: 10.0.0.1.crt and 10.0.0.1.key.)";

constexpr std::uint16_t kUsualPort = 7101;

struct ServerOptions {
  CertFolder folder;
  std::vector<net::Endpoint> servers;
  pki::days lifetime;
  bool is_one, force;
};

// For a wildcard the user has to fill in the host.
net::Endpoint place_of(const net::Endpoint& server) {
  return {server.host.starts_with('*') ? "HOST" : server.host, server.port == 0 ? kUsualPort : server.port};
}

std::string next_steps(const ServerOptions& options, const std::vector<IssuedFiles>& issued) {
  const bool is_cluster = issued.size() > 1;
  std::vector<std::string> members;
  for (const auto& server : options.servers) members.push_back(net::to_string(place_of(server)));
  const auto cluster =
      is_cluster ? " --bootstrap " + cli::shell_word(cli::join(members, ",")) : " --join HOST:PORT";
  std::string copy = "# To each machine its own:\n";
  std::string start = is_cluster ? "# Then, on each:\n" : "# Then, with any server of the cluster:\n";
  for (std::size_t i = 0; i < issued.size(); ++i) {
    const auto stem = file_stem(options.servers[i].host);
    copy += copy_line({options.folder.ca_certificate(), issued[i].certificate_path, issued[i].key_path},
                      place_of(options.servers[i]).host);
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
    const auto stem = options.folder.file(file_stem(hosts.front()));
    issued.push_back({stem + ".crt", stem + ".key", ca.issue_server(hosts, options.lifetime)});
    hosts.clear();
  }
  return issued;
}

int execute(const Global& global, const ServerOptions& options) {
  const auto ca = options.folder.valid_ca();
  if (!ca) return fail(ca.failure());
  const auto issued = issue_servers(ca.value(), options);
  if (const auto written = write_issued(issued, options.force); !written) return fail(written.failure());
  print_notices(global, ca.value(), issued, options.lifetime);
  print_issued(global, issued, next_steps(options, issued));
  return cli::kYes;
}

// Removes duplicates. An argument may be a comma-separated list as for --bootstrap, with a trailing comma.
std::vector<net::Endpoint> read_servers(const std::vector<std::string>& arguments) {
  std::vector<net::Endpoint> servers;
  for (const auto& argument : arguments) {
    for (std::size_t from = 0; from < std::max<std::size_t>(argument.size(), 1);) {
      const auto comma = std::min(argument.find(',', from), argument.size());
      const auto host = parse_server_host(std::string_view(argument).substr(from, comma - from));
      if (!host) throw UsageError(host.error());
      if (std::ranges::find(servers, host->host, &net::Endpoint::host) == servers.end())
        servers.push_back(host.value());
      from = comma + 1;
    }
  }
  return servers;
}

struct ServerCertificateFlags {
  std::vector<std::string> hosts;
  CertFolder folder;
  LifetimeFlag days;
  bool is_one = false, force = false;

  void declare(Flags& flags) {
    flags.operand("HOST", hosts, "What others call the machine: a name or an address");
    flags.toggle("--one", is_one, "All of them are one machine: one certificate");
    days.declare(flags, "How long it is valid (365)");
    folder.declare(flags);
    flags.toggle("--force", force, "Overwrite what is there, with a new key");
  }
  Action read(const Global& global) const {
    return action_for(global,
                      ServerOptions{folder, read_servers(hosts), days.read(kIssuedDays), is_one, force});
  }
};

}  // namespace

Verb cert_server_verb() {
  return {.name = "server",
          .about = "A key and a certificate for each server",
          .help = kCertServerHelp,
          .declare = declare<ServerCertificateFlags>};
}

}  // namespace lockctl
