// The drivers through which the product's logic above the client protocol runs on a simulated client machine.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "core/client/driver.hpp"
#include "sim/client/client_machine.hpp"
#include "sim/machine/event_loop.hpp"

namespace sim {

class Agent;

class Drivers {
 public:
  Drivers(Agent& agent, ClientMachine& machine, EventLoop& loop)
      : agent_(agent), machine_(machine), loop_(loop) {}

  // Returns a driver of the agent's own client, whose calls are recorded in the history. Destroying it drops
  // its callbacks, but ends neither its calls nor the session.
  std::unique_ptr<client::Driver> attach();
  // Returns a driver with a new client that uses only this server, like a connection to its HTTP or Redis
  // port. Its calls are not recorded. `observer` sees each step of that client before its callbacks run.
  using Observer = std::function<void(const client::Client&, const client::Effects&)>;
  std::unique_ptr<client::Driver> open(client::Config config, Place server, Observer observer = {});

  // Passes on the effects of the agent's own client.
  void on_effects(const client::Effects& effects);
  bool has(ConnectionNumber connection) const { return owner_of(connection) != nullptr; }
  // These return false if the connection does not belong to a driver.
  bool on_segment(ConnectionNumber connection, const std::string& bytes);
  bool on_reset(ConnectionNumber connection);
  // Closes the connections of the drivers that were destroyed.
  void sweep();
  void on_crash();

 private:
  struct Attached;
  struct Pinned;
  template <class State>
  class Handle;

  std::shared_ptr<Pinned> owner_of(ConnectionNumber connection) const;

  Agent& agent_;
  ClientMachine& machine_;
  EventLoop& loop_;
  std::vector<std::shared_ptr<Attached>> attached_;
  std::vector<std::shared_ptr<Pinned>> pinned_;
};

}  // namespace sim
