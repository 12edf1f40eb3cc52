// Operations on one key as accesses to a register whose values are written once each (value_order.hpp).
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
  LargeArray<std::uint32_t> items;  // of each access
  // Which item shows what the access found or left, where that is another one; none: always its own.
  std::vector<std::uint32_t> shown_by = {};
  std::uint32_t values = 1;                  // the first is there at the beginning
  std::vector<std::uint32_t> contradiction;  // items that can't both be true, whatever the order; else none
  bool in_turn = false;

  std::uint32_t new_value() { return values++; }
  void add(std::span<const Item> of, std::uint32_t item, Access::What what, std::uint32_t from,
           std::uint32_t to) {
    const Operation& operation = *of[item].operation;
    // Set where it stands: a copy would wait for each of its parts to be stored.
    Access& access = all.emplace_back();
    access.what = what;
    access.from = from;
    access.to = to;
    access.call = operation.start;
    access.ret = operation.end.value_or(kNever);
    items.push_back(item);
  }
};

// Nothing: some value may be written twice, or something else happens to the key.
std::optional<Accesses> accesses_of_register(std::span<const Item> items, const Value& initial);
std::optional<Accesses> accesses_of_text(std::span<const Item> items);
// One holder at a time.
std::optional<Accesses> accesses_of_lock(std::span<const Item> items);
// Status records, whose revisions rise.
std::optional<Accesses> accesses_of_record(std::span<const Item> items);

}  // namespace check
