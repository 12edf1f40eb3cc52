#include "core/client/direct_connections.hpp"

#include <algorithm>

namespace client {
namespace {

constexpr std::uint32_t kDetoursMax = 4;
constexpr std::size_t kShortcutsMax = 32;
// Detours that lie further apart aren't counted together, and a link that is unused for so long is closed.
constexpr Duration kIdleMax = std::chrono::seconds(10);
// Doubled with every link in a row that has brought no answer.
constexpr Duration kPauseMin = std::chrono::milliseconds(200), kPauseMax = std::chrono::minutes(1);

}  // namespace

bool DirectConnections::is_worth_opening(Instant now, const std::string& server) {
  Server& its = servers_[server];
  if (now - its.last_detour > kIdleMax) its.detours = 0;
  its.last_detour = now;
  if (its.link || now < its.paused_until || open_.size() >= kShortcutsMax) return false;
  return ++its.detours >= kDetoursMax;
}

void DirectConnections::open(Instant now, const std::string& server, LinkId link, Effects& effects) {
  servers_.at(server).link = link;
  open_.emplace(link, DirectConnection{server, now});
  effects.connects.push_back(Connect{link, server, true});
}

void DirectConnections::connected(Instant now, LinkId link) {
  DirectConnection& shortcut = open_.at(link);
  shortcut.is_up = true;
  shortcut.heard = now;
}

std::string DirectConnections::give_up(Instant now, LinkId link, Effects& effects) {
  auto server = open_.at(link).server;
  Server& its = servers_.at(server);
  its.pause = std::clamp(2 * its.pause, kPauseMin, kPauseMax);
  its.paused_until = now + its.pause;
  close(link, effects);
  return server;
}

void DirectConnections::close_all(Effects& effects) {
  while (!open_.empty()) close(open_.begin()->first, effects);
}

void DirectConnections::close(LinkId link, Effects& effects) {
  Server& its = servers_.at(open_.extract(link).mapped().server);
  its.link = {};
  its.detours = 0;
  effects.closes.push_back(Close{link});
}

LinkId DirectConnections::to(std::string_view server) const {
  const auto at = servers_.find(server);
  return at != servers_.end() && at->second.link && open_.at(at->second.link).is_up ? at->second.link
                                                                                    : LinkId();
}

void DirectConnections::sent(Instant now, LinkId link, std::uint64_t call) {
  open_.at(link).due.emplace(call, now);
}

void DirectConnections::answered(Instant now, LinkId link, std::uint64_t call, bool is_final) {
  DirectConnection& shortcut = open_.at(link);
  shortcut.heard = now;
  servers_.at(shortcut.server).pause = {};
  shortcut.due.erase(call);
  if (is_final) {
    shortcut.standing.erase(call);
  } else {
    shortcut.standing.insert(call);
  }
}

// Calls are numbered in the order in which they are sent.
Instant DirectConnections::deadline_of(const DirectConnection& shortcut, Duration patience) const {
  if (!shortcut.is_up) return shortcut.heard + connect_timeout_;
  if (!shortcut.due.empty()) return std::max(shortcut.heard, shortcut.due.begin()->second) + patience;
  return shortcut.heard + (shortcut.standing.empty() ? kIdleMax : probe_after_);
}

DirectConnections::Overdue DirectConnections::overdue(Instant now, Duration patience) const {
  Overdue overdue;
  for (const auto& [link, shortcut] : open_) {
    if (now < deadline_of(shortcut, patience)) continue;
    auto& kind = !shortcut.is_up             ? overdue.unconnected
                 : !shortcut.due.empty()     ? overdue.silent
                 : shortcut.standing.empty() ? overdue.unused
                                             : overdue.unprobed;
    kind.push_back(link);
  }
  return overdue;
}

std::optional<Instant> DirectConnections::wake_at(Duration patience) const {
  std::optional<Instant> least;
  for (const auto& [link, shortcut] : open_)
    least = std::min(least.value_or(base::kNever), deadline_of(shortcut, patience));
  return least;
}

}  // namespace client
