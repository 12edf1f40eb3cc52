#include "sim/client/work_log.hpp"

#include <algorithm>
#include <utility>

namespace sim {

void WorkLog::begin(Place client, Time now) {
  auto& its = clients_[client];
  if (its.open++ == 0) its.spans.emplace_back(now, Time::max());
}

void WorkLog::end(Place client, Time now) {
  auto& its = clients_[client];
  if (its.open > 0 && --its.open == 0) its.spans.back().second = now;
}

void WorkLog::on_crash(Place client, Time now) {
  auto& its = clients_[client];
  if (std::exchange(its.open, 0) > 0) its.spans.back().second = now;
}

bool WorkLog::Client::has_work(Time from, Time until) const {
  const auto span = std::ranges::lower_bound(spans, from, {}, &std::pair<Time, Time>::second);
  const auto start = due.lower_bound(from);
  return (span != spans.end() && span->first <= until) || (start != due.end() && *start <= until);
}

bool WorkLog::has_work(const std::vector<Place>& clients, Time from, Time until) const {
  return std::ranges::any_of(clients_, [&](const auto& client) {
    return (clients.empty() || std::ranges::count(clients, client.first) > 0) &&
           client.second.has_work(from, until);
  });
}

}  // namespace sim
