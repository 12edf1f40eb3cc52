#include "brute_force_object.hpp"

namespace check::test {

std::vector<Object> apply_txn(Object s, const Operation& o) {
  if (const auto* differs = as<ValueDiffers>(o))
    return s.keys[differs->key] != differs->value ? std::vector{s} : std::vector<Object>{};
  const auto& requested = get<Txn>(o.op).ops;
  const auto* committed = as<Committed>(o);
  for (std::size_t i = 0; i < requested.size(); ++i) {
    const auto& [what, key, value] = requested[i];
    const auto seen = committed ? committed->ops[i].value : value;
    auto& its = s.keys[key];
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

}  // namespace check::test
