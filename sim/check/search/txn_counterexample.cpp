#include "sim/check/search/txn_counterexample.hpp"

#include <algorithm>
#include <map>
#include <string_view>

#include "sim/check/util/timestamps.hpp"

namespace check {

namespace {

using KeySet = std::vector<std::string_view>;  // sorted

// Transactions restricted to some of their keys. If the whole has a valid order, so has the projection.
class Projection {
 public:
  Projection(std::span<const Item> transactions, const KeySet& keys) {
    for (std::uint32_t i = 0; i < transactions.size(); ++i) {
      auto part = part_of(*transactions[i].operation, keys);
      if (get<Txn>(part.op).ops.empty() && !outcome<ValueDiffers>(part)) continue;
      operations_.push_back(std::move(part));
      origins_.push_back(i);
    }
    for (const auto& operation : operations_) items_.push_back({&operation});
  }
  Projection(const Projection&) = delete;
  Projection& operator=(const Projection&) = delete;

  // Returns false also if the budget runs out.
  bool is_unorderable(Model model, const Budget& budget) const {
    const auto judged = judge(items_, model, at_most(budget, 100'000 + 8 * items_.size()));
    return base::holds_alternative<Unorderable>(judged.found);
  }
  // Requires is_unorderable().
  Unorderable core(Model model, const Budget& budget) const {
    const auto shrunk = shrink(items_, model, budget);
    Unorderable found{0, {}};
    std::int64_t last = kEver;
    for (std::uint32_t i = 0; i < shrunk.size(); ++i) {
      if (shrunk[i].loose) continue;
      found.core.push_back(origins_[i]);
      const auto& end = shrunk[i].operation->end;
      // The violation appears only with the last return.
      if (end && *end >= last) last = *end, found.item = origins_[i];
    }
    return found;
  }

 private:
  static Operation part_of(const Operation& whole, const KeySet& keys) {
    const auto has = [&](std::string_view key) { return std::ranges::binary_search(keys, key); };
    const auto among = [&](MicroOps ops) {
      std::erase_if(ops, [&](const MicroOp& op) { return !has(op.key); });
      return ops;
    };
    Operation part{whole.client, {}, Txn{among(get<Txn>(whole.op).ops)}, whole.start, whole.end, {}};
    const auto* committed = outcome<Committed>(whole);
    const auto* differs = outcome<ValueDiffers>(whole);
    if (committed) part.ret = Committed{among(committed->ops)};
    if (differs && has(differs->key)) part.ret = *differs;
    // The transaction had no effect, because of a key outside the projection.
    if (differs && !has(differs->key)) part.op = Txn(), part.ret = Committed();
    return part;
  }

  History operations_;
  std::vector<std::uint32_t> origins_;
  std::vector<Item> items_;
};

// Maps each key to the transactions that use it.
std::map<std::string_view, std::vector<std::uint32_t>> keys_of(std::span<const Item> transactions) {
  std::map<std::string_view, std::vector<std::uint32_t>> keys;
  const auto add = [&](std::string_view key, std::uint32_t i) {
    auto& its = keys[key];
    if (its.empty() || its.back() != i) its.push_back(i);
  };
  for (std::uint32_t i = 0; i < transactions.size(); ++i) {
    const Operation& one = *transactions[i].operation;
    for (const auto& op : get<Txn>(one.op).ops) add(op.key, i);
    if (const auto* differs = outcome<ValueDiffers>(one)) add(differs->key, i);
  }
  return keys;
}

}  // namespace

std::optional<Unorderable> clash_on_one_key(std::span<const Item> transactions, Model model,
                                            const Budget& budget) {
  for (const auto& [key, numbers] : keys_of(transactions)) {
    if (has_ended(budget)) break;
    std::vector<Item> its;
    for (const auto i : numbers) its.push_back(transactions[i]);
    const Projection alone(its, {key});
    if (!alone.is_unorderable(model, budget)) continue;
    budget.on_violation();
    auto found = alone.core(model, budget);
    found.item = numbers[found.item];
    for (auto& item : found.core) item = numbers[item];
    return found;
  }
  return std::nullopt;
}

// Removes keys for as long as the rest still has no valid order.
Unorderable clash_on_several_keys(std::span<const Item> transactions, Model model, const Budget& budget) {
  budget.on_violation();
  KeySet keys;
  for (const auto& [key, numbers] : keys_of(transactions)) keys.push_back(key);
  for (auto chunk = (keys.size() + 1) / 2; chunk > 0; chunk /= 2) {
    for (std::size_t from = 0; from < keys.size() && keys.size() > 1 && !has_ended(budget);) {
      auto fewer = keys;
      const auto to = std::min(from + chunk, keys.size());
      fewer.erase(fewer.begin() + static_cast<std::ptrdiff_t>(from),
                  fewer.begin() + static_cast<std::ptrdiff_t>(to));
      const bool is_enough = !fewer.empty() && Projection(transactions, fewer).is_unorderable(model, budget);
      is_enough ? keys.swap(fewer) : void(from = to);
    }
  }
  return Projection(transactions, keys).core(model, budget);
}

}  // namespace check
