// The record of when each client could not be served: by its own machine, by the network or by the cluster.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/world/cluster/deployment.hpp"

namespace sim {

class Disturbances {
 public:
  enum class Kind : std::uint8_t {
    service,  // It keeps requests from being answered.
    machine,  // It also keeps the client's timers from running.
    time,     // It can end a lease at once, whatever the client does.
  };
  struct Span {
    Time from{0};
    Time until{0};
    Kind kind = Kind::service;
    std::string what;  // as in "the cluster had no leader"
    // The time of the look that found it. Messages show this, because `from` may precede the fault.
    Time found = from;
  };
  // Counts the servers that cannot serve a client.
  struct Useless {
    std::uint32_t all = 0;
    std::uint32_t silent = 0;  // These may cost it a timeout.
  };

  // `trip` is the longest time that a message or a disk write takes without faults.
  Disturbances(const RunContext& run, const Deployment& deployment, const Faults& faults, Duration trip);

  // Call it after every event. It returns false if it has not looked, because it has done so a moment ago.
  bool look(bool has_world_changed);

  // Returns the spans of this client, and those of all, that reach into the given time, by their start.
  std::vector<Span> of(Place client, Time from, Time until) const;
  Useless useless_servers(Place client, Time at) const;
  // Describes each clock that drifts further than leases allow.
  std::vector<std::string> wrong_clocks() const;
  // Returns the working leader of each group. It is empty if one has none.
  const std::map<host::GroupId, Place>& leaders() const { return leaders_; }

 private:
  struct Log {
    std::map<std::string, Span, std::less<>> open;  // by condition
    std::vector<Span> closed;                       // by their end
  };
  struct Reach {
    std::vector<std::uint32_t> servers;             // the epoch of each that can serve it, or 0
    std::vector<std::pair<Time, Useless>> useless;  // from that time on
  };

  void set(Place place, std::string_view condition, bool holds, Kind kind = Kind::service);
  bool has_risen(std::string_view counter);
  std::optional<Place> leader_of(host::GroupId group) const;
  bool is_stalled(host::GroupId group, Place leader);
  void look_at_groups();
  void look_at_cluster();
  void look_at_client(const Agent& agent);
  bool has_topology_changed();
  bool is_running(Place place) const;
  bool are_linked(Place one, Place other) const;
  bool are_leaders_linked() const;

  const RunContext& run_;
  const Deployment& deployment_;
  const Faults& faults_;
  Duration stall_min_;
  Time previous_{0};           // look
  std::map<Place, Log> logs_;  // That of all clients is at kNobody.
  std::map<Place, Reach> reach_;
  std::map<host::GroupId, Place> leaders_;
  std::map<host::GroupId, std::pair<raft::Index, Time>> awaited_commits_;
  std::map<std::string_view, std::uint64_t> counters_;
  std::vector<std::uint64_t> topology_;  // what look_at_client() depends on
  std::vector<std::uint64_t> former_topology_;
};

}  // namespace sim
