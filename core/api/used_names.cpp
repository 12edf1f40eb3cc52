#include "core/api/used_names.hpp"

#include <algorithm>
#include <iterator>
#include <span>

namespace lock {
namespace {

// Returns nullopt if only the range is known.
std::optional<std::span<const std::string>> listed_names(const UsedNames& used) {
  if (used.is_one_name()) return std::span(&used.range->first, 1);
  if (!used.is_known || (used.range && used.names.empty())) return std::nullopt;
  return used.names;
}

// Returns no names if they would make the session's copies much larger.
std::vector<std::string> list_both(const UsedNames& one, const UsedNames& other) {
  constexpr std::size_t kListedNamesMax = 16, kListedBytesMax = 512;
  const auto first = listed_names(one), second = listed_names(other);
  std::vector<std::string> both;
  if (first && second) std::ranges::set_union(*first, *second, std::back_inserter(both));
  std::size_t bytes = 0;
  for (const auto& name : both) bytes += name.size();
  if (both.size() == 1 || both.size() > kListedNamesMax || bytes > kListedBytesMax) return {};
  return both;
}

}  // namespace

void UsedNames::add(const UsedNames& other, base::Level level) {
  if (!other.is_known) *this = {};
  if (!is_known || !other.range) return;
  if (level >= base::kLevelFourth) names = list_both(*this, other);
  const auto& [first, end] = *other.range;
  if (!range) range = other.range;
  if (first < range->first) range->first = first;
  if (!range->end.empty() && (end.empty() || end > range->end)) range->end = end;
}

bool UsedNames::includes(const UsedNames& other) const {
  if (!is_known || !other.is_known) return !is_known;
  if (!range || !other.range) return !other.range;
  if (const auto own = listed_names(*this)) {
    const auto others = listed_names(other);
    return others && std::ranges::includes(*own, *others);
  }
  return range->first <= other.range->first &&
         (range->end.empty() || (!other.range->end.empty() && other.range->end <= range->end));
}

bool UsedNames::overlaps(const KeyRange& other) const {
  if (names.empty()) return !is_known || (range && overlap(*range, other));
  const auto next = std::ranges::lower_bound(names, other.first);
  return next != names.end() && contains(other, *next);
}

bool UsedNames::is_one_name() const {
  if (!is_known || !range) return false;
  const auto& [first, end] = *range;
  return end.size() == first.size() + 1 && end.back() == '\0' && end.starts_with(first);
}

}  // namespace lock
