#include "core/recovery/ranges_at_risk.hpp"

#include <set>
#include <string>
#include <utility>

namespace node {
namespace {

using base::GroupId;
using Groups = std::map<GroupId, GroupRemains>;
using Kind = lock::Origin::Kind;
using Risk = RangeAtRisk::Risk;

const lock::Placement* placement_of(const Groups& groups, GroupId group) {
  const auto at = groups.find(group);
  return at == groups.end() || !at->second.newest ? nullptr : at->second.newest->placement();
}

bool has_all_commits(const Groups& groups, GroupId group) {
  const auto at = groups.find(group);
  return at != groups.end() && at->second.has_all_commits;
}

// A directory may be an old copy. That shows if another group has received messages that its log has not
// sent.
void distrust_lagging_logs(Groups& groups) {
  for (const auto& [receiver, remains] : groups) {
    const lock::Placement* placement = placement_of(groups, receiver);
    if (placement == nullptr) continue;
    for (const auto& [sender, received] : placement->received) {
      const lock::Placement* its = placement_of(groups, sender);
      const auto sent =
          its != nullptr && its->outboxes.contains(receiver) ? its->outboxes.at(receiver).last : 0;
      if (received > sent && groups.contains(sender)) groups.at(sender).has_all_commits = false;
    }
  }
}

// Follows the exports of the name up to a group whose log may be incomplete. `has_left` says that the first
// group is known to have exported the name, even if its log is incomplete.
GroupId last_owner(const Groups& groups, const std::string& name, GroupId group, bool has_left) {
  for (std::size_t hops = 0; hops < groups.size(); ++hops) {
    const lock::Placement* placement = placement_of(groups, group);
    if (placement == nullptr || !(std::exchange(has_left, false) || has_all_commits(groups, group))) break;
    group = placement->places.at(name);
  }
  return group;
}

std::optional<std::pair<Risk, GroupId>> risk_of(const Groups& groups, const std::string& name,
                                                const lock::Origin* origin) {
  const auto arrival = groups.at(GroupId(0)).newest->map().directory.last_arrival_in(lock::only(name));
  if (origin == nullptr)
    return std::pair(Risk::lost, last_owner(groups, name, arrival.group, !arrival.group));
  if (arrival.moves > origin->moves)
    return std::pair(Risk::outdated, last_owner(groups, name, arrival.group, !arrival.group));
  if (origin->kind == Kind::older_replica || origin->kind == Kind::delivered_export)
    return std::pair(Risk::outdated, last_owner(groups, name, origin->group, true));
  if (!has_all_commits(groups, origin->group)) return std::pair(Risk::unconfirmed, origin->group);
  // The export may never have been committed.
  if (origin->kind == Kind::pending_export && !has_all_commits(groups, origin->sender))
    return std::pair(Risk::unconfirmed, origin->sender);
  return std::nullopt;
}

// Returns every name at which risk_of() can change.
std::set<std::string> boundaries_of(const lock::Provenance& provenance, const Groups& groups) {
  const auto own = provenance.boundaries();
  std::set<std::string> names(own.begin(), own.end());
  for (const auto& [group, remains] : groups) {
    const lock::Placement* placement = placement_of(groups, group);
    if (placement == nullptr) continue;
    for (const auto& [first, owner] : placement->places.pieces()) names.insert(first);
    for (const auto& [first, arrival] : placement->map.directory.pieces()) names.insert(first);
  }
  return names;
}

}  // namespace

std::vector<RangeAtRisk> find_ranges_at_risk(const lock::Provenance& provenance, Groups groups) {
  distrust_lagging_logs(groups);
  std::vector<RangeAtRisk> ranges;
  std::optional<std::pair<Risk, GroupId>> previous;
  for (const auto& name : boundaries_of(provenance, groups)) {
    const auto found = risk_of(groups, name, provenance.origin_of(name));
    if (found == previous) continue;
    if (std::exchange(previous, found)) ranges.back().names.end = name;
    if (!found) continue;
    const auto [risk, group] = *found;
    ranges.push_back({{name, ""},
                      risk,
                      group,
                      groups.contains(group) ? groups.at(group).absent : std::vector<base::NodeId>()});
  }
  return ranges;
}

}  // namespace node
