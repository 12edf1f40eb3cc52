#include "sim/check/models/stale_read.hpp"

#include <algorithm>
#include <map>

#include "sim/check/util/timestamps.hpp"

namespace check {

namespace {

// The values that the register had directly before and after an operation, and the one that it wrote.
struct Effect {
  const Value* before = nullptr;
  const Value* after = nullptr;
  const Value* written = nullptr;
};

Effect effect_of(const Operation& operation) {
  if (const auto* write = get_if<Write>(&operation.op)) return {nullptr, &write->value, &write->value};
  if (const auto* seen = outcome<ValueSeen>(operation)) return {&seen->value, &seen->value};
  const auto* cas = get_if<Cas>(&operation.op);
  const auto* swapped = outcome<Swapped>(operation);
  return cas && (!swapped || swapped->yes) ? Effect{&cas->from, &cas->to, &cas->to} : Effect();
}

// For each value, the calls of its writers in order, each with the latest return so far.
class Writers {
 public:
  Writers(std::span<const Item> items, const Value& initial) {
    by_value_[initial].emplace_back(kEver, kEver);
    for (const auto& item : items) {
      if (const auto* written = effect_of(*item.operation).written)
        by_value_[*written].emplace_back(item.start(), item.is_optional() ? kNever : *item.operation->end);
    }
    for (auto& [value, writers] : by_value_) {
      std::ranges::sort(writers);
      for (std::size_t i = 1; i < writers.size(); ++i)
        writers[i].second = std::max(writers[i].second, writers[i - 1].second);
    }
  }

  bool may_write(const Value& value, std::int64_t from, std::int64_t to) const {
    const auto found = by_value_.find(value);
    if (found == by_value_.end()) return false;
    const auto later = std::ranges::upper_bound(found->second, std::pair(to, kNever));
    return later != found->second.begin() && std::prev(later)->second >= from;
  }

 private:
  std::map<Value, std::vector<std::pair<std::int64_t, std::int64_t>>> by_value_;
};

}  // namespace

std::optional<Unorderable> find_stale_read(std::span<const Item> items, const Value& initial) {
  const auto operation = [&](std::uint32_t i) -> const Operation& { return *items[i].operation; };
  const auto start = [&](std::uint32_t i) { return operation(i).start; };
  const auto end = [&](std::uint32_t i) { return *operation(i).end; };
  const auto left = [&](std::uint32_t i) -> const Value& { return *effect_of(operation(i)).after; };
  std::vector<std::uint32_t> by_call;
  for (std::uint32_t i = 0; i < items.size(); ++i) {
    if (!items[i].is_optional() && !items[i].unconfirmed && effect_of(operation(i)).after)
      by_call.push_back(i);
  }
  auto by_return = by_call;
  std::ranges::stable_sort(by_call, {}, start);
  std::ranges::stable_sort(by_return, {}, end);
  const Writers writers(items, initial);
  // Of the operations that have returned: the one that was called last, and the last with another value.
  std::optional<std::uint32_t> last, other;
  auto returned = by_return.begin();
  for (const auto i : by_call) {
    for (; returned != by_return.end() && end(*returned) < start(i); ++returned) {
      const bool differs = last && left(*returned) != left(*last);
      if (!last || start(*returned) > start(*last)) {
        if (differs) other = last;
        last = *returned;
      } else if (differs && (!other || start(*returned) > start(*other))) {
        other = *returned;
      }
    }
    const auto* found = effect_of(operation(i)).before;
    if (!found) continue;
    if (!writers.may_write(*found, kEver, end(i))) return Unorderable{i, {i}};
    const auto witness = last && left(*last) == *found ? other : last;
    if (witness && !writers.may_write(*found, start(*witness), end(i))) return Unorderable{i, {i, *witness}};
  }
  return std::nullopt;
}

}  // namespace check
