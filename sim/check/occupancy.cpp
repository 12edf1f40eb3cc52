#include "sim/check/occupancy.hpp"

#include <algorithm>

#include "sim/check/hold_names.hpp"
#include "sim/check/models/callers.hpp"
#include "sim/check/util/timestamps.hpp"

namespace check {

namespace {

// What the replies say about the end of one hold.
struct HoldEnd {
  std::size_t granted = 0;  // lines, so one for each name of each entry
  std::size_t left = 0;
  std::int64_t first_left = kNever;
  std::int64_t last_left = kEver;
  std::int64_t released = kNever;
  std::int64_t removed = kNever;  // by an immediate break or by the result of a run
  bool reentered = false;
  bool broken = false;
  bool has_delay = false;
  bool has_maximum = false;
  bool has_retry_delay = false;
  bool was_stopped = false;

  void learn(const Operation& operation);
  std::int64_t free_by() const;
};

void HoldEnd::learn(const Operation& operation) {
  if (const auto* request = lock_request(operation)) {
    ++granted;
    reentered |= is_reentry(operation);
    has_delay |= request->lock_delay_ms > 0;
    const auto* once = get_if<Once>(&operation.op);
    has_maximum |= (once ? once->max_hold_ms : request->max_hold_ms) > 0;
    has_retry_delay |= once && once->retry_delay_ms > 0;
    return;
  }
  was_stopped |= ends_stopped_work(operation.op);
  if (has_failed(operation) || outcome<StaleToken>(operation)) return;
  const auto* breaks = get_if<Break>(&operation.op);
  broken |= breaks && !breaks->now;
  if (!operation.ret) return;
  if (holds_alternative<Leave>(operation.op)) {
    ++left;
    first_left = std::min(first_left, *operation.end);
    last_left = std::max(last_left, *operation.end);
  } else if (holds_alternative<Release>(operation.op)) {
    released = std::min(released, *operation.end);
  } else if (!breaks || breaks->now) {
    removed = std::min(removed, *operation.end);
  }
}

// A leave does not prove that a block is over, because lockctl also records one for a hold that had ended.
std::int64_t HoldEnd::free_by() const {
  if (has_retry_delay) return kNever;
  if (has_delay && was_stopped) return removed;
  if (reentered) return left >= granted && !broken && !has_delay ? std::min(removed, last_left) : removed;
  const bool may_be_blocked = broken || (has_delay && has_maximum);
  return std::min({removed, released, may_be_blocked ? kNever : first_left});
}

}  // namespace

ExclusiveGrants exclusive_grants_of(const History& history) {
  ExclusiveGrants grants;
  for (const auto& operation : history) {
    const auto token = new_token(operation);
    if (token && lock_request(operation)->mode == Mode::exclusive)
      grants[operation.key][*token] = *operation.end;
  }
  for (auto& [name, ends] : grants) {
    auto first = kNever;
    for (auto at = ends.rbegin(); at != ends.rend(); ++at) first = at->second = std::min(first, at->second);
  }
  return grants;
}

std::int64_t succeeded_by(const ExclusiveGrants& grants, std::string_view name, Token token) {
  const auto ends = grants.find(name);
  if (ends == grants.end()) return kNever;
  const auto next = ends->second.upper_bound(token);
  return next == ends->second.end() ? kNever : next->second;
}

Occupancy::Occupancy(const History& history) {
  std::map<Token, HoldEnd> holds;
  for (const auto& operation : history) {
    const auto granted = granted_token(operation);
    if (const auto token = granted ? granted : token_in<Release, Leave, Break, OnceFinish>(operation.op))
      holds[*token].learn(operation);
  }
  const HoldNames hold_names(history);
  const auto exclusive = exclusive_grants_of(history);
  for (const auto& operation : history) {
    const auto* request = lock_request(operation);
    if (!request) continue;
    Kind kind(request->mode, request->limit);
    auto end = operation.end.value_or(kNever);
    // At level 1, a block keeps out every mode. A hold that no reply shows may have left one too.
    bool may_block = !operation.ret;
    if (const auto token = granted_token(operation)) {
      const HoldEnd& hold = holds.at(*token);
      end = std::min(hold_names.is_divided(*token) ? hold.removed : hold.free_by(),
                     succeeded_by(exclusive, operation.key, *token));
      may_block = hold.broken || hold.has_delay;
    }
    if (may_block && may_be_at_first_level({&operation})) kind = {Mode::exclusive, 1};
    end = std::max(end, operation.start);
    names_[operation.key][kind].add(operation.start, end);
    all_.add(operation.start, end);
  }
  for (auto& [name, kinds] : names_) {
    for (auto& [kind, uses] : kinds) uses.sort();
  }
  all_.sort();
}

bool Occupancy::was_available(std::string_view name, const Acquire& wanted, const Operation& request,
                              const Operation* own) const {
  const std::size_t own_lines = own ? 1 : 0;
  const auto all = users(name, request);
  if (all <= own_lines) return true;
  if (wanted.mode == Mode::exclusive) return false;
  const auto& kinds = names_.at(name);
  const auto same = kinds.find({wanted.mode, wanted.limit});
  if (same == kinds.end() || same->second.count(request) < all) return false;
  return wanted.mode == Mode::shared || all - own_lines < wanted.limit;
}

std::size_t Occupancy::users(std::string_view name, const Operation& request) const {
  const auto kinds = names_.find(name);
  if (kinds == names_.end()) return 0;
  std::size_t count = 0;
  for (const auto& [kind, uses] : kinds->second) count += uses.count(request);
  return count;
}

void Occupancy::Uses::add(std::int64_t start, std::int64_t end) {
  starts.push_back(start);
  ends.push_back(end);
}

void Occupancy::Uses::sort() {
  std::ranges::sort(starts);
  std::ranges::sort(ends);
}

std::size_t Occupancy::Uses::count(const Operation& during) const {
  const auto begun = std::ranges::upper_bound(starts, *during.end) - starts.begin();
  const auto over = std::ranges::lower_bound(ends, during.start) - ends.begin();
  return static_cast<std::size_t>(begun - over);
}

}  // namespace check
