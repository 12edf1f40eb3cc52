#include "cli/lockctl/run/time_zone.hpp"

#include <absl/time/internal/cctz/include/cctz/time_zone.h>
#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <optional>
#include <string_view>

namespace lockctl {
namespace {

// Abseil's own wrapper of cctz would make lockctl load libm.
namespace cctz = absl::time_internal::cctz;

constexpr std::string_view kZoneDirectory = "/usr/share/zoneinfo/";

// Returns nullopt unless `name` is a zone file in kZoneDirectory.
std::optional<cctz::time_zone> load_zone(std::string name) {
  std::error_code ignored;
  if (name.starts_with('/') || name.find("..") != std::string::npos ||
      !std::filesystem::is_regular_file(std::string(kZoneDirectory) + name, ignored))
    return std::nullopt;
  // The files in right/ count leap seconds. The system clock does not, and the library refuses them.
  if (name.starts_with("right/")) name.erase(0, name.find('/') + 1);
  cctz::time_zone zone;
  // With "./" in front, the library reads a file even for a name that it treats specially, such as localtime.
  return cctz::load_time_zone("./" + name, &zone) ? std::optional(zone) : std::nullopt;
}

std::string local_zone_name() {
  std::string name;
  if (const char* set = std::getenv("TZ")) {
    name = *set == ':' ? set + 1 : set;
  } else {
    std::error_code ignored;
    name = std::filesystem::canonical("/etc/localtime", ignored).string();
  }
  if (name.starts_with(kZoneDirectory)) name.erase(0, kZoneDirectory.size());
  return load_zone(name) ? name : "UTC";
}

std::chrono::sys_seconds instant_of(client::WallSeconds time) {
  return std::chrono::sys_seconds(std::chrono::seconds(time));
}

}  // namespace

base::Result<client::Zone> find_zone(std::string name) {
  if (name.empty()) name = local_zone_name();
  if (name == "Etc/UTC") name = "UTC";
  const auto zone = name == "UTC" ? cctz::utc_time_zone() : load_zone(name);
  if (!zone)
    return base::Error{"unknown time zone '" + name + "'; use UTC or a name from " +
                       std::string(kZoneDirectory) + ", such as Europe/Berlin"};
  return client::Zone{name,
                      [zone](client::WallSeconds time) { return zone->lookup(instant_of(time)).offset; }};
}

std::string iso_time(client::WallSeconds time, const client::Zone& zone) {
  return cctz::format("%Y-%m-%dT%H:%M:%S%Ez", instant_of(time),
                      cctz::fixed_time_zone(cctz::seconds(zone.offset(time))));
}

}  // namespace lockctl
