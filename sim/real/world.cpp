#include "sim/real/world.hpp"

#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <utility>

#include "core/base/check.hpp"
#include "net/os/clock.hpp"
#include "sim/world/checks/history_checks.hpp"

namespace real {

using sim::EventKind;

namespace {

// Until every server serves.
constexpr auto kStartWithin = std::chrono::seconds(20);
// Nothing that may happen outside wakes the loop later than so.
constexpr sim::Duration kLookAgain = std::chrono::milliseconds(100);

}  // namespace

World::World(const sim::Scenario& scenario, std::uint64_t seed, Options options)
    : scenario_(scenario),
      seed_(seed),
      options_(std::move(options)),
      tape_(scenario.schedule.value_or(sim::Schedule{seed, {}, {}})),
      began_(net::now()),
      trace_(options_.trace),
      io_(std::make_unique<boost::asio::io_context>(1)),
      network_(
          *io_, queue_, [this] { return now(); }, coverage_, scenario_, sim::Clients::places_of(scenario_),
          tape_, [this](std::uint64_t number) { return servers_.place_of(number); }),
      history_(queue_, trace_),
      store_(coverage_),
      surroundings_{queue_, network_, history_, coverage_, store_, scenario.machines(), {}, {}},
      servers_(*io_, network_, scenario_, tape_, options_.programs, options_.skewed, options_.folder,
               {[this](Place place, const std::string& line) { heard(place, line); },
                [this](Place place, const std::string& how) { ended(place, how); }}),
      clients_(scenario_, surroundings_),
      pauses_(places()),
      faults_(scenario_.timeline, queue_, network_, coverage_, *this, tape_.stream("faults")),
      convergence_(scenario_, clients_.agents(), surroundings_, surviving()) {
  std::vector<std::string> addresses;
  for (Place place = 0; place < scenario_.servers; ++place) addresses.push_back(network_.address_of(place));
  membership_ = raft::bootstrap(scenario_.servers, addresses);
  // What is drawn here is drawn as the simulator draws it.
  sim::draw_sizes(scenario_.workload, tape_.stream("sizes"));
  clients_.build(tape_, orders_, *this);
  if (scenario_.arrangement) orders_.push_back(*scenario_.arrangement);
}

World::~World() = default;

Time World::now() const {
  return std::max(net::now() - began_, queue_.now());
}

// The story begins when every server serves.
void World::start() {
  for (Place place = 0; place < scenario_.servers; ++place) servers_.start(place);
  const auto until = net::now() + kStartWithin;
  while (serving_.size() < scenario_.servers && !inconclusive_ && !violation_) {
    if (net::now() > until) inconclusive_ = "the servers did not start within 20 s";
    if (*options_.interrupted) inconclusive_ = "it was interrupted";
    wait(kLookAgain);
  }
  began_ = net::now();
  clients_.start();
  faults_.start();
  queue_.push(scenario_.timeline_ends(), {.kind = EventKind::phase});
}

sim::RunResult World::run() {
  try {
    start();
    while (go_on()) take_turn();
    judge();
  } catch (const base::CheckFailed& failed) {
    violate({"core_check", failed.what()});
  }
  return outcome();
}

bool World::go_on() {
  if (*options_.interrupted && !inconclusive_) inconclusive_ = "it was interrupted";
  return !over_ && !violation_ && !inconclusive_;
}

// Whatever is due, in its order; then what sockets and pipes bring.
void World::take_turn() {
  while (!queue_.empty() && queue_.next() <= now() && go_on()) handle(queue_.pop());
  const auto within = queue_.empty() ? kLookAgain : std::min(kLookAgain, queue_.next() - now());
  wait(within);
}

// Until something has come from outside, or so long.
void World::wait(sim::Duration longest) {
  if (io_->run_one_for(std::max(longest, sim::Duration(0))) > 0) io_->poll();
}

void World::handle(Event event) {
  const bool client = event.actor != sim::kNobody && event.actor >= machines();
  if (client && pauses_.is_paused(event.actor)) return pauses_.hold_back(std::move(event));
  dispatch(event);
  if (store_.violation() && scenario_.checks.fence_monotonic_at_store) violate(*store_.violation());
}

void World::dispatch(Event& event) {
  if (event.actor != sim::kNobody) {
    CHECK(event.actor >= machines());
    return clients_.deliver(event);
  }
  switch (event.kind) {
    case EventKind::resend:
      return network_.move(event.id, event.detail);
    case EventKind::store_request:
      return clients_.at(event.detail).on_store_request(event.id);
    case EventKind::timeline:
      return faults_.on_timeline(event.id | std::uint64_t{event.detail} << 32);
    case EventKind::fault_ends:
      return faults_.on_fault_end(event.id);
    case EventKind::retire:
      return retire(event.detail, base::NodeId(event.id));
    case EventKind::phase:
      over_ = convergence_.on_phase();
      return;
    default:  // all others have an actor
      CHECK(false);
  }
}

void World::violate(sim::Violation violation) {
  if (!violation_) violation_ = std::move(violation);
}

void World::judge() {
  if (!violation_ && !inconclusive_) judge_end();
  if (!violation_) {
    auto judgement = sim::check_client_history(scenario_.checks, history_);
    if (judgement.stale_reads != 0) sim::count(coverage_, "stale_reads", judgement.stale_reads);
    if (!judgement.violation)
      judgement.violation =
          sim::check_transaction_history(surroundings_.transactions, history_, judgement.inconclusive);
    violation_ = std::move(judgement.violation);
    if (!inconclusive_) inconclusive_ = std::move(judgement.inconclusive);
  }
}

sim::RunResult World::outcome() const {
  sim::RunResult outcome;
  outcome.seed = seed_;
  outcome.violation = violation_;
  outcome.inconclusive = inconclusive_;
  outcome.events = queue_.popped();
  outcome.simulated = queue_.now();
  outcome.operations = coverage_.contains("ops_done") ? coverage_.at("ops_done") : 0;
  outcome.coverage = coverage_;
  outcome.history = history_.text();
  outcome.transactions = surroundings_.transactions;
  return outcome;
}

}  // namespace real
