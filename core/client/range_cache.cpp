#include "core/client/range_cache.hpp"

#include <algorithm>

namespace client {

void RangeCache::note(const lock::Location& location) {
  const auto& names = location.names;
  if (location.server.empty() || !lock::contains(names, names.first)) return;
  auto from = by_first_.upper_bound(names.first);
  if (from != by_first_.begin() && lock::contains(std::prev(from)->second.names, names.first)) --from;
  const auto to = names.end.empty() ? by_first_.end() : by_first_.lower_bound(names.end);
  if (std::any_of(from, to, [&](const auto& known) { return known.second.version > location.version; }))
    return;
  by_first_.erase(from, to);
  if (by_first_.size() >= capacity_) by_first_.clear();
  by_first_.emplace(names.first, location);
}

void RangeCache::forget(const std::string& server) {
  std::erase_if(by_first_, [&](const auto& known) { return known.second.server == server; });
}

std::string_view RangeCache::server_of(std::string_view name) const {
  const auto next = by_first_.upper_bound(name);
  if (name.empty() || next == by_first_.begin()) return {};
  const auto& location = std::prev(next)->second;
  return lock::contains(location.names, name) ? std::string_view(location.server) : std::string_view();
}

std::vector<lock::Location> RangeCache::locations() const {
  std::vector<lock::Location> all;
  all.reserve(by_first_.size());
  for (const auto& [first, location] : by_first_) all.push_back(location);
  return all;
}

}  // namespace client
