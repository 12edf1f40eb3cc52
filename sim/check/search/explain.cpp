#include "sim/check/search/explain.hpp"

#include <algorithm>
#include <utility>

#include "sim/check/history/drawing.hpp"

namespace check {

namespace {

// Operations called after the stuck return cannot be the cause, and are dropped. Operations that returned
// after it are loosened, because their explanation, such as a release, may have been dropped.
std::vector<Item> up_to(std::span<const Item> items, const Operation& stuck) {
  std::vector<Item> kept;
  for (auto item : items) {
    if (item.operation->start > *stuck.end) continue;
    item.loose |= item.operation->end && *item.operation->end > *stuck.end;
    kept.push_back(item);
  }
  return kept;
}

History firm(const std::vector<Item>& items) {
  History core;
  for (const auto& item : items) {
    if (!item.loose) core.push_back(*item.operation);
  }
  std::ranges::stable_sort(core, {}, &Operation::start);
  return core;
}

// Formats a time as a replay does. Small numbers are positions in a recorded log and stay as they are.
std::string time_text(std::int64_t ns) {
  if (ns < 1'000'000) return std::to_string(ns);
  auto micros = std::to_string(ns / 1'000 % 1'000'000);
  return std::to_string(ns / 1'000'000'000) + "." + std::string(6 - micros.size(), '0') + micros + "s";
}

std::string describe_call(const Operation& operation) {
  std::string text = "client " + std::to_string(operation.client) + "'s " + describe(operation.op);
  if (operation.ret) text += " returned \"" + describe(operation.ret) + "\" at " + time_text(*operation.end);
  return text;
}

NotLinearizable contradiction(const std::string& key, const Operation& stuck, History core) {
  std::string why = key + ": " + describe_call(stuck);
  std::vector<const Operation*> others;
  for (const auto& operation : core) {
    if (!(operation == stuck)) others.push_back(&operation);
  }
  if (others.empty()) {
    why += ", which no linearization allows";
  } else if (others.size() == 1) {
    why += ", which conflicts with: " + describe_call(*others.front());
  } else {
    why += ", which cannot be linearized with " + std::to_string(others.size()) + " other operations";
  }
  auto drawing = draw(core);
  return {key, std::move(why), std::move(core), std::move(drawing)};
}

}  // namespace

Verdict explain(const std::string& key, std::span<const Item> items, const Judged& judged, Model model,
                const Budget& budget) {
  if (base::holds_alternative<GaveUp>(judged.found)) {
    return Undecided{key, key + ": undecided after " + std::to_string(judged.configurations) +
                              " configurations; a larger budget may decide it"};
  }
  const auto& found = base::get<Unorderable>(judged.found);
  const Operation& stuck = *items[found.item].operation;
  if (!found.core.empty()) {
    History core;
    for (const auto item : found.core) core.push_back(*items[item].operation);
    std::ranges::stable_sort(core, {}, &Operation::start);
    return contradiction(key, stuck, std::move(core));
  }
  // Loosened operations can make a search far harder than the one that has found the violation.
  const auto similar = at_most(budget, 100'000 + 2 * judged.configurations);
  // They may also make the prefix orderable. The whole history is then used instead.
  auto early = up_to(items, stuck);
  const auto prefix = judge(early, model, similar);
  const auto shrunk = shrink(base::holds_alternative<Unorderable>(prefix.found)
                                 ? std::move(early)
                                 : std::vector<Item>(items.begin(), items.end()),
                             model, budget);
  const auto result = judge(shrunk, model, similar);
  const auto* still = base::get_if<Unorderable>(&result.found);
  return contradiction(key, still ? *shrunk[still->item].operation : stuck, firm(shrunk));
}

}  // namespace check
