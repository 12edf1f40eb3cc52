// Models an exclusive lock as a register. Each hold and each gap between holds is a value, and the tokens
// give their order.
#include <algorithm>

#include "sim/check/models/accesses.hpp"
#include "sim/check/models/callers.hpp"
#include "sim/check/util/number_table.hpp"

namespace check {

namespace {

using What = Access::What;

struct PlainHold {
  Token token;
  std::uint32_t granted;
  std::uint32_t released = NumberTable::none;
  // The first item that may have ended the hold.
  std::uint32_t may_end = NumberTable::none;
  std::int64_t last_seen = kEver;  // the start of the last request that found it
};

// Returns whether the hold is exclusive and has no lock delay.
bool is_plain(const Acquire& op) {
  return op.mode == Mode::exclusive && op.lock_delay_ms == 0;
}

// Returns the holds sorted by token, or nullopt if any other kind of hold was granted or a request without
// waiting was denied.
std::optional<std::vector<PlainHold>> holds_of(std::span<const Item> items) {
  std::vector<PlainHold> holds;
  for (std::uint32_t i = 0; i < items.size(); ++i) {
    const Operation& operation = *items[i].operation;
    if (items[i].indirect) return std::nullopt;
    // lockctl records the end of the first lease only, and the model extends it by the renewals.
    if (holds_alternative<Renew>(operation.op) && is_from_lockctl(operation)) return std::nullopt;
    const auto* acquire = get_if<Acquire>(&operation.op);
    if (!acquire) continue;
    // lockctl records a successful leave even if the hold has reached its maximum before.
    if (!is_plain(*acquire) || (acquire->max_hold_ms > 0 && is_from_lockctl(operation))) return std::nullopt;
    const auto* granted = outcome<Granted>(operation);
    const auto* refused = outcome<NotGranted>(operation);
    if (granted && granted->entries() > 1) return std::nullopt;
    if (refused && !acquire->wait && !refused->refused && !operation.group) return std::nullopt;
    if (granted) holds.push_back({granted->token, i});
  }
  if (!std::ranges::is_sorted(holds, {}, &PlainHold::token)) std::ranges::sort(holds, {}, &PlainHold::token);
  const auto twice = std::ranges::adjacent_find(holds, {}, &PlainHold::token);
  return twice == holds.end() ? std::optional(std::move(holds)) : std::nullopt;
}

class LockAccesses {
 public:
  LockAccesses(std::span<const Item> items, std::vector<PlainHold> holds)
      : items_(items), holds_(std::move(holds)) {
    for (const PlainHold& hold : holds_) numbers_.add(hold.token);
  }

  std::optional<Accesses> read() {
    accesses_.consecutive = true;
    accesses_.values = static_cast<std::uint32_t>(2 * holds_.size() + 1);
    accesses_.all.reserve(items_.size());
    accesses_.items.reserve(items_.size());
    bool has_unknown_grant = false;
    for (std::uint32_t i = 0; i < items_.size(); ++i) {
      const bool acquires = holds_alternative<Acquire>(items_[i].operation->op);
      if (!acquires && !add(i)) return std::nullopt;
      has_unknown_grant |= acquires && !items_[i].operation->ret;
    }
    for (std::uint32_t number = 0; number < holds_.size(); ++number) {
      const PlainHold& hold = holds_[number];
      // A re-acquisition with an unknown outcome may keep the hold beyond its release.
      if (has_unknown_grant && hold.released != NumberTable::none &&
          hold.last_seen >= *items_[hold.released].operation->end)
        return std::nullopt;
      const auto held = 2 * number + 1;
      accesses_.add(items_, hold.granted, What::swap, held - 1, held);
      const auto end = hold.released == NumberTable::none ? hold.may_end : hold.released;
      if (end != NumberTable::none) accesses_.add(items_, end, What::swap, held, held + 1);
    }
    return std::move(accesses_);
  }

 private:
  bool add(std::uint32_t item) {
    const Operation& operation = *items_[item].operation;
    const auto token = token_in<Release, Leave, Renew, CheckHold, Expire>(operation.op);
    if (!token) return false;
    const auto number = numbers_.find(*token);
    const auto* stood = outcome<Stood>(operation);
    // No known grant has this token. If the hold was observed, a grant with an unknown outcome must explain
    // it.
    if (number == NumberTable::none) return !stood || !stood->yes;
    PlainHold& hold = holds_[number];
    const bool releases = token_in<Release, Leave>(operation.op).has_value();
    const bool same_session = is_same_session(items_[item], items_[hold.granted]);
    if (releases && !same_session) return false;
    if (!stood) {
      if (releases || holds_alternative<Expire>(operation.op)) may_end(hold, item);
    } else if (!stood->yes) {
      accesses_.add(items_, item, What::refuse, 2 * number + 1, 0);
    } else if (!releases) {
      accesses_.add(items_, item, What::read, 2 * number + 1, 0);
      hold.last_seen = std::max(hold.last_seen, operation.start);
    } else {
      if (hold.released != NumberTable::none) return false;
      hold.released = item;
    }
    return true;
  }

  void may_end(PlainHold& hold, std::uint32_t item) {
    const Operation& operation = *items_[item].operation;
    const Operation& granted = *items_[hold.granted].operation;
    // A local lease deadline from before the client's request belongs to an earlier entry of the hold.
    const bool is_lease_deadline = holds_alternative<Expire>(operation.op);
    if (is_lease_deadline && operation.client == granted.client && operation.start < granted.start) return;
    if (hold.may_end == NumberTable::none || operation.start < items_[hold.may_end].operation->start)
      hold.may_end = item;
  }

  std::span<const Item> items_;
  std::vector<PlainHold> holds_;
  NumberTable numbers_;
  Accesses accesses_;
};

}  // namespace

std::optional<Accesses> accesses_of_lock(std::span<const Item> items) {
  auto holds = holds_of(items);
  if (!holds || holds->empty()) return std::nullopt;
  return LockAccesses(items, *std::move(holds)).read();
}

}  // namespace check
