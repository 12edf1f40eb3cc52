// Runs the server processes: starts and stops them, delivers their events, and repairs their disks.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "sim/machine/processor.hpp"
#include "sim/world/cluster/deployment.hpp"
#include "sim/world/server_monitor.hpp"

namespace sim {

class SimulatedCluster {
 public:
  // Adds the scenario's server machines to the deployment.
  SimulatedCluster(RunContext& run, Deployment& deployment, RaftChecks& checks, ServerMonitor& monitor);

  // Starts the servers of the first configuration.
  void bootstrap();
  // Delivers an event to its server. Returns true if the schedule demands that the server crash now, which a
  // sweep does just before or just after a sync completes.
  [[nodiscard]] bool deliver(Event& event);

  // Starts a server that is down. A failure is traced and leads to a repair.
  void start(Server& server);
  // Starts the server unless it is up, absent, permanently crashed or unreadable.
  void restart(Place place);
  // Ends the server's process, if there is one.
  void stop(Place place, Disk::End how);
  void shut_down(Place place);
  // Starts a new server with an empty disk, unless the machine has a server.
  void join(Place place, host::NodeId id, const raft::Configuration& founders = {});
  // Brings a machine back into the cluster after it has lost its disk.
  void rejoin(Place place);
  // Replaces the program of a server that is down.
  bool install(Place place, const InstalledProgram& program);
  // These return false, and do nothing, if the cluster would not survive the damage.
  bool wipe(Place place);
  bool corrupt_disk(Place place);
  // Kills the server, cuts its write-ahead log, and starts it again.
  bool cut_log(Place place);

  // Schedules EventKind::start_again for a server that its disk has stopped.
  void schedule_repair(Place place);
  void cancel_repairs() { repairs_.clear(); }
  // Handle EventKind::start_again and EventKind::retire.
  void repair(Place place);
  void retire(const Event& event);

 private:
  struct Repair {
    std::uint32_t attempts = 0;
    bool pending = false;
  };

  void add_machine(Place place);
  void begin_checks_at(const raft::SnapshotMeta& first);
  raft::Write start_late(const raft::Configuration& configuration);
  void create_store(Place place, const startup::Placement& placement);
  void on_removed(Server& server);
  void erase_former_member(Server& server, Disk::End how);
  bool all_have_stores() const;
  bool may_wipe(Place place) const;
  bool may_corrupt(Place place) const;
  bool finish_sync(Server& server);
  void on_start_failure(Server& server, const store::Failure& failure);
  void on_write_failure(Server& server, const store::Failure& failure);
  void replace_disk(Server& server);

  RunContext& run_;
  Deployment& deployment_;
  RaftChecks& checks_;
  ServerMonitor& monitor_;
  std::vector<Processor> processors_;        // by place
  std::vector<RandomStream*> disk_streams_;  // by place
  std::vector<raft::Write> initial_log_;     // of the first servers
  std::map<Place, Repair> repairs_;
  RandomStream& repair_delays_;
};

}  // namespace sim
