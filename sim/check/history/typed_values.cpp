#include "sim/check/history/typed_values.hpp"

#include <algorithm>

#include "core/base/parse_integer.hpp"

namespace check {

namespace {

// The number is `digits` times ten to the power of `exponent`. Zero has no digits.
struct Decimal {
  bool is_negative = false;
  std::string digits;
  std::int64_t exponent = 0;
};

std::string_view take_digits(std::string_view& text) {
  const auto digits = text.substr(0, text.find_first_not_of("0123456789"));
  text.remove_prefix(digits.size());
  return digits;
}

bool take_one_of(std::string_view& text, std::string_view characters) {
  if (text.empty() || characters.find(text.front()) == std::string_view::npos) return false;
  text.remove_prefix(1);
  return true;
}

std::optional<Decimal> parse_decimal(std::string_view text) {
  Decimal number{text.starts_with('-'), {}};
  take_one_of(text, "+-");
  number.digits = take_digits(text);
  // Clojure reads a leading zero as the mark of an octal number.
  if (number.digits.empty() || (number.digits.size() > 1 && number.digits[0] == '0')) return std::nullopt;
  if (take_one_of(text, ".")) {
    const auto fraction = take_digits(text);
    number.digits += fraction;
    number.exponent = -std::ssize(fraction);
  }
  if (take_one_of(text, "eE")) {
    if (!text.starts_with("+-")) take_one_of(text, "+");
    const auto exponent = base::parse_integer<std::int32_t>(text);
    if (!exponent) return std::nullopt;
    number.exponent += *exponent;
  } else if (!text.empty()) {
    return std::nullopt;
  }
  number.digits.erase(0, number.digits.find_first_not_of('0'));
  for (; number.digits.ends_with('0'); ++number.exponent) number.digits.pop_back();
  return number;
}

std::string decimal_text(const Decimal& number) {
  constexpr std::int64_t kZerosMax = 24;
  if (number.digits.empty()) return "0";
  const auto point = std::ssize(number.digits) + number.exponent;
  const auto zeros = [](std::int64_t count) { return std::string(static_cast<std::size_t>(count), '0'); };
  std::string text = number.digits;
  if (number.exponent > kZerosMax || point < -kZerosMax) {
    text += "e" + std::to_string(number.exponent);
  } else if (number.exponent >= 0) {
    text += zeros(number.exponent);
  } else if (point > 0) {
    text.insert(static_cast<std::size_t>(point), ".");
  } else {
    text = "0." + zeros(-point) + text;
  }
  return number.is_negative ? "-" + text : text;
}

bool is_bare_word(std::string_view text) {
  const auto is_letter = [](unsigned char c) {
    return c >= 0x80 || ((c | 0x20) >= 'a' && (c | 0x20) <= 'z');
  };
  return !text.empty() && (is_letter(static_cast<unsigned char>(text.front())) || text.front() == '<') &&
         text.find_first_of(" \"[]{}") == std::string_view::npos && text != "nil" && text != "true" &&
         text != "false";
}

}  // namespace

std::string text_of_string(std::string_view content) {
  if (is_bare_word(content)) return std::string(content);
  std::string text = "\"";
  for (const char c : content) {
    if (c == '"' || c == '\\') text += '\\';
    text += c;
  }
  return text + "\"";
}

bool is_plain_integer(std::string_view written) {
  return !written.empty() && written.size() <= 20 && (written.front() != '0' || written.size() == 1) &&
         std::ranges::all_of(written, [](char c) { return c >= '0' && c <= '9'; });
}

std::optional<std::string> text_of_number(std::string_view written, Notation notation) {
  if (is_plain_integer(written)) return std::string(written);
  const bool is_edn = notation == Notation::edn;
  const bool is_exact = is_edn && written.ends_with('M');
  const bool is_integer = written.find_first_of(".eE") == std::string_view::npos;
  if (is_exact || (is_edn && is_integer && written.ends_with('N'))) written.remove_suffix(1);
  const auto number = parse_decimal(written);
  if (!number) return std::nullopt;
  auto text = decimal_text(*number);
  if (is_exact) return text + "M";
  if (is_edn && !is_integer && text.find('.') == std::string::npos)
    text.insert(std::min(text.find('e'), text.size()), ".0");
  return text;
}

}  // namespace check
