// The clients of a simulated or real run: the workload, the operator, and the crowd that causes an overload.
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

  // Returns the number of machines. Their order is servers, workload clients, the operator, the crowd.
  static std::uint32_t places_of(const Scenario& scenario) {
    return scenario.machines() + scenario.clients + 1 + kCrowd;
  }

  // The arguments must outlive this object.
  Clients(const Scenario& scenario, Surroundings& surroundings)
      : scenario_(scenario), surroundings_(surroundings), crowd_(surroundings) {}
  // Creates the clients. The operator and the crowd are created only if the scenario needs them.
  void build(RandomStreams& streams, Orders& orders, Site& site);

  // Returns all clients except the crowd.
  const Agents& agents() const { return agents_; }
  Agent& at(Place place) const;
  // Returns the identity that a server sees on a connection from that machine.
  lock::Identity identity_of(Place place) const { return at(place).identity(); }
  bool is_server_or_workload(Place place) const { return place < scenario_.machines() + scenario_.clients; }
  // Returns a client that considers itself a holder of the lock.
  std::optional<Place> holder(const std::string& lock) const;
  Crowd& crowd() { return crowd_; }
  const Crowd& crowd() const { return crowd_; }

  // Starts all clients except the crowd.
  void start();
  // Starts a program on the operator's machine, which no partition cuts off.
  void start_beside_operator(std::unique_ptr<Program> program, RandomStreams& streams);

 private:
  void add_operator(std::unique_ptr<Program> program, RandomStreams& streams);

  const Scenario& scenario_;
  Surroundings& surroundings_;
  Agents agents_;  // by place, the operator last
  Crowd crowd_;
};

}  // namespace sim
