#include "cli/lockctl/cluster/catch_up_check.hpp"

#include <algorithm>
#include <set>

#include "cli/lockctl/cluster/server_health.hpp"
#include "net/os/clock.hpp"

namespace lockctl {
namespace {

std::string why_not_caught_up(const lock::Health& health) {
  if (health.empty) return " is waiting: " + health.empty->waits_for;
  const bool has_cause = health.state && health.state->service() == lock::Service::none;
  const auto& why = has_cause ? health.state->reason : health.waiting_for;
  return " is not caught up" + (why.empty() ? "" : ": " + why);
}

// Returns what the leader's list shows beyond the servers' own replies. The leader's report is enough for a
// server that this client cannot reach, if the server has replied to the leader within `waited`.
std::vector<std::string> pending_at_leader(const lock::Members& members,
                                           const std::vector<ServerHealth>& servers, base::Duration waited) {
  std::vector<std::string> lines;
  for (const auto& member : members.members) {
    const auto own = std::ranges::find(servers, member.id.value, [](const ServerHealth& server) {
      return server.health ? server.health->node : 0;
    });
    const auto name = "server " + std::to_string(member.id.value) + " at " + member.address;
    if (own == servers.end()) {
      if (member.caught_up != true || member.silent_for >= waited) lines.push_back(name + " does not reply");
    } else if (member.lost_entries) {
      lines.push_back(name + " has lost log entries; replace it");
    } else if (own->health->caught_up != false && (member.promote || member.caught_up == false)) {
      lines.push_back(name + (member.promote ? " is not yet a voter" : " lags, according to the leader"));
    }
  }
  return lines;
}

// The list of members is newer than the poll, whose count of spare servers is useless if the voters have
// changed since, or are about to.
bool has_further_voter(const lock::Members& members, const lock::Health& leader) {
  return std::ranges::any_of(members.members, [&](const lock::MemberView& member) {
    return (member.promote || member.role == "voter") && std::ranges::count(leader.voters, member.id) == 0;
  });
}

// This serves a client that has no permission to list the members.
std::vector<std::string> silent_members(const lock::Health& leader,
                                        const std::vector<ServerHealth>& servers) {
  std::vector<std::string> lines;
  for (const auto& address : leader.members) {
    const auto server = std::ranges::find(servers, address, &ServerHealth::endpoint);
    if (server == servers.end() || !server->health) lines.push_back(address + " does not reply");
  }
  return lines;
}

// Returns true if the leader's count of spare servers is lower than the sizes of the groups allow. The list
// of members is no substitute: it is newer than the poll, and it needs a permission.
bool lacks_spare_servers(const lock::Health& leader, const std::vector<ServerHealth>& servers,
                         lock::GetGroups query, base::Duration within) {
  if (!leader.can_lose) return false;
  // A learner can vote in other groups. A server that has been removed will never count again.
  std::set<base::NodeId> members(leader.voters.begin(), leader.voters.end());
  for (const auto& server : servers) {
    if (server.health) members.emplace(server.health->node);
  }
  const auto allows_more = [&](const std::vector<base::NodeId>& group) {
    const auto voters = std::ranges::count_if(group, [&](auto id) { return members.contains(id); });
    return voters - (std::ssize(group) / 2 + 1) > *leader.can_lose;
  };
  if (!allows_more(leader.voters)) return false;
  if (leader.other_groups == 0) return true;
  const auto reply = query_any(servers, lock::Query(query), within);
  const auto* all = reply ? base::get_if<lock::Groups>(&*reply) : nullptr;
  // A group that is changing its servers can lower the count too.
  return all != nullptr && all->moving.empty() &&
         std::ranges::all_of(all->groups, allows_more, &lock::GroupView::servers);
}

}  // namespace

std::vector<std::string> not_caught_up(const std::vector<ServerHealth>& servers) {
  std::vector<std::string> lines;
  for (const auto& server : servers) {
    if (server.health && server.health->caught_up != true)
      lines.push_back(server.endpoint + why_not_caught_up(*server.health));
  }
  return lines;
}

CatchUpCheck::CatchUpCheck() : started_(net::now()) {}

std::vector<std::string> CatchUpCheck::pending(const std::vector<ServerHealth>& servers,
                                               base::Duration within) {
  const auto waited = net::now() - started_;
  const auto* leader = leader_of(servers);
  const auto reply = query_any(servers, lock::Admin(lock::GetMembers{}), within);
  const auto* members = reply ? base::get_if<lock::Members>(&*reply) : nullptr;
  if (!reply || (!leader && !members)) {
    auto lines = not_caught_up(servers);
    lines.emplace_back("no leader has a majority");
    return lines;
  }
  auto lines = not_caught_up(servers);
  const auto more = members ? pending_at_leader(*members, servers, waited) : silent_members(*leader, servers);
  lines.insert(lines.end(), more.begin(), more.end());
  if (members ? members->changing || (lines.empty() && leader && has_further_voter(*members, *leader))
              : leader->changing)
    lines.emplace_back("a membership change is in progress");
  if (lines.empty() && leader && lacks_spare_servers(*leader, servers, {.only_leaders = !members}, within))
    lines.emplace_back("a server lags, according to the leader");
  return lines;
}

}  // namespace lockctl
