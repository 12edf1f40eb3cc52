// The settings that --vary changes in one variant of a scenario.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace sim {

struct VariedSetting {
  std::string path, value;

  std::string text() const { return path + "=" + value; }
  bool operator==(const VariedSetting&) const = default;
};
using VariedSettings = std::vector<VariedSetting>;

// These convert to and from a text with one PATH=VALUE on each line, as in Scenario::varied.
std::string settings_lines(const VariedSettings& settings);
VariedSettings settings_in(std::string_view lines);

// Returns "FILE with PATH=VALUE and PATH=VALUE", for messages.
std::string variant_name(const std::string& file, const VariedSettings& settings);

}  // namespace sim
