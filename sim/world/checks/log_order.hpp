// The order in which the servers' logs have granted and released locks. The linearizability checker tries it
// first.
#pragma once

#include <cstdint>
#include <map>

#include "core/api/event.hpp"
#include "sim/check/search/verdict.hpp"
#include "sim/engine/event_queue.hpp"

namespace sim {

class LogOrder {
 public:
  // Only the first report of an event counts.
  void add(const lock::Event& event, Time now);
  // The result refers to this object.
  check::Candidate candidate_for(const check::History& history) const;

 private:
  struct Grant {
    std::uint64_t session;
    std::int64_t at;
  };
  std::int64_t next_moment(Time now);

  std::map<check::Token, Grant> grants_;
  std::map<check::Token, std::int64_t> releases_;
  std::int64_t last_moment_ = 0;
};

}  // namespace sim
