#include "core/client/direct_connections.hpp"

#include <algorithm>

namespace client {
namespace {

// The backoff doubles with each consecutive link that received no reply.
constexpr Duration kPauseMin = std::chrono::milliseconds(200), kPauseMax = std::chrono::minutes(1);

}  // namespace

bool DirectConnections::is_worth_opening(Instant now, const std::string& server) {
  Server& state = servers_[server];
  if (now - state.last_forwarded > tuning_.direct_idle) state.forwarded = 0;
  state.last_forwarded = now;
  if (state.link || now < state.paused_until || open_.size() >= tuning_.direct_connections) return false;
  return ++state.forwarded >= tuning_.forwarded_before_direct;
}

void DirectConnections::open(Instant now, const std::string& server, LinkId link, Effects& effects) {
  servers_.at(server).link = link;
  open_.emplace(link, DirectConnection{server, now});
  effects.connects.push_back(Connect{link, server, true});
}

void DirectConnections::connected(Instant now, LinkId link) {
  DirectConnection& connection = open_.at(link);
  connection.is_up = true;
  connection.last_received = now;
}

std::string DirectConnections::give_up(Instant now, LinkId link, Effects& effects) {
  auto server = open_.at(link).server;
  Server& state = servers_.at(server);
  state.pause = std::clamp(2 * state.pause, kPauseMin, kPauseMax);
  state.paused_until = now + state.pause;
  close(link, effects);
  return server;
}

void DirectConnections::close_all(Effects& effects) {
  while (!open_.empty()) close(open_.begin()->first, effects);
}

void DirectConnections::close(LinkId link, Effects& effects) {
  Server& state = servers_.at(open_.extract(link).mapped().server);
  state.link = {};
  state.forwarded = 0;
  effects.closes.push_back(Close{link});
}

LinkId DirectConnections::to(std::string_view server) const {
  const auto at = servers_.find(server);
  return at != servers_.end() && at->second.link && open_.at(at->second.link).is_up ? at->second.link
                                                                                    : LinkId();
}

void DirectConnections::sent(Instant now, LinkId link, std::uint64_t call) {
  open_.at(link).awaited.emplace(call, now);
}

void DirectConnections::answered(Instant now, LinkId link, std::uint64_t call, bool is_final) {
  DirectConnection& connection = open_.at(link);
  connection.last_received = now;
  servers_.at(connection.server).pause = {};
  connection.awaited.erase(call);
  if (is_final) {
    connection.queued.erase(call);
  } else {
    connection.queued.insert(call);
  }
}

// Calls are numbered in the order in which they are sent.
Instant DirectConnections::deadline_of(const DirectConnection& connection, Duration reply_timeout) const {
  if (!connection.is_up) return connection.last_received + connect_timeout_;
  if (!connection.awaited.empty())
    return std::max(connection.last_received, connection.awaited.begin()->second) + reply_timeout;
  return connection.last_received + (connection.queued.empty() ? tuning_.direct_idle : probe_after_);
}

DirectConnections::Overdue DirectConnections::overdue(Instant now, Duration reply_timeout) const {
  Overdue overdue;
  for (const auto& [link, connection] : open_) {
    if (now < deadline_of(connection, reply_timeout)) continue;
    auto& kind = !connection.is_up             ? overdue.unconnected
                 : !connection.awaited.empty() ? overdue.silent
                 : connection.queued.empty()   ? overdue.unused
                                               : overdue.unprobed;
    kind.push_back(link);
  }
  return overdue;
}

std::optional<Instant> DirectConnections::wake_at(Duration reply_timeout) const {
  std::optional<Instant> earliest;
  for (const auto& [link, connection] : open_)
    earliest = std::min(earliest.value_or(base::kNever), deadline_of(connection, reply_timeout));
  return earliest;
}

}  // namespace client
