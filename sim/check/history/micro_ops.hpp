// The steps of a transaction, modelled on Jepsen's micro-operations.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/check/util/text.hpp"

namespace check {

// Steps run in order, so each sees the effects of the earlier ones.
struct MicroOp {
  // `exists` finds any value. `range` finds no key from `key` up to `value`, which is excluded, except those
  // that earlier steps name; if `value` is nil, the range has no end.
  enum class What : std::uint8_t { read, write, add, exists, range };

  What what = What::read;
  Text key;
  // The value that a read finds or a write stores; nil means that the key is absent. For an addition it is
  // the increment in the request and the sum in the outcome. A read without a value accepts any.
  std::optional<Value> value = {};
  // The written key may vanish from this long after the start of the transaction on. A later write replaces
  // that expiry, unless it is an addition or has `keeps_expiry`.
  std::optional<std::uint64_t> ttl_ms = {};
  bool keeps_expiry = false;  // `ttl_ms` applies only if the write creates the key.

  bool operator==(const MicroOp&) const = default;
};
using MicroOps = std::vector<MicroOp>;

// Returns "r", "w", "add", "exists" or "range".
const char* name_of(MicroOp::What what);
// Returns whether each step has the fields that its kind needs and no others, and all increments are 64-bit
// integers in the form that std::to_string() writes.
bool is_sound(const MicroOps& ops);
// Returns whether `seen` is a valid outcome of `requested`: it has the same steps and a value for each read,
// and a read that expected a value has found it.
bool is_outcome(const MicroOps& requested, const MicroOps& seen);

// Parses a decimal integer without surrounding text, as lockd parses the target of an addition.
std::optional<std::int64_t> whole_number(std::string_view text);

// Returns text such as "r a, w b=2, add n 1".
std::string describe(const MicroOps& ops);
// Returns the results of reads and additions, such as "a=7, n=4", or "ok" if there are none.
std::string describe_outcome(const MicroOps& seen);

}  // namespace check
