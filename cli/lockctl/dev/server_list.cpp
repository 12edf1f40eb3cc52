#include "cli/lockctl/dev/server_list.hpp"

#include <algorithm>

#include "cli/common/exit_code.hpp"
#include "cli/lockctl/args/values.hpp"
#include "cli/lockctl/args/verb.hpp"
#include "cli/lockctl/dev/leader.hpp"
#include "cli/lockctl/output/diagnostics.hpp"

namespace lockctl {

ServerList::ServerList(const std::vector<std::string>& operands) {
  for (const auto& operand : operands) {
    for (const auto& word : split_at_commas(operand)) {
      if (word == "all" || word == kAllServers) {
        has_all_ = true;
      } else if (is_role(word) || is_server_party(word)) {
        targets_.push_back(word);
      } else {
        throw UsageError("unknown server '" + word +
                         "'; use leader, follower, all, or an id from `lockctl dev status`");
      }
    }
  }
}

bool ServerList::has_role() const {
  return std::ranges::any_of(targets_, is_role);
}

ServerList::Selection ServerList::select(const DevCluster& cluster, base::Duration within) const {
  Selection selection;
  const auto add = [&](const DevServer& server) {
    if (std::ranges::count(selection.servers, server) == 0) selection.servers.push_back(server);
  };
  for (const auto& target : targets_) {
    const auto server = select_server(cluster, target, within);
    if (!server) return {{}, fail(server.failure(), is_role(target) ? cli::kNo : cli::kUsage)};
    add(*server.value());
  }
  for (const auto& server : cluster.servers) {
    if (has_all_ && server.running()) add(server);
  }
  return selection;
}

}  // namespace lockctl
