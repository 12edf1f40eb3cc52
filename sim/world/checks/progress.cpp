#include "sim/world/checks/progress.hpp"

#include <algorithm>
#include <utility>

namespace sim {

namespace {

// A condition may have been false between two checks, so it must be seen several times.
constexpr unsigned kObservationsMin = 8;

Violation stalled(const Agent& agent, const std::string& what) {
  return {"progress", agent.name() + " " + what + ", although it can reach a healthy majority", {}};
}

std::string ms_since(Time since, Time now) {
  return std::to_string((now - since).count() / 1'000'000) + "ms";
}

}  // namespace

Violation Progress::unanswered(const Agent& agent, const CallTracker::Unanswered& request, Time now) {
  return stalled(agent, "has received no reply for " + ms_since(request.since, now) + " to its request (" +
                            request.what + "), which depends on no other client");
}

std::optional<Violation> Progress::check_owed(const Agent& agent, const std::vector<std::string>& owed,
                                              Time now) {
  std::map<std::string, Debt> still;
  auto& known = debts_[agent.place()];
  for (const auto& what : owed) {
    const auto at = known.find(what);
    auto& debt = still[what];
    debt = at == known.end() ? Debt{now} : at->second;
    if (++debt.observations >= kObservationsMin && now - debt.since >= timeout_)
      return stalled(agent, what + " for " + ms_since(debt.since, now));
  }
  known = std::move(still);
  return std::nullopt;
}

std::optional<Violation> Progress::check_servers(Time now, raft::Index committed,
                                                 const std::map<std::string, raft::Index>& applied) {
  if (period_.core.empty()) return std::nullopt;
  if (!mark_) mark_ = Mark{now, committed};
  const auto lagging =
      std::ranges::find_if(applied, [&](const auto& server) { return server.second < mark_->committed; });
  if (lagging == applied.end()) {
    mark_ = Mark{now, committed};
  } else if (std::exchange(mark_->applied, lagging->second) != lagging->second) {
    // It is catching up. The convergence check verifies that this ends.
    mark_->since = now;
  } else if (now - mark_->since >= timeout_) {
    return Violation{"progress",
                     lagging->first + " has applied " + std::to_string(lagging->second.value) + " of the " +
                         std::to_string(mark_->committed.value) + " committed entries and none for " +
                         ms_since(mark_->since, now) + ", although it can reach a healthy majority",
                     {}};
  }
  return std::nullopt;
}

}  // namespace sim
