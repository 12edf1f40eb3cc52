// A local cluster that does not outlive this process.
#pragma once

#include <string>
#include <sys/types.h>

#include "cli/lockctl/dev/start.hpp"

namespace lockctl {

// A child in a session of its own creates the directory and starts the cluster. It deletes both when its
// socket to this process closes, so no signal to this process or its group leaves anything behind.
class TemporaryCluster {
 public:
  // Returns when the cluster serves requests, or after printing why it does not.
  TemporaryCluster(const Global& global, const StartOptions& options);
  TemporaryCluster(const TemporaryCluster&) = delete;
  TemporaryCluster& operator=(const TemporaryCluster&) = delete;
  // Returns when the cluster is deleted.
  ~TemporaryCluster();

  // Returns the directory that contains .lockd-dev, or an empty string if the cluster has not started.
  const std::string& directory() const { return directory_; }

 private:
  pid_t child_ = -1;
  int socket_ = -1;
  std::string directory_;
};

}  // namespace lockctl
