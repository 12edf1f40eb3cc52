// One key's evidence against one model.
#pragma once

#include <span>
#include <vector>

#include "sim/check/history/model.hpp"
#include "sim/check/history/timeline.hpp"
#include "sim/check/models/found.hpp"
#include "sim/check/search/verdict.hpp"

namespace check {

struct Judged {
  Found found;                       // Unorderable::item counts within the items given
  std::uint64_t configurations = 0;  // what it cost
};

// By the values alone where they tell the order, else by a search.
Judged judge(std::span<const Item> items, Model model, const Budget& budget);
Judged search(std::span<const Item> items, Model model, const Budget& budget);

// Weakens one item after the other (ModelKind::weakened) as long as no order is found; the others are the
// core. Requires that there is no order of the items as given. Its work is bounded, so the core need not be
// minimal.
std::vector<Item> shrink(std::vector<Item> items, Model model, const Budget& whole);

}  // namespace check
