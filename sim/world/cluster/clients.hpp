// The clients of a run, whether its servers are simulated or real: those of the workload, an operator, and
// the crowd of an overload.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/client/agent.hpp"
#include "sim/client/crowd.hpp"
#include "sim/client/operator.hpp"
#include "sim/scenario/scenario.hpp"

namespace sim {

class Clients {
 public:
  using Agents = std::vector<std::unique_ptr<Agent>>;

  // Who has a place: servers, clients, the operator, the crowd.
  static std::uint32_t places_of(const Scenario& scenario) {
    return scenario.machines() + scenario.clients + 1 + kCrowd;
  }

  // What they are given lives as long as they do.
  Clients(const Scenario& scenario, Surroundings& surroundings)
      : scenario_(scenario), surroundings_(surroundings), crowd_(surroundings) {}
  // Once. An operator and a crowd only where there is something to do for them.
  void build(RandomStreams& tape, Orders& orders, Site& site);

  // Without the crowd.
  const Agents& agents() const { return agents_; }
  Agent& at(Place place) const;
  // As a server sees whoever calls from there.
  lock::Identity identity_of(Place place) const { return at(place).identity(); }
  bool is_of_workload(Place place) const { return place < scenario_.machines() + scenario_.clients; }
  // Who believes to hold that lock.
  std::optional<Place> holder(const std::string& lock) const;
  Crowd& crowd() { return crowd_; }
  const Crowd& crowd() const { return crowd_; }

  // All but the crowd.
  void start();
  // An event for one of them; of a process that has ended it means nothing.
  void take(const Event& event);

 private:
  const Scenario& scenario_;
  Surroundings& surroundings_;
  Agents agents_;  // by place, the operator last
  Crowd crowd_;
};

}  // namespace sim
