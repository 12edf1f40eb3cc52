// The local cluster of `lockctl dev`: what .lockd-dev/cluster.json remembers of it.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <sys/types.h>
#include <vector>

#include "cli/lockctl/cluster/dev_fault.hpp"
#include "core/base/result.hpp"

namespace lockctl {

constexpr const char* kDevFolder = ".lockd-dev";

// If this variable is set, it stands for --dir.
constexpr const char* kDevDirVariable = "LOCKD_DEV_DIR";

// Each is 127.0.0.1:PORT, or empty if the server has no such port.
struct DevAddresses {
  std::string endpoint = {}, http = {}, redis = {};
  bool operator==(const DevAddresses&) const = default;
};
constexpr std::string DevAddresses::*kDevProtocols[] = {&DevAddresses::endpoint, &DevAddresses::http,
                                                        &DevAddresses::redis};
std::optional<std::uint16_t> port_of(const std::string& address);

// Returns the value of --data in the command line of a process, or an empty string.
std::string data_argument_of(pid_t pid);

// Its own addresses are those that clients and the other servers use. The relay has them, if there is one.
struct DevServer : DevAddresses {
  std::uint64_t node = 0;
  pid_t pid = 0;                                   // 0: not started
  std::uint64_t started = 0;                       // as /proc tells it: a recycled pid is not this server
  bool joined = false;                             // by `lockctl dev add`
  std::string name;                                // of its folder and log
  DevAddresses direct = {};                        // where the process listens; no fault affects these
  std::map<std::string, DevAddresses> named = {};  // the relay's addresses for each named client
  // Its database is open in a process that is not `pid` here, as seen from a container. Not in the file.
  bool is_unmanaged = false;

  bool running() const;
  DevParty party() const { return std::to_string(node); }
  bool operator==(const DevServer&) const = default;
};

// How lockd is run.
struct DevProgram {
  std::string path = {};  // If this is empty, lockd is searched for at each start.
  std::vector<std::string> flags = {};
  std::string directory = {};  // for the paths in `flags`; relative to the directory that has .lockd-dev
  bool operator==(const DevProgram&) const = default;
};

// These apply to every server, also to one that is added or restarted later.
struct DevSettings {
  bool has_http = false, has_redis = false, has_tls = false, has_relay = false;
  DevProgram program = {};
  bool operator==(const DevSettings&) const = default;
};

struct DevCluster {
  std::string folder;  // the .lockd-dev folder; not in the file, so that it may be moved
  std::string name;    // tells it apart from a later cluster on the same ports
  std::vector<DevServer> servers;
  std::uint64_t last_node = 0;  // the highest number there ever was
  bool begun = false;           // Every founder has had a store, and has lost its votes if it has none.
  DevSettings settings = {};
  std::vector<DevFault> faults = {};

  std::vector<std::string> endpoints() const;
  // The port of a server that is down may belong to another cluster by now.
  std::vector<std::string> running_endpoints() const;
  std::string data_of(const DevServer& server) const;
  std::string log_of(const DevServer& server) const;
  std::string tls_file(const std::string& file) const { return folder + "/tls/" + file; }
  std::string relay_file() const { return folder + "/relay"; }
  std::string relay_log() const { return relay_file() + ".log"; }
  // Returns nullopt unless the relay is running. The relay must not call this, because that ends its lock.
  std::optional<pid_t> relay_pid() const;
  // Returns true if the relay may currently affect a connection.
  bool has_active_fault() const;
  // Returns true if a fault currently holds back or resets either direction of the link.
  bool is_cut(const DevServer& one, const DevServer& other) const;
  // Returns true if the fault applies to one of the server's links.
  bool is_affected(const DevServer& server, const DevFault& fault) const;
  // Returns false if the fault applies to no link, such as a partition of the only server.
  bool has_link_for(const DevFault& fault) const;
  std::vector<std::string> named_clients() const;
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
// processes are verified, and the faults that have ended are left out.
base::Result<std::optional<DevCluster>> chosen_dev_cluster(const std::string& folder);
// The same, but fails if there is none.
base::Result<DevCluster> existing_dev_cluster(const std::string& folder);
// The same for who changes it: read once it is locked.
struct LockedDevCluster {
  std::unique_ptr<DevLock> lock;
  DevCluster cluster;
};
base::Result<LockedDevCluster> lock_dev_cluster(const std::string& folder);
// The .lockd-dev folder of a folder; empty: that of kDevDirVariable, or else the current one.
std::string dev_folder_of(const std::string& folder);
// Whole or not at all.
base::Status save_dev_cluster(const DevCluster& cluster);
// In the folder of kDevDirVariable, or else in the current folder or the nearest above it that has one.
base::Result<std::optional<DevCluster>> find_dev_cluster();

}  // namespace lockctl
