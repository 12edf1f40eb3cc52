#include "net/zone/zone_database.hpp"

#include <absl/time/internal/cctz/include/cctz/time_zone.h>
#include <chrono>
#include <cstdlib>
#include <fstream>
#include <iterator>
#include <sstream>
#include <strings.h>

namespace net {
namespace {

// Abseil's own wrapper of cctz would make the programs load libm.
namespace cctz = absl::time_internal::cctz;
namespace fs = std::filesystem;

constexpr int kNamePartsMax = 4;  // as in right/America/Argentina/Salta

bool equals_in_any_case(const std::string& a, const std::string& b) {
  return a.size() == b.size() && ::strcasecmp(a.c_str(), b.c_str()) == 0;
}

// Returns the name as the directory spells it. Every part comes from a listing, so `..` matches nothing, and
// the number of names that cctz keeps in its cache is limited.
std::optional<fs::path> spelling_of(const std::string& name) {
  fs::path spelled;
  std::istringstream parts(name + "/");
  int count = 0;
  for (std::string part; std::getline(parts, part, '/');) {
    // Debian's `localtime` is a link to the zone of this machine, which is not the same zone everywhere.
    if (++count > kNamePartsMax || equals_in_any_case(part, "localtime")) return std::nullopt;
    std::error_code error;
    fs::directory_iterator entry(zone_directory() / spelled, error);
    while (entry != fs::end(entry) && !equals_in_any_case(entry->path().filename(), part))
      entry.increment(error);
    if (entry == fs::end(entry)) return std::nullopt;
    spelled /= entry->path().filename();
  }
  return spelled;
}

std::optional<cctz::time_zone> load_zone(std::string name) {
  // The files in right/ count leap seconds. The system clock does not, and the library refuses them.
  if (name.starts_with("right/")) name.erase(0, name.find('/') + 1);
  std::error_code error;
  const auto file = fs::absolute(zone_directory() / name, error);
  cctz::time_zone zone;
  if (!fs::is_regular_file(file, error) || !cctz::load_time_zone(file, &zone)) return std::nullopt;
  return zone;
}

std::string bytes_of(const fs::path& file) {
  std::ifstream stream(file, std::ios::binary);
  return {std::istreambuf_iterator<char>(stream), {}};
}

}  // namespace

fs::path zone_directory() {
  const char* set = std::getenv("TZDIR");
  return set != nullptr && *set != '\0' ? set : "/usr/share/zoneinfo";
}

base::Result<client::Zone> find_zone(const std::string& name) {
  if (equals_in_any_case(name, "UTC") || equals_in_any_case(name, "Etc/UTC")) return client::utc_zone();
  const auto spelled = spelling_of(name);
  const auto zone = spelled ? load_zone(*spelled) : std::nullopt;
  if (!zone)
    return base::Error{"unknown time zone '" + name +
                       "'; use UTC or a name from the package tzdata, such as Europe/Berlin"};
  return client::Zone{*spelled, [zone](client::WallSeconds time) {
                        return zone->lookup(std::chrono::sys_seconds(std::chrono::seconds(time))).offset;
                      }};
}

std::optional<std::string> name_of_zone_file(const fs::path& file) {
  std::error_code error, ignored;
  const auto size = fs::file_size(file, error);
  if (error) return std::nullopt;
  const auto directory = zone_directory();
  std::optional<std::string> found;
  for (fs::recursive_directory_iterator entry(directory, error); entry != fs::end(entry);
       entry.increment(error)) {
    const auto name = entry->path().lexically_relative(directory).string();
    if (name == "posix" || name == "right") entry.disable_recursion_pending();
    // A file that is mounted on /etc/localtime replaces the target of that link, which is usually Etc/UTC.
    if (entry->is_symlink(ignored) || name.ends_with("UTC") || entry->file_size(ignored) != size) continue;
    if ((!found || name < *found) && bytes_of(entry->path()) == bytes_of(file)) found = name;
  }
  return found;
}

}  // namespace net
