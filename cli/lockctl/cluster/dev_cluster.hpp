// The local cluster of `lockctl dev`: what .lockd-dev/cluster.json remembers of it.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <sys/types.h>
#include <vector>

#include "core/base/result.hpp"

namespace lockctl {

constexpr const char* kDevFolder = ".lockd-dev";

struct DevServer {
  std::uint64_t node = 0;
  std::string endpoint;
  pid_t pid = 0;              // 0: not started
  std::uint64_t started = 0;  // as /proc tells it: a recycled pid is not this server
  bool joined = false;        // by `lockctl dev add`
  std::string name;           // of its folder and log
  std::string http = {};      // where it speaks HTTP; empty: nowhere
  std::string redis = {};     // where it serves clients of Redis; empty: nowhere
  // Its database is open in a process that is not `pid` here, as seen from a container. Not in the file.
  bool is_unmanaged = false;

  bool running() const;
  bool operator==(const DevServer&) const = default;
};

struct DevCluster {
  std::string folder;  // the .lockd-dev folder; not in the file, so that it may be moved
  std::string name;    // tells it apart from a later cluster on the same ports
  std::vector<DevServer> servers;
  std::uint64_t last_node = 0;  // the highest number there ever was
  bool begun = false;           // has served: whoever lost its store since has forgotten its votes

  std::vector<std::string> endpoints() const;
  // The port of a server that is down may belong to another cluster by now.
  std::vector<std::string> running_endpoints() const;
  std::string data_of(const DevServer& server) const;
  std::string log_of(const DevServer& server) const;
  // Returns true if the server is running, but the directory has been renamed since its start. Such a server
  // exits at its next write.
  bool has_moved_under(const DevServer& server) const;
  // Returns whether a process has the server's database open, or nullopt if this user cannot tell.
  std::optional<bool> is_database_in_use(const DevServer& server) const;
  bool operator==(const DevCluster&) const = default;
};

// Held by whoever changes a cluster's file, from before it is read until after it is written: two at once
// would lose what the first one wrote. Waits for another. Of the .lockd-dev folder, which must exist.
class DevLock {
 public:
  explicit DevLock(const std::string& folder);
  DevLock(const DevLock&) = delete;
  DevLock& operator=(const DevLock&) = delete;
  ~DevLock();

  // Fails if this user may not change the cluster.
  const base::Status& status() const { return status_; }

 private:
  int fd_ = -1;
  base::Status status_ = base::Done{};
};

// Of this very folder (…/.lockd-dev). Nothing: there is none.
base::Result<std::optional<DevCluster>> load_dev_cluster(const std::string& folder);
// Returns the cluster in `folder`, which is the value of --dir, or else that of find_dev_cluster(). Its
// processes are verified.
base::Result<std::optional<DevCluster>> chosen_dev_cluster(const std::string& folder);
// The same, but fails if there is none.
base::Result<DevCluster> existing_dev_cluster(const std::string& folder);
// The same for who changes it: read once it is locked.
struct LockedDevCluster {
  std::unique_ptr<DevLock> lock;
  DevCluster cluster;
};
base::Result<LockedDevCluster> lock_dev_cluster(const std::string& folder);
// The .lockd-dev folder of a folder; empty: the current one.
std::string dev_folder_of(const std::string& folder);
// Whole or not at all.
base::Status save_dev_cluster(const DevCluster& cluster);
// In the current folder or the nearest above it that has one.
base::Result<std::optional<DevCluster>> find_dev_cluster();

}  // namespace lockctl
