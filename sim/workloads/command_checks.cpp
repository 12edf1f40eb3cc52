#include "sim/workloads/command_checks.hpp"

#include <algorithm>

namespace sim {

namespace {

std::string describe_command(const GuardedCommand& command) {
  return "the command that " + command.client + " started at " + told(command.started_at) + " under " +
         command.name + " (token " + std::to_string(command.token.value) + ")";
}

}  // namespace

CommandChecks& CommandChecks::of(Surroundings& world) {
  if (!world.commands) world.commands = std::make_shared<CommandChecks>(world);
  return *world.commands;
}

const std::vector<GuardedCommand>& CommandChecks::running() {
  std::erase_if(commands_, [](const auto& command) { return !command.processes->is_running(); });
  return commands_;
}

void CommandChecks::on_start(Agent& agent, const GuardedCommand& command) {
  for (const auto& other : running()) {
    if (!has_safe_leases(command.name)) break;
    if (other.name != command.name || (other.is_shared && command.is_shared)) continue;
    if (forced_.contains({other.name, std::min(other.token, command.token)})) continue;
    const bool is_unattended =
        other.processes->is_abandoned() || (world_.is_stopped && world_.is_stopped(other.place));
    if (is_unattended && other.processes->depended_on_lockctl()) continue;
    agent.fail(kCommandsCheck, "commands_overlap: " + describe_command(command) + " runs together with " +
                                   describe_command(other));
  }
  commands_.push_back(command);
}

void CommandChecks::on_end(Agent& agent, const GuardedCommand& command) {
  auto& processes = *command.processes;
  if (processes.is_running())
    return agent.fail(kCommandsCheck,
                      "command_not_stopped: lockctl has left " + describe_command(command) + " running");
  const auto broken = broken_at_.find(command.token);
  if (command.is_key || broken == broken_at_.end() || processes.depended_on_lockctl()) return;
  if (!has_safe_leases(command.name)) return;
  // Every renewal after the break reports it, so at most one lease remains.
  const auto lease = std::max(command.ttl, world_.lease_min);
  if (processes.ended_at() <= std::max(broken->second, command.started_at) + lease) return;
  agent.fail(kCommandsCheck, "command_not_stopped: " + describe_command(command) + " ran until " +
                                 told(processes.ended_at()) + ", although its hold was broken at " +
                                 told(broken->second));
}

}  // namespace sim
