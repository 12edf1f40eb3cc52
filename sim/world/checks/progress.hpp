// Checks progress during a run: a client or server that reaches a working majority must be served soon.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/client/agent.hpp"
#include "sim/engine/violation.hpp"

namespace sim {

// Two values are equal if nothing that may delay a reply has happened between them.
struct StablePeriod {
  std::vector<Place> core;        // the servers that can elect a leader and commit (liveness.hpp)
  std::uint64_t disruptions = 0;  // counts the starts and ends of faults and of servers
  bool operator==(const StablePeriod&) const = default;
};

class Progress {
 public:
  using Agents = std::vector<std::unique_ptr<Agent>>;

  // `trip` is the longest time that a message or a disk write takes without faults. `election` is the
  // election timeout.
  Progress(Duration trip, Duration election)
      : timeout_(std::max<Duration>(std::chrono::seconds(8), 10 * election) + 20 * trip) {}

  // Checks are expensive and replies take time, so they run only at intervals.
  bool is_due(Time now) const { return now >= next_; }
  // Nothing is required without a core. `reaches(place)` returns whether a client has links in both
  // directions to the whole core. `owed(agent)` describes what the client should have received; each item may
  // last only briefly.
  template <class Reaches, class Owed>
  std::optional<Violation> check_clients(Time now, StablePeriod period, const Agents& agents, Reaches reaches,
                                         Owed owed) {
    next_ = now + kInterval;
    if (period.core.empty() || period != period_) {
      period_ = std::move(period);
      since_ = now;
      debts_.clear();
      mark_.reset();
    }
    if (period_.core.empty()) return std::nullopt;
    for (const auto& agent : agents) {
      if (!reaches(agent->place())) continue;
      const auto request = agent->calls().unanswered();
      if (request && now - std::max(since_, request->since) >= timeout_)
        return unanswered(*agent, *request, now);
      // While a reply is in flight, the client's view is about to change.
      if (agent->calls().expects_reply()) continue;
      if (auto found = check_owed(*agent, owed(*agent), now)) return found;
    }
    return std::nullopt;
  }

  // Call it after check_clients(). `applied` has the index of each member that reaches the core.
  std::optional<Violation> check_servers(Time now, raft::Index committed,
                                         const std::map<std::string, raft::Index>& applied);

 private:
  static constexpr Duration kInterval = std::chrono::milliseconds(250);
  struct Debt {
    Time since;
    unsigned observations = 0;
  };
  // All servers must soon apply what was committed at this time.
  struct Mark {
    Time since;
    raft::Index committed;
    raft::Index applied = {};  // by the first server that has not reached it
  };

  static Violation unanswered(const Agent& agent, const CallTracker::Unanswered& request, Time now);
  std::optional<Violation> check_owed(const Agent& agent, const std::vector<std::string>& owed, Time now);

  Duration timeout_;
  StablePeriod period_;
  Time since_{0};
  Time next_{0};
  std::map<Place, std::map<std::string, Debt>> debts_;
  std::optional<Mark> mark_;
};

}  // namespace sim
