// Generates random transactions and the replies of a correct store.
#pragma once

#include <map>
#include <set>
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
  void expire_some();
  void add_condition(MicroOps& requested, MicroOps& seen);
  Value some_value();

  base::Random& random_;
  bool writes_once_ = false;  // if false, a few values repeat, some of them numbers
  std::uint64_t keys_ = 1;
  bool has_ttls_ = false;
  std::uint64_t written_ = 0;
  std::set<std::string> ever_had_ttl_;
  std::map<std::string, Value> values_;
};

}  // namespace check::test
