#include "cli/lockctl/cluster/dev_cluster.hpp"

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <fcntl.h>
#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>
#include <sstream>
#include <sys/file.h>
#include <sys/stat.h>
#include <system_error>
#include <unistd.h>

#include "cli/common/environment.hpp"
#include "cli/common/process.hpp"
#include "cli/common/read_input.hpp"
#include "core/base/parse_integer.hpp"
#include "core/json/parse.hpp"
#include "net/os/clock.hpp"

namespace lockctl {
namespace {

namespace fs = std::filesystem;

fs::path file_of(const std::string& folder) {
  return fs::path(folder) / "cluster.json";
}

DevAddresses parse_addresses(const nlohmann::json& entry) {
  return {entry.at("endpoint").get<std::string>(), entry.value("http", ""), entry.value("redis", "")};
}

nlohmann::json addresses_as_json(const DevAddresses& addresses) {
  return {{"endpoint", addresses.endpoint}, {"http", addresses.http}, {"redis", addresses.redis}};
}

DevServer parse_server(const nlohmann::json& entry) {
  DevServer server;
  static_cast<DevAddresses&>(server) = parse_addresses(entry);
  entry.at("node").get_to(server.node);
  entry.at("pid").get_to(server.pid);
  entry.at("started").get_to(server.started);
  server.joined = entry.value("joined", false);
  server.name = entry.value("name", "node" + std::to_string(server.node));
  server.direct = parse_addresses(entry.value("direct", entry));
  const auto named = entry.value("named", nlohmann::json::object());
  for (const auto& [client, addresses] : named.items()) server.named[client] = parse_addresses(addresses);
  return server;
}

nlohmann::json server_as_json(const DevServer& server) {
  auto entry = addresses_as_json(server);
  entry.update({{"node", server.node},
                {"pid", server.pid},
                {"started", server.started},
                {"joined", server.joined},
                {"name", server.name}});
  if (server.direct.endpoint != server.endpoint) entry["direct"] = addresses_as_json(server.direct);
  for (const auto& [client, addresses] : server.named) entry["named"][client] = addresses_as_json(addresses);
  return entry;
}

// The files of versions before 0.6.0 have no settings.
DevSettings parse_dev_settings(const nlohmann::json& entry, const DevServer& first) {
  return {entry.value("http", !first.http.empty()),
          entry.value("redis", !first.redis.empty()),
          entry.value("tls", false),
          entry.value("relay", false),
          {entry.value("lockd", ""), entry.value("flags", std::vector<std::string>()),
           entry.value("directory", "")}};
}

nlohmann::json settings_as_json(const DevSettings& settings) {
  return {{"http", settings.has_http},
          {"redis", settings.has_redis},
          {"tls", settings.has_tls},
          {"relay", settings.has_relay},
          {"lockd", settings.program.path},
          {"flags", settings.program.flags},
          {"directory", settings.program.directory}};
}

// Returns nullopt if a value is out of range.
std::optional<DevFault> parse_fault(const nlohmann::json& entry) {
  const auto duration = [&](const char* key) { return base::Duration(entry.at(key).get<std::int64_t>()); };
  const auto kind = entry.at("kind").get<std::uint8_t>(),
             direction = entry.at("direction").get<std::uint8_t>();
  const DevFault fault{static_cast<DevFault::Kind>(kind),
                       entry.at("targets").get<std::vector<DevParty>>(),
                       entry.at("others").get<std::vector<DevParty>>(),
                       static_cast<DevFault::Direction>(direction),
                       duration("delay_ns"),
                       duration("jitter_ns"),
                       {duration("resumes_at_ns")},
                       {duration("ends_at_ns")}};
  const bool is_valid = kind < std::size(kDevFaultKinds) && direction < std::size(kDevFaultDirections) &&
                        base::Duration(0) <= fault.jitter && fault.jitter <= fault.delay &&
                        fault.delay <= kDevDelayMax;
  return is_valid ? std::optional(fault) : std::nullopt;
}

nlohmann::json fault_as_json(const DevFault& fault) {
  return {{"kind", fault.kind},
          {"targets", fault.targets},
          {"others", fault.others},
          {"direction", fault.direction},
          {"delay_ns", fault.delay.count()},
          {"jitter_ns", fault.jitter.count()},
          {"resumes_at_ns", fault.resumes_at.since_origin.count()},
          {"ends_at_ns", fault.ends_at.since_origin.count()}};
}

// Returns nullopt, or throws nlohmann::json::exception, if the file is damaged.
std::optional<DevCluster> parse_cluster(const std::string& folder, const nlohmann::json& state) {
  DevCluster cluster{folder, state.at("name").get<std::string>(), {}, 0, state.value("begun", false)};
  for (const auto& entry : state.at("servers")) cluster.servers.push_back(parse_server(entry));
  if (cluster.servers.empty()) return std::nullopt;
  cluster.last_node = state.value("last_node", std::uint64_t{cluster.servers.size()});
  cluster.settings =
      parse_dev_settings(state.value("settings", nlohmann::json::object()), cluster.servers.front());
  for (const auto& entry : state.value("faults", nlohmann::json::array())) {
    auto fault = parse_fault(entry);
    if (!fault) return std::nullopt;
    cluster.faults.push_back(std::move(*fault));
  }
  return cluster;
}

// Returns the lock that another process has on the file, or nullopt if this user cannot tell. Asking for its
// holder does not take it.
std::optional<struct flock> lock_on_file(const std::string& path) {
  const int fd = ::open(path.c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC);
  if (fd < 0) return std::nullopt;
  struct flock lock {};
  lock.l_type = F_WRLCK;
  const bool is_known = ::fcntl(fd, F_GETLK, &lock) == 0;
  ::close(fd);
  return is_known ? std::optional(lock) : std::nullopt;
}

// The pids in cluster.json are those of the original in a copy of the file, and mean nothing in a container.
void verify_processes(DevCluster& cluster) {
  for (auto& server : cluster.servers) {
    const auto in_use = cluster.is_database_in_use(server);
    if (in_use == false && server.running()) server.pid = 0;
    server.is_unmanaged = in_use == true && !server.running();
  }
  // Faults end with the relay.
  if (!cluster.relay_pid()) cluster.faults.clear();
  std::erase_if(cluster.faults, [](const DevFault& fault) { return fault.ends_at <= net::now(); });
}

base::Error access_error(const std::string& action, const std::string& path, int error) {
  return {
      "cannot " + action + " " + path + ": " + std::strerror(error) +
          (error == EACCES ? "; run this as the user that started the cluster, or use --dir for another one"
                           : ""),
      base::ErrorCode::system};
}

}  // namespace

// Whoever ends a cluster removes its folder, and this file with it: a lock on a file that is gone is none.
DevLock::DevLock(const std::string& folder) {
  const auto path = (fs::path(folder) / "lock").string();
  for (;;) {
    fd_ = ::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0644);
    // In a shared directory, the file may belong to another user.
    if (fd_ < 0 && errno == EACCES && ::access(folder.c_str(), W_OK) == 0)
      fd_ = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
    if (fd_ < 0) {
      status_ = access_error("change", folder, errno);
      return;
    }
    while (::flock(fd_, LOCK_EX) != 0 && errno == EINTR) {
    }
    struct stat held {
    }, there{};
    if (::fstat(fd_, &held) == 0 && (::stat(path.c_str(), &there) != 0 || held.st_ino == there.st_ino))
      return;
    ::close(fd_);
  }
}

DevLock::~DevLock() {
  if (fd_ >= 0) ::close(fd_);
}

std::optional<std::uint16_t> port_of(const std::string& address) {
  return base::parse_integer<std::uint16_t>(std::string_view(address).substr(address.rfind(':') + 1));
}

std::string data_argument_of(pid_t pid) {
  const auto arguments = cli::arguments_of(pid);
  const auto flag = std::ranges::find(arguments, "--data");
  return arguments.end() - flag >= 2 ? *std::next(flag) : "";
}

bool DevServer::running() const {
  if (is_unmanaged) return true;
  if (pid == 0) return false;
  const auto process = cli::find_process(pid);
  return process && process->started == started && process->alive();
}

std::vector<std::string> DevCluster::endpoints() const {
  std::vector<std::string> all;
  for (const auto& server : servers) all.push_back(server.endpoint);
  return all;
}

std::vector<std::string> DevCluster::running_endpoints() const {
  std::vector<std::string> running;
  for (const auto& server : servers) {
    if (server.running()) running.push_back(server.endpoint);
  }
  return running;
}

std::string DevCluster::data_of(const DevServer& server) const {
  return (fs::path(folder) / server.name).string();
}

std::string DevCluster::log_of(const DevServer& server) const {
  return data_of(server) + ".log";
}

bool DevCluster::has_moved_under(const DevServer& server) const {
  if (server.is_unmanaged || !server.running()) return false;
  const fs::path data = data_argument_of(server.pid);
  std::error_code missing;
  return !data.empty() && !fs::equivalent(data.parent_path(), folder, missing);
}

std::optional<pid_t> DevCluster::relay_pid() const {
  const auto lock = settings.has_relay ? lock_on_file(relay_file()) : std::nullopt;
  return lock && lock->l_type != F_UNLCK ? std::optional(lock->l_pid) : std::nullopt;
}

bool DevCluster::has_active_fault() const {
  return std::ranges::any_of(faults, [](const DevFault& fault) { return fault.is_active(net::now()); });
}

bool DevCluster::is_cut(const DevServer& one, const DevServer& other) const {
  return std::ranges::any_of(faults, [&](const DevFault& fault) {
    return fault.is_cut() && fault.is_active(net::now()) && fault.affects_link(one.party(), other.party());
  });
}

bool DevCluster::is_affected(const DevServer& server, const DevFault& fault) const {
  auto parties = named_clients();
  parties.emplace_back(kUnnamedClient);
  for (const auto& other : servers) parties.push_back(other.party());
  return std::ranges::any_of(
      parties, [&](const DevParty& other) { return fault.affects_link(server.party(), other); });
}

bool DevCluster::has_link_for(const DevFault& fault) const {
  return std::ranges::any_of(servers, [&](const DevServer& server) { return is_affected(server, fault); });
}

std::vector<std::string> DevCluster::named_clients() const {
  std::vector<std::string> names;
  for (const auto& [client, addresses] : servers.front().named) names.push_back(client);
  return names;
}

// The store keeps SQLite's lock for as long as it is open.
std::optional<bool> DevCluster::is_database_in_use(const DevServer& server) const {
  const auto lock = lock_on_file(data_of(server) + "/lockd.db");
  return lock ? std::optional(lock->l_type != F_UNLCK) : std::nullopt;
}

base::Result<std::optional<DevCluster>> load_dev_cluster(const std::string& folder) {
  std::ifstream file(file_of(folder));
  if (!file && errno == EACCES && ::access(folder.c_str(), F_OK) == 0)
    return access_error("read", file_of(folder).string(), EACCES);
  if (!file) return std::optional<DevCluster>();
  // A file that is cut at this size counts as damaged.
  constexpr std::size_t kFileBytesMax = 16U << 20;
  const auto text = cli::read_input(file_of(folder), kFileBytesMax);
  const auto parsed = bounded_json::parse(text ? text.value() : "", bounded_json::kRequestValuesMax);
  try {
    if (auto cluster = parse_cluster(folder, parsed ? parsed.value() : nlohmann::json())) return cluster;
  } catch (const nlohmann::json::exception&) {
  }
  return base::Error{file_of(folder).string() + " is damaged; stop the servers of that cluster and delete " +
                     folder};
}

std::string dev_folder_of(const std::string& folder) {
  const auto chosen = folder.empty() ? cli::environment(kDevDirVariable) : folder;
  return (fs::absolute(chosen.empty() ? "." : chosen) / kDevFolder).lexically_normal().string();
}

base::Result<std::optional<DevCluster>> chosen_dev_cluster(const std::string& folder) {
  auto found = folder.empty() ? find_dev_cluster() : load_dev_cluster(dev_folder_of(folder));
  if (found && found.value()) verify_processes(*found.value());
  return found;
}

base::Result<DevCluster> existing_dev_cluster(const std::string& folder) {
  const auto found = chosen_dev_cluster(folder);
  if (!found) return found.failure();
  if (!found.value()) {
    const auto variable = cli::environment(kDevDirVariable);
    const auto searched =
        variable.empty() ? "this directory or above" : variable + " (" + kDevDirVariable + ")";
    return base::Error{"no local cluster in " + (folder.empty() ? searched : folder) +
                       "; start one with `lockctl dev up`"};
  }
  return *found.value();
}

base::Result<LockedDevCluster> lock_dev_cluster(const std::string& folder) {
  const auto unlocked = existing_dev_cluster(folder);
  if (!unlocked) return unlocked.failure();
  auto lock = std::make_unique<DevLock>(unlocked->folder);
  // The cluster may have been deleted meanwhile, and one in a parent directory must not take its place.
  auto cluster = existing_dev_cluster(fs::path(unlocked->folder).parent_path().string());
  if (cluster && !lock->status()) return lock->status().failure();
  if (!cluster) return cluster.failure();
  return LockedDevCluster{std::move(lock), std::move(cluster).value()};
}

base::Status save_dev_cluster(const DevCluster& cluster) {
  nlohmann::json state{{"name", cluster.name},
                       {"last_node", cluster.last_node},
                       {"begun", cluster.begun},
                       {"settings", settings_as_json(cluster.settings)}};
  for (const auto& server : cluster.servers) state["servers"].push_back(server_as_json(server));
  for (const auto& fault : cluster.faults) state["faults"].push_back(fault_as_json(fault));
  const auto path = file_of(cluster.folder);
  std::string text;
  try {
    text = state.dump(2);
  } catch (const nlohmann::json::type_error&) {
    return base::Error{"cannot write " + path.string() + ": the path of lockd and its flags must be UTF-8"};
  }
  const auto next = path.string() + ".new";
  std::ofstream file(next);
  file << text << "\n";
  file.close();
  std::error_code error;
  if (file) fs::rename(next, path, error);
  if (!file || error)
    return base::Error{"cannot write " + path.string() + ": " +
                       (error ? error.message() : std::strerror(errno))};
  return base::Done{};
}

base::Result<std::optional<DevCluster>> find_dev_cluster() {
  if (!cli::environment(kDevDirVariable).empty()) return load_dev_cluster(dev_folder_of(""));
  std::error_code error;
  auto folder = fs::current_path(error);
  while (!error) {
    auto found = load_dev_cluster((folder / kDevFolder).string());
    if (!found || found.value()) return found;
    if (folder == folder.root_path()) break;
    folder = folder.parent_path();
  }
  return std::optional<DevCluster>();
}

}  // namespace lockctl
