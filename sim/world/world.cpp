#include "sim/world/world.hpp"

#include <exception>
#include <memory>
#include <new>
#include <utility>

#include "core/base/check.hpp"
#include "core/base/duration.hpp"
#include "sim/engine/digest.hpp"
#include "sim/engine/fault_overlaps.hpp"
#include "sim/scenario/swarm.hpp"
#include "sim/world/checks/expected_figures.hpp"
#include "sim/world/checks/final_checks.hpp"
#include "sim/world/checks/final_requests.hpp"
#include "sim/world/checks/harm_checks.hpp"
#include "sim/world/checks/history_checks.hpp"
#include "sim/world/checks/liveness_checks.hpp"
#include "sim/world/fault_injector.hpp"
#include "sim/world/faults/step_review.hpp"
#include "sim/world/record/describe.hpp"
#include "sim/world/record/run_picture.hpp"
#include "sim/world/simulated_site.hpp"

namespace sim {

namespace {

// Requires that `thrown` is being handled. A lack of memory says nothing about the product, so it propagates.
Violation violation_of(const std::exception& thrown) {
  if (dynamic_cast<const std::bad_alloc*>(&thrown) != nullptr) throw;
  const bool check = dynamic_cast<const base::CheckFailed*>(&thrown) != nullptr;
  return {"core_check", (check ? "" : "uncaught exception in the core: ") + std::string(thrown.what()), {}};
}

// Appends the entries of a schedule that refer to draws that the run never made.
void add_unused_entries(const Schedule& schedule, const Recording& recording, std::vector<std::string>& out) {
  const auto& streams = recording.streams;
  for (const auto& [name, overrides] : schedule.draws) {
    const auto stream = streams.find(name);
    const auto drawn = stream == streams.end() ? 0 : stream->second.draws.size();
    if (!overrides.empty() && overrides.back().first >= drawn)
      out.push_back("schedule.draws." + name + " (" + std::to_string(drawn) + " draws were made)");
  }
  for (std::size_t i = 0; i < schedule.flips.size(); ++i) {
    const auto& flip = schedule.flips[i];
    const auto stream = streams.find(flip.stream);
    const auto chances =
        stream == streams.end() ? 0 : stream->second.sites[static_cast<std::size_t>(flip.site)];
    if (flip.k > chances)
      out.push_back("schedule.flips[" + std::to_string(i) + "] (there were " + std::to_string(chances) +
                    " injection points)");
  }
}

// The event loop of one run. It connects the modules; each of them uses only those declared before it.
class World {
 public:
  // `scenario` is the variant of `written` that this seed runs.
  World(const Scenario& written, const Scenario& scenario, std::uint64_t seed, const RunOptions& options);

  RunResult run();

 private:
  void start();
  void guarded(const std::function<void()>& part);
  void draw(Place actor);
  void send_final_requests();
  bool has_next_event();
  void step();
  void add_to_digest(const Event& event);
  void handle(Event& event);
  void deliver(Event& event);
  void handle_global(const Event& event);
  bool is_complete() const { return !run_.status.failed() && !stopped_early_ && !run_.status.inconclusive(); }
  void finish(RunResult& result);
  void fill_in(RunResult& result);

  const Scenario& written_;
  std::uint64_t seed_;
  RunOptions options_;
  Recording own_recording_;
  Recording* recording_;  // null unless the caller wants it or a schedule is compared with it
  RunContext run_;
  Deployment deployment_;
  SafetyChecks checks_;
  StateWatch states_;
  ServerMonitor monitor_;
  SimulatedCluster cluster_;
  DisasterRecovery recovery_;
  OperatorMistakes mistakes_;
  SimulatedSite site_;
  FaultInjector injector_;
  Faults faults_;
  LivenessChecks liveness_;
  HarmChecks harms_;
  Digest digest_;
  bool over_ = false;
  bool is_judged_ = false;      // Only the final requests remain.
  bool stopped_early_ = false;  // by RunOptions::until

  // These only observe the run.
  WorldView view_;
  Overlaps overlaps_;
  std::unique_ptr<RunPicture> picture_;
  std::unique_ptr<RunRecorder> recorder_;
};

bool overrides_draws(const Scenario& scenario) {
  return scenario.schedule && !(scenario.schedule->draws.empty() && scenario.schedule->flips.empty());
}

World::World(const Scenario& written, const Scenario& scenario, std::uint64_t seed, const RunOptions& options)
    : written_(written),
      seed_(seed),
      options_(options),
      recording_(!options.recording && overrides_draws(scenario) ? &own_recording_ : options.recording),
      run_(scenario, seed, recording_, options.trace),
      deployment_(run_),
      checks_(run_, deployment_),
      states_({deployment_.servers, deployment_.membership, deployment_.pauses, deployment_.network,
               deployment_.clients.crowd(), scenario.tuning.clock_drift_ppm},
              scenario.machines()),
      monitor_(run_, deployment_, checks_, states_, options.trace_messages),
      cluster_(run_, deployment_, checks_.raft, monitor_),
      recovery_(run_, deployment_, checks_, cluster_),
      mistakes_(run_, deployment_, cluster_),
      site_(run_, deployment_, cluster_, recovery_, checks_.locks),
      injector_(run_, deployment_, cluster_, recovery_, mistakes_, monitor_),
      faults_(run_.scenario.timeline, run_.queue, deployment_.network, run_.coverage, injector_,
              run_.streams.stream("faults"), deployment_.surroundings.step_effects),
      liveness_(run_, deployment_, faults_, [this] { deployment_.disk_faults.calm(); }),
      harms_(run_, deployment_, faults_),
      view_{run_.scenario, run_.queue, deployment_, faults_, states_} {
  run_.subscriber = [this](const Happening& event) {
    if (recorder_) recorder_->happened(event);
    faults_.happened(event);
  };
  deployment_.surroundings.has_safe_leases = run_.scenario.checks.linearizable;
  observe_clients(run_, deployment_.surroundings);
  draw_sizes(run_.scenario, run_.streams.stream("sizes"));
  deployment_.clients.build(run_.streams, deployment_.orders, site_);
}

void World::guarded(const std::function<void()>& part) {
  try {
    part();
  } catch (const std::exception& thrown) {
    run_.status.fail(violation_of(thrown));
  }
}

RunResult World::run() {
  guarded([this] {
    start();
    while (has_next_event()) step();
  });
  RunResult result;
  run_.status.set_actor(kNobody);
  guarded([&] { finish(result); });
  fill_in(result);
  if (!run_.status.failed() && !stopped_early_ && over_) {
    guarded([this] { send_final_requests(); });
    if (run_.status.failed()) summarize(run_, result);
  }
  result.keys = std::move(deployment_.surroundings.keys);
  if (picture_) result.picture_cut_short = picture_->finish(result.violation, run_.status.location());
  if (recorder_)
    recorder_->finish(result.violation.has_value(),
                      {run_.status.location().place, run_.status.location().at});
  for (const auto& server : deployment_.servers) {
    if (options_.at_end && server->is_up()) options_.at_end(*server);
  }
  return result;
}

void World::start() {
  for (const auto& name : run_.scenario.switched_on) run_.count("with_" + name);
  cluster_.bootstrap();
  if (run_.scenario.arrangement) deployment_.orders.push_back(*run_.scenario.arrangement);
  deployment_.clients.start();
  faults_.record(options_.deeds);
  faults_.start();
  run_.queue.push(run_.scenario.timeline_ends(), {.kind = EventKind::phase});
  if (options_.record) {
    recorder_ = std::make_unique<RunRecorder>(*options_.record, view_);
    monitor_.record_messages(*recorder_);
  }
  if (options_.perfetto) picture_ = std::make_unique<RunPicture>(*options_.perfetto, view_);
}

// They come after the verdict, so that they change no figure, counter or history.
void World::send_final_requests() {
  over_ = false;
  is_judged_ = true;
  const auto must_serve = [this](Place server) { return liveness_.must_serve(server); };
  deployment_.clients.start_beside_operator(make_final_requests(run_, must_serve, over_), run_.streams);
  while (has_next_event()) step();
}

bool World::has_next_event() {
  if (over_ || run_.status.failed() || run_.queue.empty()) return false;
  stopped_early_ = options_.until && run_.queue.next() > *options_.until;
  if (stopped_early_) return false;
  const auto limit = run_.scenario.events_limit;
  if (run_.queue.popped() < limit) return true;
  run_.status.set_inconclusive("the limit of " + std::to_string(limit) + " events was reached");
  return false;
}

void World::step() {
  auto event = run_.queue.pop();
  const auto actor = event.actor;
  // An event of the timeline or of the operator may change any machine.
  const bool is_global = actor == kNobody
                             ? event.kind != EventKind::resend && event.kind != EventKind::store_request
                             : !deployment_.clients.is_server_or_workload(actor);
  // A fault that this event injects overlaps with these activities.
  const auto activities = states_.met() | (deployment_.history.open() > 0 ? meeting::operations : 0u) |
                          (faults_.any_in_force() ? meeting::fault : 0u);
  run_.status.set_actor(actor);
  add_to_digest(event);
  handle(event);
  if (is_global && faults_.any_in_force()) deployment_.surroundings.experience.on_fault(run_.queue.now());
  mistakes_.check();
  overlaps_.look(run_.coverage, activities);
  if (is_global) states_.look_at_all();
  liveness_.check_progress();
  harms_.after_event(is_global);
  if (!is_judged_) draw(is_global ? kNobody : actor);
}

void World::draw(Place actor) {
  if (picture_) picture_->draw(actor);
  if (recorder_) recorder_->after_event(actor);
}

void World::add_to_digest(const Event& event) {
  const auto now = run_.queue.now();
  digest_.add(static_cast<std::uint64_t>(now.count()));
  digest_.add(std::uint64_t{event.actor} << 32 | static_cast<std::uint64_t>(event.kind) << 24 |
              (event.detail & 0xFFFFFF));
  digest_.add(event.id);
  if (!event.bytes.empty()) digest_.add(event.bytes);
  if (options_.events)
    options_.events->push_back({now, event.kind, event.actor, event.detail, event.id, digest_.value()});
}

void World::handle(Event& event) {
  if (!event.arrived && !deployment_.network.arrives(event)) return;
  event.arrived = true;
  if (event.actor == kNobody) {
    handle_global(event);
  } else if (deployment_.pauses.is_paused(event.actor)) {
    return deployment_.pauses.hold_back(std::move(event));
  } else {
    deliver(event);
  }
  const auto& violation = deployment_.store.violation();
  if (violation && run_.scenario.checks.fence_monotonic_at_store) run_.status.fail(*violation);
}

void World::deliver(Event& event) {
  constexpr auto kDowntime = std::chrono::milliseconds(300);
  const auto place = event.actor;
  if (deployment_.strays.occupies(place)) {
    deployment_.strays.deliver(event);
  } else if (deployment_.is_server(place)) {
    if (cluster_.deliver(event)) faults_.crash_for(place, kDowntime);
  } else if (event.kind == EventKind::segment && !deployment_.is_up(place)) {
    deployment_.network.refuse(event.id, place);
  } else {
    deployment_.clients.at(place).deliver(event);
  }
}

void World::handle_global(const Event& event) {
  switch (event.kind) {
    case EventKind::resend:
      return deployment_.network.resend(event.id, event.detail);
    case EventKind::store_request:
      return deployment_.clients.at(event.detail).store().on_arrival(event.id);
    case EventKind::timeline:
      return faults_.on_timeline(event.id | std::uint64_t{event.detail} << 32);
    case EventKind::fault_ends:
      return faults_.on_fault_end(event.id);
    case EventKind::retire:
      return cluster_.retire(event);
    case EventKind::start_again:
      return cluster_.repair(event.detail);
    case EventKind::phase:
      recovery_.check_counters();
      over_ = liveness_.on_phase();
      return;
    default:  // All other events have an actor.
      CHECK(false);
  }
}

void World::finish(RunResult& result) {
  const auto& scenario = run_.scenario;
  if (is_complete()) {
    harms_.after_event(/*has_world_changed=*/true);
    liveness_.check_convergence();
    check_workload(run_, deployment_);
    checks_.raft.check_final_states();
  }
  for (const auto& server : deployment_.servers) {
    if (server->is_up()) monitor_.collect_counters(*server);
  }
  if (!run_.status.failed()) checks_.keys.check_replies();
  if (!run_.status.failed())
    result.unjudged = check_observations(run_, deployment_, checks_.locks, picture_ || recorder_);
  if (checks_.access) checks_.access->count_into(run_.coverage);
  overlaps_.tell(run_.coverage);
  auto measured = measure_clients(run_, deployment_.surroundings);
  if (recorder_ || !scenario.bounds.empty()) harms_.name_causes(measured);
  result.figures = measured.figures();
  if (recorder_) recorder_->measured(measured);
  if (!run_.status.failed()) check_overlaps(run_, deployment_.surroundings);
  if (written_.ignores_bounds) run_.scenario.bounds.clear();
  if (is_complete()) check_expected(run_, measured);
  if (options_.state) result.state = describe(view_);
  if (is_complete()) {
    auto steps = review_steps(written_, scenario, deployment_.surroundings, faults_);
    result.obstacles = std::move(steps.obstacles);
    result.idle = std::move(steps.idle);
    result.left_out = std::move(steps.left_out);
    result.unjudged.insert(result.unjudged.end(), steps.unused_names.begin(), steps.unused_names.end());
    if (overrides_draws(scenario)) add_unused_entries(*scenario.schedule, *recording_, result.idle);
    for (auto& line : checks_without_input(scenario.checks, deployment_.store))
      result.unjudged.push_back(std::move(line));
    if (auto line = liveness_.lack_of_input()) result.unjudged.push_back(std::move(*line));
    for (auto& line : unmeasured_limits(scenario, measured)) result.unjudged.push_back(std::move(line));
  }
  if (stopped_early_ && !run_.status.failed()) {
    run_.status.set_inconclusive(
        "stopped at " + base::format_duration(*options_.until) +
        " before the end of the run; no violation up to that time; `expect` is checked only at the end");
  }
}

void World::fill_in(RunResult& result) {
  result.history = deployment_.history.text();
  result.seed = seed_;
  digest_.add(result.history);
  result.digest = digest_.value();
  summarize(run_, result);
  if (result.violation) std::ranges::copy(harms_.wrong_clocks(), std::back_inserter(result.violation->lines));
  result.states = states_.states().all();
}

}  // namespace

void summarize(const RunContext& run, RunResult& result) {
  result.violation = run.status.violation();
  result.inconclusive = run.status.inconclusive();
  result.events = run.queue.popped();
  result.simulated = run.queue.now();
  result.operations = run.coverage.contains("ops_done") ? run.coverage.at("ops_done") : 0;
  result.coverage = run.coverage;
}

RunResult run_seed(const Scenario& scenario, std::uint64_t seed, const RunOptions& options) {
  try {
    return World(scenario, swarmed(scenario, seed), seed, options).run();
  } catch (const std::exception& thrown) {
    // The exception came before or after the event loop, so nothing else is known about this seed.
    RunResult result;
    result.seed = seed;
    result.violation = violation_of(thrown);
    return result;
  }
}

}  // namespace sim
