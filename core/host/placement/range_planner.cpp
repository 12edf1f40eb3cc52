#include "core/host/placement/range_planner.hpp"

#include <algorithm>
#include <set>

#include "core/api/split_points.hpp"
#include "core/base/duration.hpp"

namespace host {
namespace {

// A move that takes no step for so long has lost the server that drove it.
constexpr base::Duration kMoveStalledAfter = std::chrono::seconds(1);
constexpr std::uint64_t kMergedPercentMax = 50;

std::string group_named(GroupId group) {
  return "group " + std::to_string(group.value);
}

bool is_moving(const lock::GroupMap& map, GroupId group) {
  return std::ranges::any_of(map.moves, [&](const lock::RecordedMove& move) {
    return move.request.to == group || (!move.sources.empty() && move.sources.back() == group);
  });
}

// A new leader knows nothing about the decisions of its predecessor, except for the moves in the map.
bool can_move(const Round& round, GroupId group) {
  return round.is_ready(group) && !is_moving(round.map, group) &&
         round.groups[group].paused_until <= round.now;
}

struct WantedSplit {
  GroupId group;
  std::string split_point;
  std::string why;
};

std::optional<WantedSplit> wanted_split(const Round& round, GroupId group, const GroupTracker::State& state) {
  const auto& policy = round.map.placement_policy;
  const auto& report = state.report;
  const auto& by_load = policy.splits_keys ? report.key_split_point : report.split_point;
  if (state.hot_since && round.now - *state.hot_since >= policy.split_after && !by_load.empty() &&
      !lock::splits_messages(by_load)) {
    return WantedSplit{group, by_load,
                       group_named(group) + " has " + std::to_string(report.rate) +
                           " requests per second, and has had more than " +
                           std::to_string(policy.split_above) + " for " +
                           base::format_duration(policy.split_after)};
  }
  if (policy.split_size == 0 || report.names <= policy.split_size || report.middle.empty() ||
      (lock::is_scoped(report.middle) && !policy.splits_keys) || lock::splits_messages(report.middle) ||
      round.map.directory.at(report.middle) != group)
    return std::nullopt;
  return WantedSplit{group, report.middle,
                     group_named(group) + " has " + std::to_string(report.names) +
                         " names and keys, which is more than " + std::to_string(policy.split_size)};
}

// Returns true if an empty group could take the names; otherwise it adds one. Empty groups are reused because
// there are few group numbers.
bool split(Round& round, const std::set<GroupId>& owners, GroupId group, const std::string& split_point,
           const std::string& why) {
  bool is_being_added = round.groups.is_adding_group(round.now);
  for (const auto& [other, replicas] : round.map.groups) {
    if (owners.contains(other) || round.is_busy(other) || is_moving(round.map, other)) continue;
    if (round.is_ready(other)) {
      round.decide(group, lock::StartMove{{split_point, ""}, other, group}, why);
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
    return can_move(round, group) && since && round.now - *since >= policy.merge_after;
  };
  for (std::size_t i = 1; i < ranges.size(); ++i) {
    const auto [to, from] = std::minmax(ranges[i - 1].group, ranges[i].group);
    if ((keeps_first_empty && !to) || !is_cold(to) || !is_cold(from)) continue;
    const auto names = round.groups[to].report.names + round.groups[from].report.names;
    if (names > round.tuning.merged_names || (policy.split_size != 0 && names > policy.split_size / 2))
      continue;
    // The limits apply to each group, and the merged one needs free space to grow.
    if (round.groups[to].report.used_percent + round.groups[from].report.used_percent > kMergedPercentMax)
      continue;
    const auto earlier = round.decisions.size();
    round.decide(from, lock::StartMove{{}, to, from},
                 "both have had fewer than " + std::to_string(policy.merge_below) +
                     " requests per second for " + base::format_duration(policy.merge_after));
    if (round.decisions.size() > earlier) round.decisions.back().is_merge = true;
  }
}

}  // namespace

void RangePlanner::finish_key_move(Round& round) {
  const auto& directory = round.map.directory;
  const auto owners = directory.groups_of(lock::key_scope());
  if (owners.size() == 1 || round.map.has_split_keys ||
      std::ranges::any_of(owners, [&](GroupId owner) { return is_moving(round.map, owner); }))
    return key_move_.reset();
  const auto last = directory.last_arrival_in(lock::key_scope());
  if (!key_move_ || key_move_->first != last) key_move_ = {last, round.now};
  if (round.now - key_move_->second < kMoveStalledAfter) return;
  for (const GroupId from : owners) {
    if (from != last.group && round.is_ready(from) && round.is_ready(last.group))
      round.decide(from, lock::MoveNames{lock::key_scope(), last.group}, "their move was interrupted");
  }
}

void RangePlanner::split_and_merge(Round& round) {
  const auto& map = round.map;
  const auto& policy = map.placement_policy;
  if (policy.groups_max == 1 || map.is_removing_groups) return;
  const auto ranges = map.directory.ranges();
  std::set<GroupId> owners;
  for (const auto& range : ranges) owners.insert(range.group);
  const auto members = round.members.members.size();
  const bool keeps_first_empty = policy.replicas != 0 && members > policy.replicas;
  if (keeps_first_empty && owners.contains(GroupId(0)) && can_move(round, GroupId(0))) {
    split(round, owners, GroupId(0), "",
          "the first group is on all " + std::to_string(members) + " servers, the others on " +
              std::to_string(policy.replicas));
  }
  // The hottest groups are split first, up to the limit. A busy group counts, because names may be in transit
  // to it.
  std::vector<WantedSplit> splits;
  std::size_t groups = 0;
  for (const auto& [group, state] : round.groups.all()) {
    groups += owners.contains(group) || state.busy_until > round.now || is_moving(map, group) ? 1 : 0;
    if (auto wanted = wanted_split(round, group, state)) splits.push_back(std::move(*wanted));
  }
  std::ranges::stable_sort(splits, std::greater(),
                           [&](const WantedSplit& one) { return round.groups[one.group].report.rate; });
  for (const auto& [group, split_point, why] : splits) {
    if (groups >= policy.groups_max) break;
    if (!owners.contains(group) || !can_move(round, group)) continue;
    if (!split(round, owners, group, split_point, why)) break;
    ++groups;
  }
  merge(round, ranges, keeps_first_empty);
}

}  // namespace host
