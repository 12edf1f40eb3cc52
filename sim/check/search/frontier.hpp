// The configurations of a breadth-first search, by their place in the timeline.
//
// Configurations that differ only in the optional items that they have used are variants of each other. A
// variant that has used a superset of another's items is redundant. Of the others, only a limited number is
// kept, which makes the search inexact in a known direction.
#pragma once

#include <map>
#include <optional>
#include <queue>
#include <tuple>

#include "sim/check/search/configurations.hpp"
#include "sim/check/util/row_set.hpp"

namespace check {

// What happens to a variant beyond the limit.
enum class Excess {
  drop,   // The most expensive variant is dropped. An order that is found exists.
  merge,  // Two become one that has used only what both have. If no order is found, none exists.
};

class Frontier {
 public:
  struct Shape {
    std::size_t first_bits;  // the index of the first word that has bits of items
    Row optional;            // the bits of the optional items
    Row overwriting;         // those of them that apply in any state, and are therefore worth more
  };

  Frontier(Shape shape, Excess excess, std::size_t variants_max);

  void add(RowView row, bool is_unobserved);
  // Removes a configuration with the earliest place and copies it to `row`. Returns its `is_unobserved`, or
  // nullopt if the frontier is empty.
  std::optional<bool> take(Row& row);
  // Returns whether no variant has been dropped or merged.
  bool is_exact() const { return is_exact_; }
  std::uint64_t bytes() const { return variants_ * (2 * shape_.optional.size() * 8 + 48); }

 private:
  struct Variant {
    std::uint32_t cost;
    bool is_unobserved;
    bool is_removed = false;
  };
  // The number of required items that have taken effect, the cost, and the variant. Each step increases the
  // first two, so a variant is rarely replaced after it was taken.
  using Rank = std::tuple<std::uint32_t, std::uint32_t, std::uint32_t>;
  struct Layer {
    explicit Layer(std::size_t width) : keys(width) {}
    RowSet keys;                                     // rows without their optional bits
    std::vector<std::vector<std::uint32_t>> by_key;  // the variants of each
    std::vector<Variant> variants;
    Row cells;  // the rows of the variants
    std::priority_queue<Rank, std::vector<Rank>, std::greater<>> waiting;
  };

  RowView row_of(const Layer& layer, std::uint32_t variant) const;
  std::uint32_t cost_of(RowView row) const;
  bool make_room(Layer& layer, std::vector<std::uint32_t>& kept);

  Shape shape_;
  Excess excess_;
  std::size_t variants_max_;
  std::map<std::uint64_t, Layer> layers_;
  std::uint64_t variants_ = 0;  // in all layers
  bool is_exact_ = true;
  Row key_;
  Row added_;
};

}  // namespace check
