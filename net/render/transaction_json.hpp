// A transaction as people write it in JSON: for `lockctl kv txn` and HTTP.
//
//   {"if": [{"key": "owner", "is": "alice"}, {"key": "b", "index": 17}, {"key": "c", "exists": false}],
//    "then": [{"put": "owner", "value": "bob", "ttl": "1h"}, {"add": "moves", "by": 1}, {"rm": "b"}]}
//
// `is_base64` and `value_base64` are for bytes that are no UTF-8.
#pragma once

#include <functional>
#include <string>

#include "core/api/transaction.hpp"
#include "core/base/result.hpp"

namespace net {

// `key`: makes of a key as it is written the one that the servers know. An error says in one line what is
// wrong and where.
base::Result<lock::Transaction> read_transaction(const std::string& text,
                                                 const std::function<std::string(const std::string&)>& key);

}  // namespace net
