#include "sim/check/models/stale_read.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <set>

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
      const auto* put = get_if<Put>(&item.operation->op);
      const auto* written = effect_of(*item.operation).written;
      if (!put && !written) continue;
      by_value_[put ? Value(put->value) : *written].emplace_back(
          item.start(), item.is_optional() ? kNever : *item.operation->end);
      if (put) lengths_.insert(put->value.size());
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

  bool may_put_a_prefix(std::string_view text, std::int64_t from, std::int64_t to) const {
    return std::any_of(lengths_.begin(), lengths_.upper_bound(text.size()),
                       [&](std::size_t length) { return may_write(Text(text.substr(0, length)), from, to); });
  }

 private:
  std::set<std::size_t> lengths_;  // of the values of puts
  std::map<Value, std::vector<std::pair<std::int64_t, std::int64_t>>> by_value_;
};

// Passes each item with a confirmed outcome to `on_call`, after passing those that returned before its call
// to `on_return`. Returns the first violation that `on_call` finds.
template <class OnReturn, class OnCall>
std::optional<Unorderable> sweep(std::span<const Item> items, const OnReturn& on_return,
                                 const OnCall& on_call) {
  const auto end = [&](std::uint32_t i) { return *items[i].operation->end; };
  std::vector<std::uint32_t> by_call;
  for (std::uint32_t i = 0; i < items.size(); ++i) {
    if (!items[i].is_optional() && !items[i].unconfirmed) by_call.push_back(i);
  }
  auto by_return = by_call;
  std::ranges::stable_sort(by_call, {}, [&](std::uint32_t i) { return items[i].operation->start; });
  std::ranges::stable_sort(by_return, {}, end);
  auto returned = by_return.begin();
  for (const auto i : by_call) {
    while (returned != by_return.end() && end(*returned) < items[i].operation->start) on_return(*returned++);
    if (auto found = on_call(i)) return found;
  }
  return std::nullopt;
}

// Returns whether appends alone can lead from the result of `earlier` to the text.
bool can_grow_into(const Operation& earlier, std::string_view text) {
  if (const auto* put = get_if<Put>(&earlier.op)) return text.starts_with(put->value);
  if (const auto* append = get_if<Append>(&earlier.op)) return text.rfind(append->value) != text.npos;
  return text.starts_with(outcome<ValueSeen>(earlier)->value.value_or(""));
}

}  // namespace

std::optional<Unorderable> find_stale_read(std::span<const Item> items, const Value& initial) {
  const auto start = [&](std::uint32_t i) { return items[i].operation->start; };
  const auto left = [&](std::uint32_t i) { return effect_of(*items[i].operation).after; };
  const Writers writers(items, initial);
  // Of the operations that have returned: the one that was called last, and the last with another value.
  std::optional<std::uint32_t> last, other;
  const auto on_return = [&](std::uint32_t i) {
    if (!left(i)) return;
    const bool differs = last && *left(i) != *left(*last);
    if (!last || start(i) > start(*last)) {
      if (differs) other = last;
      last = i;
    } else if (differs && (!other || start(i) > start(*other))) {
      other = i;
    }
  };
  return sweep(items, on_return, [&](std::uint32_t i) -> std::optional<Unorderable> {
    const auto* found = effect_of(*items[i].operation).before;
    if (!found) return std::nullopt;
    const auto end = *items[i].operation->end;
    if (!writers.may_write(*found, kEver, end)) return Unorderable{i, {i}};
    const auto witness = last && *left(*last) == *found ? other : last;
    if (witness && !writers.may_write(*found, start(*witness), end)) return Unorderable{i, {i, *witness}};
    return std::nullopt;
  });
}

std::optional<Unorderable> find_stale_get(std::span<const Item> items) {
  const Writers writers(items, Text());
  // The get, the put and the append that were called last among those that have returned.
  std::array<std::optional<std::uint32_t>, 3> witnesses;
  const auto on_return = [&](std::uint32_t i) {
    const Operation& one = *items[i].operation;
    auto& last = witnesses[holds_alternative<Get>(one.op) ? 0 : holds_alternative<Put>(one.op) ? 1 : 2];
    if (!last || one.start > items[*last].operation->start) last = i;
  };
  return sweep(items, on_return, [&](std::uint32_t i) -> std::optional<Unorderable> {
    const auto* seen = outcome<ValueSeen>(*items[i].operation);
    for (const auto witness : witnesses) {
      if (!seen || !witness) continue;
      const Operation& earlier = *items[*witness].operation;
      const auto text = seen->value.value_or("");
      if (!can_grow_into(earlier, text) &&
          !writers.may_put_a_prefix(text, earlier.start, *items[i].operation->end))
        return Unorderable{i, {i, *witness}};
    }
    return std::nullopt;
  });
}

}  // namespace check
