// lockctl health: shows each server's health and whether every group has a leader.
#include <algorithm>
#include <map>
#include <numeric>
#include <set>
#include <thread>

#include "cli/common/exit_code.hpp"
#include "cli/common/join.hpp"
#include "cli/common/table.hpp"
#include "cli/lockctl/args/values.hpp"
#include "cli/lockctl/cluster/catch_up_check.hpp"
#include "cli/lockctl/cluster/endpoints.hpp"
#include "cli/lockctl/cluster/server_health.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/reader_watch.hpp"
#include "cli/lockctl/verbs/verbs.hpp"
#include "core/base/hex.hpp"
#include "core/client/cluster_id_check.hpp"
#include "net/os/clock.hpp"

namespace lockctl {
namespace {

constexpr const char* kHealthHelp = R"(
Contact every server and show its role, term and version, and whether it is caught up. The leader's
row shows how many more servers the cluster can lose. Standard error names each server's fault, such
as a full disk, each clock that is over 5s off, and each certificate that expires within 14 days. It
also lists the differences between a server's --members and the cluster, and with -v the cluster id.

With --wait, first wait until every member is caught up and no membership change is pending. A new
server that has not asked to join is no member yet, so give --voters after adding servers.

Exit code 0 does not mean that a lock can be granted now: during the grace period after a recovery
or restore, none is. A notice reports that period.

Examples:
  # Check that the cluster has a leader and a majority
  lockctl health

  # In a rolling restart, wait before restarting the next server
  lockctl health --wait 2m

Exit codes:
  0    Every Raft group has a leader that a majority follows, and no fault prevents grants. With
       --wait: every member is caught up
  1    A group has no such leader, two leaders cannot reach each other, a large message between two
       servers is lost, a fault prevents grants, no server replied, or --wait timed out
  123  The servers belong to different clusters, which a CLUSTER column shows, two processes have
       the same id, or two leaders each have a majority

JSON output:
  One line for each server: endpoint, reachable, and either problem or these fields: node, cluster
  (the id in decimal), cluster_hex (the id as in logs), version, role, term, leader (0: unknown),
  commit, last_index, members, level (the cluster's feature level), certificates (name,
  is_authority and left_ms of each one that the server uses), redis_address (empty without --redis),
  caught_up, waiting_for (why not), can_lose (null except on the leader), grace_left_ms,
  cluster_name (empty if it has none), list_differences, service (grants, renews or none), cause
  and reason)";

constexpr std::chrono::seconds kHealthWithin{2};
constexpr std::chrono::milliseconds kHealthPollInterval{100};
// A follower learns within this time whether its leader still leads.
constexpr std::chrono::seconds kIndirectLeaderTimeout{1};
// A server that forwards a request for a group to a dead server gives up well within this time.
constexpr std::chrono::seconds kGroupsWithin{8};
constexpr lock::Millis kWarnBelow = std::chrono::days(14);
// The servers reply at different moments, within two rounds of queries.
constexpr std::chrono::seconds kClockDifferenceMax{5};
static_assert(kClockDifferenceMax > 2 * kHealthWithin);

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

// This machine's clock only decides between the two middle clocks of an even number of servers.
void warn_of_clocks(const Global& global, const std::vector<ServerHealth>& servers) {
  std::map<std::uint64_t, const ServerHealth*> by_node;  // Two endpoints may be the same server.
  std::vector<std::int64_t> times;
  for (const auto& server : servers) {
    if (server.health && server.health->wall_time_us > 0 &&
        by_node.emplace(server.health->node, &server).second)
      times.push_back(server.health->wall_time_us);
  }
  if (times.empty()) return;
  std::ranges::sort(times);
  const auto here = std::chrono::floor<std::chrono::microseconds>(std::chrono::system_clock::now());
  const auto lower = times[(times.size() - 1) / 2], upper = times[times.size() / 2];
  const auto median = here.time_since_epoch().count() < std::midpoint(lower, upper) ? lower : upper;
  for (const auto& [node, server] : by_node) {
    const auto ahead =
        std::chrono::round<lock::Millis>(std::chrono::microseconds(server->health->wall_time_us - median));
    if (std::chrono::abs(ahead) <= kClockDifferenceMax) continue;
    print_notice(global.quiet, server->endpoint + ": its clock is " +
                                   format_rounded(std::chrono::abs(ahead)) +
                                   (ahead.count() > 0 ? " ahead of" : " behind") +
                                   " the other servers; synchronize it, for example with NTP");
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

void warn_of_grace_period(const Global& global, const std::vector<ServerHealth>& servers) {
  lock::Millis left{0};
  for (const auto& server : servers) {
    // A server that lags may not have applied the end of the period.
    if (server.health && server.health->caught_up == true) left = std::max(left, server.health->grace_left);
  }
  if (left == lock::Millis(0)) return;
  print_notice(global.quiet, "no lock is granted for another " + format_rounded(left) +
                                 ", the grace period after a restore or recovery; if all former holders have "
                                 "stopped, end it with `lockctl grace end`");
}

std::vector<std::string> row_of(const ServerHealth& server, bool with_certificate) {
  if (!server.health) return {"-", server.endpoint, server.problem};
  const auto& h = *server.health;
  std::vector<std::string> row{h.empty ? "-" : std::to_string(h.node),
                               server.endpoint,
                               h.role,
                               std::to_string(h.term),
                               h.leader == 0 ? "-" : std::to_string(h.leader),
                               std::to_string(h.commit),
                               h.version};
  if (with_certificate) row.push_back(certificate_of(h));
  row.emplace_back(h.caught_up == true ? "yes" : "no");
  if (h.can_lose) row.push_back(std::to_string(*h.can_lose));
  return row;
}

bool has_cluster(const ServerHealth& server) {
  return server.health && server.health->cluster != 0;
}

// Each leader counts its majority among the members that it knows, and an old copy may know only itself.
std::optional<std::string> find_second_leader(const std::vector<ServerHealth>& servers) {
  const auto* first = leader_of(servers);
  if (first == nullptr) return std::nullopt;
  auto others = servers;
  std::erase_if(others,
                [&](const auto& server) { return server.health && server.health->node == first->node; });
  const auto* second = leader_of(others);
  if (second == nullptr) return std::nullopt;
  return "servers " + std::to_string(first->node) + " and " + std::to_string(second->node) +
         " both lead, with different members, and could grant the same locks; stop the one that runs on an "
         "old copy of its data";
}

std::optional<std::string> find_mismatch(const std::vector<ServerHealth>& servers) {
  std::vector<client::EndpointCluster> affiliations;
  for (const auto& [endpoint, health, problem] : servers) {
    if (health)
      affiliations.push_back({endpoint, base::ClusterId(health->cluster), base::NodeId(health->node),
                              health->process, health->last_index});
  }
  const auto mismatch = client::describe_mismatch(affiliations);
  return mismatch ? mismatch : find_second_leader(servers);
}

// A server that restarts between its replies at two addresses looks like two processes, but only in one poll.
std::vector<ServerHealth> poll_servers(const std::vector<std::string>& endpoints, base::Duration within) {
  auto servers = health_of_cluster(endpoints, within);
  return find_mismatch(servers) ? health_of_cluster(endpoints, within) : servers;
}

void warn_of_list_differences(const Global& global, const std::vector<ServerHealth>& servers) {
  std::set<std::uint64_t> processes;
  for (const auto& [endpoint, health, problem] : servers) {
    if (!health || !processes.insert(health->process).second) continue;
    for (const auto& line : health->list_differences) print_notice(global.quiet, endpoint + ": " + line);
  }
}

// Adds a column with the cluster id and groups the rows by it.
void add_clusters(const std::vector<ServerHealth>& servers, std::vector<std::string>& heads,
                  std::vector<std::vector<std::string>>& rows) {
  heads.insert(heads.begin(), "CLUSTER");
  for (std::size_t i = 0; i < rows.size(); ++i)
    rows[i].insert(rows[i].begin(), has_cluster(servers[i]) ? base::hex(servers[i].health->cluster) : "-");
  std::ranges::stable_sort(rows, {}, [](const auto& row) { return row.front(); });
}

void print_table(const std::vector<ServerHealth>& servers, bool are_mixed) {
  const bool is_any_certified = std::ranges::any_of(
      servers, [](const auto& server) { return server.health && certificate_of(*server.health) != "-"; });
  std::vector<std::string> heads = {"NODE", "ADDRESS", "ROLE", "TERM", "LEADER", "COMMIT", "VERSION"};
  if (is_any_certified) heads.emplace_back("CERTIFICATE");
  heads.insert(heads.end(), {"CAUGHT UP", "CAN LOSE"});
  std::vector<std::vector<std::string>> rows;
  for (const auto& server : servers)
    rows.emplace_back(row_of(server, is_any_certified)).resize(heads.size(), "-");
  if (are_mixed) add_clusters(servers, heads, rows);
  print(cli::table(heads, rows));
}

void print_cluster_id(const Global& global, const std::vector<ServerHealth>& servers) {
  const auto member = std::ranges::find_if(servers, has_cluster);
  if (member == servers.end()) return;
  const auto id = member->health->cluster;
  print_notice(global.quiet, "cluster " + base::hex(id) + " (decimal " + std::to_string(id) + ")");
}

struct Findings {
  int code = cli::kYes;
  std::vector<std::string> notices = {};
};

// Returns the groups that the server sees with a leader.
std::set<base::GroupId> led_groups(const Global& global, const ServerHealth& server) {
  const auto reply = query_any({server}, lock::Query(lock::GetGroups{.only_leaders = true}),
                               std::min<base::Duration>(global.timeout, kGroupsWithin));
  const auto* all = reply ? base::get_if<lock::Groups>(&*reply) : nullptr;
  std::set<base::GroupId> led;
  for (std::size_t i = 0; all != nullptr && i < all->groups.size(); ++i) {
    if (!all->groups[i].leader.empty()) led.insert(all->groups[i].id);
  }
  return led;
}

// The server that listed the groups may be cut off from a leader, so the group's own servers are asked too.
std::vector<lock::GroupView> without_leader(const Global& global, const std::vector<ServerHealth>& servers,
                                            std::vector<lock::GroupView> groups) {
  std::erase_if(groups, [](const auto& group) { return !group.leader.empty(); });
  std::set<base::NodeId> running;
  for (const auto& server : servers) {
    if (server.health) running.emplace(server.health->node);
  }
  for (const auto& server : servers) {
    const auto may_lead = [&](const lock::GroupView& group) {
      const auto up = std::ranges::count_if(group.servers, [&](auto id) { return running.contains(id); });
      return 2 * up > std::ssize(group.servers) &&
             std::ranges::count(group.servers, base::NodeId(server.health->node)) != 0;
    };
    if (!server.health || std::ranges::none_of(groups, may_lead)) continue;
    const auto led = led_groups(global, server);
    std::erase_if(groups, [&](const auto& group) { return led.contains(group.id); });
  }
  return groups;
}

// Leaders send their groups' messages directly to each other. If one cannot reach another, a request for
// names of both can leave those names locked until it can.
std::vector<std::string> find_separated_leaders(const Global& global,
                                                const std::vector<ServerHealth>& servers,
                                                const std::vector<lock::GroupView>& groups) {
  std::vector<std::string> notices;
  for (const auto& server : servers) {
    const auto own = std::ranges::find(groups, server.endpoint, &lock::GroupView::leader);
    if (!server.health || own == groups.end()) continue;
    const auto is_elsewhere = [&](const auto& group) { return group.leader != server.endpoint; };
    if (std::ranges::none_of(groups, is_elsewhere)) continue;
    const auto led = led_groups(global, server);
    const auto other = std::ranges::find_if(
        groups, [&](const auto& group) { return is_elsewhere(group) && !led.contains(group.id); });
    if (other == groups.end()) continue;
    notices.push_back(server.endpoint + " leads group " + std::to_string(own->id.value) +
                      " but cannot reach the leader of group " + std::to_string(other->id.value) +
                      ", so requests for names of both can block those names; check the network");
  }
  return notices;
}

// The servers' views also differ for a moment whenever a leader changes, so a finding must be seen again with
// the same leaders.
std::vector<std::string> find_lasting_separations(const Global& global,
                                                  const std::vector<ServerHealth>& servers,
                                                  const std::vector<lock::GroupView>& groups) {
  constexpr std::chrono::milliseconds kSettlingTime{500};
  auto notices = find_separated_leaders(global, servers, groups);
  if (notices.empty()) return notices;
  std::this_thread::sleep_for(kSettlingTime);
  std::vector<std::string> endpoints;
  for (const auto& server : servers) {
    if (server.health) endpoints.push_back(server.endpoint);
  }
  const auto within = std::min<base::Duration>(global.timeout, kGroupsWithin);
  const auto settled = health_of(endpoints, within);
  const auto reply = query_any(settled, lock::Query(lock::GetGroups{.only_leaders = true}), within);
  const auto* later = reply ? base::get_if<lock::Groups>(&*reply) : nullptr;
  if (later == nullptr) return notices;
  const auto again = find_separated_leaders(global, settled, later->groups);
  std::erase_if(notices, [&](const auto& notice) { return std::ranges::count(again, notice) == 0; });
  return notices;
}

// Requires that the first group has a leader.
Findings check_groups(const Global& global, const std::vector<ServerHealth>& servers) {
  const auto has_others = [](const auto& server) { return server.health && server.health->other_groups > 0; };
  if (std::ranges::none_of(servers, has_others)) return {};
  const auto ask = [&](lock::GetGroups query) {
    return query_any(servers, lock::Query(query), std::min<base::Duration>(global.timeout, kGroupsWithin));
  };
  auto reply = ask({});
  const bool are_names_hidden = reply && base::holds_alternative<lock::Refused>(*reply);
  if (are_names_hidden) reply = ask({.only_leaders = true});
  const auto* all = reply ? base::get_if<lock::Groups>(&*reply) : nullptr;
  if (all == nullptr) {
    const auto* refused = reply ? base::get_if<lock::Refused>(&*reply) : nullptr;
    return {cli::kNo,
            {"cannot check the leaders of the other groups: " +
             (refused ? refused->text() : "no reply in time")}};
  }
  Findings findings;
  for (const auto& group : without_leader(global, servers, all->groups)) {
    std::vector<std::string> names;
    for (const auto& range : group.names) names.push_back(lock::text_of(range));
    const auto affected = "; affected names: " + (names.empty() ? "none" : cli::join(names, ", "));
    findings.notices.push_back("group " + std::to_string(group.id.value) + " (servers " +
                               lock::list_of(group.servers) + ") has no leader" +
                               (are_names_hidden ? "" : affected));
  }
  if (findings.notices.empty()) findings.notices = find_lasting_separations(global, servers, all->groups);
  if (!findings.notices.empty()) findings.code = cli::kNo;
  return findings;
}

// A server that is out of service stops the cluster only if it leads. A leader that is catching up in another
// group, or has just started, still grants.
bool prevents_grants(const ServerHealth& server) {
  if (!server.health || !server.health->state) return false;
  const auto& state = *server.health->state;
  if (state.service() == lock::Service::renews) return state.cause != lock::Cause::grace_period;
  return state.cause > lock::Cause::catching_up && server.health->role == "leader";
}

// The grace period and the servers that are not caught up have notices of their own.
void warn_of_faults(const Global& global, const std::vector<ServerHealth>& servers) {
  for (const auto& [endpoint, health, problem] : servers) {
    if (!health || !health->state || health->caught_up != true) continue;
    const auto& [cause, reason] = *health->state;
    if (!reason.empty() && cause != lock::Cause::grace_period)
      print_notice(global.quiet, endpoint + ": " + reason);
  }
}

// Servers are down only if no majority of the members has replied.
std::string describe_missing_leader(const std::vector<ServerHealth>& servers) {
  std::set<std::uint64_t> running;
  std::size_t members = 0;
  for (const auto& server : servers) {
    if (!server.health || server.health->empty) continue;
    running.insert(server.health->node);
    members = std::max(members, server.health->members.size());
  }
  return std::string("no leader has a majority, so locks cannot be granted") +
         (running.size() * 2 > members ? ", although most servers are running"
                                       : "; start the servers that are down");
}

Findings check_leaders(const Global& global, const std::vector<ServerHealth>& servers) {
  if (leader_of(servers) != nullptr) return check_groups(global, servers);
  const auto leader =
      indirect_leader(servers, std::min<base::Duration>(global.timeout, kIndirectLeaderTimeout));
  if (leader == 0) return {cli::kNo, {describe_missing_leader(servers)}};
  auto findings = check_groups(global, servers);
  findings.notices.insert(findings.notices.begin(),
                          "server " + std::to_string(leader) +
                              " is the leader but is unreachable from here; other servers forward requests");
  return findings;
}

// Polls until there is nothing to wait for, the servers turn out to be mixed, or `wait` has passed. `servers`
// receives the last poll.
Findings await_caught_up(const Global& global, const std::vector<std::string>& endpoints, base::Duration wait,
                         std::size_t voters, std::vector<ServerHealth>& servers) {
  const auto within = std::min<base::Duration>(global.timeout, kHealthWithin);
  const auto start = net::now();
  CatchUpCheck check;
  const ReaderWatch reader;
  for (;; std::this_thread::sleep_for(kHealthPollInterval)) {
    servers = poll_servers(endpoints, within);
    if (find_mismatch(servers)) return {cli::kMixture};
    Findings findings{cli::kNo, check.pending(servers, within)};
    const auto* leader = leader_of(servers);
    if (const auto present = leader ? leader->voters.size() : 0; present < voters) {
      findings.notices.push_back(leader ? "the cluster has " + std::to_string(present) + " of " +
                                              std::to_string(voters) + " voters"
                                        : "the voters are unknown until the leader replies");
    }
    if (findings.notices.empty()) findings = check_groups(global, servers);
    if (findings.code == cli::kYes) return findings;
    if (net::now() - start < wait) continue;
    findings.notices.push_back("the cluster has not caught up within " + format_rounded(wait) +
                               "; do not restart another server");
    return findings;
  }
}

int print_health(const Global& global, std::optional<base::Duration> wait, std::size_t voters) {
  const auto endpoints = find_endpoints(global);
  if (!endpoints) return fail(endpoints.failure(), cli::kUsage);
  const auto within = std::min<base::Duration>(global.timeout, kHealthWithin);
  std::vector<ServerHealth> servers;
  Findings findings;
  if (wait) {
    findings = await_caught_up(global, endpoints.value(), *wait, voters, servers);
  } else {
    servers = poll_servers(endpoints.value(), within);
  }
  const bool reached =
      std::ranges::any_of(servers, [](const auto& server) { return server.health.has_value(); });
  const auto mismatch = find_mismatch(servers);
  if (global.output == Output::json) {
    for (const auto& server : servers) print(json_of(server));
  } else if (reached) {
    print_table(servers, mismatch.has_value());
  }
  for (const auto& server : servers) warn_of_certificates(global, server);
  if (!reached) return fail(why_not_reached(endpoints.value(), wait.value_or(within)), cli::kNo);
  if (mismatch) return fail(*mismatch, cli::kMixture);
  warn_of_non_members(global, servers);
  warn_of_list_differences(global, servers);
  warn_of_grace_period(global, servers);
  warn_of_faults(global, servers);
  warn_of_clocks(global, servers);
  if (global.verbose) print_cluster_id(global, servers);
  if (!wait) {
    for (const auto& line : not_caught_up(servers)) print_notice(global.quiet, line);
    findings = check_leaders(global, servers);
    if (findings.code == cli::kYes && std::ranges::any_of(servers, prevents_grants)) {
      findings.code = cli::kNo;
      findings.notices.emplace_back("the cluster grants nothing new until that is fixed");
    }
  }
  for (auto& line : describe_lossy_links(servers)) {
    findings.code = cli::kNo;
    findings.notices.push_back(std::move(line));
  }
  for (const auto& notice : findings.notices) print_notice(global.quiet, notice);
  return findings.code;
}

struct HealthFlags {
  std::string wait, voters;

  void declare(Flags& flags) {
    flags.value("-w,--wait", wait, "DURATION", "Wait at most this long until every member is caught up");
    flags.value("--voters", voters, "N", "With --wait: also wait until the cluster has at least N voters");
  }
  Action read(const Global& global) const {
    if (!voters.empty() && wait.empty()) throw UsageError("--voters requires --wait, such as --wait 1m");
    const auto count =
        voters.empty() ? 0 : read_number<std::uint32_t>("--voters", voters, 1, lock::kVotersMax);
    return [global, count, at_most = read_maybe_duration("-w", wait)] {
      return print_health(global, at_most, count);
    };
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
