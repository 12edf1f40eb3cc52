// Names the processes for which a lock is kept after its script has exited or released it, and finds those
// that wait for it.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "cli/lockctl/cluster/client.hpp"
#include "cli/lockctl/held_work/script_work.hpp"
#include "core/base/lifeline.hpp"

namespace lockctl {

class OrphanedWork {
 public:
  // `names` are some of the hold's. `on_kept` receives text such as `4711 (ssh), 4712 (sleep)` every second,
  // once the work has lasted for one.
  OrphanedWork(ClusterClient& cluster, ScriptWork& script, lock::Token token, std::vector<std::string> names,
               std::function<void(const std::string&)> on_kept);

  // Call it after each scan.
  void update();

 private:
  void on_status(const client::Outcome& outcome);

  ClusterClient& cluster_;
  ScriptWork& script_;
  lock::Token token_;
  std::vector<std::string> names_;
  std::function<void(const std::string&)> on_kept_;
  std::optional<base::Instant> next_round_;
  std::size_t pending_queries_ = 0;
  std::vector<pid_t> waiters_;  // that the pending round of queries has found
  base::Lifeline lifeline_;
};

}  // namespace lockctl
