#include "sim/client/work_spans.hpp"

#include <limits>
#include <optional>
#include <utility>

namespace sim {
namespace {

WorkOverlap overlap_of(const std::string& name, const WorkSpan& earlier, const WorkSpan& later,
                       const HoldLog& holds) {
  // A client may receive its grant after that of the next holder.
  const auto [first, second] = std::minmax(earlier.token, later.token);
  const auto end = holds.end_of(name, first);
  return {name, earlier, later, end && end->last_grant < second};
}

// Two machines that each call `acquire` mean to exclude each other, although one owner gives them one hold.
bool is_same_work(const WorkSpan& one, const WorkSpan& other) {
  return one.token && one.token == other.token &&
         (one.place == other.place || !one.is_detached || !other.is_detached);
}

// Returns true if the overlap needs no fault of the servers.
bool is_explained(const WorkOverlap& overlap) {
  return overlap.had_hold_ended || !overlap.culprit().token || overlap.earlier.token == overlap.later.token;
}

// Of the users of a full semaphore, the one to blame is one without a hold.
std::optional<WorkOverlap> find_overlap(const std::string& name, const std::vector<const WorkSpan*>& earlier,
                                        const WorkSpan& later, const HoldLog& holds) {
  const auto slots_of = [&](const WorkSpan& span) {
    const auto slots = span.slots.find(name);
    return slots != span.slots.end() ? slots->second : std::numeric_limits<std::uint32_t>::max();
  };
  std::multimap<lock::Token, const WorkSpan*> counted{{later.token, &later}};
  std::vector<const WorkSpan*> open;
  for (const auto* other : earlier) {
    const auto [first, last] = counted.equal_range(other->token);
    if (std::any_of(first, last, [&](const auto& one) { return is_same_work(*one.second, *other); }))
      continue;
    if (other->token) counted.emplace(other->token, other);
    open.push_back(other);
  }
  auto slots = slots_of(later);
  for (const auto* other : open) slots = std::min(slots, slots_of(*other));
  if (open.size() < slots) return std::nullopt;
  std::optional<WorkOverlap> found;
  for (const auto* other : open) {
    if (std::min(slots_of(later), slots_of(*other)) != slots) continue;
    auto overlap = overlap_of(name, *other, later, holds);
    if (!found || (slots > 1 && is_explained(overlap) && !is_explained(*found))) found = std::move(overlap);
  }
  return found;
}

}  // namespace

std::vector<WorkOverlap> find_overlaps(std::vector<WorkSpan> spans, const HoldLog& holds) {
  std::ranges::stable_sort(spans, {}, &WorkSpan::started);
  std::vector<WorkOverlap> found;
  std::map<std::string, std::vector<const WorkSpan*>> open;
  for (const auto& span : spans) {
    std::optional<WorkOverlap> first;
    for (const auto& name : span.names) {
      auto& others = open[name];
      std::erase_if(others, [&](const WorkSpan* other) { return other->ended <= span.started; });
      if (!first) first = find_overlap(name, others, span, holds);
      others.push_back(&span);
    }
    if (first) found.push_back(std::move(*first));
  }
  return found;
}

}  // namespace sim
