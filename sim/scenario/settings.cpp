#include "sim/scenario/settings.hpp"

#include <filesystem>
#include <nlohmann/json.hpp>

#include "core/base/parse_integer.hpp"
#include "core/json/parse.hpp"
#include "sim/inputs/server_settings.hpp"
#include "sim/scenario/json_tree.hpp"
#include "sim/scenario/pretty_json.hpp"

namespace sim {

base::Result<std::string> with_setting(std::string_view text, const std::string& setting) {
  constexpr std::size_t kSettingBytesMax = 500;
  const auto equals = setting.find('=');
  if (equals == std::string::npos || equals == 0 || setting.size() > kSettingBytesMax)
    return base::Error{"expected PATH=VALUE, such as workload[0].ttl=15s"};
  auto parsed = bounded_json::parse_ordered(without_comments(text), bounded_json::kOwnValuesMax);
  if (!parsed.ok()) return base::Error{parsed.error()};
  auto* at = &parsed.value();
  const auto path = setting.substr(0, equals);
  if (!bounded_json::parse_ordered('"' + path + '"', bounded_json::kOwnValuesMax).ok())
    return base::Error{"the path is not plain text"};
  for (std::size_t begin = 0; begin < path.size();) {
    const auto end = std::min(path.find_first_of(".[]", begin), path.size());
    const auto part = path.substr(begin, end - begin);
    const auto above = path.substr(0, std::max<std::size_t>(begin, 1) - 1);
    begin = end + 1;
    if (part.empty()) continue;
    if (at->is_array()) {
      const auto index = base::parse_integer<std::size_t>(part);
      if (!index || *index >= at->size())
        return base::Error{above + " is a list of " + std::to_string(at->size()) +
                           "; name an element, such as " + above + "[0]"};
      at = &(*at)[*index];
    } else if (at->is_object() || at->is_null()) {
      at = &(*at)[part];
    } else {
      return base::Error{above + " is a single value, and has no key '" + part + "'"};
    }
  }
  const auto written = setting.substr(equals + 1);
  const auto value = bounded_json::parse_ordered(written, bounded_json::kOwnValuesMax);
  const auto as_text = bounded_json::parse_ordered('"' + written + '"', bounded_json::kOwnValuesMax);
  if (!value.ok() && !as_text.ok()) return base::Error{"the value is neither JSON nor plain text"};
  *at = value.ok() ? value.value() : as_text.value();
  return pretty(parsed.value());
}

std::optional<base::Result<ConfiguredText>> with_server_settings(std::string_view text,
                                                                 const std::string& file) {
  if (text.find("\"config\"") == std::string_view::npos) return std::nullopt;
  auto parsed = bounded_json::parse_ordered(without_comments(text), bounded_json::kOwnValuesMax);
  if (!parsed.ok() || !parsed->contains("cluster") || !parsed->at("cluster").contains("config"))
    return std::nullopt;
  auto& cluster = parsed->at("cluster");
  const auto where = file + ": cluster.config: ";
  if (!cluster.at("config").is_string()) return base::Error{where + "expected the path of a lockd.toml"};
  const auto path = std::filesystem::path(file).parent_path() / cluster.at("config").get<std::string>();
  const auto settings = read_server_settings(path);
  if (!settings) return base::Error{where + settings.error()};
  cluster.erase("config");
  constexpr std::string_view kTuning = "tuning.";
  for (const auto& [key, value] : settings->values) {
    const bool is_tuning = key.starts_with(kTuning);
    auto& parent = is_tuning ? cluster["tuning"] : cluster;
    if (parent.is_object() || parent.is_null())
      parent.emplace(key.substr(is_tuning ? kTuning.size() : 0),
                     bounded_json::parse_ordered(value, bounded_json::kOwnValuesMax).value());
  }
  ConfiguredText configured{pretty(parsed.value()), {}};
  std::string ignored;
  for (const auto& key : settings->ignored) ignored += (ignored.empty() ? "" : ", ") + key;
  if (!ignored.empty()) configured.warnings.push_back("cluster.config: the simulator ignores " + ignored);
  return configured;
}

}  // namespace sim
