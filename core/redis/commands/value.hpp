// The value of a key as Redis clients see it. A string is stored as its own bytes, so `lockctl kv` reads and
// writes the same value. The other types begin with a zero byte and their name.
#pragma once

#include <string>
#include <string_view>

#include "core/base/variant.hpp"
#include "core/redis/commands/collections.hpp"

namespace redis {

using Value = base::Variant<std::string, Hash, List, Set, SortedSet>;

std::string encode(const Value& value);
Value decode(std::string_view bytes);
// Returns string, hash, list, set or zset.
const char* type_of(const Value& value);
// Returns the type of decode(bytes) without building the value.
const char* type_of_encoded(std::string_view bytes);
// Returns true for an empty collection, whose key is erased.
bool is_empty(const Value& value);
// Both take constant time.
std::size_t memory_of(const Value& value);
std::size_t encoded_size(const Value& value);

}  // namespace redis
