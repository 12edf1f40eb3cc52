// Applies the faults that the timeline selects to the simulated machines.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/world/disaster_recovery.hpp"
#include "sim/world/faults/faults.hpp"
#include "sim/world/operator_mistakes.hpp"
#include "sim/world/simulated_cluster.hpp"

namespace sim {

class FaultInjector : public Stage {
 public:
  FaultInjector(RunContext& run, Deployment& deployment, SimulatedCluster& cluster,
                DisasterRecovery& recovery, OperatorMistakes& mistakes, const ServerMonitor& monitor)
      : run_(run),
        deployment_(deployment),
        cluster_(cluster),
        recovery_(recovery),
        mistakes_(mistakes),
        monitor_(monitor) {}

 private:
  std::uint32_t machines() const override { return run_.scenario.machines(); }
  std::uint32_t clients() const override { return run_.scenario.clients; }
  std::uint32_t places() const override { return Clients::places_of(run_.scenario); }
  std::vector<Place> inhabited() const override;
  std::vector<Place> voters() const override { return deployment_.membership.voters(); }
  std::vector<Place> learners() const override { return deployment_.membership.learners(); }
  bool is_up(Place place) const override {
    return deployment_.is_up(place) || deployment_.safe_start.is_waiting(place);
  }
  std::optional<Place> leader() const override { return deployment_.servers.leader(); }
  std::optional<Place> old_leader() const override { return monitor_.old_leader(); }
  std::optional<Place> holder(const std::string& lock) const override {
    return deployment_.clients.holder(lock);
  }
  std::size_t operations_in_flight() const override { return deployment_.history.open(); }

  void crash(Place place) override;
  void kill(Place place) override;
  void restart(Place place) override;
  void give_another_address(Place place) override;
  void pause(Place place) override;
  void resume(Place place) override;
  void jump(Place place, Duration by) override;
  void jump_wall(Place place, Duration by) override { clock_of(place).step_wall(by); }
  void bury(Place place) override { deployment_.pauses.set_dead(place); }
  void overload(Duration interval) override { deployment_.clients.crowd().begin(interval); }
  void overload_ends() override { deployment_.clients.crowd().end(); }
  std::optional<Place> bootstrap_alone() override;
  void end_alone(Place place) override { deployment_.strays.stop(place); }
  bool wipe(Place place) override { return cluster_.wipe(place); }
  bool begin_mistake(Mistake::How how, Place place) override { return mistakes_.begin(how, place); }
  bool end_mistake(Mistake::How how, Place place) override { return mistakes_.end(how, place); }
  DiskTroubles& disk_troubles(Place place) override {
    return deployment_.servers.at(place).disk().troubles();
  }
  bool rot(Place place) override { return cluster_.corrupt_disk(place); }
  void order(Order order) override;
  bool recover() override { return recovery_.recover(); }
  bool restore() override { return recovery_.restore(); }
  void tell(const std::string& text) override { run_.log(text); }

  Clock& clock_of(Place place);
  void notify_clock_jump(Place place);

  RunContext& run_;
  Deployment& deployment_;
  SimulatedCluster& cluster_;
  DisasterRecovery& recovery_;
  OperatorMistakes& mistakes_;
  const ServerMonitor& monitor_;
  std::set<Place> jumped_while_paused_;
};

}  // namespace sim
