#include "core/base/redact.hpp"

#include <algorithm>

namespace base {
namespace {

constexpr std::string_view kHidden = "[hidden]";
// A line of PEM has 64 characters.
constexpr std::size_t kKeyMaterialCharsMin = 40;
// An access key has 43 characters after its prefix. A truncated key is hidden too.
constexpr std::size_t kAccessKeyCharsMin = 20, kAccessKeyChars = 43;

bool is_upper_case(char c) {
  return c >= 'A' && c <= 'Z';
}
bool is_lower_case(char c) {
  return c >= 'a' && c <= 'z';
}
bool is_decimal_digit(char c) {
  return c >= '0' && c <= '9';
}

// The longest prefix made of letters, digits and `others`.
std::string_view leading_run(std::string_view text, std::string_view others) {
  const auto end = std::ranges::find_if_not(text, [&](char c) {
    return is_upper_case(c) || is_lower_case(c) || is_decimal_digit(c) ||
           others.find(c) != std::string_view::npos;
  });
  return text.substr(0, static_cast<std::size_t>(end - text.begin()));
}

std::string_view leading_base64(std::string_view text) {
  return leading_run(text, "+/");
}

// Random base64 is 41% upper case and 41% lower case, and a third of it is digits or capitals that follow a
// capital. Paths, hexadecimal digests and CamelCase each lack one of the three.
bool is_key_material(std::string_view run) {
  if (run.size() < kKeyMaterialCharsMin) return false;
  std::size_t upper = 0, lower = 0, irregular = 0;
  char previous = 0;
  for (const char c : run) {
    upper += is_upper_case(c) ? 1 : 0;
    lower += is_lower_case(c) ? 1 : 0;
    irregular += is_decimal_digit(c) || (is_upper_case(c) && is_upper_case(previous)) ? 1 : 0;
    previous = c;
  }
  return 6 * upper >= run.size() && 8 * lower >= run.size() && 10 * irregular >= run.size();
}

// The length of the key material that `text` starts with, including the lines that continue it.
std::size_t key_material_length(std::string_view text) {
  for (std::size_t end = 0;;) {
    const auto next = std::min(text.find_first_not_of(" \t\r\n\\?,", end), text.size());
    const auto line = leading_base64(text.substr(next));
    // The message's own words are in lower case.
    if (std::ranges::all_of(line, is_lower_case)) return end;
    end = std::min(text.find_first_not_of('=', next + line.size()), text.size());
  }
}

// Returns 0 unless `text` starts with an access key.
std::size_t access_key_length(std::string_view text) {
  if (!text.starts_with(kKeyBeginning)) return 0;
  const auto key = leading_run(text.substr(kKeyBeginning.size(), kAccessKeyChars), "-_");
  const bool is_key = key.size() >= kAccessKeyCharsMin && std::ranges::any_of(key, is_upper_case);
  return is_key ? kKeyBeginning.size() + key.size() : 0;
}

std::string without_access_keys(std::string_view text) {
  std::string out;
  while (!text.empty()) {
    const auto key = access_key_length(text);
    out += key > 0 ? kHidden : text.substr(0, 1);
    text.remove_prefix(std::max<std::size_t>(key, 1));
  }
  return out;
}

std::string without_key_material(std::string_view text) {
  std::string out;
  while (!text.empty()) {
    const auto run = leading_base64(text);
    // After a header even a few characters are key material: some messages quote only a value's beginning.
    const bool may_be_secret = is_key_material(run) || out.ends_with("PRIVATE KEY-----");
    const auto secret = may_be_secret ? key_material_length(text) : 0;
    const auto length = secret > 0 ? secret : std::max<std::size_t>(run.size(), 1);
    out += secret > 0 ? kHidden : text.substr(0, length);
    text.remove_prefix(length);
  }
  return out;
}

}  // namespace

std::string redact(std::string_view message) {
  return without_key_material(without_access_keys(message));
}

bool contains_access_key(std::string_view text) {
  for (; !text.empty(); text.remove_prefix(1)) {
    if (access_key_length(text) == kKeyBeginning.size() + kAccessKeyChars) return true;
  }
  return false;
}

}  // namespace base
