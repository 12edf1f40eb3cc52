// Transactions by chance, and what a correct store answers to them.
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
  // Some answer of the right shape.
  void spoil(Operation& o);

 private:
  MicroOp some_step();
  Value some_value();

  base::Random& random_;
  bool writes_once_ = false;  // each value; else few values, of which some are numbers
  std::uint64_t keys_ = 1;
  std::uint64_t written_ = 0;
  std::map<std::string, Value> values_;
};

}  // namespace check::test
