#include "core/redis/commands/commands.hpp"

#include <algorithm>
#include <cmath>
#include <cstdio>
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

std::optional<Reply> check_arity(const Command& command, const Arguments& args) {
  const auto count = static_cast<int>(args.size());
  const bool fits = command.arity < 0 ? count >= -command.arity : count == command.arity;
  if (fits) return std::nullopt;
  std::string name = command.name;
  for (char& c : name) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c;
  return error("wrong number of arguments for '" + name + "' command");
}

Reply unknown_command(const Arguments& args) {
  std::string with;
  for (std::size_t i = 1; i < args.size() && with.size() < 128; ++i)
    with += "'" + args[i].substr(0, 128) + "' ";
  return error("unknown command '" + args.front().substr(0, 128) + "', with args beginning with: " + with);
}

std::string subcommand_of(const Arguments& args) {
  return args.size() > 1 ? to_upper(args[1]) : "";
}

Reply unknown_subcommand(const Arguments& args) {
  return error("unknown subcommand '" + (args.size() > 1 ? args[1] : "") + "' of '" + args.front() + "'");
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

Reply wrong_type() {
  return {Failure{"WRONGTYPE Operation against a key holding the wrong kind of value"}};
}

Reply not_an_integer() {
  return error("value is not an integer or out of range");
}

Reply syntax_error() {
  return error("syntax error");
}

Reply invalid_expire_time(const std::string& command, std::int64_t time, bool in_seconds) {
  auto reply = error("invalid expire time in '" + command + "' command");
  // Redis refuses a time only if it overflows 64 bits of milliseconds.
  constexpr double kRedisMillisMax = 9.22e18;
  if (std::fabs(static_cast<double>(time)) * (in_seconds ? 1'000 : 1) < kRedisMillisMax)
    throw LimitExceeded{std::move(reply)};
  return reply;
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

Reply scanned(const Arguments& args, std::size_t at, const std::vector<Scanned>& items) {
  std::string pattern = "*";
  if ((args.size() - at) % 2 != 1) return syntax_error();
  for (std::size_t i = at + 1; i < args.size(); i += 2) {
    const auto option = to_upper(args[i]);
    if (option == "MATCH") pattern = args[i + 1];
    if (option != "MATCH" && option != "COUNT") return syntax_error();
  }
  if (auto invalid = check_pattern(pattern)) throw LimitExceeded{*invalid};
  Array found;
  for (const auto& [name, value] : items) {
    if (!matches(pattern, name)) continue;
    found.items.push_back({name});
    if (value) found.items.push_back(*value);
  }
  return {Array{{{"0"}, {std::move(found)}}}};
}

// Uses the precision of Redis, so that 0.1 plus 0.2 is 0.3.
std::optional<std::string> sum_of(const std::string& number, const std::string& by) {
  if (!number_of(number) || !number_of(by)) return std::nullopt;
  const long double sum = std::strtold(number.c_str(), nullptr) + std::strtold(by.c_str(), nullptr);
  if (!std::isfinite(sum)) return std::nullopt;
  std::string text(5'200, '\0');  // more digits than any number has
  text.resize(static_cast<std::size_t>(std::snprintf(text.data(), text.size(), "%.17Lf", sum)));
  text.erase(text.find_last_not_of('0') + 1);
  if (text.ends_with('.')) text.pop_back();
  return text == "-0" ? "0" : text;
}

}  // namespace redis
