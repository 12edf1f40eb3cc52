// What a transaction does with keys, step by step, in the form of Jepsen's transactions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/check/util/text.hpp"

namespace check {

// One after the other, so that each sees what those before it did.
struct MicroOp {
  enum class What : std::uint8_t { read, write, add };

  What what = What::read;
  Text key;
  // Of a read what it finds, of a write what it leaves; nil: no such key. Of an addition what is added, and
  // in its outcome the sum. Nothing: a read of whatever is there.
  std::optional<Value> value = {};

  bool operator==(const MicroOp&) const = default;
};
using MicroOps = std::vector<MicroOp>;

// "r", "w", "add".
const char* name_of(MicroOp::What what);
// Writes and additions have values, and those of additions are whole numbers of 64 bits, as
// std::to_string() writes them.
bool is_sound(const MicroOps& ops);
// Whether `seen` is what became of `asked`: the same, with a value for each read. A read that was asked with
// a value has found it.
bool is_outcome(const MicroOps& asked, const MicroOps& seen);

// In decimal digits with nothing around them, as lockd takes what is to be added to.
std::optional<std::int64_t> whole_number(std::string_view text);

// For people: "r a, w b=2, add n 1".
std::string describe(const MicroOps& ops);
// What `seen` tells beyond what was asked: "a=7, n=4"; "ok" where that is nothing.
std::string describe_outcome(const MicroOps& seen);

}  // namespace check
