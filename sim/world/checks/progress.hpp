// Progress in the midst of a run: whoever reaches a cluster that works is soon given what he is owed.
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

// Equal as long as nothing has happened that may hold up an answer.
struct Peace {
  std::vector<Place> core;     // that can elect a leader and commit: liveness.hpp
  std::uint64_t troubles = 0;  // faults that have begun or ended, servers that have stopped or started
  bool operator==(const Peace&) const = default;
};

class Progress {
 public:
  using Agents = std::vector<std::unique_ptr<Agent>>;

  // `trip`: the longest that a message, or a write to a disk, may take of itself; `election`: a voter's
  // patience.
  Progress(Duration trip, Duration election)
      : patience_(std::max<Duration>(std::chrono::seconds(8), 10 * election) + 20 * trip) {}

  // Whether it is time for the next look: a look costs, and answers take a while.
  bool is_due(Time now) const { return now >= next_; }
  // Without a core there is no peace. `reaches`: whether that client hears the whole core, and is heard.
  // `wrongs`: what is not as it should be with that client, a sentence each; it may be so for a moment, but
  // no longer.
  template <class Reaches, class Wrongs>
  std::optional<Violation> look(Time now, Peace peace, const Agents& agents, Reaches reaches, Wrongs wrongs) {
    next_ = now + kLook;
    if (peace.core.empty() || peace != peace_) {
      peace_ = std::move(peace);
      since_ = now;
      lasting_.clear();
      mark_.reset();
    }
    if (peace_.core.empty()) return std::nullopt;
    for (const auto& agent : agents) {
      if (!reaches(agent->place())) continue;
      const auto asked = agent->unanswered();
      if (asked && now - std::max(since_, asked->since) >= patience_) return unanswered(*agent, *asked, now);
      // While an answer is on its way nobody knows what he will make of it.
      if (agent->is_asking()) continue;
      if (auto found = follow(*agent, wrongs(*agent), now)) return found;
    }
    return std::nullopt;
  }

  // After a look. `applied`: by each member that reaches the core.
  std::optional<Violation> follow_log(Time now, raft::Index committed,
                                      const std::map<std::string, raft::Index>& applied);

 private:
  static constexpr Duration kLook = std::chrono::milliseconds(250);
  struct Wrong {
    Time since;
    unsigned looks = 0;
  };
  // What was committed at one time, and is to be applied by all.
  struct Mark {
    Time since;
    raft::Index committed;
  };

  static Violation unanswered(const Agent& agent, const Agent::Unanswered& asked, Time now);
  std::optional<Violation> follow(const Agent& agent, const std::vector<std::string>& wrongs, Time now);

  Duration patience_;
  Peace peace_;
  Time since_{0};
  Time next_{0};
  std::map<Place, std::map<std::string, Wrong>> lasting_;
  std::optional<Mark> mark_;
};

}  // namespace sim
