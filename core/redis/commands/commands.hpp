// The data commands. Each is a pure function of the keys that it names.
#pragma once

#include <chrono>
#include <span>
#include <string>
#include <vector>

#include "core/base/random.hpp"
#include "core/redis/commands/transaction_buffer.hpp"
#include "core/redis/protocol/resp.hpp"

namespace redis {

// The clocks of one run of a command. A retry gets new values.
struct Timing {
  std::int64_t now_ms = 0;  // since 1970
  // TIME is this long after `now_ms`. It rises by one for each command of a pipeline or MULTI.
  std::int64_t offset_us = 0;
  // The CpuClock::thread_time() by which all scripts of the command have to end.
  std::chrono::nanoseconds cpu_deadline = std::chrono::nanoseconds::max();
  std::uint64_t seed = 0;  // for random choices; consecutive runs have consecutive seeds
  // Counts the calls of next_random(). It is 0 when a command restarts, which then repeats its choices.
  mutable std::uint64_t draws = 0;
};

// A read-only script may not call a command that can write, even if this call would change nothing.
enum class Access { read, write };

struct Command {
  const char* name;  // in upper case
  Reply (*run)(TransactionBuffer& keys, const Arguments& args, const Timing& timing);
  Access access;
  // The number of arguments, including the name. A negative number is a minimum.
  int arity;
  // The positions of the keys. A negative `last_key` counts from the end, and a `first_key` of 0 means no
  // keys.
  int first_key = 1;
  int last_key = 1;
  int key_step = 1;
  // The position of the argument that counts the keys after it, or 0.
  int key_count_at = 0;
  // The position of the timeout in seconds, from the end if negative, or 0 if the command does not block. A
  // blocking command that replies nil runs again when one of its keys is written.
  int timeout_at = 0;
};

std::span<const Command> string_commands();
std::span<const Command> expiry_commands();
std::span<const Command> hash_commands();
std::span<const Command> list_commands();
std::span<const Command> set_commands();
std::span<const Command> sorted_set_commands();
std::span<const Command> combination_commands();
std::span<const Command> keyspace_commands();

// `name` is in upper case. Returns nullptr for an unknown command.
const Command* find_command(const std::string& name);
std::vector<std::string> data_command_names();
std::string to_upper(std::string text);
std::string to_lower(std::string text);
// The name of a subcommand has the form `client|setname`.
Reply wrong_arity(const std::string& name);
// Returns Redis's error, or nullopt if the number of arguments is right.
std::optional<Reply> check_arity(const Command& command, const Arguments& args);
Reply unknown_command(const Arguments& args);
// Returns the second argument in upper case, or an empty string.
std::string subcommand_of(const Arguments& args);
Reply unknown_subcommand(const Arguments& args);
std::vector<std::string> keys_of(const Command& command, const Arguments& args);
// Returns nullopt if the count is not a positive integer or exceeds the remaining arguments.
std::optional<Arguments> counted_keys(const Arguments& args, int count_at);
// Returns how long a blocking command waits, where zero means for ever. Returns nullopt if its timeout is
// invalid; the command then replies with an error when it runs.
std::optional<std::chrono::milliseconds> timeout_of(const Command& command, const Arguments& args);
// Returns a generator whose numbers differ from those of every earlier call in this run.
base::Random next_random(const Timing& timing);

// The command sources share the rest of this file.
Reply wrong_type();
Reply not_an_integer();
Reply syntax_error();
Reply not_a_float();
Reply invalid_expire_time(const std::string& command);
std::optional<Reply> check_timeout(const std::string& seconds);
// Returns the time from now to an expiry, at most lock::kKeyTtlMax and zero if it has passed. Returns nullopt
// if the expiry does not fit into 64 bits of milliseconds since 1970.
std::optional<lock::Millis> ttl_until(std::int64_t time, bool in_seconds, bool is_absolute,
                                      const Timing& timing);

// The next five functions write a key and send the keyspace events that Redis sends.
// Keeps the key's expiry.
void update_key(TransactionBuffer& keys, const std::string& key, std::string text, const char* event);
// Passes the key's value, or an empty one, to `apply`, which changes it in place and returns whether it did.
// Requires that value_of() finds this type, and invalidates its result. The key keeps its expiry. An empty
// collection erases the key, and `del` follows the event.
template <class Kind, class Apply>
void edit_key(TransactionBuffer& keys, const std::string& key, const char* event, const Apply& apply) {
  if (!keys.edit(key, Kind(), [&](Value& value) { return apply(base::get<Kind>(value)); })) return;
  keys.notify(key, event);
  if (!keys.read(key).value) keys.notify(key, "del");
}
// Replaces the key's expiry too. An empty collection erases the key, and `del` replaces the event.
void replace_key(TransactionBuffer& keys, const std::string& key, Value value, const char* event,
                 std::optional<lock::Millis> ttl = {});
// Requires a key that exists. A `ttl` of zero erases it, and nullopt removes its expiry.
void expire_key(TransactionBuffer& keys, const std::string& key, std::optional<lock::Millis> ttl);
// Returns false if the key is absent.
bool erase_key(TransactionBuffer& keys, const std::string& key);

// Members of sorted sets with their scores.
using Scores = std::map<std::string, double>;
// Returns the members in the order of their scores.
Reply members_of(const Scores& scores, bool with_scores);
// A pattern may be as long as a key, because the cost of matching grows with both lengths.
std::optional<Reply> check_pattern(const std::string& pattern);
struct ScanOptions {
  std::uint64_t cursor = 0;
  std::string pattern = "*";
  std::optional<std::string> type = {};  // in lower case; only SCAN has it
};
// `at` is the position of the cursor.
base::Variant<ScanOptions, Reply> scan_options(const Arguments& args, std::size_t at);
// HSCAN, SSCAN and ZSCAN return all matches at once, so their cursor is always 0. The pattern applies to
// `name`, and `value` follows it in the reply. `items` is nullopt if the key has another type.
struct Scanned {
  std::string name;
  std::optional<Reply> value = {};
};
Reply scan_collection(const TransactionBuffer& keys, const Arguments& args,
                      const std::optional<std::vector<Scanned>>& items);
// Returns the sum as Redis formats it, or an error if the sum is not finite.
Reply sum_of(long double number, long double by);
// Limits a reply that can repeat a string any number of times.
class ReplySize {
 public:
  // Throws LimitExceeded past kReplyBytesMax.
  void add(std::size_t bytes);

 private:
  std::size_t bytes_ = 0;
};
// Returns the key's value, an empty value if the key is absent, or nullptr if it has another type.
template <class Kind>
const Kind* value_of(TransactionBuffer& keys, const std::string& key) {
  static const Kind kNone{};
  const auto& value = keys.read(key).value;
  return value ? base::get_if<Kind>(&*value) : &kNone;
}

}  // namespace redis
