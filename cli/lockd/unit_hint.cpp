#include "cli/lockd/unit_hint.hpp"

#include <cstdint>
#include <string_view>

#include "core/base/duration.hpp"
#include "core/base/parse_integer.hpp"

namespace lockd {
namespace {

struct SecondsThreshold {
  std::string_view setting;
  int seconds;  // from this value on, milliseconds are the likelier intent
};
constexpr SecondsThreshold kSecondsThresholds[] = {{"heartbeat", 5},
                                                   {"election-min", 30},
                                                   {"election-max", 30},
                                                   {"join-within", 5'000},
                                                   {"grant-after", 5'000}};

// Less than one database page is more likely a number of mebibytes.
constexpr std::uint64_t kPlausibleBytesMin = 4'096;

std::optional<std::string> seconds_hint(const std::string& value, std::chrono::seconds threshold) {
  const bool has_unit = base::parse_duration(value, /*bare_seconds=*/false).ok();
  const auto duration = base::parse_duration(value);
  if (has_unit || !duration || duration.value() < threshold) return std::nullopt;
  return value + " has no unit and is read as seconds (" + base::format_duration(duration.value()) +
         "); write \"" + value + "ms\" for milliseconds, or \"" + value + "s\" to confirm";
}

std::optional<std::string> bytes_hint(const std::string& value) {
  const auto bytes = base::parse_integer<std::uint64_t>(value).value_or(0);
  if (bytes == 0 || bytes >= kPlausibleBytesMin) return std::nullopt;
  return value + " has no unit and is read as bytes; write \"" + value + "MiB\" for mebibytes, or \"" +
         value + "B\" to confirm";
}

}  // namespace

std::optional<std::string> unit_hint(const std::string& setting, const std::string& value) {
  if (setting.ends_with("-bytes")) return bytes_hint(value);
  for (const auto& threshold : kSecondsThresholds) {
    if (threshold.setting == setting) return seconds_hint(value, std::chrono::seconds(threshold.seconds));
  }
  return std::nullopt;
}

}  // namespace lockd
