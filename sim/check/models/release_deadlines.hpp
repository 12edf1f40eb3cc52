// Limits the time at which a release of a mutex with an unknown outcome can have taken effect.
#pragma once

#include <deque>
#include <span>
#include <vector>

#include "sim/check/history/model.hpp"
#include "sim/check/history/timeline.hpp"

namespace check {

// Once a later acquisition has returned, an owner that acquires no more has no hold to release. Its release
// then becomes an unconfirmed item that ends there, so that the search need not remember it for ever.
class ReleaseDeadlines {
 public:
  ReleaseDeadlines(std::span<const Item> items, Model model);
  ReleaseDeadlines(const ReleaseDeadlines&) = delete;
  ReleaseDeadlines& operator=(const ReleaseDeadlines&) = delete;

  // Returns the items in their original order. They have a valid order if and only if the original ones do.
  std::span<const Item> items() const { return items_; }

 private:
  std::vector<Item> items_;
  std::deque<Operation> ended_;
};

}  // namespace check
