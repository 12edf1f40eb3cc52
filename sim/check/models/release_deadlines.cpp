#include "sim/check/models/release_deadlines.hpp"

#include <algorithm>
#include <map>

#include "sim/check/models/model_mutex.hpp"
#include "sim/check/util/timestamps.hpp"

namespace check {

ReleaseDeadlines::ReleaseDeadlines(std::span<const Item> items, Model model)
    : items_(items.begin(), items.end()) {
  if (model == Model::mutex || model == Model::semaphore || std::ranges::none_of(items, &Item::is_optional))
    return;
  const MutexModel mutex(items, model);
  const auto requests = mutex.requests();
  std::map<std::uint32_t, std::int64_t> acquires_until;  // by owner
  // The call of each successful acquisition, and the earliest return of it or of one that was called later.
  std::vector<std::pair<std::int64_t, std::int64_t>> grants;
  for (std::size_t i = 0; i < items.size(); ++i) {
    if (requests[i].owner == MutexModel::kAnyOwner) return;
    if (!requests[i].acquires || requests[i].is_refused) continue;
    const auto end = items[i].is_optional() ? kNever : *items[i].operation->end;
    auto& until = acquires_until.try_emplace(requests[i].owner, end).first->second;
    until = std::max(until, end);
    if (end != kNever && !items[i].unconfirmed) grants.emplace_back(items[i].start(), end);
  }
  std::ranges::sort(grants);
  for (auto i = grants.size(); i-- > 1;)
    grants[i - 1].second = std::min(grants[i - 1].second, grants[i].second);
  for (std::size_t i = 0; i < items.size(); ++i) {
    if (requests[i].acquires || items[i].loose || items[i].operation->end) continue;
    auto after = items[i].start();
    if (const auto until = acquires_until.find(requests[i].owner); until != acquires_until.end())
      after = std::max(after, until->second);
    const auto next = std::ranges::upper_bound(grants, std::pair(after, kNever));
    if (next == grants.end()) continue;
    ended_.push_back(*items[i].operation);
    ended_.back().end = next->second;
    items_[i].operation = &ended_.back();
    items_[i].unconfirmed = true;
  }
}

}  // namespace check
