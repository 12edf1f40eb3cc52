// Names the commands of a killed script for which its lock is kept, and keeps them from waiting for it.
#pragma once

#include <functional>
#include <set>
#include <string>
#include <vector>

#include "cli/lockctl/cluster/client.hpp"
#include "cli/lockctl/script/announced_holds.hpp"
#include "cli/lockctl/script/watched_script.hpp"
#include "core/base/lifeline.hpp"

namespace lockctl {

class OrphanedWork {
 public:
  struct Config {
    AnnouncedHold hold;
    OwnerChain owners;
    std::vector<std::string> names;            // of the hold
    std::function<void(int socket)> announce;  // serves a socket of announce_hold()
    // Receives text such as `4711 (ssh), 4712 (sleep)` every second, once the work has lasted for a moment.
    std::function<void(const std::string&)> on_kept;
  };
  OrphanedWork(ClusterClient& cluster, WatchedScript& script, Config config);

  // Call it after each scan that finds orphaned work.
  void update();

 private:
  void pass_hold_on();
  void name_keepers() const;
  void find_waiters();
  void on_status(const client::Outcome& outcome);

  ClusterClient& cluster_;
  WatchedScript& script_;
  Config config_;
  std::size_t heirs_max_;
  std::set<pid_t> heirs_;
  base::Instant next_query_;
  int rounds_ = 0;
  std::size_t pending_queries_ = 0;
  std::vector<pid_t> waiters_;  // that the pending round of queries has found
  base::Lifeline lifeline_;
};

}  // namespace lockctl
