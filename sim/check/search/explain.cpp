#include "sim/check/search/explain.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "sim/check/history/drawing.hpp"
#include "sim/check/search/model_table.hpp"
#include "sim/check/util/timestamps.hpp"

namespace check {

namespace {

// Operations called after the stuck return cannot be the cause, and are dropped. Operations that returned
// after it are weakened, because their explanation, such as a release, may have been dropped.
std::vector<Item> up_to(std::span<const Item> items, const Operation& stuck, Model model) {
  std::vector<Item> kept;
  for (auto item : items) {
    if (item.operation->start > *stuck.end) continue;
    item.*kind_of(model).weakened |= item.operation->end && *item.operation->end > *stuck.end;
    kept.push_back(item);
  }
  return kept;
}

// A release does not conflict with an acquisition, but a reader needs to see it.
bool is_context(const Operation& operation, const Operation& stuck) {
  return holds_alternative<MutexRelease>(operation.op) && holds_alternative<MutexAcquire>(stuck.op);
}

std::string conflict_text(const Operation& stuck, const History& core) {
  std::vector<const Operation*> others;
  for (const auto& operation : core) {
    if (!(operation == stuck) && !is_context(operation, stuck)) others.push_back(&operation);
  }
  const auto call = describe_call(stuck);
  if (others.empty()) return call + ", which no linearization allows";
  if (others.size() == 1) return call + ", which conflicts with: " + describe_call(*others.front());
  const auto sentence = call + ", which cannot be linearized with " + std::to_string(others.size());
  const auto releases = std::ranges::count_if(core, [&](const auto& one) { return is_context(one, stuck); });
  if (releases == 0) return sentence + " other operations";
  return sentence + " other acquisitions and " + std::to_string(releases) +
         (releases == 1 ? " release" : " releases");
}

// Returns the items that are not weakened, and the context between them.
std::vector<std::uint32_t> core_of(std::span<const Item> shrunk, const Operation& stuck, Model model) {
  const auto weakened = kind_of(model).weakened;
  auto first_return = kNever;
  for (const auto& item : shrunk) {
    if (!(item.*weakened)) first_return = std::min(first_return, item.operation->end.value_or(kNever));
  }
  std::vector<std::uint32_t> core;
  for (std::uint32_t i = 0; i < shrunk.size(); ++i) {
    const Operation& one = *shrunk[i].operation;
    if (!(shrunk[i].*weakened) || (is_context(one, stuck) && one.end.value_or(kNever) > first_return))
      core.push_back(i);
  }
  return core;
}

// Finds the core of a violation that a search has found. `similar` limits each further search.
Unorderable shrunk_violation(const FirstViolation& first, Model model, const Budget& budget,
                             const Budget& similar) {
  const auto& items = first.prefix.items;
  const auto stuck = first.is_first ? first.prefix.last : first.found.item;
  auto suspects = up_to(items, *items[stuck].operation, model);
  // Loose items may make the suspects orderable. All items are then used instead.
  if (kind_of(model).weakened == &Item::loose &&
      !base::holds_alternative<Unorderable>(judge(suspects, model, similar).found))
    suspects = items;
  const auto shrunk = shrink(std::move(suspects), model, budget);
  const auto result = judge(shrunk, model, similar);
  const auto* still = base::get_if<Unorderable>(&result.found);
  std::map<const Operation*, std::uint32_t> numbers;
  for (std::uint32_t i = 0; i < items.size(); ++i) numbers.emplace(items[i].operation, i);
  Unorderable found{still ? numbers.at(shrunk[still->item].operation) : stuck};
  for (const auto i : core_of(shrunk, *items[first.is_first ? stuck : found.item].operation, model))
    found.core.push_back(numbers.at(shrunk[i].operation));
  return found;
}

std::string about(const std::string& key, const std::string& sentence) {
  return key.empty() ? sentence : key + ": " + sentence;
}

NotLinearizable contradiction(const std::string& key, const FirstViolation& first) {
  const auto& [prefix, found, is_first] = first;
  const bool has_last = std::ranges::count(found.core, prefix.last) > 0;
  const auto blamed = is_first || has_last ? prefix.last : found.item;
  const Operation& call = *prefix.originals[blamed];
  History core;
  for (const auto item : found.core) core.push_back(*prefix.originals[item]);
  if (std::ranges::count(found.core, blamed) == 0) core.push_back(call);
  std::ranges::stable_sort(core, {}, &Operation::start);
  const auto sentence = found.reason.empty() ? conflict_text(call, core)
                        : found.item == blamed
                            ? found.reason
                            : describe_call(call) + ", which cannot be explained; " + found.reason;
  auto drawing = draw(core);
  return {key, about(key, sentence), std::move(core), std::move(drawing), call};
}

}  // namespace

Verdict explain(const std::string& key, std::span<const Item> items, const Judged& judged,
                const CheckItems& check, Model model, const Budget& budget) {
  if (const auto* gave_up = base::get_if<GaveUp>(&judged.found)) {
    if (!gave_up->reason.empty()) return Undecided{key, about(key, "undecided, because " + gave_up->reason)};
    return Undecided{key, about(key, "undecided after " + std::to_string(judged.configurations) +
                                         (judged.configurations == 1 ? " configuration" : " configurations") +
                                         "; a larger budget may decide it")};
  }
  budget.on_violation();
  auto first = first_violation(items, judged, check, budget);
  // Weakened operations can make a search far harder than the one that has found the violation.
  if (first.found.core.empty())
    first.found =
        shrunk_violation(first, model, budget, at_most(budget, 100'000 + 2 * judged.configurations));
  return contradiction(key, first);
}

}  // namespace check
