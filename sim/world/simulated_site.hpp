// Gives the operator access to the simulated machines, for membership changes, upgrades and backups.
#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/client/operator_orders.hpp"
#include "sim/world/disaster_recovery.hpp"
#include "sim/world/simulated_cluster.hpp"

namespace sim {

class SimulatedSite : public Site {
 public:
  SimulatedSite(RunContext& run, const Deployment& deployment, SimulatedCluster& cluster,
                DisasterRecovery& recovery, LockChecks& checks)
      : run_(run), deployment_(deployment), cluster_(cluster), recovery_(recovery), checks_(checks) {}

 private:
  std::vector<Place> vacant() const override;
  std::vector<Place> inhabited() const override { return deployment_.membership.inhabited(); }
  host::NodeId resident(Place place) const override { return deployment_.membership.resident(place); }
  bool was_wiped(Place place) const override { return deployment_.membership.was_wiped(place); }
  std::optional<Place> leader() const override { return deployment_.servers.leader(); }
  const raft::Configuration& membership() const override { return deployment_.membership.configuration(); }
  void move_in(Place place, host::NodeId id, std::uint64_t) override { cluster_.join(place, id); }
  bool shut_down(Place place) override;
  bool is_up(Place place) const override { return deployment_.is_up(place); }
  void stop(Place place) override { cluster_.stop(place, Disk::End::stopped); }
  void restart(Place place) override { cluster_.restart(place); }
  bool install(Place place, const InstalledProgram& program) override {
    return cluster_.install(place, program);
  }
  base::Level program_at(Place place) const override {
    return deployment_.servers.at(place).config().newest_level;
  }
  void begin_backup() override { recovery_.begin_backup(); }
  void end_backup(std::string file) override { recovery_.end_backup(std::move(file)); }
  std::vector<std::string> names() const override;
  std::vector<std::string> keys() const override;
  bool is_current(base::ClusterId cluster) const override {
    return cluster == deployment_.servers.at(0).config().cluster;
  }
  std::vector<std::string> names_of_programs() const override { return run_.scenario.names(); }
  void begin_listing() override { checks_.begin_listing(); }
  void end_listing(const lock::Listing& listing) override { checks_.check_listing(listing); }
  void log(const std::string& text) override { run_.log(text); }

  RunContext& run_;
  const Deployment& deployment_;
  SimulatedCluster& cluster_;
  DisasterRecovery& recovery_;
  LockChecks& checks_;
};

}  // namespace sim
