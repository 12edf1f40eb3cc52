#include <algorithm>
#include <span>

#include "brute_force_object.hpp"

namespace check::test {

std::vector<Object> apply_txn(Object s, const Operation& o) {
  if (const auto* differs = as<ValueDiffers>(o))
    return s.keys[differs->key] != differs->value ? std::vector{s} : std::vector<Object>{};
  const auto& requested = get<Txn>(o.op).ops;
  const auto* committed = as<Committed>(o);
  for (std::size_t i = 0; i < requested.size(); ++i) {
    const auto& [what, key, value, ttl_ms, keeps_expiry] = requested[i];
    const auto seen = committed ? committed->ops[i].value : value;
    for (const auto& [other, there] : s.keys) {
      if (what != MicroOp::What::range || !there || other < key.view() || (*value && other >= **value))
        continue;
      const auto is_named = [&, &name = other](const MicroOp& op) {
        return op.what != MicroOp::What::range && op.key == name;
      };
      if (std::ranges::none_of(std::span(requested).first(i), is_named)) return {};
    }
    auto& its = s.keys[key];
    if (what == MicroOp::What::exists && !its) return {};
    if (what == MicroOp::What::write && !(keeps_expiry && its)) {
      s.expiries.erase(key);
      if (ttl_ms) s.expiries[key] = o.start + static_cast<std::int64_t>(*ttl_ms) * 999'000;
    }
    if (what == MicroOp::What::read && seen && its != *seen) return {};
    if (what == MicroOp::What::write) its = *value;
    if (what != MicroOp::What::add) continue;
    const auto before = its ? whole_number(*its) : 0;
    if (!before) return {};
    its = std::to_string(*before + *whole_number(**value));
    if (committed && its != *seen) return {};
  }
  return {s};
}

std::vector<Ending> drift_txn(const Object& s) {
  std::vector<Ending> endings;
  for (const auto& [key, earliest] : s.expiries) {
    auto next = s;
    next.keys.erase(key);
    next.expiries.erase(key);
    endings.emplace_back(std::move(next), earliest);
  }
  return endings;
}

}  // namespace check::test
