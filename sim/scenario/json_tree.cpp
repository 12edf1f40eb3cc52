#include "sim/scenario/json_tree.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "core/base/check.hpp"
#include "core/base/parse_integer.hpp"
#include "core/json/limits.hpp"

namespace sim {

namespace {

// Moves the decimal point of a valid number, as in 1.5e3 or 1e-05. A number that no field accepts stays as it
// is.
std::string without_exponent(std::string_view number) {
  constexpr int kExponentMax = 30;
  const auto e = number.find_first_of("eE");
  if (e == std::string_view::npos) return std::string(number);
  const auto exponent = base::parse_integer<int>(number.substr(number[e + 1] == '+' ? e + 2 : e + 1));
  if (!exponent || *exponent < -kExponentMax || *exponent > kExponentMax) return std::string(number);
  const std::string sign = number.starts_with('-') ? "-" : "", zeros(kExponentMax + 1, '0');
  const auto mantissa = number.substr(sign.size(), e - sign.size());
  const auto whole = std::min(mantissa.find('.'), mantissa.size());
  auto digits = zeros + std::string(mantissa) + zeros;
  std::erase(digits, '.');
  digits.insert(whole + static_cast<std::size_t>(kExponentMax + 1 + *exponent), ".");
  digits.erase(digits.find_last_not_of('0') + 1);
  digits.erase(0, std::min(digits.find_first_not_of('0'), digits.find('.') - 1));
  if (digits.ends_with('.')) digits.pop_back();
  return sign + digits;
}

// The parser tells what it read but not where; every token begins where the last one ended, behind spaces and
// separators.
class Builder : public nlohmann::json::json_sax_t {
 public:
  explicit Builder(std::string_view text) : text_(text) {}

  bool null() override { return add(nullptr, token()); }
  bool boolean(bool v) override { return add(v, token()); }
  bool number_integer(number_integer_t) override { return number(); }
  bool number_unsigned(number_unsigned_t) override { return number(); }
  bool number_float(number_float_t, const string_t&) override { return number(); }
  bool string(string_t& v) override { return add(std::move(v), token()); }
  bool binary(binary_t&) override { return false; }
  bool start_object(std::size_t) override { return open(Json::Object{}); }
  bool key(string_t& v) override {
    keys_.push_back({token(), std::move(v)});
    return true;
  }
  bool end_object() override { return close(); }
  bool start_array(std::size_t) override { return open(Json::Array{}); }
  bool end_array() override { return close(); }
  bool parse_error(std::size_t position, const std::string&, const nlohmann::detail::exception& e) override {
    error_at_ = position == 0 ? 0 : position - 1;
    error_ = explain(e.what());
    return false;
  }

  std::size_t error_at() const { return std::min(error_at_, text_.size()); }
  const std::string& error() const { return error_; }
  Json take() { return std::move(root_); }

 private:
  // In the words of who writes a file; from what the parser says where it is none of the usual slips.
  std::string explain(const std::string& parser) {
    const auto says = [&](const char* what) { return parser.find(what) != std::string::npos; };
    if (says("ill-formed UTF-8")) return "invalid UTF-8; save the file as UTF-8";
    if (says("control character")) return "newline or tab inside a string; write \\n or \\t";
    const auto last = cursor_;
    const auto begin = skip();
    const bool behind_comma = text_.substr(last, begin - last).find(',') != std::string_view::npos;
    if (!says("invalid string")) error_at_ = begin;
    const auto found = begin < text_.size() ? text_[begin] : '\0';
    if (found == '\0') return "unexpected end of file; the file is blank, or a } or ] is missing";
    if (found == '\'') return "strings need double quotes, not single quotes";
    if (text_.substr(begin).starts_with("/*")) return "this comment has no end; add */";
    if (found == '/' || found == '#') return "a comment begins with // or /*";
    if ((found == '}' || found == ']') && behind_comma) return "trailing comma";
    if (says("expected end of input")) return "unexpected text after the end of the object";
    if (says("expected ':'")) return "missing colon before this token";
    if (says("expected '}'") || says("expected ']'")) return "missing comma before this token";
    const auto word = text_.substr(begin, text_.find_first_of(" \t\r\n,:{}[]\"", begin) - begin);
    if (says("invalid literal"))
      return "expected a string in double quotes, a number, true, false or null, not " +
             std::string(word.substr(0, 40));
    // Without the library's own numbers and places.
    const auto at = parser.find(": ", parser.find("column"));
    return at == std::string::npos ? parser : parser.substr(at + 2);
  }

  // To the next token.
  std::size_t skip() {
    while (cursor_ < text_.size() &&
           std::string_view(" \t\r\n,:").find(text_[cursor_]) != std::string_view::npos)
      ++cursor_;
    return cursor_;
  }
  std::size_t token() {
    const auto begin = skip();
    if (text_[begin] == '"') {
      for (++cursor_; text_[cursor_] != '"'; ++cursor_) {
        if (text_[cursor_] == '\\') ++cursor_;
      }
      ++cursor_;
    } else if (std::string_view("{}[]").find(text_[begin]) != std::string_view::npos) {
      ++cursor_;
    } else {
      while (cursor_ < text_.size() &&
             std::string_view(" \t\r\n,:{}[]").find(text_[cursor_]) == std::string_view::npos)
        ++cursor_;
    }
    return begin;
  }
  bool number() {
    const auto begin = token();
    return add(Json::Number{without_exponent(text_.substr(begin, cursor_ - begin))}, begin);
  }
  template <class T>
  bool add(T value, std::size_t offset) {
    place({offset, std::move(value)});
    return true;
  }
  template <class T>
  bool open(T empty) {
    const auto offset = token();
    open_.push_back({offset, std::move(empty)});
    return true;
  }
  bool close() {
    (void)token();
    Json done = std::move(open_.back());
    open_.pop_back();
    place(std::move(done));
    return true;
  }
  void place(Json value) {
    if (open_.empty()) {
      root_ = std::move(value);
    } else if (auto* array = base::get_if<Json::Array>(&open_.back().value)) {
      array->push_back(std::move(value));
    } else {
      auto& [offset, key] = keys_.back();
      base::get<Json::Object>(open_.back().value).push_back({offset, std::move(key), std::move(value)});
      keys_.pop_back();
    }
  }

  std::string_view text_;
  std::size_t cursor_ = 0;
  std::vector<Json> open_;
  std::vector<std::pair<std::size_t, std::string>> keys_;
  Json root_;
  std::size_t error_at_ = 0;
  std::string error_;
};

// Returns whether the first line that is no comment begins a YAML document, list or mapping.
bool is_yaml(std::string_view text) {
  while (!text.empty()) {
    text.remove_prefix(std::min(text.size(), text.find_first_not_of(" \t\r\n")));
    if (!text.starts_with('#')) break;
    text.remove_prefix(std::min(text.size(), text.find('\n')));
  }
  const auto key_end = text.find_first_of(":{[ \t\r\n");
  return text.starts_with("---") || text.starts_with("- ") || text.starts_with("%YAML") ||
         (key_end != std::string_view::npos && key_end > 0 && text[key_end] == ':' && !text.starts_with('"'));
}

// Returns the offset after the comment that begins at `at`, as nlohmann's lexer finds it, or npos.
std::size_t end_of_comment(std::string_view text, std::size_t at) {
  if (text.substr(at).starts_with("//")) {
    const auto end = text.find_first_of(std::string_view("\n\r\0", 3), at);
    return end == text.npos ? text.size() : end + 1;
  }
  const auto end = text.substr(at).starts_with("/*") ? text.find("*/", at + 2) : text.npos;
  return end == text.npos || text.substr(at, end - at).find('\0') != text.npos ? text.npos : end + 2;
}

}  // namespace

std::string without_comments(std::string_view text) {
  std::string plain(text);
  bool in_string = false;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (text[at] == '"') in_string = !in_string;
    if (in_string && text[at] == '\\') ++at;
    if (in_string || text[at] != '/') continue;
    const auto end = end_of_comment(text, at);
    if (end == text.npos) break;
    for (auto i = at; i < end; ++i) plain[i] = text[i] == '\n' ? '\n' : ' ';
    at = end - 1;
  }
  return plain;
}

const char* Json::kind() const {
  static constexpr const char* kKinds[] = {"null",     "true or false", "a number",
                                           "a string", "an array",      "an object"};
  return kKinds[value.index()];
}

base::Result<Json> parse_json_tree(std::string_view text, const std::string& file) {
  // A quote or a bracket in a comment must mislead neither the limits nor the search for positions.
  const auto plain = without_comments(text);
  if (const auto exceeded = bounded_json::check_limits(plain, bounded_json::kFileValuesMax))
    return base::Error{file + ":" + line_and_column(text, exceeded->offset) + ": " + exceeded->message};
  if (is_yaml(plain))
    return base::Error{
        file + ":1:1: this is YAML, but a scenario is JSON; convert it, or start from `raftsim init`"};
  Builder builder(plain);
  if (!nlohmann::json::sax_parse(text, &builder, nlohmann::json::input_format_t::json, /*strict=*/true,
                                 /*ignore_comments=*/true)) {
    return base::Error{file + ":" + line_and_column(text, builder.error_at()) +
                       ": invalid JSON: " + builder.error()};
  }
  return builder.take();
}

std::string line_and_column(std::string_view text, std::size_t offset) {
  const auto before = text.substr(0, offset);
  const auto line = std::count(before.begin(), before.end(), '\n') + 1;
  const auto start = before.rfind('\n');
  const auto column = start == std::string_view::npos ? before.size() + 1 : before.size() - start;
  return std::to_string(line) + ":" + std::to_string(column);
}

}  // namespace sim
