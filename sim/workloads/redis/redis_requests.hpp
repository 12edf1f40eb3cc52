// Draws the commands and scripts that simulated Redis clients send.
#pragma once

#include <string_view>

#include "sim/engine/random_streams.hpp"
#include "sim/workloads/redis/redis_run.hpp"

namespace sim {

// The first letter of a key's name says what it usually holds. Names sort by that letter first, so a move of
// a range between groups divides every key set.
enum class RedisKind : char {
  set = 'e',
  hash = 'h',
  lock = 'k',
  list = 'l',
  counter = 'n',
  reentrant_lock = 'r',
  string = 's',
  sorted_set = 'z',
};

// The requests for one key set.
class RedisRequests {
 public:
  RedisRequests(RedisRun& run, std::size_t key_set, RandomStream& random)
      : run_(run), number_(key_set), random_(random) {}

  observed::KeySet& key_set() const { return run_.history.key_sets[number_]; }
  std::string key(RedisKind kind);
  std::string any_key();
  // Returns a value that no other request has.
  std::string value() { return "v" + std::to_string(++run_.last_number); }
  std::string channel() { return "news/" + number(0, 2); }
  std::string number(std::int64_t low, std::int64_t high) {
    return std::to_string(random_.between(low, high));
  }

  // A contended key set receives only a few kinds of commands.
  bool is_contended() const;
  // Returns a data command that does not block, or PUBLISH.
  observed::Arguments command();
  // The timeout is in seconds.
  observed::Arguments blocking_command(const std::string& timeout);
  observed::Call script();
  // Returns a few commands and scripts.
  observed::Operation multi();
  // Returns a MULTI that reads all keys and deletes them.
  observed::Operation final_read() const;
  observed::Arguments erase_all() const { return final_read().calls.back().steps.front().command; }
  // Picks one of the forms, which are separated by `|`, and replaces its placeholders. `$` and the letter of
  // a RedisKind stand for such a key, and `$*` for any key. The others are `%v` (a unique value), `%m` (one
  // of a few members), `%i` (a small integer), `%t` (a TTL), `%d` (a side of a list) and `%c` (a channel).
  observed::Arguments draw(std::string_view forms);

 private:
  std::string fill_in(std::string_view word);
  std::string prefix(RedisKind kind) const;

  RedisRun& run_;
  std::size_t number_;
  RandomStream& random_;
};

observed::Call redis_call(observed::Arguments command);

// Returns the EVAL or EVAL_RO command that runs the script.
observed::Arguments eval_command(const observed::Call& script, RandomStream& random);

}  // namespace sim
