#include "core/host/calls/routes.hpp"

#include <algorithm>

namespace host {
namespace {

// Less than a client waits: it may come back here, and is to find another way then.
constexpr base::Duration kOwedMax = std::chrono::milliseconds(300);
// Who is never asked is never heard.
constexpr base::Duration kTriedAgainAfter = std::chrono::seconds(5);

}  // namespace

base::NodeId Routes::choose(base::Instant now, base::GroupId group,
                            const std::vector<base::NodeId>& servers) {
  Guess& guess = guesses_[group];
  if (guess.server && !guess.is_passed_over && !is_silent(now, guess.server)) return guess.server;
  const auto last = std::ranges::find(servers, guess.server);
  const auto next = last == servers.end() ? 0 : static_cast<std::size_t>(last - servers.begin()) + 1;
  guess = {servers[next % servers.size()]};
  for (std::size_t i = 0; i < servers.size(); ++i) {
    const auto server = servers[(next + i) % servers.size()];
    if (!is_silent(now, server)) return guess.server = server;
  }
  return guess.server;
}

std::optional<base::NodeId> Routes::leader(base::GroupId group) const {
  const auto at = guesses_.find(group);
  return at != guesses_.end() && at->second.leads ? std::optional(at->second.server) : std::nullopt;
}

void Routes::pass_over(base::GroupId group, base::NodeId server) {
  const auto at = guesses_.find(group);
  if (at != guesses_.end() && at->second.server == server) at->second = {server, false, true};
}

void Routes::lost(base::Instant now, base::NodeId server) {
  owes_since_[server] = now - kOwedMax;
}

bool Routes::is_silent(base::Instant now, base::NodeId server) {
  const auto at = owes_since_.find(server);
  if (at == owes_since_.end()) return false;
  if (now - at->second < kTriedAgainAfter) return now - at->second >= kOwedMax;
  owes_since_.erase(at);
  return false;
}

}  // namespace host
