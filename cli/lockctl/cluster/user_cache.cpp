#include "cli/lockctl/cluster/user_cache.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "cli/common/environment.hpp"
#include "core/render/base64.hpp"

namespace lockctl {
namespace {

// This exceeds the number of clusters that one user works with.
constexpr std::size_t kLeadersMax = 32;
// Every command reads all locations.
constexpr std::size_t kLocationsMax = 256;

// Returns "" if the user has no cache folder.
std::string cache_folder() {
  if (const auto cache = cli::environment("XDG_CACHE_HOME"); !cache.empty()) return cache + "/lockd";
  const auto home = cli::environment("HOME");
  return home.empty() ? "" : home + "/.cache/lockd";
}

bool is_endpoint(const std::vector<std::string>& endpoints, const std::string& server) {
  return std::ranges::find(endpoints, server) != endpoints.end();
}

// A pipe or a huge file is treated as empty, because it would delay every command.
std::ifstream open_cached(const std::string& path) {
  constexpr std::uintmax_t kBytesMax = 1u << 20;
  std::error_code error;
  return std::filesystem::file_size(path, error) <= kBytesMax ? std::ifstream(path) : std::ifstream();
}

// Only the user may read the file: range boundaries are names, which others may have no right to see. A
// command that reads it half-written only pays for a forwarded request.
std::ofstream make_cached(const std::string& path) {
  namespace fs = std::filesystem;
  std::error_code error;
  fs::create_directories(fs::path(path).parent_path(), error);
  fs::remove(path, error);
  std::ofstream file(path);
  fs::permissions(path, fs::perms::owner_read | fs::perms::owner_write, error);
  return file;
}

// The most recent leader comes first.
std::vector<std::string> read_leaders(const std::string& folder) {
  std::vector<std::string> leaders;
  auto file = open_cached(folder + "/leaders");
  for (std::string line; leaders.size() < kLeadersMax && std::getline(file, line);) leaders.push_back(line);
  return leaders;
}

std::string latest_of(const std::vector<std::string>& endpoints, const std::vector<std::string>& leaders) {
  const auto found =
      std::ranges::find_if(leaders, [&](const auto& leader) { return is_endpoint(endpoints, leader); });
  return found == leaders.end() ? "" : *found;
}

// Each line has three comma-separated fields: the server, and the start and end of the range in base64.
std::vector<lock::Location> read_locations(const std::string& folder) {
  std::vector<lock::Location> locations;
  auto file = open_cached(folder + "/ranges");
  for (std::string line; locations.size() < kLocationsMax && std::getline(file, line);) {
    std::istringstream fields(line);
    std::string server, first, end;
    std::getline(std::getline(std::getline(fields, server, ','), first, ','), end);
    const auto from = render::from_base64(first), before = render::from_base64(end);
    if (from && before && std::ranges::count(line, ',') == 2) locations.push_back({{*from, *before}, server});
  }
  return locations;
}

}  // namespace

std::string last_leader(const std::vector<std::string>& endpoints) {
  const auto folder = cache_folder();
  return folder.empty() || endpoints.size() == 1 ? "" : latest_of(endpoints, read_leaders(folder));
}

void remember_leader(const std::vector<std::string>& endpoints, const std::string& leader) {
  const auto folder = cache_folder();
  if (folder.empty() || endpoints.size() == 1 || !is_endpoint(endpoints, leader)) return;
  auto leaders = read_leaders(folder);
  if (latest_of(endpoints, leaders) == leader) return;
  std::erase(leaders, leader);
  leaders.insert(leaders.begin(), leader);
  leaders.resize(std::min(leaders.size(), kLeadersMax));
  auto file = make_cached(folder + "/leaders");
  for (const auto& each : leaders) file << each << '\n';
}

std::vector<lock::Location> last_locations(const std::vector<std::string>& endpoints) {
  const auto folder = cache_folder();
  if (folder.empty() || endpoints.size() == 1) return {};
  auto locations = read_locations(folder);
  std::erase_if(locations, [&](const auto& location) { return !is_endpoint(endpoints, location.server); });
  return locations;
}

void remember_locations(const std::vector<std::string>& endpoints,
                        const std::vector<lock::Location>& locations) {
  const auto folder = cache_folder();
  if (folder.empty() || endpoints.size() == 1) return;
  std::vector<lock::Location> all;
  for (const auto& location : locations) {
    if (is_endpoint(endpoints, location.server)) all.push_back({location.names, location.server});
  }
  std::vector<lock::Location> before, others;
  for (auto& location : read_locations(folder))
    (is_endpoint(endpoints, location.server) ? before : others).push_back(std::move(location));
  if (all == before) return;
  all.insert(all.end(), others.begin(), others.end());
  all.resize(std::min(all.size(), kLocationsMax));
  auto file = make_cached(folder + "/ranges");
  for (const auto& [names, server, version] : all)
    file << server << ',' << render::to_base64(names.first) << ',' << render::to_base64(names.end) << '\n';
}

}  // namespace lockctl
