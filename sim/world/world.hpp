// One run of a scenario under one seed: servers, clients, network, faults and judges.
#pragma once

#include <cstdint>
#include <functional>
#include <iosfwd>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "core/recovery/recovery.hpp"
#include "sim/client/agent.hpp"
#include "sim/client/history_recorder.hpp"
#include "sim/client/object_store.hpp"
#include "sim/engine/digest.hpp"
#include "sim/engine/fault_overlaps.hpp"
#include "sim/engine/random_streams.hpp"
#include "sim/engine/trace.hpp"
#include "sim/engine/violation.hpp"
#include "sim/invariants/raft_invariants.hpp"
#include "sim/invariants/raft_rules.hpp"
#include "sim/machine/network.hpp"
#include "sim/machine/processor.hpp"
#include "sim/machine/server.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/world/record/abstract_states.hpp"
#include "sim/world/checks/access_checker.hpp"
#include "sim/world/cluster/clients.hpp"
#include "sim/world/checks/convergence.hpp"
#include "sim/world/faults/faults.hpp"
#include "sim/world/checks/group_checks.hpp"
#include "sim/world/cluster/membership.hpp"
#include "sim/world/cluster/pauses.hpp"
#include "sim/world/checks/progress.hpp"
#include "sim/world/record/run_picture.hpp"
#include "sim/world/record/run_recorder.hpp"
#include "sim/world/cluster/strays.hpp"
#include "sim/world/checks/token_history.hpp"
#include "sim/world/record/world_view.hpp"

namespace sim {

struct RunResult {
  std::uint64_t seed = 0;
  std::optional<Violation> violation;
  std::optional<std::string> inconclusive;  // why nothing can be said
  std::uint64_t digest = 0;
  std::uint64_t events = 0;
  Time simulated{0};
  std::uint64_t operations = 0;
  Coverage coverage;
  std::vector<State> states;  // that some server was in, in their order
  std::string history;        // JSON lines
  // On keys, which are no part of that history: clients know more of them than their requests say.
  check::History transactions;
  // What of the timeline and the schedule never struck, by its path in the file; only of a whole run.
  std::vector<std::string> idle;
  // Checks that had nothing to judge; of a whole run without a violation.
  std::vector<std::string> unjudged;
  std::string state;  // where it ended, for people; only where it was asked for
  bool picture_cut_short = false;
};

// An event as another run of the same seed must have it too.
struct SeenEvent {
  Time at;
  EventKind kind;
  Place actor;
  std::uint32_t detail;
  std::uint64_t id;
  std::uint64_t digest;  // of everything up to it
  bool operator==(const SeenEvent&) const = default;
};

struct RunOptions {
  std::ostream* trace = nullptr;
  std::ostream* perfetto = nullptr;  // as a picture (sim/world/record/perfetto.hpp)
  bool trace_messages = false;
  std::optional<Time> until;                 // what comes later is not played
  std::vector<SeenEvent>* events = nullptr;  // appended
  Recording* recording = nullptr;            // written
  std::vector<Deed>* deeds = nullptr;        // appended
  RunRecord* record = nullptr;               // written
  bool state = false;                        // told in RunResult::state
};

class World : Onlooker, Stage, Site {
 public:
  World(const Scenario& scenario, std::uint64_t seed, RunOptions options = {});
  ~World() override;

  RunResult run();

 private:
  // world.cpp
  void build_server(Place place);
  void start();
  Recording* recording();
  bool go_on();
  void handle(Event event);
  void dispatch(Event& event);
  void dispatch_server(Server& server, Event& event);
  void disk_done(Server& server);
  void account(const Event& event);
  std::uint32_t met() const;

  // judging.cpp
  void observe(Server& server);
  void look_at_lines(host::GroupId group, const node::Node& node);
  void look_at_holds(const lock::Machine& machine);
  void look_at_grant(const lock::Machine& machine, const lock::LockGranted& grant);
  void look_at_progress();
  std::set<std::pair<std::string, lock::Token>> holds_relied_on() const;
  void look_at_disks(const Server& server, raft::Position position);
  void look_at_snapshot(Server& server);
  void look_at_access(const Server& server);
  void violate(Violation violation);
  void judge(RunResult& outcome);
  void judge_history(RunResult& outcome);
  Scene scene_of_contradiction() const;
  std::vector<std::string> unjudged() const;
  void tell_outcome(RunResult& outcome);

  // server_events.cpp
  void harvest(const Server& server);
  bool is_new(const lock::Event& event);
  void note_configuration(const Server& server, const raft::Configuration& configuration);
  void note_level(const Server& server, base::Level level);
  void noted(Place server, host::GroupId group, const node::Note& note) override;
  void noted_in(Place server, host::GroupId group, const lock::Event& event);
  void noted_in_other(Place server, host::GroupId group, const node::Note& note);
  void erased(Place server, host::GroupId group, host::NodeId replica) override;
  void decided(Place server, const host::Decision& decision) override;
  void sent(Place from, host::NodeId to, const std::string& frame) override;
  void received(Place at, host::NodeId from, const wire::Frame& frame) override;
  void asked(Place at, ConnectionNumber from, const wire::Frame& frame, const lock::Identity& by) override;
  void answered(Place at, ConnectionNumber to, const std::string& frame) override;
  void happened(Place server, const Happening& happening);

  // The end of a run (ending.cpp).
  std::vector<Place> core() const;
  Surviving surviving();
  std::vector<std::string> unsettled();
  void judge_convergence();
  std::vector<std::string> idle() const;
  // Who belongs to the cluster, and who lives where (member_changes.cpp).
  void follow_commit(const Server& server);
  void follow_membership(const Server& server, const raft::Configuration& now);
  void retire(const Event& event);
  std::vector<Place> inhabited() const override { return membership_.inhabited(); }
  std::vector<Place> voters() const override { return membership_.voters(); }
  std::vector<Place> learners() const override { return membership_.learners(); }
  std::vector<Place> vacant() const override;
  std::vector<std::string> names() const override;
  std::vector<std::string> names_of_programs() const override { return scenario_.names(); }
  void begin_listing() override;
  void end_listing(const lock::Listing& listing) override;
  host::NodeId resident(Place place) const override { return membership_.resident(place); }
  bool was_wiped(Place place) const override { return membership_.wiped.contains(place); }
  const raft::Configuration& membership() const override { return membership_.configuration; }
  void move_in(Place place, host::NodeId id, std::uint64_t incarnation) override;
  bool wipe(Place place) override;
  void order(Order order) override;

  // Servers whose disks fail (disk_failures.cpp).
  void start_server(Server& server);
  void not_started(Server& server, const store::Failure& failure);
  void replace_disk(Server& server);
  void disk_failed(Server& server, const store::Failure& failure);
  void start_later(Place place);
  void start_again(Place place);
  bool may_rot(Place place) const { return !scenario_.disk.recoverable || membership_.may_rot(place); }
  DiskTroubles& disk_troubles(Place place) override { return servers_.at(place).disk().troubles(); }
  bool rot(Place place) override;

  // Clusters that follow one another: forced recovery (recovery.cpp), backups and what is restored from them
  // (restore.cpp).
  raft::Write refounding(const node::Remains& remains, std::string note);
  std::optional<node::Remains> refound(Server& server);
  void end_cluster();
  void begin_anew(Server& first, const node::Remains& remains);
  bool recover() override;
  void begin_backup() override;
  void end_backup(std::string file) override;
  bool restore() override;

  // Stage: what faults act upon (staging.cpp).
  std::uint32_t machines() const override { return scenario_.machines(); }
  std::uint32_t clients() const override { return scenario_.clients; }
  std::uint32_t places() const override { return Clients::places_of(scenario_); }
  bool is_up(Place place) const override {
    return place < machines() ? servers_.at(place).is_up() : clients_.at(place).is_up();
  }
  std::optional<Place> leader() const override { return servers_.leader(); }
  std::optional<Place> old_leader() const override { return old_leader_; }
  std::optional<Place> holder(const std::string& lock) const override { return clients_.holder(lock); }
  void crash(Place place) override;
  void kill(Place place) override;
  void stop(Place place) override;
  void end_server(Server& server, Disk::End how);
  void restart(Place place) override;
  void give_another_address(Place place) override;
  void install(Place place, const InstalledProgram& program) override;
  base::Level program_at(Place place) const override;
  // By the newest, since it is too old for its cluster.
  void replace_program(Place place);
  void pause(Place place) override { pauses_.begin(place); }
  void resume(Place place) override;
  void jump(Place place, Duration by) override;
  void feel_clock_jump(Place place);
  void bury(Place place) override { pauses_.bury(place); }
  std::optional<Place> bootstrap_alone() override;
  void end_alone(Place place) override { strays_.end(place); }
  void overload(Duration interval) override { clients_.crowd().begin(interval); }
  void overload_ends() override { clients_.crowd().end(); }
  std::size_t operations_in_flight() const override { return history_.open(); }
  void tell(const std::string& text) override { trace_.line(queue_.now(), text); }

  Scenario scenario_;
  std::uint64_t seed_;
  RunOptions options_;
  Recording drawn_;  // where a schedule is to be held against it
  RandomStreams tape_;
  Queue queue_;
  Coverage coverage_;
  Trace trace_;
  Network network_;
  History history_;
  ObjectStore store_;
  Surroundings surroundings_;
  DiskFaults disk_faults_;  // as long as there are any
  Clients clients_;
  Servers servers_;
  Strays strays_;
  Pauses pauses_;
  std::set<Place> jumped_;  // whose clocks did while they were paused
  Membership membership_;
  std::vector<RandomStream*> disks_drawn_;  // by place
  std::vector<Processor> processors_;       // of servers, by place
  Faults faults_;

  check::RaftInvariants invariants_;
  check::RaftRules rules_;
  GroupChecks other_groups_;
  std::map<host::GroupId, raft::Index> lines_seen_;  // of the state as of there
  // Where clients have accounts, until a forced recovery.
  std::optional<AccessWatch> access_;
  raft::Index access_compared_;
  struct Repair {
    std::uint32_t attempts = 0;
    bool pending = false;
  };
  std::map<Place, Repair> repairs_;          // of servers that their disks have stopped
  std::set<host::NodeId> ran_;               // ever
  std::vector<raft::Index> snapshots_seen_;  // on the disks, by place
  std::vector<base::Level> programs_;        // the newest level that one of it has ever known, likewise
  Orders orders_;
  RandomStream& random_;  // when who has left notices it
  RandomStream& repairs_drawn_;
  Digest digest_;
  // What tells one event of the lock service from another: its kind, two numbers, a text.
  using EventKey = std::tuple<std::size_t, std::uint64_t, std::uint64_t, std::string>;
  std::set<EventKey> machine_events_;  // that some server has told
  std::optional<Place> leader_;
  std::optional<Place> old_leader_;
  raft::Term leader_term_;
  std::optional<Violation> violation_;
  Scene violated_;  // where
  std::optional<Violation> unheld_;
  Scene unheld_at_;
  Place actor_ = kNobody;  // whose event is handled
  std::optional<std::string> inconclusive_;
  Convergence convergence_;
  Progress progress_;
  std::optional<raft::Index> to_reach_;  // by servers, once the clients are done
  std::optional<Time> recovered_;        // by force, first: what was acknowledged may be lost
  TokenHistory tokens_;
  std::set<std::pair<std::string, lock::Token>> held_at_listing_;  // when that was asked for
  std::string backup_;                                             // the newest, as a file
  raft::Index backup_covers_;  // what the one that is being taken must hold at least
  bool is_restored_ = false;   // from backup_, already
  bool over_ = false;
  bool cut_short_ = false;  // by RunOptions::until

  // No run depends on them.
  StateWatch watch_;
  WorldView view_;
  Overlaps overlaps_;

  std::unique_ptr<RunPicture> picture_;
  std::unique_ptr<RunRecorder> recorder_;
};

// Runs one seed, of a swarm where the scenario is marked for one; an exception of the core is a violation.
RunResult run_seed(const Scenario& scenario, std::uint64_t seed, RunOptions options = {});

}  // namespace sim
