#include "core/api/places.hpp"

#include <algorithm>

namespace lock {

GroupId Places::at(std::string_view name) const {
  return std::prev(pieces_.upper_bound(name))->second;
}

KeyRange Places::range_at(std::string_view name) const {
  const auto next = pieces_.upper_bound(name);
  return {std::prev(next)->first, next == pieces_.end() ? std::string() : next->first};
}

void Places::set(const KeyRange& names, GroupId group) {
  if (!names.end.empty()) pieces_.emplace(names.end, at(names.end));
  const auto end = names.end.empty() ? pieces_.end() : pieces_.find(names.end);
  pieces_.erase(pieces_.lower_bound(names.first), end);
  pieces_.insert_or_assign(names.first, group);
  if (!names.end.empty()) join_at(names.end);
  join_at(names.first);
}

// Merges the piece with its predecessor if both belong to one group.
void Places::join_at(const std::string& first) {
  const auto piece = pieces_.find(first);
  if (piece != pieces_.begin() && std::prev(piece)->second == piece->second) pieces_.erase(piece);
}

std::optional<KeyRange> Places::first_at(GroupId group, const KeyRange& names) const {
  for (auto piece = std::prev(pieces_.upper_bound(names.first)); piece != pieces_.end(); ++piece) {
    if (!names.end.empty() && piece->first >= names.end) break;
    if (piece->second != group) continue;
    const auto next = std::next(piece);
    KeyRange found{std::max(piece->first, names.first), next == pieces_.end() ? "" : next->first};
    if (found.end.empty() || (!names.end.empty() && names.end < found.end)) found.end = names.end;
    return found;
  }
  return std::nullopt;
}

std::optional<std::string> Places::first_not_at(GroupId group, const KeyRange& names) const {
  if (at(names.first) != group) return names.first;
  for (auto piece = pieces_.upper_bound(names.first); piece != pieces_.end() && contains(names, piece->first);
       ++piece) {
    if (piece->second != group) return piece->first;
  }
  return std::nullopt;
}

std::vector<KeyRange> Places::all_at(GroupId group, KeyRange names) const {
  std::vector<KeyRange> all;
  while (const auto run = first_at(group, names)) {
    all.push_back(*run);
    if (run->end == names.end) break;
    names.first = run->end;
  }
  return all;
}

std::set<GroupId> Places::groups_of(const KeyRange& names) const {
  std::set<GroupId> groups;
  for (auto piece = std::prev(pieces_.upper_bound(names.first));
       piece != pieces_.end() && (names.end.empty() || piece->first < names.end); ++piece)
    groups.insert(piece->second);
  return groups;
}

std::vector<KeyRange> gaps(const KeyRange& wanted, const std::vector<KeyRange>& ranges) {
  Places places;
  for (const KeyRange& range : ranges) places.set(range, GroupId(1));
  return places.all_at(GroupId(0), wanted);
}

bool is_partition(const KeyRange& wanted, std::vector<KeyRange> ranges) {
  std::ranges::sort(ranges, {}, &KeyRange::first);
  const auto misfit = std::ranges::adjacent_find(ranges, [](const KeyRange& one, const KeyRange& next) {
    return one.end.empty() || one.end != next.first;
  });
  return !ranges.empty() && misfit == ranges.end() &&
         KeyRange{ranges.front().first, ranges.back().end} == wanted;
}

// A bound that is the immediate successor of a name is described by that name.
std::string text_of(const KeyRange& names) {
  if (names == only(names.first)) return names.first;
  const auto bound = [](const std::string& name, const char* inclusive, const char* exclusive) {
    return name.ends_with('\0') ? exclusive + name.substr(0, name.size() - 1) : inclusive + name;
  };
  const auto end = bound(names.end, "before ", "through ");
  if (names.first.empty()) return names.end.empty() ? "all" : end;
  return bound(names.first, "from ", "behind ") + (names.end.empty() ? "" : " " + end);
}

}  // namespace lock
