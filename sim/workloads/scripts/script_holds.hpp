// The holds that one script has acquired. Each renewed one has a process of its own beside the script.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/workloads/scripts/caller.hpp"
#include "sim/workloads/simulated_process.hpp"

namespace sim {

// Returns CommandScript::runs_from for a command that is paused together with its machine.
std::function<Time(Time)> pauses_with(Agent& machine);

class ScriptHolds {
 public:
  // `on_stop` is called when a renewer has stopped the script.
  ScriptHolds(Agent& script, std::function<void()> on_stop)
      : script_(script),
        on_stop_(std::move(on_stop)),
        origin_(std::to_string(script.world_now().count()) + " " + script.name()) {}

  // Identifies the script in the entries that it acquires.
  const std::string& origin() const { return origin_; }
  // Returns when the renewer runs, if the call has one.
  Task add(const ScriptCall& call, const holder::Grant& grant, const SimulatedProcess::Config& config);
  // Returns the holds of this name that the script has not released, the latest first.
  std::vector<lock::Token> tokens_of(const std::string& name) const;
  // Returns those of them that no other script can share.
  std::vector<lock::Token> unowned_tokens_of(const std::string& name) const;
  // Returns the holds that a request for these locks shows, so that the servers can detect a
  // deadlock.
  std::vector<lock::Token> tokens_beside(const holder::Settings& settings,
                                         const holder::LockOptions& requested) const;
  // The script is about to release this hold.
  void dismiss(lock::Token token);
  void on_released(lock::Token token);
  std::optional<ScriptShell::Stop> stop() const;
  // Returns a function that outlives this object, and reports when the latest hold has stopped the script.
  std::function<std::optional<Time>()> stop_time_of_latest() const;
  // Must be called before this object is destroyed, unless the machine crashes.
  void on_exit(int code);

 private:
  struct Hold;
  class Renewer;

  Agent& script_;
  std::function<void()> on_stop_;
  std::string origin_;
  std::vector<std::shared_ptr<Hold>> holds_;  // in the order of their grants
};

}  // namespace sim
