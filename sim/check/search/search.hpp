// Searches for an order of some items in a model.
#pragma once

#include "sim/check/search/breadth_first.hpp"
#include "sim/check/search/depth_first.hpp"
#include "sim/check/search/judge.hpp"
#include "sim/check/util/timestamps.hpp"

namespace check {

// Runs the depth-first search and both breadth-first searches in turns, until one has a verdict.
template <class M>
Judged search_in_turns(Configurations<M>& graph, std::uint64_t first_turn, const Budget& budget) {
  DepthFirst<M> exact(graph);
  BreadthFirst<M> refuting(graph, Excess::merge);
  BreadthFirst<M> confirming(graph, Excess::drop);
  for (auto limit = first_turn;; limit *= 2) {
    const auto turn = at_most(budget, limit);
    auto found = exact.run(turn);
    if (base::holds_alternative<GaveUp>(found)) found = refuting.run(turn);
    if (base::holds_alternative<GaveUp>(found)) found = confirming.run(turn);
    if (!base::holds_alternative<GaveUp>(found) || limit >= budget.configurations || has_ended(budget))
      return {found, exact.configurations() + refuting.configurations() + confirming.configurations()};
  }
}

// Returns whether the items have an order in which each takes effect when the budget's candidate says.
template <class M>
bool has_proposed_order(const M& model, std::span<const Item> items, std::vector<Traits> traits,
                        const Budget& budget) {
  for (std::uint32_t i = 0; i < items.size(); ++i) {
    const Operation& operation = *items[i].operation;
    if (items[i].loose || items[i].unconfirmed) return false;
    const auto moment = traits[i].placed ? budget.candidate(operation) : std::nullopt;
    if (!moment || *moment < operation.start || *moment > operation.end.value_or(kNever)) continue;
    // The candidate may contradict the order of one client's calls, which touch only at their ends.
    if (*moment == operation.start || *moment == operation.end) continue;
    traits[i].placed = *moment != kNever;
    traits[i].may_skip = !operation.end;
    traits[i].moment = moment;
    traits[i].kind = ~i;
  }
  const Timeline timeline(items, traits);
  Configurations<M> graph(model, traits, timeline);
  return base::holds_alternative<Ordered>(
      DepthFirst<M>(graph).run(at_most(budget, 1'000 + 64 * items.size())));
}

enum class Strategy { depth_first, in_turns };

// M is a model as in configurations.hpp. It is constructed from the items and `args`, and has traits(). It
// may have useful(items), which returns the items that can matter.
template <class M, Strategy kStrategy = Strategy::in_turns, class... Args>
Judged search_with(std::span<const Item> items, const Budget& budget, const Args&... args) {
  std::vector<bool> useful(items.size(), true);
  if constexpr (requires { M::useful(items); }) useful = M::useful(items);
  std::vector<Item> kept;
  std::vector<std::uint32_t> numbers;
  for (std::uint32_t i = 0; i < items.size(); ++i) {
    if (!useful[i]) continue;
    kept.push_back(items[i]);
    numbers.push_back(i);
  }
  const M model(kept, args...);
  std::vector<Traits> traits(model.traits().begin(), model.traits().end());
  for (std::size_t i = 0; i < kept.size(); ++i) {
    if (!kept[i].unconfirmed || kept[i].is_optional()) continue;
    traits[i].placed &= !traits[i].reads;
    traits[i].may_skip = true;
    traits[i].kind = ~traits[i].kind;
  }
  if (budget.candidate && has_proposed_order(model, kept, traits, budget)) return {Ordered{}};
  const Timeline timeline(kept, traits);
  Configurations<M> graph(model, traits, timeline);
  auto judged = [&]() -> Judged {
    if constexpr (kStrategy == Strategy::in_turns) {
      if (!timeline.optional().empty()) return search_in_turns(graph, 100 + 4 * kept.size(), budget);
    }
    DepthFirst<M> search(graph);
    return {search.run(budget), search.configurations()};
  }();
  if (auto* unorderable = base::get_if<Unorderable>(&judged.found))
    unorderable->item = numbers[unorderable->item];
  return judged;
}

}  // namespace check
