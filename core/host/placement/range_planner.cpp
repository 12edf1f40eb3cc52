// Which groups are split, and which are merged.
#include <algorithm>

#include "core/base/duration.hpp"
#include "core/host/placement/planner.hpp"

namespace host {
namespace {

// Of two groups together: a merge takes an entry for every 512, and the bounds of the cluster are those of
// each group.
constexpr std::uint64_t kNamesMergedMax = 100'000;
// A move that takes no step for so long has lost the server that drove it.
constexpr base::Duration kMoveStalledAfter = std::chrono::seconds(1);

std::string group_named(GroupId group) {
  return "group " + std::to_string(group.value);
}

}  // namespace

// Requests for keys of two groups wait until the keys are together again, so this is done under --manual too.
void Planner::finish_key_move(Round& round) {
  const auto& directory = round.cluster.map.directory;
  const auto owners = directory.groups_of(lock::key_scope());
  if (owners.size() == 1) return key_move_.reset();
  const auto last = directory.last_arrival_in(lock::key_scope());
  if (!key_move_ || key_move_->first != last) key_move_ = {last, round.now};
  if (round.now - key_move_->second < kMoveStalledAfter) return;
  for (const GroupId from : owners) {
    if (from != last.group && is_ready(round.now, from) && is_ready(round.now, last.group))
      move(round, from, {lock::key_scope(), last.group}, "their move was interrupted");
  }
}

// Below level 3 the group's leader would refuse to move keys.
void Planner::move(Round& round, GroupId from, const lock::MoveNames& names, std::string why) {
  const bool moves_keys = lock::overlap(names.names, lock::key_scope()) &&
                          round.cluster.map.directory.groups_of(lock::key_scope()).contains(from);
  if (!moves_keys || round.cluster.members.level >= base::kLevelThird)
    decide(round, from, names, std::move(why));
}

void Planner::plan_names(Round& round) {
  const auto& map = round.cluster.map;
  const auto& placement_policy = map.placement_policy;
  if (placement_policy.groups_max == 1) return;
  const auto ranges = map.directory.ranges();
  std::set<GroupId> inhabited;
  for (const auto& range : ranges) inhabited.insert(range.group);
  const auto members = round.cluster.members.members.size();
  const bool spares_first = placement_policy.replicas != 0 && members > placement_policy.replicas;
  if (spares_first && inhabited.contains(GroupId(0)) && is_ready(round.now, GroupId(0))) {
    split(round, inhabited, GroupId(0), "",
          "the first group is on all " + std::to_string(members) + " servers, the others on " +
              std::to_string(placement_policy.replicas));
  }
  // The hottest first, while there is room. Names may be on their way to a group that is busy.
  std::vector<GroupId> hot;
  std::size_t groups = 0;
  for (const auto& [group, seen] : seen_) {
    groups += inhabited.contains(group) || seen.busy_until > round.now ? 1 : 0;
    if (seen.hot_since && round.now - *seen.hot_since >= placement_policy.split_after &&
        !seen.report.cut.empty())
      hot.push_back(group);
  }
  std::ranges::stable_sort(hot, std::greater(), [&](GroupId group) { return seen_[group].report.rate; });
  for (const GroupId group : hot) {
    if (groups >= placement_policy.groups_max) break;
    if (!inhabited.contains(group) || !is_ready(round.now, group)) continue;
    const auto& report = seen_[group].report;
    const auto why = group_named(group) + " has " + std::to_string(report.rate) +
                     " requests a second, and has had more than " +
                     std::to_string(placement_policy.split_above) + " for " +
                     base::format_duration(placement_policy.split_after);
    if (!split(round, inhabited, group, report.cut, why)) break;
    ++groups;
  }
  merge(round, ranges, spares_first);
}

// A group that was merged away is used again: numbers of groups are few.
bool Planner::split(Round& round, const std::set<GroupId>& inhabited, GroupId group, const std::string& cut,
                    const std::string& why) {
  bool is_coming = adding_until_ > round.now;
  for (const auto& [other, replicas] : round.cluster.map.groups) {
    if (inhabited.contains(other) || is_busy(round.now, other)) continue;
    if (is_ready(round.now, other)) {
      move(round, group, {{cut, ""}, other}, why);
      return true;
    }
    // It was added a moment ago, and its first report is on the way.
    is_coming =
        is_coming || (!seen_[other].reported && std::ranges::all_of(replicas.servers(), [&](NodeId server) {
          return answering_since_.contains(server);
        }));
  }
  const auto& groups = round.cluster.map.groups;
  if (!is_coming && (groups.empty() || groups.rbegin()->first.value + 1 < lock::kGroups))
    decide(round, group, lock::AddGroup{}, why);
  return false;
}

// Neighbours, into the one with the lower number.
void Planner::merge(Round& round, const std::vector<lock::Directory::Range>& ranges, bool spares_first) {
  const auto& placement_policy = round.cluster.map.placement_policy;
  const auto is_cold = [&](GroupId group) {
    const auto& since = seen_[group].cold_since;
    return is_ready(round.now, group) && since && round.now - *since >= placement_policy.merge_after;
  };
  for (std::size_t i = 1; i < ranges.size(); ++i) {
    const auto [to, from] = std::minmax(ranges[i - 1].group, ranges[i].group);
    if ((spares_first && !to) || !is_cold(to) || !is_cold(from)) continue;
    if (seen_[to].report.names + seen_[from].report.names > kNamesMergedMax) continue;
    move(round, from, {{}, to},
         "both have had fewer than " + std::to_string(placement_policy.merge_below) +
             " requests a second for " + base::format_duration(placement_policy.merge_after));
  }
}

}  // namespace host
