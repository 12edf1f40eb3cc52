#include "sim/real/world.hpp"

#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <utility>

#include "core/base/check.hpp"
#include "net/os/clock.hpp"
#include "sim/real/process_cluster.hpp"
#include "sim/world/checks/convergence.hpp"
#include "sim/world/checks/history_checks.hpp"
#include "sim/world/checks/liveness.hpp"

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
  bool is_running();
  // Returns when a socket or a pipe has had input, or after `timeout`.
  void wait(sim::Duration timeout);
  void handle(sim::Event event);
  void handle_global(const sim::Event& event);
  std::vector<Place> core() const;
  void report(std::optional<sim::Violation> found);
  void finish();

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
  bool over_ = false;
};

World::World(const sim::Scenario& scenario, std::uint64_t seed, const Options& options)
    : seed_(seed),
      options_(options),
      run_(scenario, seed, nullptr, options.trace),
      network_(
          io_, run_.queue, [this] { return now(); }, run_.coverage, run_.scenario,
          sim::Clients::places_of(scenario), run_.streams,
          [this](Place place) { return servers_.process_at(place); }),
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
      cluster_(run_, servers_, clients_, history_, pauses_, monitor_),
      faults_(run_.scenario.timeline, run_.queue, network_, run_.coverage, cluster_,
              run_.streams.stream("faults"), surroundings_.step_effects),
      convergence_(run_.scenario, clients_.agents(), surroundings_,
                   {.core = [this] { return core(); },
                    .carries = [this](Place from, Place to) { return network_.carries(from, to); },
                    .is_stopped = [this](Place place) { return pauses_.is_stopped(place); },
                    .faults_go_on = [this] { return faults_.go_on(); },
                    .unsettled = [] { return std::vector<std::string>(); },
                    .tell = [this](const std::string& text) { run_.log(text); },
                    .heal = [this] { faults_.finish(); },
                    .can_decide = [] { return true; }}) {
  run_.subscriber = [this](const sim::Happening& event) { faults_.happened(event); };
  // These are the same draws as in the simulator.
  sim::draw_sizes(run_.scenario.workload, run_.streams.stream("sizes"));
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
    }
    finish();
  } catch (const base::CheckFailed& failed) {
    run_.status.fail({"core_check", failed.what()});
  }
  sim::RunResult result;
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
  while (monitor_.serving() < run_.scenario.servers && is_running()) {
    if (net::now() > deadline) run_.status.set_inconclusive("the servers did not start within 20 s");
    wait(kPollInterval);
  }
  began_ = net::now();
  clients_.start();
  faults_.start();
  run_.queue.push(run_.scenario.timeline_ends(), {.kind = EventKind::phase});
}

bool World::is_running() {
  auto& status = run_.status;
  if (*options_.interrupted && !status.inconclusive()) status.set_inconclusive("the run was interrupted");
  return !over_ && !status.failed() && !status.inconclusive();
}

void World::wait(sim::Duration timeout) {
  if (io_.run_one_for(std::max(timeout, sim::Duration(0))) > 0) io_.poll();
}

void World::handle(sim::Event event) {
  if (event.actor == sim::kNobody) {
    handle_global(event);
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

}  // namespace

sim::RunResult run_seed(const sim::Scenario& scenario, std::uint64_t seed, const Options& options) {
  return World(scenario, seed, options).run();
}

}  // namespace real
