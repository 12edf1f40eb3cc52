#include "sim/world/simulated_cluster.hpp"

#include <algorithm>
#include <memory>
#include <string>
#include <utility>

#include "core/base/check.hpp"
#include "core/node/beginning.hpp"
#include "sim/machine/sqlite_vfs.hpp"
#include "sim/scenario/drawn_clock.hpp"

namespace sim {

namespace {

raft::Configuration first_configuration(const Scenario& scenario) {
  std::vector<std::string> addresses;
  for (Place place = 0; place < scenario.servers; ++place) addresses.push_back(to_string(Address{place}));
  auto configuration = raft::bootstrap(scenario.servers, addresses);
  for (std::size_t i = 0; i < scenario.priorities.size(); ++i)
    configuration.members[i].priority = scenario.priorities[i];
  // Servers beyond the limit of voters are learners, as if they had joined after the level was raised.
  for (std::size_t i = lock::kVotersMax; i < scenario.servers; ++i) {
    configuration.members[i].suffrage = raft::Suffrage::learner;
    configuration.level = scenario.program.newest;
  }
  return configuration;
}

}  // namespace

SimulatedCluster::SimulatedCluster(RunContext& run, Deployment& deployment, RaftChecks& checks,
                                   ServerMonitor& monitor)
    : run_(run),
      deployment_(deployment),
      checks_(checks),
      monitor_(monitor),
      repair_delays_(run.streams.stream("repairs")) {
  if (run.scenario.store == StoreKind::sqlite) seed_sqlite(run.streams.stream("sqlite").next());
  for (Place place = 0; place < run.scenario.machines(); ++place) add_machine(place);
  if (run.scenario.safe_start) deployment.safe_start.add_machines();
  if (!run.scenario.safe_start && !run.scenario.has_mistake(Mistake::How::clone)) return;
  for (const auto& server : deployment.servers)
    server->use_list(deployment.safe_start.settings_of(server->place()));
}

void SimulatedCluster::add_machine(Place place) {
  const auto& scenario = run_.scenario;
  const auto stream = [&](const char* name) -> RandomStream& {
    return run_.streams.stream(name + std::to_string(place + 1));
  };
  const auto clock = draw_clock(scenario, place, scenario.drift_ppm, stream("clock s"));
  auto config = node_config(scenario);
  config.raft.seed = stream("elections ").next();
  processors_.emplace_back(run_.queue, run_.coverage, scenario.cpu, stream("cpu "));
  disk_streams_.push_back(&stream("disk "));
  auto disk = make_disk(scenario.store,
                        {place, run_.queue, run_.coverage, deployment_.disk_faults, *disk_streams_.back(),
                         [this, place] { return may_corrupt(place); },
                         [this, place] { run_.publish(place, "page_rotten", place); }, scenario.sweep});
  const auto identify = [this](Place caller) {
    return deployment_.is_server(caller) ? lock::Identity{.is_server = true}
                                         : deployment_.clients.identity_of(caller);
  };
  deployment_.servers.add(
      std::make_unique<Server>(place, config, run_.queue, deployment_.network, monitor_, identify,
                               Clock(run_.queue, clock.offset, clock.drift_ppm, clock.wall_offset),
                               std::move(disk), stream("timer ")));
  deployment_.servers.at(place).use_loops(scenario.loops);
  deployment_.servers.at(place).tune(scenario.host_tuning);
}

void SimulatedCluster::begin_checks_at(const raft::SnapshotMeta& first) {
  deployment_.membership.begin_behind(first.at.index);
  checks_.begin_with(first);
}

// Returns the snapshot of an empty state with the scenario's counters, and lets the checks begin there.
raft::Write SimulatedCluster::start_late(const raft::Configuration& configuration) {
  const auto& last = run_.scenario.start;
  const raft::Position at{raft::Index(std::max<std::uint64_t>(last.index, 1)),
                          raft::Term(std::max<std::uint64_t>(last.term, 1))};
  const raft::SnapshotMeta meta{at, base::LogTime{last.log_clock}, configuration};
  const lock::Counters counters{lock::SessionId(last.session),
                                lock::Token(last.token),
                                lock::Revision(last.revision),
                                last.order,
                                last.order,
                                last.order};
  const lock::Machine machine(
      lock::State{{configuration.level, run_.scenario.cluster_limits, meta.stamp, counters}});
  begin_checks_at(meta);
  auto write = node::beginning(machine, meta);
  write.hard_state = raft::HardState{at.term, std::nullopt};
  return write;
}

void SimulatedCluster::bootstrap() {
  const auto configuration = first_configuration(run_.scenario);
  deployment_.membership.commit_configuration(configuration);
  // If all logs were empty, a learner that asks whether it was removed would look like a candidate.
  if (run_.scenario.start != StartCounters() && !run_.scenario.safe_start) {
    initial_log_.push_back(start_late(configuration));
  } else if (run_.scenario.servers > lock::kVotersMax) {
    auto& write = initial_log_.emplace_back();
    write.entries.push_back({{raft::Index(1), raft::Term(1)}, {}, configuration});
    write.hard_state = raft::HardState{raft::Term(1), std::nullopt};
  }
  for (Place place = 0; place < run_.scenario.servers; ++place) {
    if (run_.scenario.safe_start) {
      restart(place);
      continue;
    }
    auto& server = deployment_.servers.at(place);
    deployment_.membership.claim_id(host::NodeId(place + 1));
    server.provision(host::NodeId(place + 1), configuration, initial_log_);
    start(server);
  }
}

void SimulatedCluster::create_store(Place place, const startup::Placement& placement) {
  if (run_.status.failed()) return;
  if (placement.founders.members.empty()) {
    run_.count("rejoined");
    return join(place, placement.id);
  }
  for (const auto& server : deployment_.servers) server->set_cluster(placement.cluster);
  if (placement.epoch != 0) {
    const auto write =
        node::founding_write(placement.founders, run_.scenario.cluster_limits, lock::Token(placement.epoch));
    if (std::exchange(initial_log_, {write}).empty()) begin_checks_at(*write.parts.back().completes);
  }
  join(place, placement.id, placement.founders);
  run_.count("founders");
  run_.publish(place, "founded", place);
}

bool SimulatedCluster::deliver(Event& event) {
  if (deployment_.safe_start.is_waiting(event.actor)) {
    if (const auto placement = deployment_.safe_start.deliver(event)) create_store(event.actor, *placement);
    return false;
  }
  auto& server = deployment_.servers.at(event.actor);
  if (event.kind == EventKind::segment && !server.is_up()) deployment_.network.refuse(event.id, event.actor);
  if (!server.is_up() || (event.epoch != 0 && event.epoch != server.epoch())) return false;
  auto& processor = processors_[event.actor];
  if ((event.kind == EventKind::peer_frame || event.kind == EventKind::segment) && processor.is_slow()) {
    processor.take(std::move(event), server.epoch());
    return false;
  }
  if (event.kind == EventKind::server_turn) event = processor.done();
  if (event.kind == EventKind::disk_done) return finish_sync(server);
  if (event.kind == EventKind::peer_frame) {
    server.on_peer_frame(event);
  } else if (event.kind == EventKind::segment) {
    server.on_segment(event.id, event.bytes);
  } else if (event.kind == EventKind::reset) {
    server.on_reset(event.id);
  } else if (event.kind == EventKind::loop_done) {
    server.on_loop_done(event.detail);
  } else if (event.kind == EventKind::server_run) {
    server.on_run();
    monitor_.after_step(server);
  } else {
    CHECK(event.kind == EventKind::server_wake);
    if (server.on_wake(event)) monitor_.after_step(server);
  }
  if (const auto& result = server.shutdown_result()) {
    if (result->has_transferred) run_.count("transfers");
    run_.log(server_name(server.place()) + " stops" + (result->message.empty() ? "" : ": ") +
             result->message);
    stop(server.place(), Disk::End::stopped);
  }
  if (server.departure_reason() == host::Departure::Reason::removed) on_removed(server);
  return false;
}

// lockd never starts on this store again, so the operator deletes it.
void SimulatedCluster::on_removed(Server& server) {
  const auto name = server_name(server.place());
  if (deployment_.membership.is_member(server.id()))
    return run_.status.fail({"raft_invariants", "wrongly_removed: " + name + " exits, but is a member"});
  run_.log(name + " has learned of its removal and exits");
  erase_former_member(server, Disk::End::stopped);
}

void SimulatedCluster::erase_former_member(Server& server, Disk::End how) {
  run_.count("servers_retired");
  stop(server.place(), how);
  deployment_.membership.forget_unreadable(server.id());
  server.decommission();
}

bool SimulatedCluster::finish_sync(Server& server) {
  auto& random = *disk_streams_[server.place()];
  if (random.chance(0, FaultSite::crash_before)) return true;
  if (const auto failure = server.on_disk_done()) {
    on_write_failure(server, *failure);
    return false;
  }
  checks_.check_snapshot(server);
  if (const auto file = server.disk().oversized_file())
    run_.status.fail({"core_check", "store_too_large: " + server_name(server.place()) + ": " + *file});
  return random.chance(0, FaultSite::crash_after);
}

void SimulatedCluster::start(Server& server) {
  const auto failure = server.start();
  if (const auto& error = server.disk().flaw())
    run_.status.fail({"store_recovered", server_name(server.place()) + ": " + *error});
  if (failure) return on_start_failure(server, *failure);
  repairs_.erase(server.place());
  if (checks_.on_start(server)) monitor_.after_step(server);
}

void SimulatedCluster::restart(Place place) {
  auto& server = deployment_.servers.at(place);
  if (server.is_up() || deployment_.pauses.is_dead(place) || deployment_.strays.occupies(place)) return;
  if (deployment_.safe_start.has_no_store(place)) return deployment_.safe_start.start(place);
  if (!deployment_.membership.is_readable(server)) return;
  run_.log("restart of " + server_name(place));
  start(server);
}

void SimulatedCluster::stop(Place place, Disk::End how) {
  auto& server = deployment_.servers.at(place);
  deployment_.safe_start.stop(place);
  if (!server.is_up()) return;
  deployment_.pauses.forget_timers(place);
  run_.count("server_crashes");
  // The promises that the server has made since its last step must be checked too.
  monitor_.after_step(server);
  processors_[place].clear();
  monitor_.collect_counters(server);
  server.end(how);
  checks_.check_snapshot(server);
}

void SimulatedCluster::shut_down(Place place) {
  // A paused process does not react to the signal.
  if (!deployment_.pauses.is_paused(place)) deployment_.servers.at(place).shut_down();
}

void SimulatedCluster::join(Place place, host::NodeId id, const raft::Configuration& founders) {
  auto& server = deployment_.servers.at(place);
  if (server.id()) return;
  const auto number = std::to_string(id.value);
  run_.log(server_name(place) + " joins as server id " + number);
  if (!deployment_.membership.claim_id(id)) {
    return run_.status.fail(
        {"raft_invariants", "id_reused: a server joins with id " + number + ", which was used before"});
  }
  server.provision(id, founders, founders.members.empty() ? std::vector<raft::Write>() : initial_log_);
  checks_.on_new_disk(place);
  deployment_.pauses.revive(place);
  start(server);
}

void SimulatedCluster::retire(const Event& event) {
  const Place place = event.detail;
  const host::NodeId id(event.id);
  auto& server = deployment_.servers.at(place);
  auto& membership = deployment_.membership;
  // A later cluster may have a server with the same id on this machine.
  const auto cluster = static_cast<std::uint32_t>(server.config().cluster.value);
  if (cluster != event.epoch || server.id() != id || membership.is_member(id)) return;
  // Every second server keeps running until it has learned of its removal.
  if (id.value % 2 == 0 && !membership.recovered_at() && membership.may_learn_that_it_left(server))
    return run_.queue.push(run_.queue.now() + std::chrono::seconds(1), event);
  run_.log(server_name(place) + " is no longer a member and stops");
  erase_former_member(server, Disk::End::power_lost);
}

bool SimulatedCluster::install(Place place, const InstalledProgram& program) {
  auto& server = deployment_.servers.at(place);
  if (server.is_up()) return false;
  const auto& config = server.config();
  const InstalledProgram former{config.newest_level, config.holds_level, config.level_min};
  run_.log(server_name(place) + " now runs a version with feature level " +
           std::to_string(program.newest.value));
  server.install(program);
  checks_.on_install(place, program);
  return program != former;
}

bool SimulatedCluster::may_wipe(Place place) const {
  if (deployment_.strays.occupies(place)) return false;
  if (!run_.scenario.safe_start) return deployment_.membership.may_be_wiped(place);
  if (!run_.scenario.disk.recoverable) {
    // Only a recovery revives a group that has lost its majority.
    const auto recovers = [](const Step& step) { return base::holds_alternative<Recovery>(step.action); };
    return deployment_.safe_start.may_lose_volume(place) &&
           (deployment_.membership.groups_survive(place) ||
            std::ranges::any_of(run_.scenario.timeline, recovers));
  }
  // A server that has lost its volume can lose the next one too, before it has rejoined.
  const bool waits = deployment_.safe_start.has_no_store(place) && deployment_.membership.was_wiped(place);
  return waits || (deployment_.membership.may_be_wiped(place) && all_have_stores());
}

bool SimulatedCluster::all_have_stores() const {
  return std::ranges::all_of(deployment_.servers, [](const auto& server) { return bool(server->id()); });
}

bool SimulatedCluster::wipe(Place place) {
  if (!may_wipe(place)) return false;
  auto& server = deployment_.servers.at(place);
  run_.count("wipes");
  stop(place, Disk::End::power_lost);
  if (run_.scenario.safe_start) deployment_.safe_start.lose_volume(place);
  if (!server.id()) return true;
  deployment_.membership.lose_disk(server, deployment_.membership.is_member(server.id()));
  server.decommission();
  return true;
}

void SimulatedCluster::rejoin(Place place) {
  if (run_.scenario.safe_start) return restart(place);
  enqueue(deployment_.orders, {.kind = Order::Kind::rejoin, .target = place});
}

bool SimulatedCluster::may_corrupt(Place place) const {
  if (!run_.scenario.disk.recoverable) return true;
  // Only a running server shows whether every group can lose a replica.
  const auto is_up = [](const auto& server) { return server->is_up(); };
  if (run_.scenario.checks.names_move && std::ranges::none_of(deployment_.servers, is_up)) return false;
  return deployment_.membership.may_rot(place);
}

bool SimulatedCluster::corrupt_disk(Place place) {
  auto& server = deployment_.servers.at(place);
  if (!server.id() || !may_corrupt(place)) return false;
  server.disk().rot();
  return true;
}

bool SimulatedCluster::cut_log(Place place) {
  auto& server = deployment_.servers.at(place);
  if (!server.is_up() || deployment_.pauses.is_paused(place) || !may_corrupt(place)) return false;
  stop(place, Disk::End::killed);
  const bool is_cut = server.disk().cut_log();
  if (is_cut) run_.count("logs_cut");
  restart(place);
  return is_cut;
}

void SimulatedCluster::on_start_failure(Server& server, const store::Failure& failure) {
  run_.log(server_name(server.place()) + " cannot start: " + failure.message);
  if (failure.fault == store::Fault::disk) {
    run_.count("starts_failed");
    if (failure.cause == store::Cause::sync_mark) run_.count("mark_refused");
    return schedule_repair(server.place());
  }
  if (server.config().newest_level < base::kLevelNewest && failure.fault == store::Fault::identity) {
    run_.count("programs_too_old");
    return order_upgrade(deployment_.orders, server.place());
  }
  // The server has stopped safely, and its disk is never read again.
  run_.count("rot_refused");
  deployment_.membership.set_unreadable(server.id());
  if (run_.scenario.disk.recoverable) replace_disk(server);
}

// The operator installs an empty disk. A member then joins again under a new id.
void SimulatedCluster::replace_disk(Server& server) {
  const bool is_member = deployment_.membership.is_member(server.id());
  deployment_.membership.lose_disk(server, is_member);
  server.decommission();
  if (!is_member) return;
  run_.count("disks_replaced");
  rejoin(server.place());
}

void SimulatedCluster::on_write_failure(Server& server, const store::Failure& failure) {
  run_.log(server_name(server.place()) + " stops: " + failure.message);
  run_.count("disk_failures");
  // The disk filled up during a write that was expected to fit.
  if (failure.cause == store::Cause::no_space) run_.count("disks_full");
  stop(server.place(), server.disk().has_power() ? Disk::End::failed : Disk::End::power_lost);
  schedule_repair(server.place());
}

void SimulatedCluster::schedule_repair(Place place) {
  // A supervisor makes the first attempt; a person makes the later ones.
  constexpr std::int64_t kSupervisorNs = 300'000'000, kPersonNs = 1'500'000'000;
  auto& repair = repairs_[place];
  if (std::exchange(repair.pending, true)) return;
  const auto within = ++repair.attempts == 1 ? kSupervisorNs : kPersonNs;
  const auto delay = Duration(repair_delays_.between(within / 3, within));
  run_.queue.push(run_.queue.now() + delay, {.kind = EventKind::start_again, .detail = place});
}

// The first attempt restarts the process. The second also reboots the machine. The third also removes the
// mark of a failed sync, which is safe after a reboot.
void SimulatedCluster::repair(Place place) {
  auto& server = deployment_.servers.at(place);
  const auto repair = repairs_.find(place);
  if (repair == repairs_.end()) return;
  repair->second.pending = false;
  if (server.is_up() || !deployment_.membership.is_readable(server)) return (void)repairs_.erase(repair);
  const auto attempts = repair->second.attempts;
  if (attempts > 1 || !server.disk().has_power()) {
    run_.count("power_cycles");
    server.disk().power_cycle();
  }
  if (attempts > 2) server.disk().remove_mark();
  restart(place);
}

}  // namespace sim
