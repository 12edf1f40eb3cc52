#include "core/host/placement/range_planner.hpp"

#include <algorithm>
#include <set>

#include "core/base/duration.hpp"

namespace host {
namespace {

// A move that takes no step for so long has lost the server that drove it.
constexpr base::Duration kMoveStalledAfter = std::chrono::seconds(1);

std::string group_named(GroupId group) {
  return "group " + std::to_string(group.value);
}

// Below level 3 the group's leader would refuse to move keys.
void decide_move(Round& round, GroupId from, const lock::MoveNames& names, std::string why) {
  const bool moves_keys = lock::overlap(names.names, lock::key_scope()) &&
                          round.map.directory.groups_of(lock::key_scope()).contains(from);
  if (!moves_keys || round.members.level >= base::kLevelThird) round.decide(from, names, std::move(why));
}

// Returns true if an empty group could take the names; otherwise it adds one. Empty groups are reused because
// there are few group numbers.
bool split(Round& round, const std::set<GroupId>& owners, GroupId group, const std::string& split_point,
           const std::string& why) {
  bool is_being_added = round.groups.is_adding_group(round.now);
  for (const auto& [other, replicas] : round.map.groups) {
    if (owners.contains(other) || round.is_busy(other)) continue;
    if (round.is_ready(other)) {
      decide_move(round, group, {{split_point, ""}, other}, why);
      return true;
    }
    // It was added a moment ago, and its first report is on the way.
    is_being_added =
        is_being_added ||
        (!round.groups[other].reported &&
         std::ranges::all_of(replicas.servers(), [&](NodeId server) { return round.is_responsive(server); }));
  }
  const auto& groups = round.map.groups;
  if (!is_being_added && (groups.empty() || groups.rbegin()->first.value + 1 < lock::kGroups))
    round.decide(group, lock::AddGroup{}, why);
  return false;
}

// Merges neighbouring groups into the one with the lower number.
void merge(Round& round, const std::vector<lock::Directory::Range>& ranges, bool keeps_first_empty) {
  const auto& policy = round.map.placement_policy;
  const auto is_cold = [&](GroupId group) {
    const auto& since = round.groups[group].cold_since;
    return round.is_ready(group) && since && round.now - *since >= policy.merge_after;
  };
  for (std::size_t i = 1; i < ranges.size(); ++i) {
    const auto [to, from] = std::minmax(ranges[i - 1].group, ranges[i].group);
    if ((keeps_first_empty && !to) || !is_cold(to) || !is_cold(from)) continue;
    if (round.groups[to].report.names + round.groups[from].report.names > round.tuning.merged_names) continue;
    decide_move(round, from, {{}, to},
                "both have had fewer than " + std::to_string(policy.merge_below) +
                    " requests per second for " + base::format_duration(policy.merge_after));
  }
}

}  // namespace

void RangePlanner::finish_key_move(Round& round) {
  const auto& directory = round.map.directory;
  const auto owners = directory.groups_of(lock::key_scope());
  if (owners.size() == 1) return key_move_.reset();
  const auto last = directory.last_arrival_in(lock::key_scope());
  if (!key_move_ || key_move_->first != last) key_move_ = {last, round.now};
  if (round.now - key_move_->second < kMoveStalledAfter) return;
  for (const GroupId from : owners) {
    if (from != last.group && round.is_ready(from) && round.is_ready(last.group))
      decide_move(round, from, {lock::key_scope(), last.group}, "their move was interrupted");
  }
}

void RangePlanner::split_and_merge(Round& round) {
  const auto& map = round.map;
  const auto& policy = map.placement_policy;
  if (policy.groups_max == 1) return;
  const auto ranges = map.directory.ranges();
  std::set<GroupId> owners;
  for (const auto& range : ranges) owners.insert(range.group);
  const auto members = round.members.members.size();
  const bool keeps_first_empty = policy.replicas != 0 && members > policy.replicas;
  if (keeps_first_empty && owners.contains(GroupId(0)) && round.is_ready(GroupId(0))) {
    split(round, owners, GroupId(0), "",
          "the first group is on all " + std::to_string(members) + " servers, the others on " +
              std::to_string(policy.replicas));
  }
  // The hottest groups are split first, up to the limit. A busy group counts, because names may be in transit
  // to it.
  std::vector<GroupId> hot;
  std::size_t groups = 0;
  for (const auto& [group, state] : round.groups.all()) {
    groups += owners.contains(group) || state.busy_until > round.now ? 1 : 0;
    if (state.hot_since && round.now - *state.hot_since >= policy.split_after &&
        !state.report.split_point.empty())
      hot.push_back(group);
  }
  std::ranges::stable_sort(hot, std::greater(),
                           [&](GroupId group) { return round.groups[group].report.rate; });
  for (const GroupId group : hot) {
    if (groups >= policy.groups_max) break;
    if (!owners.contains(group) || !round.is_ready(group)) continue;
    const auto& report = round.groups[group].report;
    const auto why = group_named(group) + " has " + std::to_string(report.rate) +
                     " requests per second, and has had more than " + std::to_string(policy.split_above) +
                     " for " + base::format_duration(policy.split_after);
    if (!split(round, owners, group, report.split_point, why)) break;
    ++groups;
  }
  merge(round, ranges, keeps_first_empty);
}

}  // namespace host
