// A model of a Redis server that runs one operation at a time: commands, scripts, MULTI and WATCH.
#pragma once

#include "sim/check/redis/commands.hpp"

namespace check::redis {

class Model {
 public:
  struct Result {
    std::optional<Reply> expected;  // nullopt if a script reaches a limit
    bool is_possible = false;       // The operation can have its outcome in this state.
    bool only_reads = false;        // Its reply shows that it has changed nothing, wherever it ran.
  };
  // The state is meaningless afterwards unless the result is possible.
  Result apply(const Operation& operation, bool clocks_are_bounded);
  // Returns the keys that the operation depends on and that may have expired at the time `now`.
  std::vector<Key> expirable(const Operation& operation, std::int64_t now) const;
  void expire(const Key& key);

  bool operator==(const Model&) const = default;

 private:
  struct Watch {
    bool was_absent = false;
    bool was_written = false;
    bool has_changed = false;
    bool operator==(const Watch&) const = default;
  };
  struct Token {
    std::int64_t last = 0;
    bool is_current = false;  // The key has existed since `last` was read.
    bool operator==(const Token&) const = default;
  };
  struct Abort {
    bool is_allowed = false;
    bool is_required = false;
  };

  Abort end_watches(std::uint64_t watcher);
  void on_written(const Key& key, bool has_changed);
  // Also learns the tokens in `actual`.
  bool matches(const Reply& expected, const Reply& actual, int database);

  Keys keys_;
  std::map<std::pair<std::uint64_t, Key>, Watch> watches_;  // by watcher
  std::map<Key, Token> tokens_;
};

}  // namespace check::redis
