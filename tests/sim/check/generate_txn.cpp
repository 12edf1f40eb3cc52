#include "generate_txn.hpp"

namespace check::test {

TxnSource::TxnSource(base::Random& random)
    : random_(random),
      writes_once_(random.below(2) == 0),
      keys_(1 + random.below(3)),
      has_ttls_(random.below(2) == 0) {}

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
  if (!has_ttls_ || op.what != MicroOp::What::write || !*op.value) return op;
  op.keeps_expiry = random_.below(3) == 0;
  if (random_.below(2) == 0) op.ttl_ms = random_.below(6);
  if (op.ttl_ms) ever_had_ttl_.insert(op.key);
  return op;
}

// The key may have lost its TTL, or the TTL may not be over, so this also produces wrong histories.
void TxnSource::expire_some() {
  for (const auto& key : ever_had_ttl_) {
    if (random_.below(3) == 0) values_[key] = {};
  }
}

void TxnSource::add_condition(MicroOps& requested, MicroOps& seen) {
  const std::string key(1, static_cast<char>('a' + random_.below(keys_)));
  MicroOp op{MicroOp::What::exists, key};
  // Only the first key of the range is known to be absent.
  if (!values_[key]) op = {MicroOp::What::range, key, random_.below(2) == 0 ? Value() : Value("c")};
  requested.push_back(op);
  seen.push_back(op);
}

void TxnSource::ask(Operation& o) {
  o.key = "";
  MicroOps requested, seen;
  expire_some();
  const auto before = values_;
  for (auto left = 1 + random_.below(4); left > 0; --left) {
    if (random_.below(12) == 0) add_condition(requested, seen);
    auto op = some_step();
    auto& its = values_[op.key];
    if (op.what == MicroOp::What::write) its = *op.value;
    if (op.what == MicroOp::What::add)
      its = std::to_string(whole_number(its.value_or("0")).value() + whole_number(**op.value).value());
    seen.push_back({op.what, op.key, its, op.ttl_ms, op.keeps_expiry});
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
