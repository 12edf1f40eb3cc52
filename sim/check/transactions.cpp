#include "sim/check/transactions.hpp"

#include <algorithm>

#include "sim/check/search/explain.hpp"
#include "sim/check/search/txn_counterexample.hpp"
#include "sim/check/util/text_table.hpp"

namespace check {

namespace {

// Keys that some transactions have in common, and the transactions.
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

// Nearly every history has an order that is found at once. To find out that there is none may take very long,
// but not where one key shows it.
Judged judge_group(std::span<const Item> items, const Budget& budget) {
  auto first = budget;
  first.configurations = std::min<std::uint64_t>(budget.configurations, 10'000 + 16 * items.size());
  auto judged = judge(items, Model::txn, first);
  if (base::holds_alternative<Ordered>(judged.found)) return judged;
  if (auto clash = clash_on_one_key(items)) return {*std::move(clash), judged.configurations};
  if (base::holds_alternative<GaveUp>(judged.found)) judged = judge(items, Model::txn, budget);
  if (base::holds_alternative<Unorderable>(judged.found)) judged.found = clash_on_several_keys(items);
  return judged;
}

}  // namespace

Verdict check_transactions(const History& transactions, const Budget& budget) {
  const KeyGroups groups(transactions);
  std::vector<std::optional<Judged>> judged(groups.all().size());
  budget.for_each_key(judged.size(), [&](std::size_t i) {
    judged[i] = judge_group(groups.all()[i], budget);
    return base::holds_alternative<Unorderable>(judged[i]->found);
  });
  const std::string name = "transactions";
  std::optional<Undecided> undecided;
  for (std::size_t i = 0; i < judged.size(); ++i) {
    if (!judged[i]) continue;
    const auto& items = groups.all()[i];
    if (const auto* clash = base::get_if<Unorderable>(&judged[i]->found))
      return explain(name, items, *clash, Model::txn);
    if (base::holds_alternative<GaveUp>(judged[i]->found) && !undecided) {
      undecided = Undecided{name, name + ": undecided after " + std::to_string(judged[i]->configurations) +
                                      " configurations; a larger budget may decide"};
    }
  }
  if (undecided) return *undecided;
  return Linearizable{groups.keys()};
}

}  // namespace check
