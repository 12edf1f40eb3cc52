// Parses a TOML file into settings whose values are the arguments of the corresponding flags.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/variant.hpp"

namespace cli {

struct Setting {
  std::string name;
  std::vector<std::string> values;  // one per element of an array
  std::size_t line = 0;
};
struct TomlError {
  std::size_t line = 0;
  std::string message;
};

// `text` is UTF-8. Settings are at the top level or in a table `default`. A number or a date is returned as
// written, because `1.10` may be a name.
base::Variant<std::vector<Setting>, TomlError> parse_toml(std::string_view text);

// Returns an error if a name has different values on two lines. It is reported for the later one.
std::optional<TomlError> find_conflict(const std::vector<Setting>& settings);

}  // namespace cli
