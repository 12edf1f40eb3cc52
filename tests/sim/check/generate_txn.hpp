// Generates random transactions and the replies of a correct store.
#pragma once

#include <map>
#include <string>

#include "core/base/random.hpp"
#include "sim/check/history/history.hpp"

namespace check::test {

class TxnSource {
 public:
  explicit TxnSource(base::Random& random);

  void ask(Operation& o);
  // Replaces the reply by a random one of the right shape.
  void spoil(Operation& o);

 private:
  MicroOp some_step();
  Value some_value();

  base::Random& random_;
  bool writes_once_ = false;  // if false, a few values repeat, some of them numbers
  std::uint64_t keys_ = 1;
  std::uint64_t written_ = 0;
  std::map<std::string, Value> values_;
};

}  // namespace check::test
