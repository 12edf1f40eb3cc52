// Tells the user why a read gets no reply if a server cannot commit, and that --stale still works.
#pragma once

#include <memory>

#include "cli/lockctl/cluster/client.hpp"
#include "net/os/timer.hpp"

namespace lockctl {

// Polls the health of the servers while it exists, and prints at most one notice. A read that gets its reply
// in the usual time causes no request.
class StallNotice {
 public:
  StallNotice(ClusterClient& cluster, bool is_quiet);

 private:
  void poll_after(base::Duration delay);

  ClusterClient& cluster_;
  bool is_quiet_;
  net::Timer timer_;
  // It has its own connection, so that its replies do not make the read's server look responsive.
  std::unique_ptr<net::ClientDriver> driver_;
};

}  // namespace lockctl
