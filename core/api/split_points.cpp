#include "core/api/split_points.hpp"

#include <algorithm>
#include <optional>
#include <string_view>

namespace lock {
namespace {

std::string_view segment_of(std::string_view name) {
  const auto slash = name.find('/');
  return slash == std::string_view::npos ? name : name.substr(0, slash + 1);
}

// A split point may be up to `slack` names away from the even split.
std::vector<std::string> split_points_within(const std::vector<std::string>& names, std::size_t parts,
                                             std::size_t slack) {
  std::vector<std::string> found;
  std::size_t last = 0;
  for (std::size_t part = 1; part < parts; ++part) {
    const std::size_t even = names.size() * part / parts;
    const auto split_at = [&](std::size_t at) -> std::optional<std::string> {
      if (at <= last || at >= names.size()) return std::nullopt;
      const auto segment = segment_of(names[at]);
      return segment == segment_of(names[at - 1]) ? std::nullopt : std::optional(std::string(segment));
    };
    std::optional<std::string> first;
    std::size_t at = even;
    for (std::size_t away = 0; away <= slack && !first; ++away) {
      at = even + away;
      first = split_at(at);
      if (first || away > even) continue;
      at = even - away;
      first = split_at(at);
    }
    if (!first && even < names.size()) {
      // The split goes before or after all copies of that name, whichever is nearer.
      const auto before =
          static_cast<std::size_t>(std::ranges::lower_bound(names, names[even]) - names.begin());
      const auto after =
          static_cast<std::size_t>(std::ranges::upper_bound(names, names[even]) - names.begin());
      at = before > last && (even - before <= after - even || after == names.size()) ? before : after;
      if (at > last && at < names.size() && even > last) first = names[at];
    }
    if (!first) continue;
    found.push_back(std::move(*first));
    last = at;
  }
  return found;
}

}  // namespace

std::vector<std::string> split_points(const std::vector<std::string>& names, std::size_t parts,
                                      std::size_t leeway_percent) {
  auto found =
      split_points_within(names, parts, (names.size() * leeway_percent + parts * 100 - 1) / (parts * 100));
  if (found.size() + 1 == parts) return found;
  auto even = split_points_within(names, parts, 0);
  return even.size() > found.size() ? even : found;
}

bool splits_keys(const KeyRange& names) {
  const auto is_among_keys = [](const std::string& end) { return is_scoped(end) && end != kKeyScope; };
  return is_among_keys(names.first) || is_among_keys(names.end);
}

bool splits_messages(const std::string& split_point) {
  const auto messages = scoped(kMessageKeys);
  return split_point.starts_with(messages) && split_point != messages;
}

Checked<> check_movable(const KeyRange& names, base::Level level) {
  if (!names.end.empty() && names.end <= names.first) return refusal(Code::bad_range);
  if (level < base::kLevelThird && splits_keys(names)) return refusal(Code::range_splits_keys, kKeyScope);
  if (splits_messages(names.first) || splits_messages(names.end))
    return refusal(Code::range_splits_messages, scoped(kMessageKeys));
  return base::Done{};
}

}  // namespace lock
