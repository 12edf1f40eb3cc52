#include "sim/real/world.hpp"

#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <utility>

#include "core/base/check.hpp"
#include "core/base/duration.hpp"
#include "net/os/clock.hpp"
#include "sim/real/client_processes.hpp"
#include "sim/real/process_cluster.hpp"
#include "sim/real/unsupported.hpp"
#include "sim/world/checks/convergence.hpp"
#include "sim/world/checks/expected_figures.hpp"
#include "sim/world/checks/history_checks.hpp"
#include "sim/world/checks/liveness.hpp"
#include "sim/world/faults/step_review.hpp"

namespace real {

namespace {

using sim::EventKind;

constexpr auto kStartTimeout = std::chrono::seconds(20);
// The loop wakes at least this often, to notice an interrupt.
constexpr sim::Duration kPollInterval = std::chrono::milliseconds(100);

raft::Configuration first_configuration(const sim::Scenario& scenario, const Network& network) {
  std::vector<std::string> addresses;
  for (Place place = 0; place < scenario.servers; ++place) addresses.push_back(network.address_of(place));
  return raft::bootstrap(scenario.servers, addresses);
}

class World {
 public:
  World(const sim::Scenario& scenario, std::uint64_t seed, const Options& options);

  sim::RunResult run();

 private:
  Time now() const { return std::max(net::now() - began_, run_.queue.now()); }
  void start();
  void await_wall_clock();
  void watch_program();
  Place owner_of_socket(std::uint64_t inode) const;
  bool is_running();
  // Returns when a socket or a pipe has had input, or after `timeout`.
  void wait(sim::Duration timeout);
  void handle(sim::Event event);
  void handle_global(const sim::Event& event);
  std::vector<Place> core() const;
  void report(std::optional<sim::Violation> found);
  void finish();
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
  Servers servers_;
  sim::Clients clients_;
  sim::Pauses pauses_;  // Only the events of clients are held back; a server gets SIGSTOP.
  LogMonitor monitor_;
  ProcessCluster cluster_;
  sim::Faults faults_;
  sim::Convergence convergence_;
  // These are destroyed first, while their processes still run.
  ClientProcesses processes_;
  std::optional<UserProgram> program_;
  bool awaits_program_ = false;
  bool over_ = false;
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
      servers_(io_, network_, run_.scenario, run_.streams, options.programs, options.skewed, options.folder,
               {[this](Place place, const LogEvent& event) { monitor_.on_event(place, event); },
                [this](Place place, const Exit& exit) { cluster_.on_exit(place, exit); }}),
      clients_(run_.scenario, surroundings_),
      pauses_(sim::Clients::places_of(scenario)),
      monitor_(run_, surroundings_, servers_, first_configuration(scenario, network_),
               [this] { return now(); }),
      cluster_(run_, network_, servers_, clients_, history_, pauses_, monitor_,
               {[this](Place place) {
                  processes_.crash(place);
                  if (awaits_program_ && place == external_place(run_.scenario))
                    run_.status.set_inconclusive(
                        "a step crashes the client of your program, which cannot be played; let the program "
                        "kill its own workers");
                },
                [this](Place place, bool is_paused) {
                  processes_.set_paused(place, is_paused);
                  if (program_ && place == external_place(run_.scenario)) program_->set_paused(is_paused);
                }}),
      faults_(run_.scenario.timeline, run_.queue, network_, run_.coverage, cluster_,
              run_.streams.stream("faults"), surroundings_.step_effects),
      convergence_(run_.scenario, clients_.agents(), surroundings_, faults_,
                   {.core = [this] { return core(); },
                    .carries = [this](Place from, Place to) { return network_.carries(from, to); },
                    .is_stopped = [this](Place place) { return pauses_.is_stopped(place); },
                    .unsettled = [] { return std::vector<std::string>(); },
                    .tell = [this](const std::string& text) { run_.log(text); },
                    .on_calm = [] {},
                    .can_decide = [] { return true; }}),
      processes_(io_, run_, network_, options.programs.lockctl, options.folder, [this] { return now(); }) {
  surroundings_.shells = &processes_;
  sim::observe_clients(run_, surroundings_);
  if (!options.program.words.empty()) servers_.serve_http_and_redis(network_);
  run_.subscriber = [this](const sim::Happening& event) { faults_.happened(event); };
  // These are the same draws as in the simulator.
  sim::draw_sizes(run_.scenario, run_.streams.stream("sizes"));
  clients_.build(run_.streams, cluster_.orders(), cluster_);
  if (scenario.arrangement) cluster_.orders().push_back(*scenario.arrangement);
}

sim::RunResult World::run() {
  auto& queue = run_.queue;
  try {
    start();
    while (is_running()) {
      while (!queue.empty() && queue.next() <= now() && is_running()) handle(queue.pop());
      wait(queue.empty() ? kPollInterval : std::min(kPollInterval, queue.next() - now()));
      watch_program();
      // A lease that the program has left may still expire.
      const bool may_miss_limit = monitor_.has_strangers_holds() && !run_.scenario.bounds.empty();
      over_ = over_ || (program_ && !awaits_program_ && is_program_alone(run_.scenario) && !may_miss_limit);
    }
    finish();
  } catch (const base::CheckFailed& failed) {
    run_.status.fail({"core_check", failed.what()});
  }
  sim::RunResult result;
  add_figures(result);
  sim::summarize(run_, result);
  result.seed = seed_;
  result.history = history_.text();
  result.keys = std::move(surroundings_.keys);
  return result;
}

// The scenario's time begins when every server serves.
void World::start() {
  for (Place place = 0; place < run_.scenario.servers; ++place) servers_.start(place);
  const auto deadline = net::now() + kStartTimeout;
  const bool has_program = !options_.program.words.empty();
  while ((monitor_.serving() < run_.scenario.servers || (has_program && !monitor_.leader())) &&
         is_running()) {
    if (net::now() > deadline) run_.status.set_inconclusive("the servers did not start within 20 s");
    wait(kPollInterval);
  }
  await_wall_clock();
  began_ = net::now();
  awaits_program_ = has_program && is_running();
  if (awaits_program_) program_.emplace(io_, options_.program, servers_, options_.folder);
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

void World::watch_program() {
  if (!awaits_program_ || !program_->exit()) return;
  awaits_program_ = false;
  const auto& scenario = run_.scenario;
  const auto when = " at " + base::format_duration(std::chrono::floor<std::chrono::milliseconds>(now()));
  if (program_->exit()->code != 0)
    return run_.status.fail(
        {"program", options_.program.words.front() + " ended with " + program_->exit()->text + when});
  for (std::size_t i = 0; i < scenario.timeline.size(); ++i) {
    const auto& step = scenario.timeline[i];
    const auto obstacle = surroundings_.step_effects.obstacle_of(i);
    if (!obstacle || base::holds_alternative<sim::Heal>(step.action)) continue;
    if (*obstacle != sim::kNeverFired)
      return run_.status.set_inconclusive(step.path + " had no effect: " + *obstacle);
    options_.warn("the program exited" + when + ", before " + step.path + " began");
  }
}

Place World::owner_of_socket(std::uint64_t inode) const {
  if (const auto server = servers_.owner_of_socket(inode)) return *server;
  if (program_ && program_->has_socket(inode)) return external_place(run_.scenario).value();
  return processes_.owner_of_socket(inode).value_or(sim::kNobody);
}

bool World::is_running() {
  auto& status = run_.status;
  if (*options_.interrupted && !status.inconclusive()) status.set_inconclusive("the run was interrupted");
  return (!over_ || awaits_program_) && !status.failed() && !status.inconclusive();
}

void World::wait(sim::Duration timeout) {
  if (io_.run_one_for(std::max(timeout, sim::Duration(0))) > 0) io_.poll();
}

void World::handle(sim::Event event) {
  if (event.actor == sim::kNobody) {
    handle_global(event);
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
      return processes_.handle_news();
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
std::vector<Place> World::core() const {
  sim::Health health;
  health.place = [&](raft::NodeId id) { return servers_.place_of(id.value).value_or(sim::kNobody); };
  health.works = [&](Place place) {
    return place != sim::kNobody && servers_.is_up(place) && !pauses_.is_stopped(place);
  };
  health.hears = [&](Place from, Place to) {
    return from != sim::kNobody && to != sim::kNobody && network_.carries(from, to);
  };
  return sim::connected_core(monitor_.membership(), health);
}

void World::report(std::optional<sim::Violation> found) {
  if (found) run_.status.fail(std::move(*found));
}

void World::finish() {
  auto& status = run_.status;
  const auto& checks = run_.scenario.checks;
  if (!status.failed() && !status.inconclusive()) {
    report(convergence_.judge());
    report(sim::judge_availability(run_.scenario, surroundings_.experience));
    if (checks.each_once) report(store_.check_each_once());
    if (checks.each_once) report(store_.violation());
  }
  if (status.failed()) return;
  auto result = sim::check_client_history(checks, history_);
  if (result.stale_reads != 0) run_.count("stale_reads", result.stale_reads);
  report(std::move(result.violation));
  if (!status.failed())
    report(sim::check_transaction_history(surroundings_.keys, history_, result.inconclusive));
  if (result.inconclusive && !status.inconclusive()) status.set_inconclusive(*result.inconclusive);
}

void World::add_figures(sim::RunResult& result) {
  auto& scenario = run_.scenario;
  auto measured = sim::measure_clients(run_, surroundings_);
  std::erase_if(measured.values, [&](const auto& value) {
    return !is_measured(scenario, {value.first, {}, {}});
  });
  result.figures = measured.values;
  if (is_program_alone(scenario) && monitor_.has_strangers_holds())
    measured.cut_off["leases_lost"] = {
        {external_place(scenario).value(), now()}, "had a lease that had not ended", true};
  if (run_.status.failed() || run_.status.inconclusive()) return;
  std::erase_if(scenario.bounds, [&](const sim::Bound& bound) { return !is_measured(scenario, bound); });
  sim::check_expected(run_, measured);
  result.unjudged = sim::unmeasured_limits(scenario, measured);
  if (!scenario.has_scripts()) return;
  const auto steps = sim::review_steps(scenario, scenario, surroundings_, faults_);
  result.unjudged.insert(result.unjudged.end(), steps.unused_names.begin(), steps.unused_names.end());
  for (const auto& [label, obstacle] : steps.obstacles) {
    if (label.starts_with("workload")) result.unjudged.push_back(label + ": " + obstacle);
  }
}

}  // namespace

sim::RunResult run_seed(const sim::Scenario& scenario, std::uint64_t seed, const Options& options) {
  return World(scenario, seed, options).run();
}

}  // namespace real
