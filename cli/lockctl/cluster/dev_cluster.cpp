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

#include "cli/common/process.hpp"
#include "core/json/parse.hpp"

namespace lockctl {
namespace {

namespace fs = std::filesystem;

fs::path file_of(const std::string& folder) {
  return fs::path(folder) / "cluster.json";
}

DevServer parse_server(const nlohmann::json& entry) {
  DevServer server;
  entry.at("node").get_to(server.node);
  entry.at("endpoint").get_to(server.endpoint);
  entry.at("pid").get_to(server.pid);
  entry.at("started").get_to(server.started);
  server.joined = entry.value("joined", false);
  server.name = entry.value("name", "node" + std::to_string(server.node));
  server.http = entry.value("http", "");
  server.redis = entry.value("redis", "");
  return server;
}

// The pids in cluster.json are those of the original in a copy of the file, and mean nothing in a container.
void verify_processes(DevCluster& cluster) {
  for (auto& server : cluster.servers) {
    const auto in_use = cluster.is_database_in_use(server);
    if (in_use == false && server.running()) server.pid = 0;
    server.is_unmanaged = in_use == true && !server.running();
  }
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
  const auto arguments = cli::arguments_of(server.pid);
  const auto flag = std::ranges::find(arguments, "--data");
  std::error_code missing;
  return arguments.end() - flag >= 2 &&
         !fs::equivalent(fs::path(*std::next(flag)).parent_path(), folder, missing);
}

// The store keeps SQLite's lock for as long as it is open. Asking for its holder does not take it.
std::optional<bool> DevCluster::is_database_in_use(const DevServer& server) const {
  const int fd = ::open((data_of(server) + "/lockd.db").c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC);
  if (fd < 0) return std::nullopt;
  struct flock lock {};
  lock.l_type = F_WRLCK;
  const bool is_known = ::fcntl(fd, F_GETLK, &lock) == 0;
  ::close(fd);
  return is_known ? std::optional(lock.l_type != F_UNLCK) : std::nullopt;
}

base::Result<std::optional<DevCluster>> load_dev_cluster(const std::string& folder) {
  std::ifstream file(file_of(folder));
  if (!file && errno == EACCES && ::access(folder.c_str(), F_OK) == 0)
    return access_error("read", file_of(folder).string(), EACCES);
  if (!file) return std::optional<DevCluster>();
  std::ostringstream text;
  text << file.rdbuf();
  const auto parsed = bounded_json::parse(text.str(), bounded_json::kRequestValuesMax);
  try {
    const auto state = parsed ? parsed.value() : nlohmann::json();
    DevCluster cluster{folder, state.at("name").get<std::string>(), {}, 0, state.value("begun", false)};
    for (const auto& entry : state.at("servers")) cluster.servers.push_back(parse_server(entry));
    cluster.last_node = state.value("last_node", std::uint64_t{cluster.servers.size()});
    if (!cluster.servers.empty()) return std::optional(cluster);
  } catch (const nlohmann::json::exception&) {
  }
  return base::Error{file_of(folder).string() + " is damaged; stop the servers of that cluster and delete " +
                     folder};
}

std::string dev_folder_of(const std::string& folder) {
  return (fs::absolute(folder.empty() ? "." : folder) / kDevFolder).lexically_normal().string();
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
    return base::Error{"no local cluster in " + (folder.empty() ? "this directory or above" : folder) +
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
  auto servers = nlohmann::json::array();
  for (const auto& server : cluster.servers) {
    servers.push_back({{"node", server.node},
                       {"endpoint", server.endpoint},
                       {"pid", server.pid},
                       {"started", server.started},
                       {"joined", server.joined},
                       {"name", server.name},
                       {"http", server.http},
                       {"redis", server.redis}});
  }
  const auto path = file_of(cluster.folder);
  const auto next = path.string() + ".new";
  std::ofstream file(next);
  file << nlohmann::json{{"name", cluster.name},
                         {"servers", servers},
                         {"last_node", cluster.last_node},
                         {"begun", cluster.begun}}
              .dump(2)
       << "\n";
  file.close();
  std::error_code error;
  if (file) fs::rename(next, path, error);
  if (!file || error) return base::Error{"cannot write " + path.string() + ": " +
                                         (error ? error.message() : std::strerror(errno))};
  return base::Done{};
}

base::Result<std::optional<DevCluster>> find_dev_cluster() {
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
