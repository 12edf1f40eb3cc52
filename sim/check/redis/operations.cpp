// A depth-first search for a linearization that remembers its dead ends (Wing and Gong 1993, Lowe 2017).
#include <algorithm>
#include <utility>

#include "sim/check/redis/check.hpp"
#include "sim/check/redis/model.hpp"

namespace check::redis {
namespace {

constexpr std::uint64_t kStepsMax = 200'000;  // for one key set

class OrderSearch {
 public:
  OrderSearch(const KeySet& key_set, bool clocks_are_bounded) : clocks_are_bounded_(clocks_are_bounded) {
    for (const auto& operation : key_set) {
      if (operation.outcome == Operation::Outcome::replied) operations_.push_back(&operation);
    }
    // The order of the replies is the most likely one, so it is tried first.
    std::ranges::stable_sort(operations_, {}, &Operation::end);
    replied_ = operations_.size();
    for (const auto& operation : key_set) {
      if (operation.outcome == Operation::Outcome::unknown) operations_.push_back(&operation);
    }
    placed_.resize(operations_.size());
  }

  // Returns true if the operations that are not placed yet can follow this state.
  bool extend(const Model& state);
  bool has_given_up() const { return steps_ > kStepsMax; }
  std::size_t replied() const { return replied_; }
  Finding explain() const;

 private:
  bool extend_with(std::size_t index, const Model& state) {
    placed_[index] = true;
    const bool is_complete = extend(state);
    placed_[index] = false;
    return is_complete;
  }
  bool try_candidates(const Model& state, std::size_t first);
  bool try_after_expiries(const Model& state, std::size_t index, std::int64_t now);

  bool clocks_are_bounded_;
  std::vector<const Operation*> operations_;  // those with a reply by its time, then the unknown ones
  std::size_t replied_ = 0;
  std::vector<bool> placed_;
  std::map<std::vector<bool>, std::vector<Model>> dead_ends_;
  std::uint64_t steps_ = 0;
  // The first reply that no order explains, and the state in which it was first tried.
  std::size_t stuck_at_ = 0;
  Model stuck_in_;
};

bool OrderSearch::extend(const Model& state) {
  const auto first = static_cast<std::size_t>(std::ranges::find(placed_, false) - placed_.begin());
  if (first >= replied_) return true;
  if (first > stuck_at_) stuck_at_ = first, stuck_in_ = state;
  if (const auto known = dead_ends_.find(placed_); known != dead_ends_.end()) {
    if (std::ranges::find(known->second, state) != known->second.end()) return false;
  }
  if (try_candidates(state, first)) return true;
  dead_ends_[placed_].push_back(state);
  return false;
}

// The next operation has started before the first of the remaining replies.
bool OrderSearch::try_candidates(const Model& state, std::size_t first) {
  const auto now = operations_[first]->end;
  std::vector<std::size_t> candidates;
  for (auto i = first; i < operations_.size(); ++i) {
    if (!placed_[i] && operations_[i]->start <= now) candidates.push_back(i);
  }
  std::vector<std::optional<Model>> after;
  for (const auto i : candidates) {
    ++steps_;
    auto next = state;
    const auto result = next.apply(*operations_[i], clocks_are_bounded_);
    // A read that fits here loses nothing by being placed here.
    if (result.is_possible && result.only_reads && i < replied_) return extend_with(i, state);
    const bool is_useful = result.is_possible && (i < replied_ || next != state);
    after.push_back(is_useful ? std::optional(std::move(next)) : std::nullopt);
  }
  for (std::size_t c = 0; c < candidates.size() && !has_given_up(); ++c) {
    if (after[c] && extend_with(candidates[c], *after[c])) return true;
    if (try_after_expiries(state, candidates[c], now)) return true;
  }
  return false;
}

// A TTL stands still while the cluster has no leader, so no key has to expire. It is therefore enough to let
// keys expire just before an operation that depends on them.
bool OrderSearch::try_after_expiries(const Model& state, std::size_t index, std::int64_t now) {
  const auto keys = state.expirable(*operations_[index], now);
  for (std::uint64_t subset = 1; subset >> keys.size() == 0 && !has_given_up(); ++subset) {
    ++steps_;
    auto next = state;
    for (std::size_t k = 0; k < keys.size(); ++k) {
      if (subset >> k & 1) next.expire(keys[k]);
    }
    if (next.apply(*operations_[index], clocks_are_bounded_).is_possible && extend_with(index, next))
      return true;
  }
  return false;
}

Finding OrderSearch::explain() const {
  const auto& stuck = *operations_[stuck_at_];
  Finding finding{"no order of the commands explains the reply to " + describe(stuck)};
  const auto expected = Model(stuck_in_).apply(stuck, clocks_are_bounded_).expected;
  finding.lines = {finding.what, "after one order of the earlier commands, Redis replies " +
                                     (expected ? describe(*expected) : "that a limit was exceeded")};
  return finding;
}

}  // namespace

Report check_operations(const History& history, bool clocks_are_bounded) {
  Report report;
  for (const auto& key_set : history.key_sets) {
    OrderSearch search(key_set, clocks_are_bounded);
    if (search.extend(Model())) {
      report.checked += search.replied();
    } else if (search.has_given_up()) {
      report.undecided += search.replied();
    } else {
      report.violation = search.explain();
      report.violation->lines.emplace_back("the commands on these keys:");
      for (const auto& operation : key_set) report.violation->lines.push_back("  " + describe(operation));
      break;
    }
  }
  return report;
}

}  // namespace check::redis
