#include "cli/lockctl/run/time_zone.hpp"

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <ctime>
#include <filesystem>

#include "net/zone/zone_database.hpp"

namespace lockctl {
namespace {

constexpr const char* kLocalZoneFile = "/etc/localtime";

std::int64_t libc_offset(client::WallSeconds time) {
  const std::time_t seconds = time;
  std::tm local{};
  return ::localtime_r(&seconds, &local) != nullptr ? local.tm_gmtoff : 0;
}

// Returns TZ without its colon, or the file that applies if TZ is not set.
std::string zone_setting() {
  const char* set = std::getenv("TZ");
  return set == nullptr ? kLocalZoneFile : set + (*set == ':' ? 1 : 0);
}

// Returns the name under which `file` lies in the zone directory, directly or through a link, or else "".
std::string zone_name_at(const std::filesystem::path& file) {
  std::error_code error;
  const auto directory = net::zone_directory();
  if (!std::filesystem::is_regular_file(file, error)) return "";
  const auto direct = file.lexically_normal().lexically_relative(directory).string();
  return direct.starts_with("..") ? std::filesystem::relative(file, directory, error).string() : direct;
}

// Other callers of a job compare the name of the zone, so this looks for one. A rule in TZ or an unknown file
// has none, and the C library computes its offsets.
client::Zone machine_zone() {
  ::tzset();
  const auto setting = zone_setting();
  const auto file = net::zone_directory() / setting;
  const client::Zone local{setting.starts_with('/') ? "localtime" : setting.substr(0, 64), libc_offset,
                           false};
  const auto named = net::find_zone(zone_name_at(file));
  // A file that is mounted on /etc/localtime can replace that of UTC.
  if (named.ok() && named->name != "UTC") return named.value();
  if (local.agrees_with(client::utc_zone(), wall_millis() / 1000)) return client::utc_zone();
  const auto copied = net::find_zone(net::name_of_zone_file(file).value_or(""));
  return copied.ok() ? copied.value() : local;
}

}  // namespace

std::int64_t wall_millis() {
  return std::chrono::floor<lock::Millis>(std::chrono::system_clock::now().time_since_epoch()).count();
}

base::Result<client::Zone> find_zone(const std::string& name) {
  if (name.empty() || name == "localtime") return machine_zone();
  return net::find_zone(std::filesystem::path(name).lexically_normal());
}

std::string unknown_zone_setting() {
  auto setting = zone_setting();
  std::error_code error;
  const bool is_known = setting == kLocalZoneFile || setting == "UTC" || setting == "Etc/UTC" ||
                        setting.find_first_of("0123456789") < setting.find('/') ||
                        std::filesystem::is_regular_file(net::zone_directory() / setting, error);
  return is_known ? "" : setting;
}

}  // namespace lockctl
