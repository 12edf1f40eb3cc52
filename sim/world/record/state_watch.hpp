// Which abstract states the servers of a run were in, and what faults met. No run depends on it.
#pragma once

#include <cstdint>
#include <vector>

#include "sim/client/crowd.hpp"
#include "sim/machine/network.hpp"
#include "sim/world/record/abstract_states.hpp"
#include "sim/world/cluster/membership.hpp"
#include "sim/world/cluster/pauses.hpp"
#include "sim/world/cluster/servers.hpp"

namespace sim {

class StateWatch {
 public:
  // What it watches. Clocks that drift by at most `drift_bound_ppm` keep the bound that leases trust.
  struct Watched {
    const Servers& servers;
    const Membership& membership;
    const Pauses& pauses;
    const Network& network;
    const Crowd& crowd;
    std::int64_t drift_bound_ppm;
  };
  StateWatch(Watched watched, std::uint32_t machines);

  // After a step of that server.
  void look(const Server& server);
  // After something that the world has done.
  void look_at_all();

  // What is going on among servers: bits of `meeting`.
  std::uint32_t met() const { return met_; }
  const States& states() const { return states_; }
  // Of one that is up.
  State state_of(const Server& server) const;

 private:
  std::uint32_t phases_of(const Server& server) const;
  void follow_touches(bool anew);

  Watched watched_;
  States states_;
  std::vector<State> last_;                      // by place
  std::vector<std::uint32_t> touches_;           // likewise
  std::vector<std::uint32_t> epochs_;            // likewise
  std::vector<raft::Index> committed_at_start_;  // of that epoch, likewise
  std::uint64_t seen_ = 0;                       // of epochs and links, when touches were taken
  std::uint32_t met_ = 0;
};

}  // namespace sim
