#include "sim/check/linearizability.hpp"

#include <algorithm>
#include <span>
#include <string_view>
#include <vector>

#include "core/base/overload.hpp"
#include "sim/check/hold_names.hpp"
#include "sim/check/search/explain.hpp"
#include "sim/check/search/model_table.hpp"
#include "sim/check/search/rounds.hpp"
#include "sim/check/transactions.hpp"
#include "sim/check/util/number_table.hpp"
#include "sim/check/util/text_table.hpp"

namespace check {

namespace {

// When a client called first, and when last where that call has no outcome.
class Clients {
 public:
  // An Expire is no call.
  void learn(const Operation& operation) {
    const auto number = numbers_.add(operation.client);
    if (number == all_.size()) all_.emplace_back();
    if (holds_alternative<Expire>(operation.op)) return;
    auto& its = all_[number];
    its.first = its.calls ? std::min(its.first, operation.start) : operation.start;
    if (!its.calls || operation.start >= its.last) its.last = operation.start, its.silent = !operation.end;
    its.calls = true;
  }
  void set_times(Item& item) const {
    const auto& its = all_[numbers_.find(item.operation->client)];
    if (its.calls) item.client_since = its.first;
    if (its.silent) item.client_until = its.last;
  }

 private:
  struct Times {
    std::int64_t first = 0;
    std::int64_t last = 0;
    bool calls = false;
    bool silent = false;
  };
  NumberTable numbers_;
  std::vector<Times> all_;
};

// The operations by their keys, after a single look at each: they are far larger than the caches.
class Keys {
 public:
  struct Key {
    std::string_view name;
    std::size_t from;  // in operations_
    std::size_t to;
  };

  explicit Keys(const History& history) : history_(history) {
    LargeArray<std::uint32_t> own(history.size());  // the key of each operation
    bool has_groups = false;
    for (std::uint32_t i = 0; i < history.size(); ++i) {
      const auto& operation = history[i];
      own[i] = numbers_.add(operation.key).first;
      clients_.learn(operation);
      has_groups |= operation.group.has_value();
    }
    const auto copies = has_groups ? HoldNames(history).copies() : std::vector<HoldNames::Copy>();
    // Calls `act` with the key and the place of each operation, and of each of its copies.
    const auto for_each_place = [&](const auto& act) {
      auto copy = copies.begin();
      for (std::uint32_t i = 0; i < own.size(); ++i) {
        act(own[i], i);
        for (; copy != copies.end() && copy->operation == i; ++copy)
          act(numbers_.find(copy->name), copy->indirect ? i | kIndirect : i);
      }
    };
    std::vector<std::size_t> ends(numbers_.size() + 1);
    for_each_place([&](std::uint32_t key, std::uint32_t) { ++ends[key + 1]; });
    for (std::size_t i = 1; i < ends.size(); ++i) ends[i] += ends[i - 1];
    for (std::uint32_t i = 0; i < numbers_.size(); ++i)
      keys_.push_back({numbers_.text(i), ends[i], ends[i + 1]});
    operations_.resize(ends.back());
    for_each_place([&](std::uint32_t key, std::uint32_t i) { operations_[ends[key]++] = i; });
    std::ranges::sort(keys_, {}, &Key::name);
  }
  std::size_t size() const { return keys_.size(); }
  std::string name(std::size_t key) const { return std::string(keys_[key].name); }
  // Made for one key at a time: those of all keys would take more memory than anything else here.
  LargeArray<Item> items(std::size_t key) const {
    const auto from = keys_[key].from;
    LargeArray<Item> items(keys_[key].to - from);
    for (std::size_t i = 0; i < items.size(); ++i) {
      // They lie apart, in no cache.
      if (i + 32 < items.size()) __builtin_prefetch(&history_[operations_[from + i + 32] & ~kIndirect]);
      items[i].operation = &history_[operations_[from + i] & ~kIndirect];
      items[i].indirect = (operations_[from + i] & kIndirect) != 0;
      clients_.set_times(items[i]);
    }
    return items;
  }

 private:
  static constexpr std::uint32_t kIndirect = std::uint32_t{1} << 31;  // marks a place in operations_

  const History& history_;
  Clients clients_;
  TextTable numbers_;
  LargeArray<std::uint32_t> operations_;  // of one key after the other
  std::vector<Key> keys_;
};

void list_keys(const Keys& keys, const std::vector<PartResult>& others, NotLinearizable& found) {
  found.failing_keys = {found.key};
  for (const auto& other : others) {
    const bool fails = base::holds_alternative<Unorderable>(other.judged.found);
    (fails ? found.failing_keys : found.undecided_keys).push_back(keys.name(other.part));
  }
  std::ranges::sort(found.failing_keys);
}

}  // namespace

base::Result<Model> model_named(std::string_view name) {
  if (name == "status") return Model::lock;
  // The names of elle-cli.
  if (name == "cas-register") return Model::register_nil;
  if (name == "rw-register") return Model::txn;
  if (name == "set-full") return Model::set;
  std::string known = "lock, status";
  for (const auto& kind : models()) {
    if (name == kind.name) return kind.model;
    if (kind.model != Model::lock)
      known += std::string(&kind == &models().back() ? " or " : ", ") + kind.name;
  }
  return base::Error{"unknown model \"" + std::string(name) + "\"; expected " + known};
}

const char* name_of(Model model) {
  return kind_of(model).name;
}

base::Result<Model> model_for(const History& history) {
  for (const auto model : {Model::lock, Model::register_nil, Model::kv, Model::txn}) {
    if (std::ranges::all_of(history, kind_of(model).fits)) return model;
  }
  return base::Error{
      "the operations do not fit a single model; expected lock and status operations (acquire, release, "
      "renew, check, status_set, status_clear, status_get, leave, downgrade, break, once, once_finish, "
      "expire), register operations (read, write, cas), kv operations (get, put, append), or txn"};
}

std::optional<std::string> misfit(const History& history, Model model) {
  const auto fits = kind_of(model).fits;
  for (std::size_t i = 0; i < history.size(); ++i) {
    if (fits(history[i])) continue;
    return "operation " + std::to_string(i + 1) + " (" + describe(history[i].op) + ": " +
           describe(history[i].ret) + ") is not valid in model \"" + name_of(model) + "\"";
  }
  return std::nullopt;
}

std::optional<Linearization> linearize(const History& history, std::optional<Model> model,
                                       std::string_view key) {
  constexpr std::size_t kOperationsMax = 100'000;
  const Keys keys(history);
  std::size_t number = 0;
  while (number < keys.size() && keys.name(number) != key) ++number;
  if (number == keys.size()) return std::nullopt;
  const auto items = keys.items(number);
  const auto has_range = [](const Item& item) {
    const auto* txn = get_if<Txn>(&item.operation->op);
    return txn && std::ranges::count(txn->ops, MicroOp::What::range, &MicroOp::what) > 0;
  };
  if (items.size() > kOperationsMax || std::ranges::any_of(items, has_range)) return std::nullopt;
  for (const auto candidate : {model.value_or(Model::lock), Model::register_nil, Model::kv, Model::txn}) {
    const auto fits = [&](const Item& item) { return kind_of(candidate).fits(*item.operation); };
    if (std::ranges::all_of(items, fits))
      return linearize(items, candidate, {1'000'000, std::uint64_t{1} << 28});
  }
  return std::nullopt;
}

Verdict check(const History& history, Model model, const Budget& budget) {
  if (model == Model::txn || model == Model::multi_register)
    return check_transactions(history, model, budget);
  const Keys keys(history);
  const CheckItems check_items = [&](std::span<const Item> items, const Budget& limited) {
    return judge(items, model, limited);
  };
  const CheckPart check_key = [&](std::size_t key, const Budget& round) {
    return check_items(keys.items(key), round);
  };
  const auto result = check_in_rounds(keys.size(), budget, check_key);
  if (!result) return Linearizable{keys.size()};
  auto verdict = explain(keys.name(result->part), keys.items(result->part), result->judged,
                         check_items, model, budget);
  // The explanation comes first, because the time may run out.
  if (auto* found = base::get_if<NotLinearizable>(&verdict); found && budget.lists_keys)
    list_keys(keys, check_remaining(*result, budget, check_key), *found);
  return verdict;
}

}  // namespace check
