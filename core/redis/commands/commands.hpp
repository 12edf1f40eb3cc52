// The data commands. Each is a pure function of the keys that it names.
#pragma once

#include <chrono>
#include <span>
#include <string>
#include <vector>

#include "core/redis/commands/transaction_buffer.hpp"
#include "core/redis/protocol/resp.hpp"

namespace redis {

// The clocks of one run of a command. A retry gets new values.
struct Timing {
  std::int64_t now_ms = 0;  // since 1970
  // The CpuClock::thread_time() by which all scripts of the command have to end.
  std::chrono::nanoseconds cpu_deadline = std::chrono::nanoseconds::max();
  std::uint64_t seed = 0;  // for random choices; consecutive runs have consecutive seeds
};

struct Command {
  const char* name;  // in upper case
  Reply (*run)(TransactionBuffer& keys, const Arguments& args, const Timing& timing);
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
// Returns Redis's error, or nullopt if the number of arguments is right.
std::optional<Reply> check_arity(const Command& command, const Arguments& args);
Reply unknown_command(const Arguments& args);
// Returns the second argument in upper case, or an empty string.
std::string subcommand_of(const Arguments& args);
Reply unknown_subcommand(const Arguments& args);
std::vector<std::string> keys_of(const Command& command, const Arguments& args);
// Returns nullopt if the count is not a positive integer or exceeds the remaining arguments.
std::optional<Arguments> counted_keys(const Arguments& args, int count_at);

// The command sources share the rest of this file.
Reply wrong_type();
Reply not_an_integer();
Reply syntax_error();
// The reply to an expiry time that is out of range. Throws LimitExceeded if Redis would accept the time.
Reply invalid_expire_time(const std::string& command, std::int64_t time, bool in_seconds);
// Returns the members in the order of their scores.
Reply members_of(const SortedSet& set, bool with_scores);
// A pattern may be as long as a key, because the cost of matching grows with both lengths.
std::optional<Reply> check_pattern(const std::string& pattern);
// The SCAN family returns all matches at once, so the cursor is always 0. `at` is the position of the
// client's cursor. The pattern applies to `name`, and `value` follows it in the reply.
struct Scanned {
  std::string name;
  std::optional<Reply> value = {};
};
Reply scanned(const Arguments& args, std::size_t at, const std::vector<Scanned>& items);
// Returns the sum as Redis formats it, or nullopt if an operand or the sum is not a finite number.
std::optional<std::string> sum_of(const std::string& number, const std::string& by);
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
