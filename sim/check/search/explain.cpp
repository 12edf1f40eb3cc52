#include "sim/check/search/explain.hpp"

#include <algorithm>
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

// Returns the operations that are not weakened, and the context between them.
History core_of(std::span<const Item> shrunk, const Operation& stuck, Model model) {
  const auto weakened = kind_of(model).weakened;
  auto first_return = kNever;
  for (const auto& item : shrunk) {
    if (!(item.*weakened)) first_return = std::min(first_return, item.operation->end.value_or(kNever));
  }
  History core;
  for (const auto& item : shrunk) {
    const Operation& one = *item.operation;
    if (!(item.*weakened) || (is_context(one, stuck) && one.end.value_or(kNever) > first_return))
      core.push_back(one);
  }
  return core;
}

std::string about(const std::string& key, const std::string& sentence) {
  return key.empty() ? sentence : key + ": " + sentence;
}

NotLinearizable contradiction(const std::string& key, const Operation& stuck, History core,
                              const std::string& reason = "") {
  std::ranges::stable_sort(core, {}, &Operation::start);
  auto why = about(key, reason.empty() ? conflict_text(stuck, core) : reason);
  auto drawing = draw(core);
  return {key, std::move(why), std::move(core), std::move(drawing)};
}

}  // namespace

Verdict explain(const std::string& key, std::span<const Item> items, const Judged& judged, Model model,
                const Budget& budget) {
  if (const auto* gave_up = base::get_if<GaveUp>(&judged.found)) {
    if (!gave_up->reason.empty()) return Undecided{key, about(key, "undecided, because " + gave_up->reason)};
    return Undecided{key, about(key, "undecided after " + std::to_string(judged.configurations) +
                                         (judged.configurations == 1 ? " configuration" : " configurations") +
                                         "; a larger budget may decide it")};
  }
  budget.on_violation();
  const auto& found = base::get<Unorderable>(judged.found);
  const Operation& stuck = *items[found.item].operation;
  if (!found.core.empty()) {
    History core;
    for (const auto item : found.core) core.push_back(*items[item].operation);
    return contradiction(key, stuck, std::move(core), found.reason);
  }
  // Weakened operations can make a search far harder than the one that has found the violation.
  const auto similar = at_most(budget, 100'000 + 2 * judged.configurations);
  // Loose ones may also make the prefix orderable. The whole history is then used instead.
  auto suspects = up_to(items, stuck, model);
  if (kind_of(model).weakened == &Item::loose &&
      !base::holds_alternative<Unorderable>(judge(suspects, model, similar).found))
    suspects.assign(items.begin(), items.end());
  const auto shrunk = shrink(std::move(suspects), model, budget);
  const auto result = judge(shrunk, model, similar);
  const auto* still = base::get_if<Unorderable>(&result.found);
  const Operation& last = still ? *shrunk[still->item].operation : stuck;
  return contradiction(key, last, core_of(shrunk, last, model));
}

}  // namespace check
