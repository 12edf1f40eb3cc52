#include "sim/scenario/varied_settings.hpp"

#include <algorithm>

namespace sim {

std::string settings_lines(const VariedSettings& settings) {
  std::string lines;
  for (const auto& setting : settings) lines += (lines.empty() ? "" : "\n") + setting.text();
  return lines;
}

VariedSettings settings_in(std::string_view lines) {
  VariedSettings settings;
  while (!lines.empty()) {
    const auto line = lines.substr(0, lines.find('\n'));
    lines.remove_prefix(std::min(line.size() + 1, lines.size()));
    const auto path = line.substr(0, line.find('='));
    settings.push_back({std::string(path), std::string(line.substr(std::min(path.size() + 1, line.size())))});
  }
  return settings;
}

std::string variant_name(const std::string& file, const VariedSettings& settings) {
  auto name = file;
  for (const auto& setting : settings) name += (name == file ? " with " : " and ") + setting.text();
  return name;
}

}  // namespace sim
