#include "core/redis/lua/script_calls.hpp"

#include <algorithm>
#include <optional>
#include <set>
#include <string>

#include "core/redis/commands/commands.hpp"

namespace redis {
namespace {

struct Token {
  std::string_view text;
  bool is_string = false;
};

bool is_name_character(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_';
}

// Removes and returns the first `size` characters, and removes `more` after them.
std::string_view take(std::string_view& rest, std::size_t size, std::size_t more = 0) {
  const auto taken = rest.substr(0, size);
  rest.remove_prefix(std::min(taken.size() + more, rest.size()));
  return taken;
}

// Takes a text in long brackets, such as [==[text]==], if `rest` begins with one.
std::optional<std::string_view> take_long_text(std::string_view& rest) {
  if (!rest.starts_with('[')) return std::nullopt;
  const auto second = rest.find_first_not_of('=', 1);
  if (second == std::string_view::npos || rest[second] != '[') return std::nullopt;
  const auto end = ']' + std::string(second - 1, '=') + ']';
  rest.remove_prefix(end.size());
  return take(rest, rest.find(end), end.size());
}

std::string_view take_quoted(std::string_view& rest) {
  const char quote = take(rest, 1).front();
  std::size_t size = 0;
  while (size < rest.size() && rest[size] != quote) size += rest[size] == '\\' ? 2 : 1;
  return take(rest, size, 1);
}

// Leaves out comments and white space.
std::vector<Token> tokens_of(std::string_view rest) {
  std::vector<Token> tokens;
  while (!rest.empty()) {
    if (rest.starts_with("--")) {
      rest.remove_prefix(2);
      if (!take_long_text(rest)) take(rest, rest.find_first_of("\r\n"));
    } else if (const auto text = take_long_text(rest)) {
      tokens.push_back({*text, true});
    } else if (rest.front() == '"' || rest.front() == '\'') {
      tokens.push_back({take_quoted(rest), true});
    } else if (rest.front() <= ' ') {
      rest.remove_prefix(1);
    } else {
      const auto name =
          static_cast<std::size_t>(std::ranges::find_if_not(rest, is_name_character) - rest.begin());
      tokens.push_back({take(rest, std::max<std::size_t>(name, 1))});
    }
  }
  return tokens;
}

}  // namespace

std::vector<std::string_view> commands_called_by(std::string_view source) {
  const auto tokens = tokens_of(source);
  const auto is = [&](std::size_t at, std::string_view text) {
    return at < tokens.size() && !tokens[at].is_string && tokens[at].text == text;
  };
  std::vector<std::string_view> called, strings;
  bool is_indirect = false;
  for (std::size_t at = 0; at < tokens.size(); ++at) {
    if (tokens[at].is_string) strings.push_back(tokens[at].text);
    if (!is(at, "redis") || (is(at + 1, ".") && !is(at + 2, "call") && !is(at + 2, "pcall"))) continue;
    // The literal is the whole argument if a comma or the closing parenthesis follows it.
    if (is(at + 1, ".") && is(at + 3, "(") && (is(at + 5, ",") || is(at + 5, ")")) &&
        tokens[at + 4].is_string) {
      called.push_back(tokens[at + 4].text);
    } else {
      is_indirect = true;
    }
  }
  return is_indirect ? strings : called;
}

bool extends_or_removes(std::string_view command) {
  static const std::set<std::string> kNames = {"EXPIRE",
                                               "PEXPIRE",
                                               "EXPIREAT",
                                               "PEXPIREAT",
                                               "DEL",
                                               "UNLINK",
                                               "GETDEL",
                                               "HDEL",
                                               "LREM",
                                               "SREM",
                                               "ZREM",
                                               "ZREMRANGEBYLEX",
                                               "ZREMRANGEBYRANK",
                                               "ZREMRANGEBYSCORE"};
  return kNames.contains(to_upper(std::string(command.substr(0, kCommandNameBytesMax))));
}

bool renews_or_releases(std::string_view source) {
  constexpr std::size_t kShortScriptBytes = 2u << 10;
  return source.size() <= kShortScriptBytes &&
         std::ranges::any_of(commands_called_by(source), extends_or_removes);
}

}  // namespace redis
