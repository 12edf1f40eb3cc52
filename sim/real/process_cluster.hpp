// Applies faults and the operator's actions to the lockd processes and the clients of a real run.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/real/log_monitor.hpp"
#include "sim/real/servers.hpp"
#include "sim/world/cluster/clients.hpp"
#include "sim/world/cluster/pauses.hpp"

namespace real {

class ProcessCluster : public sim::Stage, public sim::Site {
 public:
  // These act on the processes of a client, if it has any.
  struct ClientHooks {
    std::function<void(Place)> crash, restart;
    std::function<void(Place, bool is_paused)> set_paused;
    std::function<void(Place, sim::Duration offset)> set_wall_offset;
  };
  ProcessCluster(sim::RunContext& run, Network& network, Servers& servers, sim::Clients& clients,
                 const sim::History& history, sim::Pauses& pauses, LogMonitor& monitor, ClientHooks hooks)
      : run_(run),
        network_(network),
        servers_(servers),
        clients_(clients),
        history_(history),
        pauses_(pauses),
        monitor_(monitor),
        hooks_(std::move(hooks)) {}

  sim::Orders& orders() { return orders_; }
  // Handles a server process that has exited by itself.
  void on_exit(Place place, const Exit& exit);
  // Handles EventKind::retire.
  void retire(Place place, base::NodeId id);

 private:
  std::uint32_t machines() const override { return run_.scenario.machines(); }
  std::uint32_t clients() const override { return run_.scenario.clients; }
  std::uint32_t places() const override { return sim::Clients::places_of(run_.scenario); }
  std::vector<Place> inhabited() const override;
  std::vector<Place> voters() const override { return places_of(false); }
  std::vector<Place> learners() const override { return places_of(true); }
  std::vector<Place> vacant() const override;
  std::vector<std::string> names_of_programs() const override { return run_.scenario.names(); }
  base::NodeId resident(Place place) const override;
  bool was_wiped(Place place) const override { return monitor_.wiped().contains(place); }
  const raft::Configuration& membership() const override { return monitor_.membership(); }
  bool is_up(Place place) const override;
  std::optional<Place> leader() const override { return monitor_.leader(); }
  std::optional<Place> old_leader() const override { return monitor_.old_leader(); }
  std::optional<Place> holder(const std::string& lock) const override;
  base::Level program_at(Place place) const override { return servers_.program(place).newest; }
  std::size_t operations_in_flight() const override { return history_.open(); }

  void move_in(Place place, base::NodeId id, std::uint64_t incarnation) override;
  bool wipe(Place place) override;
  void order(sim::Order order) override { sim::enqueue(orders_, order); }
  void crash(Place place) override;
  void kill(Place place) override;
  void stop(Place place) override { kill(place); }
  void restart(Place place) override;
  bool install(Place place, const sim::InstalledProgram& program) override;
  void pause(Place place) override;
  void resume(Place place) override;
  void jump(Place place, sim::Duration by) override;
  void jump_wall(Place place, sim::Duration by) override;
  void bury(Place place) override { pauses_.set_dead(place); }
  void overload(sim::Duration interval) override { clients_.crowd().begin(interval); }
  void overload_ends() override { clients_.crowd().end(); }
  void tell(const std::string& text) override { run_.log(text); }
  void log(const std::string& text) override { run_.log(text); }

  // A real run cannot do these. It reports them before it starts (unsupported.hpp).
  std::vector<std::string> names() const override { return {}; }
  sim::DiskTroubles& disk_troubles(Place) override { return ignored_troubles_; }
  bool rot(Place) override { return false; }
  bool recover() override { return false; }
  bool restore() override { return false; }
  std::optional<Place> bootstrap_alone() override { return std::nullopt; }
  void end_alone(Place) override {}
  void begin_backup() override {}
  void end_backup(std::string) override {}

  std::vector<Place> places_of(bool learners) const;

  sim::RunContext& run_;
  Network& network_;
  Servers& servers_;
  sim::Clients& clients_;
  const sim::History& history_;
  sim::Pauses& pauses_;
  LogMonitor& monitor_;
  ClientHooks hooks_;
  sim::Orders orders_;
  sim::DiskTroubles ignored_troubles_;
};

}  // namespace real
