// Derives the leader and the members of a real cluster from the servers' logs, and publishes their events.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "sim/client/agent.hpp"
#include "sim/real/external_holds.hpp"
#include "sim/real/server_log.hpp"
#include "sim/real/servers.hpp"
#include "sim/world/cluster/run_context.hpp"

namespace real {

class LogMonitor {
 public:
  // `now` reads the real clock, which is ahead of the event queue's time.
  LogMonitor(sim::RunContext& run, sim::Surroundings& clients, const Servers& servers,
             const CallRecords& records, raft::Configuration initial, std::function<Time()> now);

  void on_event(Place place, const LogEvent& event);
  void on_stopped(Place place) { terms_.erase(place); }
  // A removed server has exited by itself.
  void on_removed(Place place);
  // The server's data is gone. With `member`, the machine stays reserved until that member is removed.
  void on_erased(Place place, std::optional<base::NodeId> member);

  ExternalHolds& external_holds() { return external_holds_; }
  // Returns how many servers have begun to serve.
  std::size_t serving() const { return serving_.size(); }
  // Returns the server that reports leadership in the highest term.
  std::optional<Place> leader() const;
  std::optional<Place> old_leader() const { return old_leader_; }
  // Returns the configuration that a leader has reported last.
  const raft::Configuration& membership() const { return membership_; }
  // Returns the voters as this server has reported them, or none during a change. A member without a machine
  // is kNobody.
  std::vector<Place> voters_known_to(Place server) const;
  // Returns the members that have lost their disks, by place.
  const std::map<Place, base::NodeId>& wiped() const { return wiped_; }

 private:
  void on_lock_event(Place place, const LogEvent& event);
  void on_external_grant(const ExternalHolds::Hold& hold, const ExternalHolds::Grant& grant);
  void on_elected(Place place, std::uint64_t term);
  void on_members(Place place, const raft::Configuration& configuration);
  void adopt(const raft::Configuration& configuration);
  void publish(Place server, const sim::Happening& event);

  sim::RunContext& run_;
  sim::Surroundings& clients_;
  const Servers& servers_;
  std::function<Time()> now_;
  std::set<Place> serving_;
  ExternalHolds external_holds_;
  std::map<Place, std::uint64_t> terms_;  // of the servers that report leadership
  std::optional<Place> last_elected_;
  std::optional<Place> old_leader_;
  std::map<Place, raft::Configuration> reported_;
  raft::Configuration membership_;
  std::map<Place, base::NodeId> wiped_;
  // Every replica logs the same lock events, and logs them again after a crash. Only the first report counts.
  std::set<std::tuple<std::string, std::string, std::string, std::uint64_t, std::uint64_t, std::uint64_t>>
      seen_events_;
};

}  // namespace real
