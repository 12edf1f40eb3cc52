#include "sim/real/world.hpp"

#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <utility>

#include "core/base/check.hpp"
#include "core/base/duration.hpp"
#include "net/os/clock.hpp"
#include "sim/real/client_processes.hpp"
#include "sim/real/copy_clients.hpp"
#include "sim/real/fault_checks.hpp"
#include "sim/real/process_cluster.hpp"
#include "sim/real/saved_faults.hpp"
#include "sim/real/unsupported.hpp"
#include "sim/world/checks/convergence.hpp"
#include "sim/world/checks/expected_figures.hpp"
#include "sim/world/checks/final_checks.hpp"
#include "sim/world/checks/final_requests.hpp"
#include "sim/world/checks/history_checks.hpp"
#include "sim/world/checks/liveness.hpp"
#include "sim/world/faults/step_review.hpp"

namespace real {

namespace {

using sim::EventKind;

constexpr auto kStartTimeout = std::chrono::seconds(20);
// The loop wakes at least this often, to notice an interrupt.
constexpr sim::Duration kPollInterval = std::chrono::milliseconds(100);
// It wakes this often while lockctl has not recorded a grant, because a step may wait for that.
constexpr sim::Duration kGrantPollInterval = std::chrono::milliseconds(10);

raft::Configuration first_configuration(const sim::Scenario& scenario, const Network& network) {
  std::vector<std::string> addresses;
  for (Place place = 0; place < scenario.servers; ++place) addresses.push_back(network.address_of(place));
  return raft::bootstrap(scenario.servers, addresses);
}

class World {
 public:
  World(const sim::Scenario& scenario, std::uint64_t seed, const Options& options);

  RealResult run();

 private:
  Time now() const { return std::max(net::now() - began_, run_.queue.now()); }
  bool has_program() const { return !options_.program.arguments.empty(); }
  void start();
  void await_wall_clock();
  void play();
  void turn();
  void check_outcome();
  bool is_out_for_good(Place copy) const;
  bool is_stranded(Place copy) const;
  bool has_ended();
  FaultChecks::View view_of_faults();
  ProcessCluster::ClientHooks client_hooks();
  void on_log(Place server, const LogEvent& event);
  Place owner_of_socket(std::uint64_t inode) const;
  bool is_running();
  // Returns when a socket or a pipe has had input, or after `timeout`.
  void wait(sim::Duration timeout);
  void handle(sim::Event event);
  void handle_global(const sim::Event& event);
  sim::Health health() const;
  std::vector<Place> core() const { return sim::connected_core(monitor_.membership(), health()); }
  void guarded(const std::function<void()>& part, sim::RunResult& result);
  void send_final_requests();
  void report(std::optional<sim::Violation> found);
  void finish();
  void check_recorded_calls();
  bool has_tested_copies() const;
  void review_steps(sim::RunResult& result);
  void add_figures(sim::RunResult& result);

  std::uint64_t seed_;
  const Options& options_;
  sim::RunContext run_;
  base::Instant began_ = net::now();
  boost::asio::io_context io_{1};
  Network network_;
  sim::History history_;
  sim::ObjectStore store_;
  sim::Surroundings surroundings_;
  CallRecords records_;
  Servers servers_;
  sim::Clients clients_;
  sim::Pauses pauses_;  // Only the events of clients are held back; a server gets SIGSTOP.
  LogMonitor monitor_;
  ProcessCluster cluster_;
  sim::Faults faults_;
  sim::Convergence convergence_;
  AppliedFaults applied_;
  FaultChecks fault_checks_;
  CopyChecks copy_checks_;
  // They wait until the queue has the real time, from which the `for` of a step that they trigger must count.
  std::vector<sim::Happening> happenings_;
  // These are destroyed first, while their processes still run.
  ClientProcesses processes_;
  Copies copies_;
  bool over_ = false;
  bool has_sent_final_requests_ = false;
  std::uint64_t recorded_calls_ = 0;
  std::vector<std::string> unjudged_;  // the checks without input
};

World::World(const sim::Scenario& scenario, std::uint64_t seed, const Options& options)
    : seed_(seed),
      options_(options),
      run_(scenario, seed, nullptr, options.trace),
      network_(
          io_, run_.queue, [this] { return now(); }, run_.coverage, run_.scenario,
          sim::Clients::places_of(scenario), run_.streams,
          [this](std::uint64_t socket) { return owner_of_socket(socket); }),
      history_(run_.queue, run_.trace),
      store_(run_.coverage),
      surroundings_{run_.queue, network_, history_, run_.coverage, store_, scenario.machines(), {}, {}},
      records_(run_.scenario, options.folder),
      servers_(io_, network_, run_.scenario, run_.streams, options.programs, options.skewed, options.folder,
               {[this](Place place, const LogEvent& event) { on_log(place, event); },
                [this](Place place, const Exit& exit) { cluster_.on_exit(place, exit); }}),
      clients_(run_.scenario, surroundings_),
      pauses_(sim::Clients::places_of(scenario)),
      monitor_(run_, surroundings_, servers_, records_, first_configuration(scenario, network_),
               [this] { return now(); }),
      cluster_(run_, network_, servers_, clients_, history_, pauses_, monitor_, client_hooks()),
      faults_(run_.scenario.timeline, run_.queue, network_, run_.coverage, cluster_,
              run_.streams.stream("faults"), surroundings_.step_effects),
      convergence_(run_.scenario, clients_.agents(), surroundings_, faults_,
                   {.core = [this] { return core(); },
                    .carries = [this](Place from, Place to) { return network_.carries(from, to); },
                    .is_stopped = [this](Place place) { return pauses_.is_stopped(place); },
                    .unsettled = [] { return std::vector<std::string>(); },
                    .tell = [this](const std::string& text) { run_.log(text); },
                    .on_calm = [] {},
                    .can_decide = [] { return true; },
                    .has_majority = [this] { return sim::has_majority(monitor_.membership(), health()); }}),
      fault_checks_(scenario.machines(), scenario.clients, view_of_faults()),
      copy_checks_(run_, surroundings_.scripts, options.folder, !options.program.check.empty()),
      processes_(io_, run_, network_, records_, options.programs.lockctl, options.folder,
                 [this] { return now(); }),
      copies_(io_, run_, surroundings_.work, options.program, records_, copy_checks_, options.folder) {
  faults_.record(&applied_.faults);
  surroundings_.shells = &processes_;
  sim::observe_clients(run_, surroundings_);
  if (!options.program.arguments.empty()) servers_.serve_http_and_redis(network_);
  run_.subscriber = [this](const sim::Happening& event) { happenings_.push_back(event); };
  // These are the same draws as in the simulator.
  sim::draw_sizes(run_.scenario, run_.streams.stream("sizes"));
  clients_.build(run_.streams, cluster_.orders(), cluster_);
  if (scenario.arrangement) cluster_.orders().push_back(*scenario.arrangement);
}

ProcessCluster::ClientHooks World::client_hooks() {
  return {.crash = [this](Place place) { processes_.crash(place), copies_.crash(place); },
          .restart = [this](Place place) { copies_.restart(place); },
          .set_paused =
              [this](Place place, bool is_paused) {
                processes_.set_paused(place, is_paused);
                copies_.set_paused(place, is_paused);
              },
          .set_wall_offset = [this](Place place,
                                    sim::Duration offset) { processes_.set_wall_offset(place, offset); }};
}

FaultChecks::View World::view_of_faults() {
  return {.is_up = [this](Place server) { return servers_.is_up(server); },
          .is_paused = [this](Place place) { return pauses_.is_paused(place); },
          .is_cut = [this](Place from, Place to) { return network_.is_cut(from, to); },
          .voters = [this](Place server) { return monitor_.voters_known_to(server); },
          .least_delay = [this](Place client, Place server) { return network_.least_delay(client, server); },
          .longest_delay = [this] { return network_.longest_delay(); }};
}

void World::on_log(Place server, const LogEvent& event) {
  monitor_.on_event(server, event);
  fault_checks_.check_log(server, event, now());
}

void World::guarded(const std::function<void()>& part, sim::RunResult& result) {
  try {
    part();
  } catch (const base::CheckFailed& failed) {
    run_.status.fail({"core_check", failed.what()});
  } catch (const HarnessError& error) {
    run_.status.set_inconclusive(std::string("a fault did not hold: ") + error.what());
    result.is_error = true;
  }
}

RealResult World::run() {
  sim::RunResult result;
  guarded([this] { start(), play(), check_outcome(), finish(); }, result);
  add_figures(result);
  sim::summarize(run_, result);
  result.operations += recorded_calls_;
  result.seed = seed_;
  result.history = history_.text();
  guarded([this] { send_final_requests(); }, result);
  result.violation = result.is_error ? std::nullopt : run_.status.violation();
  result.inconclusive = run_.status.inconclusive();
  result.keys = std::move(surroundings_.keys);
  if (!result.violation) return {std::move(result)};
  if (has_program())
    copy_checks_.explain(*result.violation, applied_.faults, monitor_.external_holds().lost_leases());
  auto work = surroundings_.scripts.spans(now());
  std::ranges::copy(copy_checks_.work(), std::back_inserter(work));
  return {std::move(result), scenario_of(run_.scenario, seed_, applied_, work)};
}

// They come after the figures, which they must not change.
void World::send_final_requests() {
  if (!is_running()) return;
  faults_.finish(/*heals=*/false);
  const auto must_serve = [this](Place server) {
    return network_.longest_delay() == sim::Duration(0) && std::ranges::count(core(), server) > 0;
  };
  clients_.start_beside_operator(sim::make_final_requests(run_, must_serve, has_sent_final_requests_),
                                 run_.streams);
  while (is_running() && !has_sent_final_requests_) turn();
}

void World::play() {
  while (is_running() && !has_ended()) turn();
}

void World::turn() {
  auto& queue = run_.queue;
  auto timeout = monitor_.external_holds().settle() ? kGrantPollInterval : kPollInterval;
  if (!queue.empty()) timeout = std::min(timeout, queue.next() - now());
  wait(happenings_.empty() ? timeout : sim::Duration(0));
  if (const auto limit = run_.scenario.wall_limit; limit && now() > *limit && is_running())
    run_.status.set_inconclusive("the run exceeded limits.wall of " + base::format_duration(*limit));
  if (has_program()) copy_checks_.update();
  auto failure = copies_.reap(now());
  // An overlap explains more than an exit code.
  if (has_program()) copy_checks_.check(faults_.any_in_force(), /*is_final=*/failure.has_value());
  report(std::move(failure));
  queue.push(now(), {.kind = EventKind::client_wake});
  while (!queue.empty() && queue.next() <= now() && is_running()) handle(queue.pop());
}

// Returns true if the copy is stopped by a fault that no step will end.
bool World::is_out_for_good(Place copy) const {
  const auto may_end_fault = [&](const sim::Step& step) {
    const auto* at = base::get_if<sim::At>(&step.trigger);
    return (base::holds_alternative<sim::Heal>(step.action) ||
            base::holds_alternative<sim::Restart>(step.action)) &&
           (at == nullptr || Time(at->time_ns.greatest()) >= run_.queue.now());
  };
  return faults_.is_out(copy) && (over_ || std::ranges::none_of(run_.scenario.timeline, may_end_fault));
}

// Returns true if a fault without an end keeps the copy from the cluster, and its time is up.
bool World::is_stranded(Place copy) const {
  const auto is_reached = [&](Place server) {
    return network_.carries(copy, server) && network_.carries(server, copy);
  };
  const bool is_endless =
      faults_.awaits_heal() || std::ranges::any_of(run_.scenario.timeline, &sim::Step::forever);
  return over_ && is_endless && now() > run_.scenario.sim_limit && std::ranges::none_of(core(), is_reached);
}

bool World::has_ended() {
  auto working = copies_.unfinished();
  std::erase_if(working, [&](Place copy) { return is_out_for_good(copy); });
  if (!working.empty() && std::ranges::all_of(working, [&](Place copy) { return is_stranded(copy); })) {
    run_.status.set_inconclusive(sim::Faults::name_of(working.front(), run_.scenario.machines()) +
                                 " has not exited by limits.sim, and a fault without an end keeps it from "
                                 "the cluster; give the fault an "
                                 "end with 'for', or a step 'heal'");
  }
  // A lease that a copy has left may still expire.
  const bool may_miss_limit = !monitor_.external_holds().empty() && !run_.scenario.bounds.empty();
  return working.empty() && (over_ || (has_only_copies(run_.scenario) && !may_miss_limit));
}

void World::check_outcome() {
  if (is_running() && has_program()) copy_checks_.check(/*has_faults=*/true, /*is_final=*/true);
  if (!is_running() || !has_program()) return;
  if (copies_.unfinished() == copy_places(run_.scenario)) {
    return run_.status.set_inconclusive(
        "no copy of the program has finished; give the fault an end with 'for', or a step 'heal'");
  }
  const auto has_connected = [&](Place place) { return network_.has_connected(place); };
  if (std::ranges::none_of(copy_places(run_.scenario), has_connected) && !has_connected(sim::kNobody))
    unjudged_.emplace_back("the program never connected to a server; let it use LOCKD_ENDPOINTS");
  copies_.abandon();
  if (options_.program.check.empty()) return;
  faults_.finish(/*heals=*/true);
  copies_.start_check();
  while (is_running() && !copies_.unfinished().empty()) turn();
}

// The scenario's time begins when every server serves.
void World::start() {
  for (Place place = 0; place < run_.scenario.servers; ++place) servers_.start(place);
  const auto deadline = net::now() + kStartTimeout;
  while ((monitor_.serving() < run_.scenario.servers || (has_program() && !monitor_.leader())) &&
         is_running()) {
    if (net::now() > deadline) run_.status.set_inconclusive("the servers did not start within 20 s");
    wait(kPollInterval);
  }
  await_wall_clock();
  began_ = net::now();
  copy_checks_.start(began_);
  if (has_program() && is_running()) copies_.start(servers_.client_variables());
  clients_.start();
  faults_.start();
  run_.queue.push(run_.scenario.timeline_ends(), {.kind = EventKind::phase});
}

void World::await_wall_clock() {
  const auto wall = [] { return std::chrono::system_clock::now().time_since_epoch(); };
  const auto alignment =
      align_wall_clock(run_.scenario, std::chrono::floor<std::chrono::seconds>(wall()).count());
  if (!alignment) {
    return run_.status.set_inconclusive(
        "real processes cannot have the periods of the scenario's date and zone; use an interval of up to "
        "1m, or a "
        "daily schedule without --zone");
  }
  processes_.set_alignment(*alignment);
  const std::chrono::seconds start(alignment->start.value_or(0));
  while (wall() < start && is_running()) wait(std::min<sim::Duration>(kPollInterval, start - wall()));
}

Place World::owner_of_socket(std::uint64_t inode) const {
  if (const auto server = servers_.owner_of_socket(inode)) return *server;
  if (const auto copy = copies_.owner_of_socket(inode)) return *copy;
  return processes_.owner_of_socket(inode).value_or(sim::kNobody);
}

bool World::is_running() {
  auto& status = run_.status;
  if (*options_.interrupted && !status.inconclusive()) status.set_inconclusive("the run was interrupted");
  return !status.failed() && !status.inconclusive();
}

void World::wait(sim::Duration timeout) {
  if (io_.run_one_for(std::max(timeout, sim::Duration(0))) > 0) io_.poll();
}

void World::handle(sim::Event event) {
  if (event.actor == sim::kNobody) {
    fault_checks_.observe(now());
    const auto leader = monitor_.leader();
    handle_global(event);
    applied_.leaders.resize(applied_.faults.size(), leader);
    fault_checks_.observe(now());
    if (faults_.any_in_force()) surroundings_.experience.on_fault(run_.queue.now());
  } else {
    CHECK(event.actor >= run_.scenario.machines());
    if (pauses_.is_paused(event.actor)) return pauses_.hold_back(std::move(event));
    clients_.at(event.actor).deliver(event);
  }
  if (run_.scenario.checks.fence_monotonic_at_store) report(store_.violation());
}

void World::handle_global(const sim::Event& event) {
  switch (event.kind) {
    case EventKind::resend:
      return network_.check_held(event.id, event.detail);
    case EventKind::client_wake:
      processes_.handle_news();
      for (const auto& happening : std::exchange(happenings_, {})) faults_.happened(happening);
      return;
    case EventKind::store_request:
      return clients_.at(event.detail).store().on_arrival(event.id);
    case EventKind::timeline:
      return faults_.on_timeline(event.id | std::uint64_t{event.detail} << 32);
    case EventKind::fault_ends:
      return faults_.on_fault_end(event.id);
    case EventKind::retire:
      return cluster_.retire(event.detail, base::NodeId(event.id));
    case EventKind::phase:
      over_ = convergence_.on_phase();
      return;
    default:  // All other events have an actor.
      CHECK(false);
  }
}

// A member without a machine counts as failed.
sim::Health World::health() const {
  sim::Health health;
  health.place = [&](raft::NodeId id) { return servers_.place_of(id.value).value_or(sim::kNobody); };
  health.works = [&](Place place) {
    return place != sim::kNobody && servers_.is_up(place) && !pauses_.is_stopped(place);
  };
  health.hears = [&](Place from, Place to) {
    return from != sim::kNobody && to != sim::kNobody && network_.carries(from, to);
  };
  return health;
}

void World::report(std::optional<sim::Violation> found) {
  if (found) run_.status.fail(std::move(*found));
}

void World::finish() {
  auto& status = run_.status;
  const auto& checks = run_.scenario.checks;
  check_recorded_calls();
  if (!status.failed() && !status.inconclusive()) {
    report(convergence_.judge());
    if (over_) report(convergence_.find_stuck());
    report(sim::judge_availability(run_.scenario, surroundings_.experience));
    if (checks.each_once) report(store_.check_each_once());
    if (checks.each_once) report(store_.violation());
  }
  if (status.failed()) return;
  auto result = sim::check_client_history(checks, history_);
  // The patterns of names may be those of processes, whose calls are in other histories.
  if (!run_.scenario.has_scripts() && options_.program.arguments.empty())
    unjudged_ = std::move(result.without_input);
  if (result.stale_reads != 0) run_.count("stale_reads", result.stale_reads);
  report(std::move(result.violation));
  if (!status.failed())
    report(sim::check_transaction_history(surroundings_.keys, history_, result.inconclusive));
  if (result.inconclusive && !status.inconclusive()) status.set_inconclusive(*result.inconclusive);
}

void World::check_recorded_calls() {
  processes_.crash_all();
  copies_.abandon();
  for (const auto& grant : records_.grants())
    fault_checks_.check_grant(grant.place, grant.name, grant.requested - began_, grant.received - began_);
  const auto& scenario = run_.scenario;
  const auto is_client = [&](Place place) { return place >= scenario.machines(); };
  const auto hits_client = [&](const sim::Deed& fault) {
    return std::ranges::any_of(fault.targets, is_client) ||
           std::ranges::any_of(
               fault.cut, [&](const auto& link) { return is_client(link.first) || is_client(link.second); });
  };
  if (network_.has_connected(sim::kNobody) && std::ranges::any_of(applied_.faults, hits_client) &&
      is_running()) {
    run_.status.set_inconclusive(
        "a process that belongs to no client has used the cluster, so it escaped the faults; start it as a "
        "descendant of the program, and as the same user");
  }
  auto checked = records_.check(!network_.has_other_protocols() && history_.text().empty() &&
                                !monitor_.external_holds().has_unrecorded_grants());
  recorded_calls_ = checked.calls;
  if (checked.calls > 0 && has_only_copies(scenario) && options_.program.check.empty() &&
      !copy_checks_.has_calls())
    unjudged_.emplace_back(
        "the program's lockctl has not reported its work; use the one of this release, or add --check");
  report(std::move(checked.violation));
  if (checked.inconclusive && is_running()) run_.status.set_inconclusive(*checked.inconclusive);
}

void World::add_figures(sim::RunResult& result) {
  auto& scenario = run_.scenario;
  auto measured = sim::measure_clients(run_, surroundings_);
  if (has_program()) {
    measured.values[sim::kOverlaps] = 0;
    for (const auto& overlap : copy_checks_.overlaps())
      measured.add_count(sim::kOverlaps, {overlap.later.place, overlap.later.started});
  }
  std::erase_if(measured.values, [&](const auto& value) {
    return !is_measured(scenario, {value.first, {}, {}});
  });
  result.figures = measured.figures();
  if (has_only_copies(scenario) && !monitor_.external_holds().empty())
    measured.cut_off["leases_lost"] = {{copy_places(scenario).front(), now()},
                                       "had a lease that had not ended"};
  if (!run_.status.failed()) sim::check_overlaps(run_, surroundings_);
  if (run_.status.failed() || run_.status.inconclusive()) return;
  std::erase_if(scenario.bounds, [&](const sim::Bound& bound) { return !is_measured(scenario, bound); });
  sim::check_expected(run_, measured);
  result.unjudged = sim::unmeasured_limits(scenario, measured);
  result.unjudged.insert(result.unjudged.end(), unjudged_.begin(), unjudged_.end());
  for (auto& line : sim::checks_without_input(scenario.checks, store_))
    result.unjudged.push_back(std::move(line));
  if (auto line = convergence_.lack_of_input()) result.unjudged.push_back(std::move(*line));
  review_steps(result);
}

// Returns true if the scenario has no fault, or one has reached a copy of the program at its work.
bool World::has_tested_copies() const {
  const auto& timeline = run_.scenario.timeline;
  const auto is_fault = [](const sim::Step& step) {
    return !base::holds_alternative<sim::Heal>(step.action);
  };
  const auto copies = copy_places(run_.scenario);
  const auto reaches_copy = [&](const sim::Exposure& one) {
    return is_fault(timeline[one.step]) && std::ranges::any_of(copies, [&](Place copy) {
             return (one.clients.empty() || std::ranges::count(one.clients, copy) > 0) &&
                    surroundings_.work.has_work({copy}, one.from, one.until);
           });
  };
  return copies.empty() || std::ranges::none_of(timeline, is_fault) ||
         std::ranges::any_of(faults_.exposures(), reaches_copy);
}

// A program may exit before the `heal` at the end of the timeline.
void World::review_steps(sim::RunResult& result) {
  const auto& scenario = run_.scenario;
  auto steps = sim::review_steps(scenario, scenario, surroundings_, faults_);
  result.unjudged.insert(result.unjudged.end(), steps.unused_names.begin(), steps.unused_names.end());
  result.obstacles = std::move(steps.obstacles);
  if (!has_tested_copies())
    result.unjudged.emplace_back(
        "no fault reached your program while it ran; aim one at it or at the servers, or remove 'workload'");
  bool has_invented_steps = false, has_invented_effect = false;
  for (std::size_t i = 0; i < scenario.timeline.size(); ++i) {
    const auto& step = scenario.timeline[i];
    if (base::holds_alternative<sim::Heal>(step.action)) {
      std::erase_if(result.obstacles,
                    [&](const auto& idle) { return idle.first.starts_with(step.path + " ("); });
    } else if (!step.added_by.empty()) {
      has_invented_steps = true;
      has_invented_effect = has_invented_effect || !surroundings_.step_effects.obstacle_of(i);
    }
  }
  if (has_invented_steps && !has_invented_effect)
    result.obstacles["chaos"] = "the work ended before its first fault";
}

}  // namespace

RealResult run_seed(const sim::Scenario& scenario, std::uint64_t seed, const Options& options) {
  return World(scenario, seed, options).run();
}

}  // namespace real
