#include "generate_txn.hpp"

namespace check::test {

TxnSource::TxnSource(base::Random& random)
    : random_(random), writes_once_(random.below(2) == 0), keys_(1 + random.below(3)) {}

Value TxnSource::some_value() {
  if (random_.below(5) == 0) return {};
  if (writes_once_) return std::to_string(10 + random_.below(written_ + 1));
  return std::to_string(random_.below(3));
}

MicroOp TxnSource::some_step() {
  MicroOp op;
  op.key = std::string(1, static_cast<char>('a' + random_.below(keys_)));
  const auto dice = random_.below(writes_once_ ? 8 : 9);
  if (dice < 4) return op;
  op.what = dice < 8 ? MicroOp::What::write : MicroOp::What::add;
  op.value = some_value();
  if (writes_once_ && *op.value) op.value = std::to_string(10 + ++written_);
  if (dice == 8) op.value = std::to_string(random_.between(0, 3) - 1);
  return op;
}

void TxnSource::ask(Operation& o) {
  o.key = "";
  MicroOps requested, seen;
  const auto before = values_;
  for (auto left = 1 + random_.below(4); left > 0; --left) {
    auto op = some_step();
    auto& its = values_[op.key];
    if (op.what == MicroOp::What::write) its = *op.value;
    if (op.what == MicroOp::What::add)
      its = std::to_string(whole_number(its.value_or("0")).value() + whole_number(**op.value).value());
    seen.push_back({op.what, op.key, its});
    if (op.what == MicroOp::What::read && random_.below(3) == 0) op.value = its;
    requested.push_back(std::move(op));
  }
  o.op = Txn{requested};
  o.ret = Committed{seen};
  if (random_.below(8) != 0) return;
  values_ = before;
  ValueDiffers differs{requested.front().key, some_value()};
  if (differs.value == values_[differs.key]) differs.value = "another";
  o.ret = std::move(differs);
}

void TxnSource::spoil(Operation& o) {
  if (auto* differs = get_if<ValueDiffers>(&*o.ret)) {
    differs->value = some_value();
    return;
  }
  auto& ops = get_if<Committed>(&*o.ret)->ops;
  auto& requested = get_if<Txn>(&o.op)->ops;
  const auto at = random_.below(ops.size());
  if (ops[at].what == MicroOp::What::add) ops[at].value = std::to_string(random_.below(4));
  if (ops[at].what != MicroOp::What::read) return;
  ops[at].value = some_value();
  if (requested[at].value) requested[at].value = ops[at].value;
}

}  // namespace check::test
