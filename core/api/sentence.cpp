#include "core/api/sentence.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <fmt/core.h>

#include "core/base/duration.hpp"

namespace lock {
namespace {

struct SentenceArgument {
  std::string_view value;
};

// The conversions duration, right and names are part of the released sentences, so their output is frozen.
struct Verb {
  std::string_view right;
  std::string_view words;
};
constexpr Verb kVerbs[] = {{"see", "see"},
                           {"lock", "lock"},
                           {"write", "write the record of"},
                           {"break", "break a hold of"},
                           {"administer", "administer"}};
constexpr std::string_view kAllNamesText = "the cluster";
constexpr std::string_view kPrefixText = "every ";

// Servers of every version list the members that block a new level in these words, so they are reworded here.
std::string reword_blockers(std::string text) {
  constexpr std::pair<std::string_view, std::string_view> kPhrases[] = {
      {" knows no higher one", " supports no higher level"}, {" is not reached", " is unreachable"}};
  for (const auto& [sent, shown] : kPhrases) {
    for (auto at = text.find(sent); at != std::string::npos; at = text.find(sent, at))
      text.replace(at, sent.size(), shown);
  }
  return text;
}

std::string convert(std::string_view conversion, std::string_view value) {
  using std::chrono::milliseconds;
  if (conversion == "duration") {
    constexpr auto kMax = std::chrono::floor<milliseconds>(base::Duration::max()).count();
    std::int64_t count = -1;
    std::from_chars(value.data(), value.data() + value.size(), count);
    if (count >= 0 && count <= kMax) return base::format_duration(milliseconds(count));
  } else if (conversion == "right") {
    const auto* verb = std::ranges::find(kVerbs, value, &Verb::right);
    if (verb != std::end(kVerbs)) return std::string(verb->words);
  } else if (conversion == "names" && value.ends_with('*')) {
    return value == "*" ? std::string(kAllNamesText) : std::string(kPrefixText).append(value);
  } else if (conversion == "blockers") {
    return reword_blockers(std::string(value));
  }
  return std::string(value);
}

std::string convert_back(std::string_view conversion, std::string_view text) {
  if (conversion == "duration") {
    const auto duration = base::parse_duration(text);
    if (duration) return to_argument(std::chrono::floor<std::chrono::milliseconds>(duration.value()));
  } else if (conversion == "right") {
    const auto* verb = std::ranges::find(kVerbs, text, &Verb::words);
    if (verb != std::end(kVerbs)) return std::string(verb->right);
  } else if (conversion == "names") {
    if (text == kAllNamesText) return "*";
    if (text.starts_with(kPrefixText)) text.remove_prefix(kPrefixText.size());
  }
  return std::string(text);
}

// Returns the length of the argument at the start of `text`, which `literal` follows, or npos.
std::size_t argument_length(std::string_view text, std::string_view conversion, std::string_view literal,
                            bool is_last) {
  if (is_last) return text.ends_with(literal) ? text.size() - literal.size() : std::string_view::npos;
  if (conversion == "right") {
    for (const Verb& verb : kVerbs) {
      if (text.starts_with(verb.words)) return text.find(literal, verb.words.size());
    }
  }
  return text.find(literal);
}

}  // namespace
}  // namespace lock

template <>
struct fmt::formatter<lock::SentenceArgument> {
  std::string_view conversion;

  constexpr const char* parse(format_parse_context& context) {
    const char* end = std::find(context.begin(), context.end(), '}');
    conversion = std::string_view(context.begin(), end);
    return end;
  }
  auto format(lock::SentenceArgument argument, format_context& context) const {
    const std::string text = lock::convert(conversion, argument.value);
    return std::copy(text.begin(), text.end(), context.out());
  }
};

namespace lock {

std::string Sentence::format(std::span<const std::string> arguments) const {
  std::array<SentenceArgument, 5> all;
  for (std::size_t i = 0; i < std::min(all.size(), arguments.size()); ++i) all[i].value = arguments[i];
  return fmt::vformat(pattern, fmt::make_format_args(all[0], all[1], all[2], all[3], all[4]));
}

std::optional<std::vector<std::string>> Sentence::match(std::string_view text) const {
  auto fields = pattern;
  const auto take_until = [&](char end) {
    const auto taken = fields.substr(0, fields.find(end));
    fields.remove_prefix(std::min(fields.size(), taken.size() + 1));
    return taken;
  };
  const auto prefix = take_until('{');
  if (!text.starts_with(prefix)) return std::nullopt;
  auto rest = text.substr(prefix.size());
  std::vector<std::string> arguments;
  while (!fields.empty()) {
    const auto field = take_until('}');
    const auto conversion = field.starts_with(':') ? field.substr(1) : std::string_view();
    const auto literal = take_until('{');
    const auto length = argument_length(rest, conversion, literal, fields.empty());
    if (length == std::string_view::npos) return std::nullopt;
    const bool repeats = field.size() == 1 && static_cast<std::size_t>(field[0] - '0') < arguments.size();
    if (!repeats) arguments.push_back(convert_back(conversion, rest.substr(0, length)));
    rest.remove_prefix(length + literal.size());
  }
  if (format(arguments) != text) return std::nullopt;
  return arguments;
}

const Sentence* find_sentence(std::span<const Sentence> sentences, Code code) {
  const auto found = std::ranges::find(sentences, code, &Sentence::code);
  return found == sentences.end() ? nullptr : &*found;
}

}  // namespace lock
