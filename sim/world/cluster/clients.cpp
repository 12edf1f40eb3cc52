#include "sim/world/cluster/clients.hpp"

#include <algorithm>
#include <utility>

#include "sim/scenario/drawn_clock.hpp"
#include "sim/workloads/programs.hpp"
#include "sim/world/faults/faults.hpp"

namespace sim {

namespace {

// Without a key, the client would open an anonymous session, which the rules then leave without rights.
class AfterFirstKey : public Program {
 public:
  explicit AfterFirstKey(std::unique_ptr<Program> program) : program_(std::move(program)) {}

  Task run(Agent& agent) override {
    while (!agent.world().access_keys.contains(agent.account()) && !agent.winding_down())
      co_await agent.sleep(std::chrono::milliseconds(100));
    co_await program_->run(agent);
  }

 private:
  std::unique_ptr<Program> program_;
};

// A program works from its `begin` to its end. A command line reports each of its starts itself.
class LoggedWork : public Program {
 public:
  LoggedWork(std::unique_ptr<Program> program, Time begin) : program_(std::move(program)), begin_(begin) {}

  Task run(Agent& agent) override {
    const auto from = std::max(begin_, agent.world_now());
    agent.world().work.begin(agent.place(), from);
    co_await program_->run(agent);
    agent.world().work.end(agent.place(), std::max(from, agent.world_now()));
  }

 private:
  std::unique_ptr<Program> program_;
  Time begin_;
};

bool has_program(const Scenario& scenario, const char* program) {
  return std::ranges::any_of(scenario.workload,
                             [&](const Workload& load) { return load.tuning.program == program; });
}

}  // namespace

void Clients::build(RandomStreams& streams, Orders& orders, Site& site) {
  const auto machines = scenario_.machines();
  auto& queue = surroundings_.queue;
  for (std::uint32_t number = 1; number <= scenario_.clients; ++number) {
    const auto place = machines + number - 1;
    const auto& workload = scenario_.workload_of(number);
    const auto drawn = draw_clock(scenario_, place, scenario_.client_drift_ppm,
                                  streams.stream("clock c" + std::to_string(number)));
    auto& draws = streams.stream("client " + std::to_string(number));
    Agent::Made made{place, Faults::name_of(place, machines), draws.next(), draws, workload.ttl_ns};
    if (workload.under) made.under = machines + *workload.under - 1;
    made.account = workload.account;
    made.shows_key = workload.shows_key;
    auto& accounts = surroundings_.accounts;
    if (!workload.account.empty() && std::ranges::count(accounts, workload.account) == 0)
      accounts.push_back(workload.account);
    auto program = make_program(workload.tuning, number);
    if (!workload.tuning.script && workload.tuning.program != "idle")
      program = std::make_unique<LoggedWork>(std::move(program), workload.tuning.begin);
    if (workload.shows_key && !surroundings_.account_with_key)
      surroundings_.account_with_key = workload.account;
    if (workload.shows_key && workload.account == surroundings_.account_with_key &&
        has_program(scenario_, "restrict"))
      program = std::make_unique<AfterFirstKey>(std::move(program));
    agents_.push_back(std::make_unique<Agent>(std::move(made), surroundings_,
                                              Clock(queue, drawn.offset, drawn.drift_ppm, drawn.wall_offset),
                                              std::move(program)));
  }
  if (scenario_.has_operator()) add_operator(make_operator(orders, site, surroundings_.coverage), streams);
  const bool floods = std::ranges::any_of(
      scenario_.timeline, [](const Step& step) { return base::holds_alternative<Flood>(step.action); });
  if (floods) crowd_.build(streams, machines + scenario_.clients + 1);
}

// Partitions never separate the operator from a server.
void Clients::add_operator(std::unique_ptr<Program> program, RandomStreams& streams) {
  auto& draws = streams.stream("operator");
  Agent::Made made{scenario_.machines() + scenario_.clients, "operator", draws.next(), draws};
  if (scenario_.has_accounts()) made.account = lock::kLocalRoot;
  agents_.push_back(std::make_unique<Agent>(std::move(made), surroundings_,
                                            Clock(surroundings_.queue, Duration(0), 0), std::move(program)));
}

void Clients::start_beside_operator(std::unique_ptr<Program> program, RandomStreams& streams) {
  if (scenario_.has_operator()) return agents_.back()->spawn(std::move(program));
  add_operator(std::move(program), streams);
  agents_.back()->start();
}

Agent& Clients::at(Place place) const {
  const auto index = place - scenario_.machines();
  return index <= scenario_.clients ? *agents_[index] : *crowd_.agents()[index - scenario_.clients - 1];
}

std::optional<Place> Clients::holder(const std::string& lock) const {
  if (const auto working = surroundings_.scripts.holder(lock)) return working;
  for (const auto& agent : agents_) {
    if (agent->is_up() && std::ranges::count(agent->held_names(), lock) > 0) return agent->place();
  }
  return std::nullopt;
}

void Clients::start() {
  for (auto& agent : agents_) agent->start();
}

}  // namespace sim
