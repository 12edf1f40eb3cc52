// Records the abstract states of the servers, and the activities that faults overlap with. It never
// influences the run.
#pragma once

#include <cstdint>
#include <vector>

#include "sim/client/crowd.hpp"
#include "sim/machine/network.hpp"
#include "sim/world/cluster/membership.hpp"
#include "sim/world/cluster/pauses.hpp"
#include "sim/world/cluster/servers.hpp"
#include "sim/world/record/abstract_states.hpp"

namespace sim {

class StateWatch {
 public:
  // Leases are safe if clocks drift by at most `drift_bound_ppm`.
  struct Watched {
    const Servers& servers;
    const Membership& membership;
    const Pauses& pauses;
    const Network& network;
    const Crowd& crowd;
    std::int64_t drift_bound_ppm;
  };
  StateWatch(Watched watched, std::uint32_t machines);

  // Call it after a step of that server.
  void look(const Server& server);
  // Call it after an event that may have changed any server.
  void look_at_all();

  // Returns the servers' current activities, as bits of `meeting`.
  std::uint32_t met() const { return met_; }
  const States& states() const { return states_; }
  // Requires a server that is up.
  State state_of(const Server& server) const;

 private:
  std::uint32_t phases_of(const Server& server) const;
  void follow_touches(bool anew);

  Watched watched_;
  States states_;
  std::vector<State> last_;                      // by place
  std::vector<std::uint32_t> touches_;           // by place
  std::vector<std::uint32_t> epochs_;            // by place
  std::vector<raft::Index> committed_at_start_;  // at the start of that epoch, by place
  std::uint64_t seen_ = 0;                       // changes of epochs and links when touches_ was computed
  std::uint32_t met_ = 0;
};

}  // namespace sim
