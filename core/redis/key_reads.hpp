// Reads several keys, with one query if the cluster can answer it.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/redis/command_calls.hpp"

namespace redis {

struct KeysRead {
  struct Key {
    std::optional<lock::KeyView> view;
    lock::KeyRead condition;  // holds until the key is written
  };
  std::map<std::string, Key> keys = {};
  // False for keys of several groups, and for more values than fit into one reply.
  bool is_snapshot = true;
  std::optional<Reply> failure = {};
};

// `keys` are full names. There is at least one, and at most lock::kTransactionPartsMax.
void read_keys(const std::shared_ptr<CommandCalls>& calls, const std::vector<std::string>& keys,
               bool without_values, std::function<void(const KeysRead&)> done);

}  // namespace redis
