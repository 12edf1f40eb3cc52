// lockctl health: shows each server's health and whether every group has a leader.
#include <algorithm>
#include <set>

#include "cli/common/exit_code.hpp"
#include "cli/common/join.hpp"
#include "cli/common/table.hpp"
#include "cli/lockctl/cluster/endpoints.hpp"
#include "cli/lockctl/cluster/server_health.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/verbs/verbs.hpp"
#include "core/base/hex.hpp"
#include "core/client/cluster_id_check.hpp"

namespace lockctl {
namespace {

constexpr const char* kHealthHelp = R"(
Contact every server and show its role, term and version. A warning on standard error names each
certificate that expires within 14 days. With -v, the cluster id is printed there too.

Exit code 0 does not mean that a lock can be granted now: during the grace period after a recovery
or restore, none is. `lockctl status NAME` shows that period.

Examples:
  # Check that the cluster has a leader and a majority
  lockctl health

Exit codes:
  0    Every Raft group has a leader that a majority follows
  1    A group has no such leader, or no server replied
  123  The servers belong to different clusters, which a CLUSTER column shows

JSON output:
  One line for each server: endpoint, reachable, and either problem or these fields: node, cluster
  (the id in decimal), cluster_hex (the id as in logs), version, role, term, leader (0: unknown),
  commit, last_index, members, level (the cluster's feature level), certificates (name,
  is_authority and left_ms of each one that the server uses), redis_address (empty without --redis))";

// A follower learns within this time whether its leader still leads.
constexpr std::chrono::seconds kIndirectLeaderTimeout{1};
// A server that forwards a request for a group to a dead server gives up well within this time.
constexpr std::chrono::seconds kGroupsWithin{8};
constexpr lock::Millis kWarnBelow = std::chrono::days(14);

std::string days_of(lock::Millis left) {
  const auto days = std::chrono::floor<std::chrono::days>(left).count();
  return std::to_string(days) + (days == 1 ? " day" : " days");
}

// Returns `-` for a server without TLS.
std::string certificate_of(const lock::Health& health) {
  const auto own = std::ranges::find(health.certificates, false, &lock::CertificateExpiry::is_authority);
  return own == health.certificates.end() ? "-" : days_of(own->left);
}

void warn_of_certificates(const Global& global, const ServerHealth& server) {
  if (!server.health) return;
  for (const auto& certificate : server.health->certificates) {
    if (certificate.left >= kWarnBelow) continue;
    const auto what = certificate.is_authority ? "the CA certificate " : "the certificate ";
    const auto when =
        certificate.left == lock::Millis(0) ? "has expired" : "expires in " + days_of(certificate.left);
    print_notice(global.quiet, server.endpoint + ": " + what + "'" + certificate.name + "' " + when);
  }
}

// A server that is still joining knows no members, so its reply proves nothing.
void warn_of_non_members(const Global& global, const std::vector<ServerHealth>& servers) {
  std::set<std::string> members;
  for (const auto& server : servers) {
    if (server.health) members.insert(server.health->members.begin(), server.health->members.end());
  }
  if (members.empty()) return;
  for (const auto& server : servers) {
    if (server.health || members.contains(server.endpoint)) continue;
    print_notice(global.quiet,
                 server.endpoint + " did not reply and is not the address of a member; check the endpoints");
  }
}

std::vector<std::string> row_of(const ServerHealth& server) {
  if (!server.health) return {"-", server.endpoint, server.problem, "-", "-", "-", "-", "-"};
  const auto& h = *server.health;
  return {std::to_string(h.node),
          server.endpoint,
          h.role,
          std::to_string(h.term),
          h.leader == 0 ? "-" : std::to_string(h.leader),
          std::to_string(h.commit),
          h.version,
          certificate_of(h)};
}

std::optional<std::string> find_mismatch(const std::vector<ServerHealth>& servers) {
  std::vector<client::EndpointCluster> affiliations;
  for (const auto& server : servers)
    affiliations.push_back({server.endpoint, base::ClusterId(server.health ? server.health->cluster : 0)});
  return client::describe_mismatch(affiliations);
}

// Adds a column with the cluster id and groups the rows by it.
void add_clusters(const std::vector<ServerHealth>& servers, std::vector<std::string>& heads,
                  std::vector<std::vector<std::string>>& rows) {
  heads.insert(heads.begin(), "CLUSTER");
  for (std::size_t i = 0; i < rows.size(); ++i)
    rows[i].insert(rows[i].begin(), servers[i].health ? base::hex(servers[i].health->cluster) : "-");
  std::ranges::stable_sort(rows, {}, [](const auto& row) { return row.front(); });
}

void print_table(const std::vector<ServerHealth>& servers, bool are_mixed) {
  std::vector<std::vector<std::string>> rows;
  for (const auto& server : servers) rows.push_back(row_of(server));
  std::vector<std::string> heads = {"NODE", "ADDRESS", "ROLE", "TERM", "LEADER", "COMMIT", "VERSION"};
  const bool is_any_certified = std::ranges::any_of(rows, [](const auto& row) { return row.back() != "-"; });
  if (is_any_certified) heads.emplace_back("CERTIFICATE");
  for (auto& row : rows) row.resize(heads.size());
  if (are_mixed) add_clusters(servers, heads, rows);
  print(cli::table(heads, rows));
}

// Requires that a server has replied.
void print_cluster_id(const Global& global, const std::vector<ServerHealth>& servers) {
  const auto replied = std::ranges::find_if(servers, [](const auto& one) { return one.health.has_value(); });
  const auto id = replied->health->cluster;
  print_notice(global.quiet, "cluster " + base::hex(id) + " (decimal " + std::to_string(id) + ")");
}

// Requires that the first group has a leader.
int check_groups(const Global& global, const std::vector<ServerHealth>& servers) {
  const auto has_others = [](const auto& server) { return server.health && server.health->other_groups > 0; };
  if (std::ranges::none_of(servers, has_others)) return cli::kYes;
  const auto reply =
      query_any(servers, lock::GetGroups{}, std::min<base::Duration>(global.timeout, kGroupsWithin));
  const auto* all = reply ? base::get_if<lock::Groups>(&*reply) : nullptr;
  if (all == nullptr) {
    const auto* refused = reply ? base::get_if<lock::Refused>(&*reply) : nullptr;
    print_notice(global.quiet, "cannot check the leaders of the other groups: " +
                                   (refused ? refused->text() : "no reply in time"));
    return refused ? cli::kYes : cli::kNo;
  }
  int code = cli::kYes;
  for (const auto& group : all->groups) {
    if (!group.leader.empty()) continue;
    std::vector<std::string> names;
    for (const auto& range : group.names) names.push_back(lock::text_of(range));
    print_notice(global.quiet,
                 "group " + std::to_string(group.id.value) + " (servers " + lock::list_of(group.servers) +
                     ") has no leader; affected names: " + (names.empty() ? "none" : cli::join(names, ", ")));
    code = cli::kNo;
  }
  return code;
}

int print_health(const Global& global) {
  const auto endpoints = find_endpoints(global);
  if (!endpoints) return fail(endpoints.failure(), cli::kUsage);
  const auto within = std::min<base::Duration>(global.timeout, std::chrono::seconds(2));
  const auto servers = health_of_cluster(endpoints.value(), within);
  const bool reached =
      std::ranges::any_of(servers, [](const auto& server) { return server.health.has_value(); });
  const auto mismatch = find_mismatch(servers);
  if (global.output == Output::json) {
    for (const auto& server : servers) print(json_of(server));
  } else if (reached) {
    print_table(servers, mismatch.has_value());
  }
  for (const auto& server : servers) warn_of_certificates(global, server);
  if (!reached) return fail(why_not_reached(endpoints.value(), within), cli::kNo);
  if (mismatch) return fail(*mismatch, cli::kMixture);
  warn_of_non_members(global, servers);
  if (global.verbose) print_cluster_id(global, servers);
  if (leader_of(servers)) return check_groups(global, servers);
  if (const auto leader =
          indirect_leader(servers, std::min<base::Duration>(within, kIndirectLeaderTimeout))) {
    print_notice(global.quiet,
                 "server " + std::to_string(leader) +
                     " is the leader but is unreachable from here; other servers forward requests");
    return check_groups(global, servers);
  }
  print_notice(global.quiet,
               "no leader has a majority, so locks cannot be granted; start the servers that are down");
  return cli::kNo;
}

struct HealthFlags {
  void declare(Flags&) {}
  Action read(const Global& global) const {
    return [global] { return print_health(global); };
  }
};

}  // namespace

Verb health_verb() {
  return {.name = "health",
          .about = "Show each server's health",
          .help = kHealthHelp,
          .declare = declare<HealthFlags>};
}

}  // namespace lockctl
