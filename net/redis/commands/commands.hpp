// The commands on data: pure functions of the keys that they name.
#pragma once

#include <chrono>
#include <span>
#include <string>
#include <vector>

#include "net/redis/commands/transaction_buffer.hpp"
#include "net/redis/protocol/resp.hpp"

namespace net::redis {

// When a command is run; a command that is run again gets a new one.
struct Timing {
  std::int64_t now_ms = 0;  // since 1970
  // The thread_cpu_time() by which all scripts of the command have to end.
  std::chrono::nanoseconds cpu_deadline = std::chrono::nanoseconds::max();
};

struct Command {
  const char* name;  // in capitals
  Reply (*run)(TransactionBuffer& keys, const Arguments& args, const Timing& timing);
  // Words at least, itself included; negative: so many, or more.
  int arity;
  // Which words are keys: from the first to the last, which counts from the end where it is negative, by
  // steps. 0: none.
  int first_key = 1;
  int last_key = 1;
  int key_step = 1;
  // This word says how many keys stand behind it; 0: none does.
  int key_count_at = 0;
  // Where it answers that there is nothing, it is run again once one of its keys has been written. This word,
  // from the end where it is negative, says for how many seconds; 0: it doesn't wait.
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

// `name` in capitals; nullptr: there is none.
const Command* find_command(const std::string& name);
std::size_t command_count();
std::string to_upper(std::string text);
// In Redis' words; nothing: it may be run.
std::optional<Reply> check_arity(const Command& command, const Arguments& args);
Reply unknown_command(const Arguments& args);
// Returns the second argument in upper case, or an empty string.
std::string subcommand_of(const Arguments& args);
Reply unknown_subcommand(const Arguments& args);
std::vector<std::string> keys_of(const Command& command, const Arguments& args);
// Nothing: their number is none, or larger than what stands behind it.
std::optional<Arguments> counted_keys(const Arguments& args, int count_at);

// What the sources of the commands share.
Reply wrong_type();
Reply not_an_integer();
Reply syntax_error();
// The reply to an expiry time that is out of range. Throws LimitExceeded if Redis would accept the time.
Reply invalid_expire_time(const std::string& command, std::int64_t time, bool in_seconds);
// In its order.
Reply members_of(const SortedSet& set, bool with_scores);
// A pattern has at most as many bytes as a key: what it takes to match grows with both.
std::optional<Reply> check_pattern(const std::string& pattern);
// What SCAN and its like answer: all that match at once, so that the cursor is 0. `at`: where in the words
// the client's cursor stands. Items: what is matched, and what is told behind it.
struct Scanned {
  std::string name;
  std::optional<Reply> value = {};
};
Reply scanned(const Arguments& args, std::size_t at, const std::vector<Scanned>& items);
// The sum of two numbers as Redis writes it; nothing: one of them is none.
std::optional<std::string> sum_of(const std::string& number, const std::string& by);
// Of answers that tell a text as often as they are asked to.
class ReplySize {
 public:
  // Throws LimitExceeded past kReplyBytesMax.
  void add(std::size_t bytes);

 private:
  std::size_t bytes_ = 0;
};
// The key's value of one kind, empty where there is none; nullptr: it is of another kind.
template <class Kind>
const Kind* value_of(TransactionBuffer& keys, const std::string& key) {
  static const Kind kNone{};
  const auto& value = keys.read(key).value;
  return value ? base::get_if<Kind>(&*value) : &kNone;
}

}  // namespace net::redis
