// The machines of a scenario with `safe_start` while they have no store, and the checks of their decisions.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/machine/empty_server.hpp"
#include "sim/world/cluster/run_context.hpp"
#include "sim/world/cluster/servers.hpp"

namespace sim {

class SafeStart {
 public:
  static constexpr const char* kClusterName = "simulated";

  SafeStart(RunContext& run, Network& network, const Servers& servers)
      : run_(run), network_(network), servers_(servers) {}

  // These are false for every place unless the scenario uses this mode.
  bool is_waiting(Place place) const { return place < empty_.size() && empty_[place]->is_up(); }
  bool has_no_store(Place place) const { return place < empty_.size() && !servers_.at(place).id(); }

  // Returns the command line of the server on that machine. Its list has all machines.
  startup::Settings settings_of(Place place) const;
  // Call it when the servers exist.
  void add_machines();
  // Requires has_no_store().
  void start(Place place);
  // Requires has_no_store(), and a server that is down. See EmptyServer::start_restored().
  void start_restored(Place place, base::ClusterId cluster, startup::PredecessorCheck::Done done);
  void stop(Place place);
  void on_clock_jump(Place place) { empty_.at(place)->on_clock_jump(); }
  // Requires is_waiting(). If it returns a store to create, the waiting server has ended.
  std::optional<startup::Placement> deliver(const Event& event);

  // One volume always survives, because otherwise a second cluster would be correct.
  bool may_lose_volume(Place place) const;
  // A recovery or restore has emptied all other machines.
  void keep_only_volume_of(Place place);
  // The server must be down.
  void lose_volume(Place place);
  // The server has set its outdated store aside. It must be down.
  void set_aside(Place place, base::ClusterId cluster) { empty_.at(place)->set_record({.cluster = cluster}); }
  // Returns whether so few volumes were lost that the cluster must work.
  bool must_survive() const { return !empty_.empty() && 2 * volumes_lost_ < empty_.size(); }
  // Returns a line for each server that still waits.
  std::vector<std::string> unfinished() const;

 private:
  void check_founding(Place place, const startup::Placement& placement);

  RunContext& run_;
  Network& network_;
  const Servers& servers_;
  std::vector<std::unique_ptr<EmptyServer>> empty_;  // by place
  std::optional<base::ClusterId> founded_;
  std::optional<startup::Record> image_;  // of the first server that has started, before it recorded founders
  std::set<Place> emptied_;
  std::set<Place> placed_;  // These machines have had a store, as --founded-file records it.
  std::size_t volumes_lost_ = 0;
};

}  // namespace sim
