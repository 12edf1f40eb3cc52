#include "core/redis/commands/commands.hpp"

#include <algorithm>
#include <cerrno>
#include <cmath>
#include <cstdio>
#include <cstdlib>
#include <map>

#include "core/redis/protocol/pattern.hpp"

namespace redis {

namespace {

const std::map<std::string, const Command*>& all_commands() {
  static const auto all = [] {
    std::map<std::string, const Command*> found;
    for (const auto commands :
         {string_commands(), expiry_commands(), hash_commands(), list_commands(), set_commands(),
          sorted_set_commands(), combination_commands(), keyspace_commands()}) {
      for (const Command& command : commands) found.emplace(command.name, &command);
    }
    return found;
  }();
  return all;
}

base::Variant<std::chrono::milliseconds, Reply> parse_timeout(const std::string& text) {
  const auto seconds = long_number_of(text);
  if (!seconds) return error("timeout is not a float or out of range");
  // Without this factor, the rounding error of a decimal fraction would add 1 ms to some timeouts: to 0.253
  // on x86-64, and to 0.127 on ARM.
  constexpr long double kBelowRoundingError = 1 - 0x1p-60L;
  const auto ms = std::ceil(*seconds * 1'000 * kBelowRoundingError);
  if (ms < 0) return error("timeout is negative");
  if (ms >= 0x1p63L) return error("timeout is out of range");
  // Timers count nanoseconds in 64 bits. This is 31 years.
  constexpr long double kWaitMillisMax = 1e12;
  return std::chrono::milliseconds(static_cast<std::int64_t>(std::min(ms, kWaitMillisMax)));
}

// Redis accepts what strtoul does, such as an empty text or a sign.
std::optional<std::uint64_t> parse_cursor(const std::string& text) {
  char* end = nullptr;
  errno = 0;
  const std::uint64_t cursor = std::strtoull(text.c_str(), &end, 10);
  const bool is_valid = errno != ERANGE && *end == '\0' && text.find_first_of(" \t\n\v\f\r") != 0;
  return is_valid ? std::optional(cursor) : std::nullopt;
}

Reply invalid_cursor() {
  return error("invalid cursor");
}

}  // namespace

const Command* find_command(const std::string& name) {
  const auto at = all_commands().find(name);
  return at == all_commands().end() ? nullptr : at->second;
}

std::vector<std::string> data_command_names() {
  std::vector<std::string> names;
  for (const auto& [name, command] : all_commands()) names.push_back(name);
  return names;
}

std::string to_upper(std::string text) {
  for (char& c : text) c = c >= 'a' && c <= 'z' ? static_cast<char>(c - 32) : c;
  return text;
}

std::string to_lower(std::string text) {
  for (char& c : text) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c;
  return text;
}

Reply wrong_arity(const std::string& name) {
  return error("wrong number of arguments for '" + to_lower(name) + "' command");
}

std::optional<Reply> check_arity(const Command& command, const Arguments& args) {
  const auto count = static_cast<int>(args.size());
  const bool fits = command.arity < 0 ? count >= -command.arity : count == command.arity;
  if (fits) return std::nullopt;
  return wrong_arity(command.name);
}

Reply unknown_command(const Arguments& args) {
  std::string with;
  for (std::size_t i = 1; i < args.size() && with.size() < 128; ++i)
    with += "'" + args[i].substr(0, 128 - with.size()) + "' ";
  return error("unknown command '" + args.front().substr(0, 128) + "', with args beginning with: " + with);
}

std::string subcommand_of(const Arguments& args) {
  return args.size() > 1 ? to_upper(args[1]) : "";
}

Reply unknown_subcommand(const Arguments& args) {
  if (args.size() < 2) return wrong_arity(args.front());
  return error("unknown subcommand '" + args[1].substr(0, 128) + "'. Try " + to_upper(args.front()) +
               " HELP.");
}

std::vector<std::string> keys_of(const Command& command, const Arguments& args) {
  std::vector<std::string> keys;
  if (command.key_count_at > 0) keys = counted_keys(args, command.key_count_at).value_or(Arguments());
  if (command.first_key == 0) return keys;
  const auto size = static_cast<int>(args.size());
  const int last = command.last_key < 0 ? size + command.last_key : command.last_key;
  for (int i = command.first_key; i <= last && i < size; i += command.key_step)
    keys.push_back(args[static_cast<std::size_t>(i)]);
  return keys;
}

std::optional<Arguments> counted_keys(const Arguments& args, int count_at) {
  const auto at = static_cast<std::size_t>(count_at);
  const auto count = args.size() > at ? integer_of(args[at]) : std::nullopt;
  if (!count || *count < 1 || static_cast<std::size_t>(*count) > args.size() - at - 1) return std::nullopt;
  const auto first = args.begin() + count_at + 1;
  return Arguments(first, first + *count);
}

std::optional<std::chrono::milliseconds> timeout_of(const Command& command, const Arguments& args) {
  const auto at = command.timeout_at;
  const auto timeout = parse_timeout(at < 0 ? args.end()[at] : args.begin()[at]);
  const auto* valid = base::get_if<std::chrono::milliseconds>(&timeout);
  return valid ? std::optional(*valid) : std::nullopt;
}

base::Random next_random(const Timing& timing) {
  return {base::Random(timing.seed).next(), std::to_string(timing.draws++)};
}

Reply wrong_type() {
  return {Failure{"WRONGTYPE Operation against a key holding the wrong kind of value"}};
}

Reply not_an_integer() {
  return error("value is not an integer or out of range");
}

Reply syntax_error() {
  return error("syntax error");
}

Reply not_a_float() {
  return error("value is not a valid float");
}

Reply invalid_expire_time(const std::string& command) {
  return error("invalid expire time in '" + to_lower(command) + "' command");
}

std::optional<Reply> check_timeout(const std::string& seconds) {
  const auto timeout = parse_timeout(seconds);
  const auto* invalid = base::get_if<Reply>(&timeout);
  return invalid ? std::optional(*invalid) : std::nullopt;
}

std::optional<lock::Millis> ttl_until(std::int64_t time, bool in_seconds, bool is_absolute,
                                      const Timing& timing) {
  if (in_seconds && __builtin_mul_overflow(time, 1'000, &time)) return std::nullopt;
  if (!is_absolute && __builtin_add_overflow(time, timing.now_ms, &time)) return std::nullopt;
  return std::min(lock::Millis(std::max(time, timing.now_ms) - timing.now_ms), lock::kKeyTtlMax);
}

void update_key(TransactionBuffer& keys, const std::string& key, std::string text, const char* event) {
  keys.change(key, std::move(text));
  keys.notify(key, event);
}

void replace_key(TransactionBuffer& keys, const std::string& key, Value value, const char* event,
                 std::optional<lock::Millis> ttl) {
  if (is_empty(value)) return void(erase_key(keys, key));
  keys.set(key, std::move(value), ttl);
  keys.notify(key, event);
}

void expire_key(TransactionBuffer& keys, const std::string& key, std::optional<lock::Millis> ttl) {
  if (ttl == lock::Millis(0)) return void(erase_key(keys, key));
  keys.set_expiry(key, ttl);
  keys.notify(key, ttl ? "expire" : "persist");
}

bool erase_key(TransactionBuffer& keys, const std::string& key) {
  if (!keys.read(key).value) return false;
  keys.erase(key);
  keys.notify(key, "del");
  return true;
}

void ReplySize::add(std::size_t bytes) {
  bytes_ += bytes;
  if (bytes_ > kReplyBytesMax)
    throw LimitExceeded{
        {Failure{"OOM reply too large: the limit is " + std::to_string(kReplyBytesMax) + " bytes"}}};
}

std::optional<Reply> check_pattern(const std::string& pattern) {
  if (pattern.size() <= lock::kKeyBytesMax) return std::nullopt;
  return error("pattern too long: the limit is " + std::to_string(lock::kKeyBytesMax) + " bytes");
}

base::Variant<ScanOptions, Reply> scan_options(const Arguments& args, std::size_t at) {
  const auto cursor = parse_cursor(args[at]);
  if (!cursor) return invalid_cursor();
  ScanOptions options{.cursor = *cursor};
  for (std::size_t i = at + 1; i < args.size(); i += 2) {
    if (i + 1 == args.size()) return syntax_error();
    const auto option = to_upper(args[i]);
    if (option == "MATCH") {
      options.pattern = args[i + 1];
    } else if (option == "TYPE" && to_upper(args[0]) == "SCAN") {
      options.type = to_lower(args[i + 1]);
    } else if (option == "COUNT") {
      const auto count = integer_of(args[i + 1]);
      if (!count) return not_an_integer();
      if (*count < 1) return syntax_error();
    } else {
      return syntax_error();
    }
  }
  if (auto invalid = check_pattern(options.pattern)) throw LimitExceeded{*invalid};
  return options;
}

Reply scan_collection(const TransactionBuffer& keys, const Arguments& args,
                      const std::optional<std::vector<Scanned>>& items) {
  if (!parse_cursor(args[2])) return invalid_cursor();
  if (!items) return wrong_type();
  // Redis does not look at the options if the key is absent.
  if (items->empty()) return {Array{{{"0"}, {Array{}}}}};
  const auto options = scan_options(args, 2);
  if (const auto* invalid = base::get_if<Reply>(&options)) return *invalid;
  const auto& pattern = base::get<ScanOptions>(options).pattern;
  Array found;
  for (const auto& [name, value] : *items) {
    keys.check_time();
    if (!matches(pattern, name)) continue;
    found.items.push_back({name});
    if (value) found.items.push_back(*value);
  }
  return {Array{{{"0"}, {std::move(found)}}}};
}

// Uses the precision of Redis, so that 0.1 plus 0.2 is 0.3.
Reply sum_of(long double number, long double by) {
  const long double sum = number + by;
  if (!std::isfinite(sum)) return error("increment would produce NaN or Infinity");
  std::string text(5'200, '\0');  // more digits than any number has
  text.resize(static_cast<std::size_t>(std::snprintf(text.data(), text.size(), "%.17Lf", sum)));
  text.erase(text.find_last_not_of('0') + 1);
  if (text.ends_with('.')) text.pop_back();
  return {text == "-0" ? "0" : text};
}

}  // namespace redis
