// Parses the JSON form of a transaction, for `lockctl kv txn` and the HTTP API.
//
//   {"if": [{"key": "owner", "is": "alice"}, {"key": "b", "index": 17}, {"key": "c", "exists": false}],
//    "then": [{"put": "owner", "value": "bob", "ttl": "1h"}, {"add": "moves", "by": 1}, {"rm": "b"}]}
//
// `is_base64` and `value_base64` carry bytes that are not valid UTF-8.
#pragma once

#include <functional>
#include <string>

#include "core/api/keys.hpp"
#include "core/base/result.hpp"

namespace render {

// `key` maps a key as written to the key on the servers. An error is one line that states what is wrong and
// where.
base::Result<lock::Transaction> read_transaction(const std::string& text,
                                                 const std::function<std::string(const std::string&)>& key);

}  // namespace render
