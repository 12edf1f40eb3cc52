#include "cli/common/held.hpp"

#include "core/base/parse_integer.hpp"

namespace cli {

namespace {

struct Entry {
  std::string_view name, token;
};

// Takes the first one away.
Entry next_entry(std::string_view& held) {
  const auto space = held.find(' ');
  const auto entry = held.substr(0, space);
  held = space == std::string_view::npos ? std::string_view() : held.substr(space + 1);
  const auto equals = entry.rfind('=');
  return {entry.substr(0, equals), equals == std::string_view::npos ? "" : entry.substr(equals + 1)};
}

}  // namespace

std::string add_held(std::string_view held, std::string_view name, std::uint64_t token) {
  std::string out;
  while (!held.empty()) {
    const auto entry = next_entry(held);
    if (entry.name.empty() || entry.name == name) continue;
    out += std::string(entry.name) + "=" + std::string(entry.token) + " ";
  }
  return out + std::string(name) + "=" + std::to_string(token);
}

std::optional<std::uint64_t> token_held(std::string_view held, std::string_view name) {
  while (!held.empty()) {
    const auto entry = next_entry(held);
    if (entry.name != name) continue;
    if (const auto token = parse_token(entry.token)) return token.value();
  }
  return std::nullopt;
}

std::string name_held(std::string_view held, std::uint64_t token) {
  std::string name;
  while (!held.empty()) {
    const auto entry = next_entry(held);
    const auto its = parse_token(entry.token);
    if (its.ok() && its.value() == token) name = entry.name;
  }
  return name;
}

std::map<std::uint64_t, std::string> names_by_token(std::string_view held) {
  std::map<std::uint64_t, std::string> names;
  while (!held.empty()) {
    const auto entry = next_entry(held);
    if (const auto token = parse_token(entry.token)) {
      auto& text = names[token.value()];
      text += (text.empty() ? "" : ",") + std::string(entry.name);
    }
  }
  return names;
}

base::Result<std::uint64_t> parse_token(std::string_view text) {
  constexpr std::uint64_t kEnd = std::uint64_t{1} << 53;
  const auto token = base::parse_integer<std::uint64_t>(text).value_or(0);
  if (token == 0 || token >= kEnd) {
    return base::Error{"'" + std::string(text) +
                       "' is not a fencing token; use the number that `lockctl acquire` printed"};
  }
  return token;
}

}  // namespace cli
