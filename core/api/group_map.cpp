#include "core/api/group_map.hpp"

#include <algorithm>

#include "core/api/placement.hpp"

namespace lock {
namespace {

std::uint64_t piece_bytes(const std::string& first) {
  return first.size() + 16;
}

}  // namespace

NodeId Replicas::on(NodeId server) const {
  for (const auto* some : {&wanted, &leaving}) {
    for (const NodeId id : *some) {
      if (id.value % kServerNumbers == server.value) return id;
    }
  }
  return {};
}

std::vector<NodeId> Replicas::servers() const {
  std::vector<NodeId> servers;
  servers.reserve(wanted.size());
  for (const NodeId id : wanted) servers.emplace_back(id.value % kServerNumbers);
  std::ranges::sort(servers);
  return servers;
}

PlacementPolicy changed_policy(const PlacementPolicy& now, const SetPlacementPolicy& change) {
  return {change.is_manual.value_or(now.is_manual),     change.replicas.value_or(now.replicas),
          change.groups_max.value_or(now.groups_max),   change.split_above.value_or(now.split_above),
          change.merge_below.value_or(now.merge_below), change.split_after.value_or(now.split_after),
          change.merge_after.value_or(now.merge_after), change.replace_after.value_or(now.replace_after),
          change.splits_keys.value_or(now.splits_keys), change.split_size.value_or(now.split_size)};
}

Checked<> check(const PlacementPolicy& placement_policy) {
  if (placement_policy.replicas > kVotersMax) return refusal(Code::too_many_replicas, kVotersMax);
  if (placement_policy.groups_max == 0 || placement_policy.groups_max >= kGroups)
    return refusal(Code::bad_group_limit, kGroups - 1);
  // Otherwise two groups would be split again right after their merge.
  if (std::uint64_t{placement_policy.merge_below} * 4 > placement_policy.split_above ||
      placement_policy.split_above == 0) {
    return refusal(Code::bad_merge_threshold, placement_policy.merge_below, placement_policy.split_above);
  }
  if (std::min({placement_policy.split_after, placement_policy.merge_after, placement_policy.replace_after}) <
      std::chrono::seconds(1))
    return refusal(Code::bad_placement_delay);
  return base::Done{};
}

Directory::Directory(Pieces pieces) : pieces_(std::move(pieces)) {
  for (const auto& [first, arrival] : pieces_) bytes_ += piece_bytes(first);
}

GroupId Directory::at(std::string_view name) const {
  return std::prev(pieces_.upper_bound(name))->second.group;
}

Directory::Range Directory::range_at(std::string_view name) const {
  const auto next = pieces_.upper_bound(name);
  const auto& [first, arrival] = *std::prev(next);
  return {{first, next == pieces_.end() ? std::string() : next->first}, arrival.group};
}

std::set<GroupId> Directory::groups_of(const KeyRange& names) const {
  std::set<GroupId> groups;
  for (auto piece = std::prev(pieces_.upper_bound(names.first));
       piece != pieces_.end() && (names.end.empty() || piece->first < names.end); ++piece)
    groups.insert(piece->second.group);
  return groups;
}

Directory::Arrival Directory::last_arrival_in(const KeyRange& names) const {
  auto piece = pieces_.upper_bound(names.first);
  Arrival last = std::prev(piece)->second;
  for (; piece != pieces_.end() && contains(names, piece->first); ++piece) {
    if (piece->second.moves > last.moves) last = piece->second;
  }
  return last;
}

std::vector<Directory::Range> Directory::ranges() const {
  std::vector<Range> ranges;
  for (const auto& [first, arrival] : pieces_) {
    if (!ranges.empty() && ranges.back().group == arrival.group) continue;
    if (!ranges.empty()) ranges.back().names.end = first;
    ranges.push_back({{first, ""}, arrival.group});
  }
  return ranges;
}

void Directory::note(const KeyRange& names, Arrival arrival) {
  const auto split_at = [&](const std::string& at) {
    const auto [piece, is_new] = pieces_.emplace(at, std::prev(pieces_.upper_bound(at))->second);
    if (is_new) bytes_ += piece_bytes(at);
    return piece;
  };
  const auto end = names.end.empty() ? pieces_.end() : split_at(names.end);
  auto piece = split_at(names.first);
  for (auto at = piece; at != end; ++at) {
    if (at->second.moves < arrival.moves) at->second = arrival;
  }
  const auto after_end = end == pieces_.end() ? end : std::next(end);
  while (piece != after_end) {
    const bool is_as_before = piece != pieces_.begin() && std::prev(piece)->second == piece->second;
    if (is_as_before) bytes_ -= piece_bytes(piece->first);
    piece = is_as_before ? pieces_.erase(piece) : std::next(piece);
  }
}

std::map<NodeId, std::size_t> count_replicas(const GroupMap& map, const std::vector<NodeId>& servers) {
  std::map<NodeId, std::size_t> counts;
  for (const NodeId server : servers) counts[server] = 0;
  for (const auto& [group, replicas] : map.groups) {
    for (const NodeId id : replicas.wanted) {
      if (const auto at = counts.find(server_of(group, id)); at != counts.end()) ++at->second;
    }
  }
  return counts;
}

std::string describe_move(const KeyRange& names, std::optional<GroupId> from, GroupId to) {
  return (names == KeyRange() ? "all names" : "names " + text_of(names)) +
         (from ? " of group " + std::to_string(from->value) : "") + " go to group " +
         std::to_string(to.value);
}

std::string list_of(const std::vector<NodeId>& servers) {
  std::string text;
  for (const NodeId id : servers) text += (text.empty() ? "" : ", ") + std::to_string(id.value);
  return text;
}

}  // namespace lock
