#include "sim/check/history/micro_ops_edn.hpp"

namespace check {

base::Result<MicroOps> read_micro_ops(const Edn& value, bool has_happened) {
  const base::Error unknown{"invalid :value for :txn; expected steps such as [[:r 1 nil] [:w 2 3]]"};
  if (!value.is_list) return unknown;
  MicroOps ops;
  for (const auto& one : value.items) {
    if (!one.is_list || one.items.size() != 3 || one.items[0].is_list || one.items[1].is_list) return unknown;
    const auto& name = one.items[0].atom;
    const auto& its = one.items[2];
    if (name == ":append" || (name == ":r" && its.is_list))
      return base::Error{":txn on lists is not supported; expected :r and :w on registers"};
    if ((name != ":r" && name != ":w") || its.is_list) return unknown;
    MicroOp op{name == ":w" ? MicroOp::What::write : MicroOp::What::read, one.items[1].atom};
    if (has_happened || name == ":w") op.value = its.is_nil() ? Value() : Value(its.atom);
    ops.push_back(std::move(op));
  }
  return ops;
}

}  // namespace check
