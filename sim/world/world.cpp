#include "sim/world/world.hpp"

#include <algorithm>
#include <exception>
#include <utility>

#include "core/base/check.hpp"
#include "sim/machine/sqlite_vfs.hpp"
#include "sim/scenario/drawn_clock.hpp"
#include "sim/scenario/swarm.hpp"

namespace sim {

namespace {

raft::Configuration first_configuration(const Scenario& scenario) {
  std::vector<std::string> addresses;
  for (Place place = 0; place < scenario.servers; ++place) addresses.push_back(to_string(Address{place}));
  auto configuration = raft::bootstrap(scenario.servers, addresses);
  for (std::size_t i = 0; i < scenario.priorities.size(); ++i)
    configuration.members[i].priority = scenario.priorities[i];
  // As if they had joined once the level had risen.
  for (std::size_t i = lock::kVotersMax; i < scenario.servers; ++i) {
    configuration.members[i].suffrage = raft::Suffrage::learner;
    configuration.level = base::kLevelNewest;
  }
  return configuration;
}

node::Config config_of(const Scenario& scenario) {
  node::Config config;
  config.raft.tuning = scenario.tuning;
  config.cluster = base::ClusterId(1);
  config.snapshots = scenario.snapshots;
  config.newest_level = scenario.program.newest;
  config.holds_level = scenario.program.holds_level;
  return config;
}

bool may_strike_servers(const Selection& selection, std::uint32_t machines) {
  if (selection.selector == Selector::places)
    return std::ranges::any_of(selection.places, [&](Place place) { return place < machines; });
  return selection.selector != Selector::client && selection.selector != Selector::event_client &&
         selection.selector != Selector::holder;
}

// Whether servers' clocks keep the bound that leases rest on.
bool clocks_keep_their_bound(const Scenario& scenario) {
  const std::int64_t bound = scenario.tuning.clock_drift_ppm;
  const bool jump = std::any_of(scenario.timeline.begin(), scenario.timeline.end(), [&](const Step& step) {
    const auto* jumps = base::get_if<ClockJump>(&step.action);
    return jumps && jumps->monotonic && may_strike_servers(step.select, scenario.machines());
  });
  const auto keeps = [&](const Distribution& drift_ppm) {
    return drift_ppm.least() >= -bound && drift_ppm.greatest() <= bound;
  };
  const bool own =
      std::all_of(scenario.own_clocks.begin(), scenario.own_clocks.end(), [&](const auto& clock) {
        return clock.first >= scenario.machines() || !clock.second.drift_ppm ||
               keeps(*clock.second.drift_ppm);
      });
  return !jump && own && keeps(scenario.drift_ppm);
}

// A statement of the core about itself that was false, or an exception that it let through.
Violation violation_of(const std::exception& thrown) {
  const bool check = dynamic_cast<const base::CheckFailed*>(&thrown) != nullptr;
  return {"core_check", (check ? "" : "an exception left the core: ") + std::string(thrown.what()), {}};
}

}  // namespace

World::World(const Scenario& scenario, std::uint64_t seed, RunOptions options)
    : scenario_(scenario),
      seed_(seed),
      options_(options),
      tape_(scenario.schedule.value_or(Schedule{seed, {}, {}}), recording()),
      trace_(options.trace),
      network_(queue_, coverage_, scenario.network, places(), scenario.machines(), tape_, scenario.links),
      history_(queue_, trace_),
      store_(coverage_),
      surroundings_{queue_, network_, history_, coverage_, store_, scenario.machines(), {}, {}},
      disk_faults_(scenario.disk),
      clients_(scenario_, surroundings_),
      strays_(
          queue_, network_, coverage_, [this](Place caller) { return clients_.identity_of(caller); },
          config_of(scenario)),
      pauses_(places()),
      membership_(servers_, pauses_, scenario.machines()),
      faults_(scenario_.timeline, queue_, network_, coverage_, *this, tape_.stream("faults")),
      rules_(clocks_keep_their_bound(scenario)),
      other_groups_(clocks_keep_their_bound(scenario), scenario.loops == 1),
      snapshots_seen_(scenario.machines()),
      programs_(scenario.machines(), scenario.program.newest),
      random_(tape_.stream("membership")),
      repairs_drawn_(tape_.stream("repairs")),
      convergence_(scenario_, clients_.agents(), surroundings_, surviving()),
      progress_(scenario.longest_trip(), scenario.tuning.election_max),
      watch_({servers_, membership_, pauses_, network_, clients_.crowd(), scenario.tuning.clock_drift_ppm},
             scenario.machines()),
      view_{scenario_, queue_,   servers_, clients_, surroundings_, membership_,
            pauses_,   network_, history_, faults_,  watch_} {
  if (scenario.has_accounts()) access_.emplace();
  if (scenario.store == StoreKind::sqlite) seed_sqlite(tape_.stream("sqlite").next());
  draw_sizes(scenario_.workload, tape_.stream("sizes"));
  surroundings_.has_strays = scenario.has_strays();
  if (surroundings_.has_strays) strays_.draw_from(tape_.stream("strays"));
  surroundings_.is_stopped = [this](Place place) { return pauses_.is_stopped(place); };
  for (Place place = 0; place < machines(); ++place) build_server(place);
  clients_.build(tape_, orders_, *this);
}

World::~World() = default;

Recording* World::recording() {
  const auto& schedule = scenario_.schedule;
  const bool own = schedule && !options_.recording && !(schedule->draws.empty() && schedule->flips.empty());
  return own ? &drawn_ : options_.recording;
}

void World::build_server(Place place) {
  const auto number = std::to_string(place + 1);
  const auto clock = draw_clock(scenario_, place, scenario_.drift_ppm, tape_.stream("clock s" + number));
  auto config = config_of(scenario_);
  config.raft.seed = tape_.stream("elections " + number).next();
  processors_.emplace_back(queue_, coverage_, scenario_.cpu, tape_.stream("cpu " + number));
  disks_drawn_.push_back(&tape_.stream("disk " + number));
  servers_.add(std::make_unique<Server>(
      place, std::move(config), queue_, network_, static_cast<Onlooker&>(*this),
      [this](Place caller) {
        return caller < machines() ? lock::Identity{.is_server = true} : clients_.identity_of(caller);
      },
      Clock(queue_, clock.offset, clock.drift_ppm),
      make_disk(scenario_.store, {place, queue_, coverage_, disk_faults_, *disks_drawn_.back(),
                                  [this, place] { return may_rot(place); },
                                  [this, place] {
                                    happened(place, {"page_rotten", place, {}, "", "", ""});
                                  }}),
      tape_.stream("timer " + number)));
  servers_.at(place).use_loops(scenario_.loops);
}

void World::start() {
  membership_.configuration = first_configuration(scenario_);
  // Learners that ask whether they were removed would pass for candidates among servers with empty logs.
  std::vector<raft::Write> beginning;
  if (scenario_.servers > lock::kVotersMax) {
    auto& write = beginning.emplace_back();
    write.entries.push_back({{raft::Index(1), raft::Term(1)}, {}, membership_.configuration});
    write.hard_state = raft::HardState{raft::Term(1), std::nullopt};
  }
  for (Place place = 0; place < scenario_.servers; ++place) {
    membership_.residents.insert(host::NodeId(place + 1));
    servers_.at(place).move_in(host::NodeId(place + 1), membership_.configuration, beginning);
    start_server(servers_.at(place));
  }
  if (scenario_.arrangement) orders_.push_back(*scenario_.arrangement);
  clients_.start();
  faults_.record(options_.deeds);
  faults_.start();
  queue_.push(scenario_.timeline_ends(), {.kind = EventKind::phase});
}

RunResult World::run() {
  try {
    start();
    if (options_.record) recorder_ = std::make_unique<RunRecorder>(*options_.record, view_);
    if (options_.perfetto) picture_ = std::make_unique<RunPicture>(*options_.perfetto, view_);
    while (go_on()) {
      auto event = queue_.pop();
      const auto kind = event.kind;
      const auto actor = actor_ = event.actor;
      account(event);
      const auto going_on = met();
      handle(std::move(event));
      overlaps_.look(coverage_, going_on);
      const bool of_the_world = actor == kNobody
                                    ? kind != EventKind::resend && kind != EventKind::store_request
                                    : actor >= machines() + clients();
      if (of_the_world) watch_.look_at_all();
      look_at_progress();
      if (picture_) picture_->draw(of_the_world ? kNobody : actor);
      if (recorder_) recorder_->look();
    }
  } catch (const std::exception& thrown) {
    violate(violation_of(thrown));
  }
  RunResult outcome;
  actor_ = kNobody;
  try {
    judge(outcome);
  } catch (const std::exception& thrown) {
    violate(violation_of(thrown));
    tell_outcome(outcome);
  }
  if (picture_) outcome.picture_cut_short = picture_->end(violation_, violated_);
  if (recorder_) recorder_->end();
  return outcome;
}

bool World::go_on() {
  if (over_ || violation_ || queue_.empty()) return false;
  if (options_.until && queue_.next() > *options_.until) {
    cut_short_ = true;
    return false;
  }
  if (queue_.popped() >= scenario_.events_limit) {
    inconclusive_ = "the limit of " + std::to_string(scenario_.events_limit) + " events was reached";
    return false;
  }
  return true;
}

// What a fault would meet now.
std::uint32_t World::met() const {
  return watch_.met() | (history_.open() > 0 ? meeting::operations : 0u) |
         (faults_.any_in_force() ? meeting::fault : 0u);
}

void World::account(const Event& event) {
  digest_.add(static_cast<std::uint64_t>(queue_.now().count()));
  digest_.add(std::uint64_t{event.actor} << 32 | static_cast<std::uint64_t>(event.kind) << 24 |
              (event.detail & 0xFFFFFF));
  digest_.add(event.id);
  if (!event.bytes.empty()) digest_.add(event.bytes);
  if (options_.events) {
    options_.events->push_back(
        {queue_.now(), event.kind, event.actor, event.detail, event.id, digest_.value()});
  }
}

void World::handle(Event event) {
  if (!event.arrived && !network_.arrives(event)) return;
  event.arrived = true;
  if (event.actor != kNobody && pauses_.is_paused(event.actor)) return pauses_.hold_back(std::move(event));
  dispatch(event);
  if (store_.violation() && scenario_.checks.fence_monotonic_at_store) {
    violate(*store_.violation());
  }
}

void World::dispatch(Event& event) {
  if (event.actor != kNobody) {
    if (strays_.has_been_at(event.actor)) return strays_.take(event);
    if (event.actor < machines()) return dispatch_server(servers_.at(event.actor), event);
    if (event.kind == EventKind::segment && !clients_.at(event.actor).is_up())
      return network_.refuse(event.id, event.actor);
    return clients_.take(event);
  }
  switch (event.kind) {
    case EventKind::resend:
      return network_.resend(event.id, event.detail);
    case EventKind::store_request:
      return clients_.at(event.detail).on_store_request(event.id);
    case EventKind::timeline:
      return faults_.on_timeline(event.id | std::uint64_t{event.detail} << 32);
    case EventKind::fault_ends:
      return faults_.on_fault_end(event.id);
    case EventKind::retire:
      return retire(event);
    case EventKind::start_again:
      return start_again(event.detail);
    case EventKind::phase:
      over_ = convergence_.on_phase();
      return;
    default:  // all others have an actor
      CHECK(false);
  }
}

void World::dispatch_server(Server& server, Event& event) {
  if (event.kind == EventKind::segment && !server.is_up()) return network_.refuse(event.id, server.place());
  if (!server.is_up() || (event.epoch != 0 && event.epoch != server.epoch())) return;
  auto& processor = processors_[server.place()];
  const bool costs = event.kind == EventKind::peer_frame || event.kind == EventKind::segment;
  if (costs && processor.is_slow()) return processor.take(std::move(event), server.epoch());
  if (event.kind == EventKind::server_turn) event = processor.done();
  if (event.kind == EventKind::peer_frame) return server.on_peer_frame(event);
  if (event.kind == EventKind::segment) return server.on_segment(event.id, event.bytes);
  if (event.kind == EventKind::reset) return server.on_reset(event.id);
  if (event.kind == EventKind::disk_done) return disk_done(server);
  if (event.kind == EventKind::loop_done) return server.on_loop_done(event.detail);
  if (event.kind == EventKind::server_run) {
    server.on_run();
    return observe(server);
  }
  CHECK(event.kind == EventKind::server_wake);
  if (server.on_wake()) observe(server);
}

// At either side of the moment at which a server hears that its writes are safe a sweep may crash it.
void World::disk_done(Server& server) {
  constexpr auto kDown = std::chrono::milliseconds(300);
  auto& draws = *disks_drawn_[server.place()];
  if (draws.chance(0, FaultSite::crash_before)) return faults_.crash_for(server.place(), kDown);
  if (const auto failure = server.on_disk_done()) return disk_failed(server, *failure);
  look_at_snapshot(server);
  if (draws.chance(0, FaultSite::crash_after)) faults_.crash_for(server.place(), kDown);
}

RunResult run_seed(const Scenario& scenario, std::uint64_t seed, RunOptions options) {
  try {
    World world(swarmed(scenario, seed), seed, options);
    return world.run();
  } catch (const std::exception& thrown) {
    // Before the run or behind it: of this seed nothing else is known.
    RunResult outcome;
    outcome.seed = seed;
    outcome.violation = violation_of(thrown);
    return outcome;
  }
}

}  // namespace sim
