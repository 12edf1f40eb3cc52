// What a key holds for a client of Redis. A text is its own bytes, so that `lockctl kv` reads and writes the
// same; the other kinds begin with a zero and their name.
#pragma once

#include <deque>
#include <map>
#include <set>
#include <string>
#include <string_view>

#include "core/base/variant.hpp"

namespace net::redis {

using Hash = std::map<std::string, std::string>;
using List = std::deque<std::string>;
using Set = std::set<std::string>;
using SortedSet = std::map<std::string, double>;  // each member with its score
using Value = base::Variant<std::string, Hash, List, Set, SortedSet>;

std::string encode(const Value& value);
Value decode(std::string_view bytes);
// string, hash, list, set, zset
const char* type_of(const Value& value);
// Whether a collection has nothing: then there is no key.
bool is_empty(const Value& value);

}  // namespace net::redis
