// The servers that the operands of `dev kill`, `pause`, `resume` and `restart` name.
#pragma once

#include <string>
#include <vector>

#include "cli/lockctl/cluster/dev_cluster.hpp"
#include "core/base/time.hpp"

namespace lockctl {

class ServerList {
 public:
  // Each operand is a list with commas. Throws UsageError for a word that cannot name a server.
  explicit ServerList(const std::vector<std::string>& operands);

  bool has_all() const { return has_all_; }
  bool has_role() const;

  struct Selection {
    std::vector<DevServer> servers;
    int code = 0;  // If this exit code is not 0, an error has been printed.
  };
  // Returns each server once, in the order of the list. `all` stands for the servers that are running.
  Selection select(const DevCluster& cluster, base::Duration within) const;

 private:
  std::vector<std::string> targets_;  // for select_server()
  bool has_all_ = false;
};

}  // namespace lockctl
