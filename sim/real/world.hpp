// One run of a scenario against lockd processes on this machine. Clients, their history, the object store and
// the timeline are the simulator's, at the pace of the machine's clock.
#pragma once

#include <csignal>
#include <iosfwd>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/real/network.hpp"
#include "sim/real/server_log.hpp"
#include "sim/real/servers.hpp"
#include "sim/world/cluster/clients.hpp"
#include "sim/world/checks/convergence.hpp"
#include "sim/world/faults/faults.hpp"
#include "sim/world/cluster/pauses.hpp"
#include "sim/world/world.hpp"

namespace boost::asio {
class io_context;
}

namespace real {

using sim::Event;

struct Options {
  Programs programs;
  bool skewed = false;  // lockd's clocks can be set
  std::string folder;   // for everything that the servers write
  std::ostream* trace = nullptr;
  const volatile std::sig_atomic_t* interrupted = nullptr;  // not 0: end at once
};

class World : sim::Stage, sim::Site {
 public:
  World(const sim::Scenario& scenario, std::uint64_t seed, Options options);
  ~World() override;

  // An exception where the machine refuses what is needed: ports, processes, files.
  sim::RunResult run();

 private:
  // world.cpp
  void start();
  bool go_on();
  void take_turn();
  void wait(sim::Duration longest);
  void handle(Event event);
  void dispatch(Event& event);
  void judge();
  sim::RunResult outcome() const;
  void violate(sim::Violation violation);
  Time now() const;

  // The end of a run (ending.cpp).
  std::vector<Place> core() const;
  sim::Surviving surviving();
  void judge_end();

  // What servers say (log_events.cpp).
  void heard(Place place, const std::string& line);
  void heard_event(Place place, const Told& told);
  void heard_members(Place place, const raft::Configuration& configuration);
  void follow(const raft::Configuration& members);
  void ended(Place place, const std::string& how);
  void happened(Place server, const sim::Happening& happening);
  std::vector<Place> places_of(bool learners) const;
  void retire(Place place, base::NodeId id);

  // Site and Stage (staging.cpp).
  std::uint32_t machines() const override { return scenario_.machines(); }
  std::uint32_t clients() const override { return scenario_.clients; }
  std::uint32_t places() const override { return sim::Clients::places_of(scenario_); }
  std::vector<Place> inhabited() const override;
  std::vector<Place> voters() const override { return places_of(false); }
  std::vector<Place> learners() const override { return places_of(true); }
  std::vector<Place> vacant() const override;
  std::vector<std::string> names() const override { return {}; }
  std::vector<std::string> names_of_programs() const override { return scenario_.names(); }
  base::NodeId resident(Place place) const override;
  bool was_wiped(Place place) const override { return wiped_.contains(place); }
  const raft::Configuration& membership() const override { return membership_; }
  void move_in(Place place, base::NodeId id, std::uint64_t incarnation) override;
  bool wipe(Place place) override;
  void order(sim::Order order) override;
  bool is_up(Place place) const override;
  std::optional<Place> leader() const override;
  std::optional<Place> old_leader() const override { return old_leader_; }
  std::optional<Place> holder(const std::string& lock) const override { return clients_.holder(lock); }
  void crash(Place place) override;
  void kill(Place place) override { crash(place); }
  void stop(Place place) override { crash(place); }
  void restart(Place place) override;
  void install(Place place, const sim::InstalledProgram& program) override;
  base::Level program_at(Place place) const override { return servers_.program(place).newest; }
  void pause(Place place) override;
  void resume(Place place) override;
  void jump(Place place, sim::Duration by) override;
  void jump_wall(Place place, sim::Duration by) override;
  void bury(Place place) override { pauses_.set_dead(place); }
  void overload(sim::Duration interval) override { clients_.crowd().begin(interval); }
  void overload_ends() override { clients_.crowd().end(); }
  // Disks are the machine's own: what a story says of them is told to be left out (unsupported.hpp).
  sim::DiskTroubles& disk_troubles(Place) override { return no_troubles_; }
  bool rot(Place) override { return false; }
  bool recover() override { return false; }
  bool restore() override { return false; }
  std::optional<Place> bootstrap_alone() override { return std::nullopt; }
  void end_alone(Place) override {}
  void begin_backup() override {}
  void end_backup(std::string) override {}
  std::size_t operations_in_flight() const override { return history_.open(); }
  void log(const std::string& text) override { tell(text); }
  void tell(const std::string& text) override { trace_.line(queue_.now(), text); }

  sim::Scenario scenario_;
  std::uint64_t seed_;
  Options options_;
  sim::RandomStreams tape_;
  base::Instant began_;
  sim::Queue queue_;
  sim::Coverage coverage_;
  sim::Trace trace_;
  std::unique_ptr<boost::asio::io_context> io_;
  Network network_;
  sim::History history_;
  sim::ObjectStore store_;
  sim::Surroundings surroundings_;
  Servers servers_;
  sim::Clients clients_;
  sim::Pauses pauses_;  // what is held back is for clients
  sim::Faults faults_;
  sim::Orders orders_;

  std::set<Place> serving_;               // that have said so since they started
  std::map<Place, std::uint64_t> leads_;  // in which term
  std::optional<Place> leader_;
  std::optional<Place> old_leader_;
  std::map<Place, raft::Configuration> goes_by_;  // each server
  raft::Configuration membership_;                // by whoever leads
  std::map<Place, base::NodeId> wiped_;           // who is still a member, and has lost its disk
  std::set<std::string> machine_events_;          // that some server has told
  std::optional<sim::Violation> violation_;
  std::optional<std::string> inconclusive_;
  sim::Convergence convergence_;
  bool over_ = false;
  sim::DiskTroubles no_troubles_;  // read by nobody
};

}  // namespace real
