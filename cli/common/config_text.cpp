#include "cli/common/config_text.hpp"

#include <algorithm>
#include <istream>
#include <sstream>
#include <string_view>

#include "cli/common/read_input.hpp"
#include "core/base/encoding.hpp"

namespace cli {
namespace {

// A line that closes a multi-line string can look like a comment and still continue with a value.
bool is_comment_line(std::string_view line) {
  const auto first = line.find_first_not_of(" \t");
  return first != line.npos && (line[first] == '#' || line[first] == ';') &&
         line.find(R"(""")") == line.npos && line.find("'''") == line.npos;
}

// Counts words, dots, commas and opening brackets. It ignores quotes, on which the two readers disagree.
std::size_t count_tokens(std::string_view line) {
  constexpr std::string_view kPunctuation = ".,[{", kBlanks = " \t\r=";
  std::size_t tokens = 0;
  bool was_word = false;
  for (const char c : line) {
    const bool is_punctuation = kPunctuation.find(c) != kPunctuation.npos;
    const bool is_word = !is_punctuation && kBlanks.find(c) == kBlanks.npos;
    if (is_punctuation || (is_word && !was_word)) ++tokens;
    was_word = is_word;
  }
  return tokens;
}

TomlError over_limit(std::size_t line, std::size_t limit, const char* unit) {
  return {line, "a configuration file can have at most " + std::to_string(limit) + " " + unit};
}

}  // namespace

base::Variant<std::string, TomlError> read_config_text(std::istream& input) {
  std::string bytes(kConfigBytesMax + 1, '\0');
  input.read(bytes.data(), static_cast<std::streamsize>(bytes.size()));
  bytes.resize(static_cast<std::size_t>(input.gcount()));
  if (bytes.size() > kConfigBytesMax)
    return over_limit(static_cast<std::size_t>(std::ranges::count(bytes, '\n')) + 1, kConfigBytesMax,
                      "bytes");
  auto decoded = base::to_utf8(std::move(bytes));
  if (!decoded) return TomlError{1, "the file " + decoded.error()};
  auto text = std::move(decoded).value();
  base::convert_lone_returns(text);
  std::istringstream lines(text);
  std::size_t number = 0, tokens = 0;
  for (std::string line; std::getline(lines, line);) {
    if (++number > kConfigLinesMax) return over_limit(number, kConfigLinesMax, "lines");
    if (!is_comment_line(line)) tokens += count_tokens(line);
    if (tokens > kConfigTokensMax)
      return over_limit(number, kConfigTokensMax, "words, dots, commas and brackets outside comment lines");
  }
  return text;
}

base::Result<TomlFile> read_toml_file(const std::string& path) {
  const auto bytes = read_input(path, kConfigBytesMax + 1);
  if (!bytes) return bytes.failure();
  std::istringstream input(bytes.value());
  const auto content = read_config_text(input);
  const auto* text = base::get_if<std::string>(&content);
  auto settings = text ? parse_toml(*text) : base::get<TomlError>(content);
  if (const auto* error = base::get_if<TomlError>(&settings))
    return base::Error{input_name(path) + ":" + std::to_string(error->line) + ": " + error->message};
  return TomlFile{*text, base::get<std::vector<Setting>>(std::move(settings))};
}

}  // namespace cli
