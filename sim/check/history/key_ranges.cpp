#include "sim/check/history/key_ranges.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "core/base/parse_integer.hpp"

namespace check {

namespace {

constexpr std::size_t kExpandedStepsMax = 5'000'000;

// Maps the bytes of each key, which define the order, to its form in the history.
using StoredKeys = std::map<std::string, std::string_view>;

// A key that is not text is written as U+0000 and hexadecimal digits.
std::string key_bytes(std::string_view key) {
  if (!key.starts_with('\0') || key.size() % 2 == 0) return std::string(key);
  std::string bytes;
  for (std::size_t i = 1; i < key.size(); i += 2) {
    const auto byte = base::parse_integer<std::uint8_t>(key.substr(i, 2), 16);
    if (!byte) return std::string(key);
    bytes += static_cast<char>(*byte);
  }
  return bytes;
}

StoredKeys stored_keys(const History& transactions) {
  std::set<std::string_view> distinct;
  for (const auto& transaction : transactions) {
    for (const auto& op : get<Txn>(transaction.op).ops) {
      if (op.what == MicroOp::What::add || (op.what == MicroOp::What::write && *op.value))
        distinct.insert(op.key);
    }
  }
  StoredKeys keys;
  for (const auto key : distinct) keys.emplace(key_bytes(key), key);
  return keys;
}

bool is_range_step(const MicroOp& op) {
  return op.what == MicroOp::What::range;
}

// `added` counts the new steps. Returns false if they exceed their limit.
bool expand_steps(MicroOps& ops, const StoredKeys& keys, std::size_t& added) {
  if (std::ranges::none_of(ops, is_range_step)) return true;
  MicroOps expanded;
  std::set<std::string_view> named;
  for (const auto& op : ops) {
    if (!is_range_step(op)) {
      named.insert(op.key);
      expanded.push_back(op);
      continue;
    }
    const auto end = *op.value ? std::optional(key_bytes(**op.value)) : std::nullopt;
    for (auto at = keys.lower_bound(key_bytes(op.key)); at != keys.end() && (!end || at->first < *end);
         ++at) {
      if (named.contains(at->second)) continue;
      if (++added > kExpandedStepsMax) return false;
      expanded.push_back({MicroOp::What::read, at->second, Value()});
    }
  }
  ops = std::move(expanded);
  return true;
}

}  // namespace

bool has_ranges(const History& transactions) {
  return std::ranges::any_of(transactions, [](const Operation& transaction) {
    return std::ranges::any_of(get<Txn>(transaction.op).ops, is_range_step);
  });
}

std::optional<History> expand_ranges(const History& transactions) {
  const auto keys = stored_keys(transactions);
  History expanded = transactions;
  std::size_t in_requests = 0, in_results = 0;
  for (auto& transaction : expanded) {
    if (!expand_steps(get_if<Txn>(&transaction.op)->ops, keys, in_requests)) return std::nullopt;
    auto* committed = transaction.ret ? get_if<Committed>(&*transaction.ret) : nullptr;
    if (committed && !expand_steps(committed->ops, keys, in_results)) return std::nullopt;
  }
  return expanded;
}

}  // namespace check
