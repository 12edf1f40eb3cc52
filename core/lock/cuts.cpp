#include "core/lock/cuts.hpp"

#include <algorithm>
#include <optional>
#include <string_view>

namespace lock {
namespace {

std::string_view segment_of(std::string_view name) {
  const auto slash = name.find('/');
  return slash == std::string_view::npos ? name : name.substr(0, slash + 1);
}

}  // namespace

std::vector<std::string> cuts(const std::vector<std::string>& names, std::size_t parts,
                              std::size_t leeway_percent) {
  std::vector<std::string> found;
  std::size_t last = 0;
  for (std::size_t part = 1; part < parts; ++part) {
    const std::size_t even = names.size() * part / parts;
    const std::size_t slack = names.size() / parts * leeway_percent / 100;
    const auto cut = [&](std::size_t at) -> std::optional<std::string> {
      if (at <= last || at >= names.size()) return std::nullopt;
      const auto segment = segment_of(names[at]);
      return segment == segment_of(names[at - 1]) ? std::nullopt : std::optional(std::string(segment));
    };
    std::optional<std::string> first;
    std::size_t at = even;
    for (std::size_t away = 0; away <= slack && !first; ++away) {
      at = even + away;
      first = cut(at);
      if (first || away > even) continue;
      at = even - away;
      first = cut(at);
    }
    if (!first && even < names.size()) {
      // Before or behind all copies of that name, whichever is nearer.
      const auto before =
          static_cast<std::size_t>(std::ranges::lower_bound(names, names[even]) - names.begin());
      const auto behind =
          static_cast<std::size_t>(std::ranges::upper_bound(names, names[even]) - names.begin());
      at = before > last && (even - before <= behind - even || behind == names.size()) ? before : behind;
      if (at > last && at < names.size() && even > last) first = names[at];
    }
    if (!first) continue;
    found.push_back(std::move(*first));
    last = at;
  }
  return found;
}

}  // namespace lock
