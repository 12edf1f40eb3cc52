#include "core/host/calls/relays.hpp"

namespace host {

std::uint64_t PassedOn::add(base::Instant now, base::NodeId to, node::Ticket ticket) {
  auto& way = ways_.try_emplace(to, Way{{}, 0, now, now}).first->second;
  way.open.emplace(way.last = ++last_, ticket);
  return last_;
}

void PassedOn::forget(base::NodeId to, std::uint64_t number) {
  const auto way = ways_.find(to);
  if (way != ways_.end() && way->second.open.erase(number) != 0 && way->second.open.empty()) ways_.erase(way);
}

void PassedOn::heard(base::Instant now, base::NodeId from) {
  if (const auto way = ways_.find(from); way != ways_.end()) way->second.heard = now;
}

node::Ticket PassedOn::ticket_of(base::NodeId from, std::uint64_t number) const {
  const auto way = ways_.find(from);
  if (way == ways_.end()) return {};
  const auto open = way->second.open.find(number);
  return open == way->second.open.end() ? node::Ticket() : open->second;
}

TakenOver::From& TakenOver::from(base::Instant now, base::NodeId server, std::uint64_t run,
                                 std::vector<node::Ticket>& abandoned) {
  auto& from = servers_[server];
  if (from.run != run) {
    for (const auto& [number, ticket] : from.open) abandoned.push_back(ticket);
    from = {run, 0, {}, now};
  }
  from.heard = now;
  return from;
}

void TakenOver::answered(base::NodeId server, std::uint64_t number) {
  if (const auto from = servers_.find(server); from != servers_.end()) from->second.open.erase(number);
}

std::vector<node::Ticket> TakenOver::give_up(base::Instant silent_since) {
  std::vector<node::Ticket> tickets;
  for (auto& [server, from] : servers_) {
    if (from.heard > silent_since) continue;
    for (const auto& [number, ticket] : from.open) tickets.push_back(ticket);
    from.open.clear();
  }
  return tickets;
}

std::optional<base::Instant> TakenOver::heard_first() const {
  std::optional<base::Instant> first;
  for (const auto& [server, from] : servers_) {
    if (!from.open.empty() && (!first || from.heard < *first)) first = from.heard;
  }
  return first;
}

}  // namespace host
