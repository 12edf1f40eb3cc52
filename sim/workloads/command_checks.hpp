// Checks what `lockctl run`, `once` and `elect` promise about the commands that they run.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/client/agent.hpp"
#include "sim/workloads/simulated_command.hpp"

namespace sim {

constexpr const char* kCommandsCheck = "commands";

struct GuardedCommand {
  std::shared_ptr<SimulatedCommand> processes;
  std::string name;  // of the lock or key
  lock::Token token;
  bool is_shared = false;
  bool is_key = false;
  Duration ttl{0};
  Place place = 0;
  std::string client;
  Time started_at{0};
  Duration lock_delay{0};       // as the user has requested it
  bool is_under_owner = false;  // It has re-acquired the hold of a named owner.
};

// All clients of a run share one instance.
class CommandChecks {
 public:
  static CommandChecks& of(Surroundings& world);
  explicit CommandChecks(Surroundings& world) : world_(world) {}

  // No conflicting command may be running. The command counts as running until its processes end, even if its
  // client crashes.
  void on_start(Agent& agent, const GuardedCommand& command);
  // lockctl considers the command ended, and is about to release the lock.
  void on_end(Agent& agent, const GuardedCommand& command);
  // lockctl has stopped the command at its maximum hold time, so its lock delay must follow.
  void on_max_hold(const GuardedCommand& command);
  // A client is about to end the hold without waiting for its holder, which may then overlap with the next.
  void on_forced_end(const std::string& name, lock::Token token) { forced_.emplace(name, token); }
  // The servers have confirmed a break.
  void on_broken(lock::Token token) { broken_at_.try_emplace(token, world_.queue.now()); }
  // A client has deleted the key that it knew by this token. A second deletion has hit the next holder.
  void on_key_erased(Agent& agent, const std::string& key, lock::Token token);

  // Returns the commands that are running.
  const std::vector<GuardedCommand>& running();

 private:
  bool may_overlap(const GuardedCommand& one, const GuardedCommand& other) const;
  void check_lock_delays(Agent& agent, const GuardedCommand& command);

  Surroundings& world_;
  std::vector<GuardedCommand> commands_;
  std::vector<GuardedCommand> delaying_;
  std::set<std::pair<std::string, lock::Token>> forced_;
  std::set<std::pair<std::string, lock::Token>> erased_;
  std::map<lock::Token, Time> broken_at_;
};

}  // namespace sim
