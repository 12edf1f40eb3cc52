// The models compare values as text. These functions give equal values one text, and all others different
// ones.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace check {

// A string is quoted unless it is one word that cannot be taken for a value of another type.
std::string text_of_string(std::string_view content);

// JSON has one type of number. In EDN, 1, 1.0 and 1M differ, and 1N is 1.
enum class Notation : std::uint8_t { json, edn };
// Returns nullopt if `written` is not a decimal number.
std::optional<std::string> text_of_number(std::string_view written, Notation notation);
// Returns whether text_of_number() would certainly return `written` unchanged.
bool is_plain_integer(std::string_view written);

}  // namespace check
