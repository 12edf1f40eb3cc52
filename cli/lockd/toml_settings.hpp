// The settings of a TOML file, as the words that their flags would have.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/variant.hpp"

namespace lockd {

struct Setting {
  std::string name;
  std::vector<std::string> values;  // of an array: each
  std::size_t line = 0;
};
struct TomlError {
  std::size_t line = 0;
  std::string message;
};

// Without a byte-order mark, from UTF-16 where that says so, and with `\n` where lines end in `\r` alone. Any
// other text stays as it is.
std::string to_utf8(std::string_view file);

// `text` is UTF-8. Settings stand at the top, or in a table `default`. A number or a date is told as it is
// written: `1.10` may be a name.
base::Variant<std::vector<Setting>, TomlError> parse_toml(std::string_view text);

}  // namespace lockd
