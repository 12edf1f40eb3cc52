// Is there one order of the operations, each between its call and its return, that a single correct object
// would have given? (Herlihy and Wing 1990.) Judged key by key; unknown outcomes stay open for ever.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/result.hpp"
#include "core/base/variant.hpp"
#include "sim/check/history/history.hpp"

namespace check {

enum class Model {
  lock,           // a lock with fencing tokens and its status record, or a Once, as one object a key
  once,           // a Once alone
  register_nil,   // a register with compare-and-set, nil at first
  register_zero,  // the same, "0" at first
  kv,             // get, put, append on texts, "" at first
  txn,            // transactions on keys, none of them there at first: one object of all keys
};

// "lock" (also "status"), "once", "register", "register-zero", "kv", "txn".
base::Result<Model> model_named(std::string_view name);
const char* name_of(Model model);
// By the history's own operations; an empty history is a lock's.
base::Result<Model> model_for(const History& history);

// Does something for each of so many, in any order or side by side, until one answers that it is enough.
using ForEach = std::function<void(std::size_t count, const std::function<bool(std::size_t)>& act)>;
void one_by_one(std::size_t count, const std::function<bool(std::size_t)>& act);

// Of each key. Both bound memory; time goes with the first. Counted, not timed: without more the same history
// gets the same verdict everywhere.
struct Budget {
  std::uint64_t configurations = 20'000'000;
  std::uint64_t bytes = std::uint64_t{4} << 30;
  std::function<bool()> is_over = {};  // asked now and then; an answer of true leaves the rest undecided
  ForEach for_each_key = one_by_one;
};

struct Linearizable {
  std::size_t keys = 0;
};
struct NotLinearizable {
  std::string key;
  std::string why;      // one sentence
  History core;         // the least operations found that still can't be ordered
  std::string drawing;  // of the core over time, a row a client
};
struct Undecided {
  std::string key;
  std::string why;
};
using Verdict = base::Variant<Linearizable, NotLinearizable, Undecided>;

// Requires operations that belong to the model (see misfit()).
Verdict check(const History& history, Model model, const Budget& budget = {});

// The first operation that the model does not know, or whose outcome is not one of its own; one line.
std::optional<std::string> misfit(const History& history, Model model);

// Tokens are one counter in the whole cluster: no two grants share one, and a grant that returned before
// another was asked for has the smaller token. Across keys; O(n log n).
// Requests for several names share one, and re-entries that of their hold.
// Where names have moved between Raft groups only the grants of one name are in order.
enum class TokenOrder { of_cluster, of_each_name };
std::optional<NotLinearizable> check_tokens(const History& history,
                                            TokenOrder order = TokenOrder::of_cluster);
// Who stood in a queue is granted the lock before whoever came later and is to wait behind it. Needs grants
// that check_tokens() has found in order.
std::optional<NotLinearizable> check_queues(const History& history);
// Whoever is told that a newer request has taken his place has met one for the same names.
std::optional<NotLinearizable> check_superseded(const History& history);
// Of a pool a request gets as many names as it wants, and none while one before it was free all the time.
std::optional<NotLinearizable> check_pools(const History& history);
// No two holders of a counted name have one slot.
std::optional<NotLinearizable> check_slots(const History& history);

}  // namespace check
