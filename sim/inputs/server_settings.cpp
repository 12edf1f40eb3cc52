#include "sim/inputs/server_settings.hpp"

#include <algorithm>
#include <sstream>

#include "cli/common/config_text.hpp"
#include "cli/common/toml_settings.hpp"
#include "core/base/duration.hpp"
#include "core/base/parse_integer.hpp"
#include "core/base/size.hpp"
#include "sim/check/history/read_text.hpp"

namespace sim {
namespace {

std::size_t count_addresses(const std::vector<std::string>& values) {
  std::size_t count = 0;
  for (const auto& list : values) count += 1 + static_cast<std::size_t>(std::ranges::count(list, ','));
  return count;
}

// Returns false if the simulator has no such setting.
base::Result<bool> add_server_setting(const cli::Setting& setting, ServerSettings& settings) {
  auto key = setting.name;
  std::ranges::replace(key, '-', '_');
  const auto value = setting.values.empty() ? "" : setting.values.front();
  if (key == "heartbeat" || key == "election_min" || key == "election_max") {
    const auto time = base::parse_duration(value);
    if (!time) return time.failure();
    settings.values["tuning." + key] = '"' + std::to_string(time->count() / 1000) + "us\"";
  } else if (key == "snapshot_bytes" || key == "keep_bytes") {
    const auto size = base::parse_size(value);
    if (!size) return base::Error{"expected a size such as 64MiB"};
    settings.values["tuning." + key] = std::to_string(*size);
  } else if (key == "snapshot_entries" || key == "keep_entries" || key == "loops") {
    const auto number = base::parse_integer<std::uint32_t>(value);
    if (!number) return base::Error{"expected a number"};
    settings.values[key == "loops" ? key : "tuning." + key] = std::to_string(*number);
  } else if (key == "members" || key == "bootstrap") {
    settings.values["servers"] = std::to_string(count_addresses(setting.values));
  } else {
    return false;
  }
  return true;
}

}  // namespace

base::Result<ServerSettings> read_server_settings(const std::string& path) {
  const auto text = check::read_text(path, "a configuration file of lockd");
  if (!text) return text.failure();
  std::istringstream input(text.value());
  const auto checked = cli::read_config_text(input);
  const auto* exceeded = base::get_if<cli::TomlError>(&checked);
  const auto parsed = exceeded != nullptr ? *exceeded : cli::parse_toml(text.value());
  const auto error_at = [&](std::size_t line, const std::string& message) {
    return base::Error{path + ":" + std::to_string(line) + ": " + message};
  };
  if (const auto* error = base::get_if<cli::TomlError>(&parsed)) return error_at(error->line, error->message);
  ServerSettings settings;
  for (const auto& setting : base::get<std::vector<cli::Setting>>(parsed)) {
    const auto is_used = add_server_setting(setting, settings);
    if (!is_used) return error_at(setting.line, setting.name + ": " + is_used.error());
    if (!is_used.value()) settings.ignored.push_back(setting.name);
  }
  return settings;
}

}  // namespace sim
