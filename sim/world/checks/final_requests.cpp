#include "sim/world/checks/final_requests.hpp"

#include <algorithm>
#include <utility>

#include "core/base/duration.hpp"
#include "core/holder/calls.hpp"
#include "sim/client/limit_changes.hpp"

namespace sim {
namespace {

const lock::Refused* refusal_in(const client::Outcome& outcome) {
  const auto* late = base::get_if<client::TimedOut>(&outcome);
  return late != nullptr && late->why ? &*late->why : holder::reply_as<lock::Refused>(outcome);
}

// Returns true for a refusal by a setting, a rule or a grace period. `harm_explained` checks its cause.
bool is_deliberate(const lock::Refused& refused) {
  using enum lock::RefusalKind;
  const auto kind = refused.kind();
  return kind == capacity ? is_at_limit(refused)
                          : kind != unavailable && kind != conflict && kind != session_full;
}

class FinalRequests : public Program {
 public:
  FinalRequests(RunContext& run, std::function<bool(Place)> must_serve, bool& is_done)
      : run_(run),
        must_serve_(std::move(must_serve)),
        is_done_(is_done),
        timeout_(std::chrono::seconds(5) + 20 * run.scenario.longest_trip()),
        limit_(std::max<Duration>(12 * timeout_, run.scenario.checks.converge_within.value_or(Duration(0)))) {
  }

  Task run(Agent& agent) override {
    run_.log("one grant and one write go through each server");
    for (Place server = 0; server < run_.scenario.machines() && !run_.status.failed(); ++server)
      co_await use_server(agent, server);
    is_done_ = true;
  }

 private:
  Task use_server(Agent& agent, Place server) {
    if (!must_serve_(server)) co_return;
    client::Config config;
    config.who = "raftsim";
    config.seed = agent.random().next();
    config.session_ttl = std::chrono::ceil<lock::Millis>(3 * timeout_);
    const auto driver = agent.drivers().open(std::move(config), server);
    deadline_ = agent.world_now() + limit_;
    const bool is_granted = co_await repeat(agent, *driver, server, /*writes=*/false);
    if (is_granted) co_await repeat(agent, *driver, server, /*writes=*/true);
  }

  // Each attempt has its own name, because an earlier one may have been applied.
  client::Question next_request(bool writes) {
    const auto name = "raftsim/final/" + std::to_string(++attempts_);
    lock::Acquire acquire;
    acquire.locks = {{name}};
    lock::SetStatus write;
    write.name = name;
    write.state = "done";
    write.ttl = std::chrono::minutes(1);
    return writes ? lock::Operation(write) : lock::Operation(acquire);
  }

  // Returns true if the request has succeeded.
  base::Task<bool> repeat(Agent& agent, client::Driver& driver, Place server, bool writes) {
    while (must_serve_(server)) {
      has_outcome_ = false;
      driver.begin(next_request(writes), timeout_, [this](const client::Finished& finished) {
        outcome_ = finished.outcome;
        has_outcome_ = true;
      });
      co_await agent.until_true(has_outcome_);
      if (holder::reply_as<lock::Granted>(outcome_) || holder::reply_as<lock::StatusSet>(outcome_))
        co_return true;
      const auto* refused = refusal_in(outcome_);
      if (refused != nullptr && is_deliberate(*refused)) break;
      if (agent.world_now() >= deadline_ && must_serve_(server))
        co_return fail(server, writes, refused), false;
      co_await agent.sleep(std::chrono::milliseconds(200));
    }
    co_return false;
  }

  void fail(Place server, bool writes, const lock::Refused* refused) {
    run_.status.fail({"final_requests",
                      server_name(server) + (writes ? " accepts no write" : " grants no lock") + " for " +
                          base::format_duration(limit_) + " after the run, although it reaches a majority",
                      {refused != nullptr ? "it refuses: " + refused->text()
                                          : "the last request has failed without a reason"}},
                     {run_.queue.now(), server});
  }

  RunContext& run_;
  std::function<bool(Place)> must_serve_;
  bool& is_done_;
  Duration timeout_;  // of one request
  Duration limit_;    // for one server
  Time deadline_{0};
  std::uint64_t attempts_ = 0;
  client::Outcome outcome_;
  bool has_outcome_ = false;
};

}  // namespace

std::unique_ptr<Program> make_final_requests(RunContext& run, std::function<bool(Place)> must_serve,
                                             bool& is_done) {
  return std::make_unique<FinalRequests>(run, std::move(must_serve), is_done);
}

}  // namespace sim
