// Checks multi-key transactions for strict serializability (Papadimitriou 1979, Herlihy and Wing 1990): there
// must be one order, with each transaction between its call and its return, in which each sees exactly the
// writes of the earlier ones.
#pragma once

#include <optional>

#include "sim/check/linearizability.hpp"

namespace check {

// Implements check() for `txn` and `multi-register`. Transactions that share no key, even transitively, are
// checked separately.
Verdict check_transactions(const History& transactions, Model model, const Budget& budget = {});

}  // namespace check
