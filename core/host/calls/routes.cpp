#include "core/host/calls/routes.hpp"

#include <algorithm>

namespace host {
namespace {

// This is shorter than a client's timeout, so a retry that comes back here takes another route.
constexpr base::Duration kUnresponsiveAfter = std::chrono::milliseconds(300);

}  // namespace

base::NodeId Routes::choose(base::Instant now, base::GroupId group,
                            const std::vector<base::NodeId>& servers) {
  Guess& guess = guesses_[group];
  if (guess.server && !guess.is_skipped && !is_unresponsive(now, guess.server)) return guess.server;
  const auto last = std::ranges::find(servers, guess.server);
  const auto next = last == servers.end() ? 0 : static_cast<std::size_t>(last - servers.begin()) + 1;
  guess = {servers[next % servers.size()]};
  for (std::size_t i = 0; i < servers.size(); ++i) {
    const auto server = servers[(next + i) % servers.size()];
    if (!is_unresponsive(now, server)) return guess.server = server;
  }
  return guess.server;
}

std::optional<base::NodeId> Routes::leader(base::GroupId group) const {
  const auto at = guesses_.find(group);
  return at != guesses_.end() && at->second.is_leader ? std::optional(at->second.server) : std::nullopt;
}

void Routes::skip(base::GroupId group, base::NodeId server) {
  const auto at = guesses_.find(group);
  if (at != guesses_.end() && at->second.server == server) at->second = {server, false, true};
}

void Routes::on_disconnect(base::Instant now, base::NodeId server) {
  waiting_since_[server] = now - kUnresponsiveAfter;
}

bool Routes::is_unresponsive(base::Instant now, base::NodeId server) {
  const auto at = waiting_since_.find(server);
  if (at == waiting_since_.end()) return false;
  if (now - at->second < retry_after_) return now - at->second >= kUnresponsiveAfter;
  waiting_since_.erase(at);
  return false;
}

}  // namespace host
