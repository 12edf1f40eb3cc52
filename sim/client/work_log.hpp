// Records when each client has worked, so that a fault that met no work can be told from a harmless one.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <vector>

#include "sim/engine/event_queue.hpp"

namespace sim {

class WorkLog {
 public:
  // The work of one client may overlap. Its times must not decrease.
  void begin(Place client, Time now);
  void end(Place client, Time now);
  void on_crash(Place client, Time now);
  // The client will start work at this time, unless a fault prevents that.
  void add_due(Place client, Time at) { clients_[client].due.insert(at); }

  // Returns true if one of the clients has worked or was due within these times. Without clients, all count.
  bool has_work(const std::vector<Place>& clients, Time from, Time until) const;

 private:
  struct Client {
    std::uint32_t open = 0;
    std::vector<std::pair<Time, Time>> spans;  // The last ends at Time::max() while work is open.
    std::set<Time> due;

    bool has_work(Time from, Time until) const;
  };

  std::map<Place, Client> clients_;
};

}  // namespace sim
