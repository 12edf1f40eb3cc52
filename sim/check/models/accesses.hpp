// Translates the operations on one key into accesses to a register with unique writes (value_order.hpp).
#pragma once

#include <optional>
#include <span>
#include <vector>

#include "sim/check/history/timeline.hpp"
#include "sim/check/models/value_order.hpp"
#include "sim/check/util/timestamps.hpp"

namespace check {

struct Accesses {
  LargeArray<Access> all;
  LargeArray<std::uint32_t> items;  // the item of each access
  // For each access, the item that is the evidence of what it read or wrote. If the list is empty, that is
  // the access's own item.
  std::vector<std::uint32_t> shown_by = {};
  std::uint32_t values = 1;                  // value 0 is the initial value
  std::vector<std::uint32_t> contradiction;  // items that contradict each other in every order, if any
  bool consecutive = false;

  std::uint32_t new_value() { return values++; }
  void add(std::span<const Item> of, std::uint32_t item, Access::What what, std::uint32_t from,
           std::uint32_t to) {
    const Operation& operation = *of[item].operation;
    // The access is built in place, because a copy would stall on the stores of its fields.
    Access& access = all.emplace_back();
    access.what = what;
    access.from = from;
    access.to = to;
    access.call = operation.start;
    access.ret = operation.end.value_or(kNever);
    items.push_back(item);
  }
};

// These return nullopt if a value may be written twice or the key has other kinds of operations.
std::optional<Accesses> accesses_of_register(std::span<const Item> items, const Value& initial);
std::optional<Accesses> accesses_of_text(std::span<const Item> items);
// Applies to a lock with one holder at a time.
std::optional<Accesses> accesses_of_lock(std::span<const Item> items);
// Applies to status records, whose revisions increase.
std::optional<Accesses> accesses_of_record(std::span<const Item> items);

}  // namespace check
