#include "cli/lockctl/bench/leader_view.hpp"

#include <algorithm>
#include <set>

namespace lockctl {

LeaderView leader_of(const std::vector<ServerView>& servers) {
  LeaderView view;
  std::set<std::uint64_t> leaderless;
  std::size_t members = 0;
  for (const auto& server : servers) {
    if (!server.has_replied) continue;
    members = std::max(members, server.members);
    if (server.leader == 0) leaderless.insert(server.node);
    // A deposed leader may still claim to lead, so the highest term wins.
    if (server.leader == 0 || server.term <= view.term) continue;
    const auto leader = std::ranges::find(servers, server.leader, &ServerView::node);
    // A follower names its leader for a while after that has died or stepped down.
    if (leader != servers.end() && (!leader->has_replied || leader->leader != leader->node)) continue;
    view = {LeaderView::Kind::known,
            leader == servers.end() ? "server " + std::to_string(server.leader) : leader->endpoint,
            server.term};
  }
  if (view.kind == LeaderView::Kind::unknown && members > 0 && leaderless.size() > members / 2)
    view.kind = LeaderView::Kind::none;
  return view;
}

}  // namespace lockctl
