#include "sim/check/linearizability.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <span>
#include <string_view>
#include <tuple>
#include <vector>

#include "core/base/overload.hpp"
#include "sim/check/search/explain.hpp"
#include "sim/check/search/model_table.hpp"
#include "sim/check/transactions.hpp"
#include "sim/check/util/number_table.hpp"
#include "sim/check/util/text_table.hpp"

namespace check {

namespace {

// Whose hold the operation is about, all names of it.
std::optional<Token> token_of_hold(const Operation& operation) {
  return token_in<Release, Renew, CheckHold, Break, Expire>(operation.op);
}

bool is_of_once(const Operation& operation) {
  return holds_alternative<Once>(operation.op) || holds_alternative<OnceFinish>(operation.op);
}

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
    for (std::uint32_t i = 0; i < history.size(); ++i) {
      const auto& operation = history[i];
      own[i] = numbers_.add(operation.key).first;
      clients_.learn(operation);
      has_once_ = has_once_ || is_of_once(operation);
      const bool acquires = holds_alternative<Acquire>(operation.op);
      const auto* granted = acquires && operation.group ? outcome<Granted>(operation) : nullptr;
      if (granted) shared_[granted->token].insert(operation.key);
    }
    std::vector<std::size_t> ends(numbers_.size() + 1);
    for_each_place(own, [&](std::uint32_t key, std::uint32_t) { ++ends[key + 1]; });
    for (std::size_t i = 1; i < ends.size(); ++i) ends[i] += ends[i - 1];
    for (std::uint32_t i = 0; i < numbers_.size(); ++i)
      keys_.push_back({numbers_.text(i), ends[i], ends[i + 1]});
    operations_.resize(ends.back());
    for_each_place(own, [&](std::uint32_t key, std::uint32_t i) { operations_[ends[key]++] = i; });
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
      if (i + 32 < items.size()) __builtin_prefetch(&history_[operations_[from + i + 32]]);
      items[i].operation = &history_[operations_[from + i]];
      clients_.set_times(items[i]);
    }
    return items;
  }
  bool has_once() const { return has_once_; }
  // Whether some hold has several names.
  bool has_shared_holds() const { return !shared_.empty(); }

 private:
  // What is said of a hold of several names under one of them counts for all.
  template <class Act>
  void for_each_place(const LargeArray<std::uint32_t>& own, const Act& act) const {
    for (std::uint32_t i = 0; i < own.size(); ++i) {
      act(own[i], i);
      if (shared_.empty()) continue;
      const auto token = token_of_hold(history_[i]);
      const auto others = token ? shared_.find(*token) : shared_.end();
      if (others == shared_.end()) continue;
      for (const auto& name : others->second) {
        if (history_[i].key != name) act(numbers_.find(name), i);
      }
    }
  }

  const History& history_;
  Clients clients_;
  TextTable numbers_;
  std::map<Token, std::set<std::string_view>> shared_;  // the names of holds that have several
  bool has_once_ = false;
  LargeArray<std::uint32_t> operations_;  // of one key after the other
  std::vector<Key> keys_;
};

// What is said of a hold under one of its names counts for all: not so where somebody else has entered it for
// some of them only. These names, and why nothing can be said of them.
std::map<std::string, std::string> entered_in_part(const History& history) {
  struct Hold {
    Shared<Asker> asker;
    std::set<std::string> names;
  };
  using Request = std::tuple<Token, std::uint64_t, std::int64_t>;
  std::map<Token, Hold> holds;
  std::map<Request, std::set<std::string>> entered;
  std::map<std::string, std::string> unclear;
  for (const auto& operation : history) {
    const auto* granted = outcome<Granted>(operation);
    if (!granted) continue;
    if (granted->entries() > 1) {
      entered[{granted->token, operation.client, operation.start}].insert(operation.key);
    } else if (operation.group) {
      auto& hold = holds[granted->token];
      hold.asker = operation.asker;
      hold.names.insert(operation.key);
    }
  }
  for (const auto& operation : history) {
    const auto* granted = outcome<Granted>(operation);
    const auto hold = granted ? holds.find(granted->token) : holds.end();
    if (hold == holds.end() || granted->entries() == 1) continue;
    const auto& [asker, names] = hold->second;
    const bool is_other = asker && operation.asker && asker->session != operation.asker->session;
    if (!is_other || entered.at({granted->token, operation.client, operation.start}) == names) continue;
    for (const auto& name : names)
      unclear[name] = name + ": the hold with token " + std::to_string(granted->token) + " has " +
                      std::to_string(names.size()) + " names, and " + operation.key +
                      " was re-acquired without the others; the checker does not support such a history";
  }
  return unclear;
}

bool is_once(std::span<const Item> items) {
  return std::ranges::any_of(items, [](const Item& item) { return is_of_once(*item.operation); });
}

// A name that is a lock's and a Once's at the same time.
std::optional<std::string> misfit_of(std::span<const Item> items, Model model) {
  for (const auto& item : items) {
    if (kind_of(model).fits(*item.operation)) continue;
    return describe(item.operation->op) + ": " + describe(item.operation->ret) + " is not valid in model \"" +
           name_of(model) + "\"";
  }
  return std::nullopt;
}

struct KeyVerdict {
  Judged judged;
  Model model;
  std::string why;  // where it gave up
};

KeyVerdict judge_key(const std::string& key, std::span<const Item> items, bool any_once, Model model,
                     const std::map<std::string, std::string>& unclear, const Budget& budget) {
  if (const auto why = unclear.find(key); why != unclear.end()) return {{GaveUp{}, 0}, model, why->second};
  const bool runs_once = any_once && model == Model::lock && is_once(items);
  const auto one = runs_once ? Model::once : model;
  if (const auto wrong = runs_once ? misfit_of(items, one) : std::nullopt)
    return {{GaveUp{}, 0}, one, key + ": " + *wrong};
  auto judged = judge(items, one, budget);
  const auto cost = std::to_string(judged.configurations);
  return {std::move(judged), one,
          key + ": undecided after " + cost + " configurations; a larger budget may decide it"};
}

}  // namespace

base::Result<Model> model_named(std::string_view name) {
  if (name == "status") return Model::lock;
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

Verdict check(const History& history, Model model, const Budget& budget) {
  if (model == Model::txn) return check_transactions(history, budget);
  const Keys keys(history);
  const auto unclear =
      keys.has_shared_holds() ? entered_in_part(history) : std::map<std::string, std::string>();
  std::vector<std::optional<KeyVerdict>> verdicts(keys.size());
  budget.for_each_key(verdicts.size(), [&](std::size_t i) {
    verdicts[i] = judge_key(keys.name(i), keys.items(i), keys.has_once(), model, unclear, budget);
    return base::holds_alternative<Unorderable>(verdicts[i]->judged.found);
  });
  std::optional<Undecided> undecided;
  for (std::size_t i = 0; i < verdicts.size(); ++i) {
    if (!verdicts[i]) continue;
    const auto& [judged, one, why] = *verdicts[i];
    const auto key = keys.name(i);
    if (const auto* unorderable = base::get_if<Unorderable>(&judged.found))
      return explain(key, keys.items(i), *unorderable, one);
    if (base::holds_alternative<GaveUp>(judged.found) && !undecided) undecided = Undecided{key, why};
  }
  if (undecided) return *undecided;
  return Linearizable{keys.size()};
}

}  // namespace check
