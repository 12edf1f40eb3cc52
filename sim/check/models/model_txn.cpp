#include "sim/check/models/model_txn.hpp"

#include <algorithm>

namespace check {

namespace {

// If a transaction requires two values of one key, version 0.2.0 reports the first as the one that differed,
// even if the key has it.
bool requires_another_value(const Txn& txn, const ValueDiffers& differs) {
  for (const auto& op : txn.ops) {
    if (op.key != differs.key || op.what == MicroOp::What::exists) continue;
    if (op.what != MicroOp::What::read) return false;
    if (op.value && *op.value && *op.value != differs.value) return true;
  }
  return false;
}

bool is_ambiguous_conflict(const Txn& txn, const ValueDiffers& differs) {
  const MicroOp named{MicroOp::What::read, differs.key, differs.value};
  return differs.value && std::ranges::count(txn.ops, named) > 0 && requires_another_value(txn, differs);
}

}  // namespace

TxnModel::TxnModel(std::span<const Item> items, Value initial) : initial_(std::move(initial)) {
  for (const auto& item : items) {
    add_steps(item);
    ends_.push_back(steps_.size());
    returns_.push_back(item.is_optional() ? kNever : *item.operation->end);
  }
  for (std::size_t i = 0; i < items.size(); ++i) learn_reads(items[i], steps_of(i));
  for (std::size_t i = 0; i < items.size(); ++i) learn_writes(steps_of(i));
  learn_writers(items);
  compute_traits(items);
  tree_ = ValueTree(keys_.size());
}

// A loose item keeps its writes, but its reads are not checked.
void TxnModel::add_steps(const Item& item) {
  const Operation& operation = *item.operation;
  if (const auto* differs = outcome<ValueDiffers>(operation)) {
    if (!item.loose && !is_ambiguous_conflict(get<Txn>(operation.op), *differs))
      add_step(Act::differ, differs->key, &differs->value);
    return;
  }
  const auto& requested = get<Txn>(operation.op).ops;
  const auto* committed = outcome<Committed>(operation);
  const auto first = static_cast<std::ptrdiff_t>(steps_.size());
  for (std::size_t i = 0; i < requested.size(); ++i) {
    const auto& [what, key, its, ttl_ms, keeps_expiry] = committed ? committed->ops[i] : requested[i];
    const auto* value = its ? &*its : nullptr;
    const Value nil;
    if (what == MicroOp::What::read) {
      if (value && !item.loose) add_step(Act::read, key, value);
    } else if (what == MicroOp::What::exists) {
      if (!item.loose) add_step(Act::differ, key, &nil);
    } else if (what == MicroOp::What::write) {
      auto& step = add_step(Act::write, key, value);
      step.keeps_expiry = keeps_expiry;
      if (!ttl_ms) continue;
      step.expiry = static_cast<std::uint32_t>(expiries_.size());
      expiries_.push_back(after(operation.start, *ttl_ms));
    } else if (what == MicroOp::What::add && committed && item.loose) {
      add_step(Act::write, key, value).keeps_expiry = true;
    } else if (what == MicroOp::What::add) {
      add_step(Act::add, key, committed ? value : nullptr).by = *whole_number(**requested[i].value);
    }
  }
  // Steps on different keys are independent.
  const auto own = std::ranges::subrange(steps_.begin() + first, steps_.end());
  if (!std::ranges::is_sorted(own, {}, &Step::key)) std::ranges::stable_sort(own, {}, &Step::key);
}

TxnModel::Step& TxnModel::add_step(Act act, std::string_view key, const Value* value) {
  const auto number = key_names_.add(key).first;
  if (number == keys_.size()) keys_.emplace_back();
  keys_[number].is_counted |= act == Act::add;
  keys_[number].is_denied |= act == Act::differ;
  // The initial value has the number kNil. If it is not nil, the two trade places.
  const auto text = !value               ? kAny
                    : *value == initial_ ? kNil
                                         : texts_.add(*value ? **value : *initial_).first + 1;
  return steps_.emplace_back(Step{act, number, text});
}

std::span<const TxnModel::Step> TxnModel::steps_of(std::size_t item) const {
  const auto from = item == 0 ? 0 : ends_[item - 1];
  return std::span(steps_).subspan(from, ends_[item] - from);
}
std::span<TxnModel::Step> TxnModel::steps_of(std::size_t item) {
  const auto from = item == 0 ? 0 : ends_[item - 1];
  return std::span(steps_).subspan(from, ends_[item] - from);
}

std::uint32_t TxnModel::number(std::uint32_t key, std::uint32_t text) const {
  if (text == kNil) return kNil;
  const auto [at, is_new] = numbers_.try_emplace({key, text}, static_cast<std::uint32_t>(contents_.size()));
  if (is_new) contents_.push_back({text});
  return at->second;
}

TxnModel::Content& TxnModel::content(std::uint32_t key, std::uint32_t value) const {
  return value == kNil ? keys_[key].nil : contents_[value];
}

void TxnModel::learn_reads(const Item& item, std::span<Step> steps) {
  for (auto& [act, key, value, by, expiry, keeps_expiry] : steps) {
    if (act == Act::write || value == kAny) continue;
    value = number(key, value);
    keys_[key].is_nil_read |= value == kNil;
    if (act != Act::read || item.is_optional() || keys_[key].is_counted) continue;
    auto& its = content(key, value);
    its.first_read = std::min(its.first_read, *item.operation->end);
    its.last_read = std::max(its.last_read, item.start());
  }
}

void TxnModel::learn_writes(std::span<Step> steps) {
  for (auto& [act, key, value, by, expiry, keeps_expiry] : steps) {
    if (act != Act::write) continue;
    const bool is_named = keys_[key].is_counted || value == kNil || numbers_.contains({key, value});
    value = is_named ? number(key, value) : kUnread;
    ++content(key, value).writes;
    if (expiry != 0) ++keys_[key].nil.writes;
  }
}

void TxnModel::learn_writers(std::span<const Item> items) {
  for (std::uint32_t i = 0; i < items.size(); ++i) {
    for (const auto& step : steps_of(i)) {
      const auto until = step.act == Act::write ? written_until(i, step) : kNever;
      if (until != kNever) keys_[step.key].writers.emplace_back(items[i].start(), until);
    }
  }
  for (auto& key : keys_) {
    std::ranges::sort(key.writers);
    auto least = kNever;
    for (auto i = key.writers.size(); i-- > 0;)
      least = key.writers[i].second = std::min(key.writers[i].second, least);
  }
}

// Returns the deadline of a write. A reader of a value that only this item writes comes after it.
std::int64_t TxnModel::written_until(std::uint32_t item, const Step& write) const {
  const auto& its = content(write.key, write.value);
  return its.writes == 1 ? std::min(returns_[item], its.first_read) : returns_[item];
}

bool TxnModel::may_matter(const Step& step) const {
  const auto& key = keys_[step.key];
  if (step.act != Act::write) return step.act == Act::add;
  // Even a value that is never read may expire, or pass its expiry on to the next.
  if (step.expiry != 0 && key.is_nil_read) return true;
  return key.is_counted || key.is_denied || (step.value == kNil ? key.is_nil_read : step.value != kUnread);
}

// An optional item is excluded if it could not explain any observation.
void TxnModel::compute_traits(std::span<const Item> items) {
  std::map<std::vector<Step>, std::uint32_t> kinds;
  for (std::size_t i = 0; i < items.size(); ++i) {
    const auto steps = steps_of(i);
    const bool reads =
        std::ranges::all_of(steps, [](const Step& s) { return s.act == Act::read || s.act == Act::differ; });
    const bool explains = std::ranges::any_of(steps, [&](const Step& s) { return may_matter(s); });
    const auto next = static_cast<std::uint32_t>(kinds.size());
    const auto kind = kinds.try_emplace({steps.begin(), steps.end()}, next).first->second;
    traits_.push_back({!steps.empty() && (explains || !items[i].is_optional()), reads, kind});
  }
}

// Returns whether a transaction called after `time` reads the value, which is written only once and must
// therefore still be there.
bool TxnModel::is_read_after(std::uint32_t key, std::uint32_t value, std::int64_t time) const {
  const auto& its = content(key, value);
  return its.writes == 1 && its.last_read > time;
}

// Returns whether a transaction that has not been called yet must overwrite the value before its last read.
bool TxnModel::is_lost(std::uint32_t key, std::uint32_t value, std::int64_t now) const {
  const auto& writers = keys_[key].writers;
  const auto next = std::ranges::upper_bound(writers, std::pair(now, kNever));
  return next != writers.end() && is_read_after(key, value, next->second);
}

// Adds as lockd does: an absent key counts as 0. Returns kAny if lockd would refuse the addition.
std::uint32_t TxnModel::sum(std::uint32_t key, std::uint32_t value, std::int64_t by) const {
  const auto before = value == kNil ? 0 : whole_number(texts_.text(contents_[value].text - 1));
  std::int64_t sum = 0;
  if (!before || __builtin_add_overflow(*before, by, &sum)) return kAny;
  auto text = std::to_string(sum);
  auto known = texts_.find(text);
  if (known == TextTable::none) known = texts_.add(sums_.emplace_back(std::move(text))).first;
  return number(key, known + 1);
}

TxnModel::Cell TxnModel::cell(ValueTree::Root root, std::uint32_t key) const {
  const auto packed = tree_.value(root, key);
  return {static_cast<std::uint32_t>(packed), static_cast<std::uint32_t>(packed >> 32)};
}

// Returns nullopt if the steps of one key contradict its state.
std::optional<TxnModel::Cell> TxnModel::run(std::span<const Step> steps, Cell state) const {
  for (const auto& step : steps) {
    switch (step.act) {
      case Act::read:
        if (state.value != step.value) return std::nullopt;
        break;
      case Act::differ:
        if (state.value == step.value) return std::nullopt;
        break;
      case Act::write:
        state = {step.value, step.keeps_expiry && state.value != kNil ? state.expiry : step.expiry};
        break;
      case Act::add:
        state.value = sum(step.key, state.value, step.by);
        if (state.value == kAny || (step.value != kAny && step.value != state.value)) return std::nullopt;
        break;
    }
  }
  return state;
}

// Unless an expiry leads to another value, the result without it suffices: if that result differs at all, it
// keeps an expiry that is already due, and so allows all that the other does.
std::size_t TxnModel::results_of(std::span<const Step> steps, Cell before, std::int64_t now,
                                 std::array<Cell, 2>& results) const {
  const auto key = steps.front().key;
  const auto kept = run(steps, before);
  const bool may_expire = before.expiry != 0 && expiries_[before.expiry] <= now;
  auto expired = may_expire ? run(steps, Cell()) : std::nullopt;
  if (kept && expired && (kept->value == expired->value || expired->value == kNil)) expired.reset();
  std::size_t count = 0;
  for (const auto& result : {kept, expired}) {
    if (!result) continue;
    const bool changes = result->value != before.value;
    if (changes && (is_read_after(key, before.value, now) || is_lost(key, result->value, now))) continue;
    results[count++] = *result;
  }
  return count;
}

// Only an addition with an unknown sum has two results, one of them from an expired key.
void TxnModel::step(const State& state, std::uint32_t item, std::int64_t now, std::vector<State>& out) const {
  constexpr std::size_t kStatesMax = 4'096;
  const auto first = out.size();
  out.push_back(state);
  for (auto rest = steps_of(item); !rest.empty();) {
    const auto key = rest.front().key;
    const auto other = std::ranges::find_if(rest, [&](const Step& next) { return next.key != key; });
    const auto before = cell(state[0], key);
    std::array<Cell, 2> results;
    const auto count = results_of({rest.begin(), other}, before, now, results);
    rest = {other, rest.end()};
    const auto end = out.size();
    const bool overflows = count * (end - first) > kStatesMax;
    has_overflowed_ |= overflows;
    if (count == 0 || overflows) return out.resize(first);
    const auto with = [&](State from, Cell to) {
      return to == before ? from : State{tree_.with(from[0], key, to.value | std::uint64_t{to.expiry} << 32)};
    };
    for (auto i = first; i < end; ++i) {
      if (count == 2) out.push_back(with(out[i], results[1]));
      out[i] = with(out[i], results[0]);
    }
  }
}

bool TxnModel::rules_out(const State& before, const State& after, std::uint32_t item) const {
  if (before == after) return false;
  return std::ranges::any_of(steps_of(item), [&](const Step& step) {
    const auto old = cell(before[0], step.key).value, now = cell(after[0], step.key).value;
    // A sum may recur.
    if (old == now || keys_[step.key].is_counted) return false;
    if (step.act == Act::read) return old == step.value && content(step.key, step.value).writes == 1;
    return step.act == Act::write && now != step.value &&
           is_read_after(step.key, now, written_until(item, step));
  });
}

bool TxnModel::fits(const Operation& operation) {
  const auto* txn = get_if<Txn>(&operation.op);
  return txn && (!operation.ret || is_outcome(*txn, *operation.ret));
}

bool TxnModel::fits_registers(const Operation& operation) {
  return fits(operation) && std::ranges::all_of(get<Txn>(operation.op).ops, [](const MicroOp& op) {
           return op.what == MicroOp::What::read || (op.what == MicroOp::What::write && !op.ttl_ms);
         });
}

}  // namespace check
