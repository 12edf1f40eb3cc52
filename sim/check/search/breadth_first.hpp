// A search for histories with many unknown outcomes, whose subsets the depth-first search would enumerate.
//
// It keeps only a few variants of each configuration (frontier.hpp). If that makes its result unreliable, it
// starts again with more, so every verdict that it returns is exact.
#pragma once

#include "sim/check/models/found.hpp"
#include "sim/check/search/frontier.hpp"
#include "sim/check/search/verdict.hpp"

namespace check {

template <class M>
class BreadthFirst {
 public:
  BreadthFirst(Configurations<M>& graph, Excess excess) : graph_(graph), excess_(excess) { start(); }

  // After GaveUp, a call with a larger budget continues the search.
  Found run(const Budget& budget) {
    while (taken_ <= budget.configurations && frontier_->bytes() + graph_.model_bytes() <= budget.bytes) {
      if (++taken_ % 1024 == 0 && has_ended(budget)) break;
      const auto is_unobserved = is_complete_ ? std::nullopt : frontier_->take(row_);
      if (is_unobserved) {
        expand(*is_unobserved);
      } else if (!frontier_->is_exact() && is_complete_ != (excess_ == Excess::drop)) {
        variants_max_ *= 4;
        start();
      } else if (is_complete_) {
        return Ordered{};
      } else {
        return Unorderable{graph_.returning_at(row_[0])};
      }
    }
    return GaveUp{};
  }

  std::uint64_t configurations() const { return taken_; }

 private:
  void start() {
    frontier_.emplace(
        Frontier::Shape{graph_.first_bits(), graph_.optional_bits(false), graph_.optional_bits(true)},
        excess_, variants_max_);
    is_complete_ = false;
    add(graph_.initial(), false);
  }

  void add(RowView row, bool is_unobserved) {
    is_complete_ |= graph_.is_complete(row);
    if (!is_complete_) frontier_->add(row, is_unobserved);
  }

  void expand(bool is_unobserved) {
    for (std::uint32_t tried = 0;;) {
      const auto item = graph_.next_candidate(row_, is_unobserved, tried);
      if (item == Timeline::none) return;
      graph_.for_each_successor(row_, item, [&](RowView next, bool unobserved) { add(next, unobserved); });
    }
  }

  Configurations<M>& graph_;
  Excess excess_;
  std::size_t variants_max_ = 1;
  std::optional<Frontier> frontier_;
  Row row_;  // the configuration that was taken last
  bool is_complete_ = false;
  std::uint64_t taken_ = 0;
};

}  // namespace check
