#include "sim/check/transactions.hpp"

#include <algorithm>

#include "sim/check/history/key_ranges.hpp"
#include "sim/check/search/explain.hpp"
#include "sim/check/search/rounds.hpp"
#include "sim/check/search/txn_counterexample.hpp"
#include "sim/check/util/text_table.hpp"

namespace check {

namespace {

// Partitions transactions into groups that are connected by shared keys.
class KeyGroups {
 public:
  explicit KeyGroups(const History& transactions) {
    std::vector<std::uint32_t> first_keys(transactions.size(), TextTable::none);
    for (std::uint32_t i = 0; i < transactions.size(); ++i) {
      const auto& one = transactions[i];
      for (const auto& op : get<Txn>(one.op).ops) join(first_keys[i], op.key);
      if (const auto* differs = outcome<ValueDiffers>(one)) join(first_keys[i], differs->key);
    }
    std::vector<std::uint32_t> numbers(keys_.size(), TextTable::none);
    for (std::uint32_t i = 0; i < transactions.size(); ++i) {
      if (first_keys[i] == TextTable::none) continue;
      auto& number = numbers[root(first_keys[i])];
      if (number == TextTable::none) {
        number = static_cast<std::uint32_t>(groups_.size());
        groups_.emplace_back();
      }
      groups_[number].push_back({&transactions[i]});
    }
  }
  std::size_t keys() const { return keys_.size(); }
  const std::vector<std::vector<Item>>& all() const { return groups_; }

 private:
  std::uint32_t root(std::uint32_t key) {
    while (parents_[key] != key) key = parents_[key] = parents_[parents_[key]];
    return key;
  }
  void join(std::uint32_t& first, std::string_view name) {
    const auto [key, is_new] = keys_.add(name);
    if (is_new) parents_.push_back(key);
    if (first == TextTable::none) first = key;
    const auto one = root(first), other = root(key);
    parents_[std::max(one, other)] = std::min(one, other);
  }

  TextTable keys_;
  std::vector<std::uint32_t> parents_;
  std::vector<std::vector<Item>> groups_;
};

// For nearly every history an order is found at once. Proving that none exists can take very long, unless a
// single key shows it.
Judged check_group(std::span<const Item> items, Model model, const Budget& budget) {
  auto checked = judge(items, model, at_most(budget, 10'000 + 16 * items.size()));
  if (base::holds_alternative<Ordered>(checked.found)) return checked;
  if (base::holds_alternative<Unorderable>(checked.found)) budget.on_violation();
  if (auto clash = clash_on_one_key(items, model, budget)) return {*std::move(clash), checked.configurations};
  if (base::holds_alternative<GaveUp>(checked.found)) checked = judge(items, model, budget);
  if (base::holds_alternative<Unorderable>(checked.found))
    checked.found = clash_on_several_keys(items, model, budget);
  return checked;
}

}  // namespace

Verdict check_transactions(const History& transactions, Model model, const Budget& budget) {
  const std::string name = "transactions";
  if (has_ranges(transactions)) {
    if (const auto expanded = expand_ranges(transactions))
      return check_transactions(*expanded, model, budget);
    return Undecided{name, name + ": undecided, because their ranges cover too many keys"};
  }
  const KeyGroups groups(transactions);
  const CheckItems check_items = [&](std::span<const Item> items, const Budget& limited) {
    return check_group(items, model, limited);
  };
  const auto result = check_in_rounds(
      groups.all().size(), budget,
      [&](std::size_t group, const Budget& round) { return check_items(groups.all()[group], round); });
  if (!result) return Linearizable{groups.keys()};
  return explain(name, groups.all()[result->part], result->judged, check_items, model, budget);
}

}  // namespace check
