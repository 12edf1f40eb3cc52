// The plainest objects, for trying out every order.
#pragma once

#include <limits>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/check/history/history.hpp"

namespace check::test {

constexpr std::int64_t any_time = std::numeric_limits<std::int64_t>::min();
// Tokens and revisions in these histories are smaller.
constexpr std::uint64_t number_max = 14;

// A grant that is part of a hold.
struct Part {
  const Operation* grant = nullptr;
  bool weakened = false;
  bool gone = false;  // by itself, or given back by somebody else
  bool over = false;  // of a broken hold: by itself
  std::uint64_t delay_ms = 0;
  bool operator==(const Part&) const = default;
};
enum class Stands { live, until_delay, until_confirmed, perhaps };
struct Holder {
  Token token = 0;
  Stands stands = Stands::live;
  Mode mode = Mode::exclusive;
  Mode kept = Mode::exclusive;  // at the first level
  std::uint64_t limit = 1;
  std::uint64_t delay_ms = 0;
  bool may_owe = false;
  bool some_ended = false;  // a part of it by itself
  bool entered_again = false;
  bool broken_early = false;               // at level 1
  std::optional<std::int64_t> alive = {};  // the last call that found it so
  std::int64_t free_from = any_time;
  std::vector<Part> parts = {};
};

struct Object {
  Value value;                        // of a register or a text
  std::map<std::string, Value> keys;  // of a store
  std::map<std::string, std::int64_t> expiries;  // from when on these keys may vanish

  // Of a lock.
  Token token = 0;
  std::vector<Holder> holders;
  Revision revision = 0;
  const Operation* record = nullptr;
  const History* history = nullptr;

  // Of a Once.
  enum class Phase { none, running, pending, ended, lost } phase = Phase::none;
  const Operation* runner = nullptr;
  std::int64_t idle_from = any_time;
  std::vector<const Operation*> unknown;  // the requests with unknown outcomes that have taken effect
  std::uint64_t attempt = 0;
  const Once* terms = nullptr;
  const Operation* words = nullptr;
  bool told = false;  // `revision` is the record's; else that of an earlier state of it
};
using Ending = std::pair<Object, std::int64_t>;

template <class R>
const R* as(const Operation& o) {
  return o.ret ? get_if<R>(&*o.ret) : nullptr;
}

// All states that the operation's taking effect may lead to.
std::vector<Object> apply_lock(Object s, const Operation& o);
std::vector<Object> apply_once(Object s, const Operation& o);
std::vector<Object> apply_txn(Object s, const Operation& o);
// What may end by itself now, and from when on.
std::vector<Ending> drift_lock(const Object& s, const History& history);
std::vector<Ending> drift_once(const Object& s, const History& history);
std::vector<Ending> drift_txn(const Object& s);

}  // namespace check::test
