#include "sim/scenario/pretty_json.hpp"

#include <nlohmann/json.hpp>

namespace sim {

namespace {

using nlohmann::ordered_json;
constexpr std::size_t kColumns = 108;

// The only fractions in a scenario are probabilities, which have no exponent and at most six decimals.
// dump() can write 5e-05, or more digits than were read.
std::string probability_text(const std::string& dumped) {
  const auto exponent = dumped.find("e-");
  auto digits = dumped.substr(0, exponent);
  std::erase(digits, '.');
  if (exponent != std::string::npos) digits.insert(0, std::stoul(dumped.substr(exponent + 2)), '0');
  digits.resize(8, '0');  // the units and seven decimals
  const auto ppm = (std::stoul(digits) + 5) / 10;
  auto decimals = std::to_string(1'000'000 + ppm % 1'000'000).substr(1);
  decimals.erase(decimals.find_last_not_of('0') + 1);
  return std::to_string(ppm / 1'000'000) + (decimals.empty() ? "" : "." + decimals);
}

// With a blank behind every comma and colon.
std::string on_one_line(const ordered_json& json) {
  if (json.is_number_float()) return probability_text(json.dump());
  if (!json.is_structured()) return json.dump();
  std::string text;
  for (const auto& [key, value] : json.items()) {
    if (!text.empty()) text += ", ";
    if (json.is_object()) text += ordered_json(key).dump() + ": ";
    text += on_one_line(value);
  }
  return json.is_object() ? "{" + text + "}" : "[" + text + "]";
}

bool is_flat(const ordered_json& json) {
  for (const auto& value : json) {
    if (value.is_structured()) return false;
  }
  return true;
}

void write(const ordered_json& json, std::size_t indent, std::size_t column, std::string& into) {
  const auto line = on_one_line(json);
  if (!json.is_structured() || column + line.size() <= kColumns) {
    into += line;
    return;
  }
  const bool object = json.is_object();
  const std::string margin(indent + 1, ' ');
  into += object ? '{' : '[';
  std::size_t at = 0;  // where the line is that is being filled; 0: a new one is needed
  for (const auto& [key, value] : json.items()) {
    const auto name = object ? ordered_json(key).dump() + ": " : std::string();
    const auto text = on_one_line(value);
    const bool fills = is_flat(json) && !object && at != 0 && at + text.size() + 3 <= kColumns;
    if (fills) {
      into += ", " + text;
      at += text.size() + 2;
      continue;
    }
    if (into.back() != '{' && into.back() != '[') into += ',';
    into += "\n" + margin + name;
    at = margin.size() + name.size();
    write(value, indent + 1, at, into);
    at += text.size();
  }
  into += object ? "}" : "]";
}

}  // namespace

std::string pretty(const ordered_json& json) {
  std::string text;
  write(json, 0, 0, text);
  return text + "\n";
}

}  // namespace sim
