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

bool CommandChecks::may_overlap(const GuardedCommand& one, const GuardedCommand& other) const {
  // The commands of one owner run under one hold.
  const bool share_hold = one.is_under_owner && other.is_under_owner && one.token == other.token;
  return share_hold || !world_.has_safe_leases || other.name != one.name ||
         (other.is_shared && one.is_shared) ||
         forced_.contains({other.name, std::min(other.token, one.token)});
}

void CommandChecks::on_key_erased(Agent& agent, const std::string& key, lock::Token token) {
  if (erased_.emplace(key, token).second || world_.was_replaced) return;
  agent.fail(kCommandsCheck,
             "wrong_release: a former holder has deleted the key " + key + " of the next one");
}

void CommandChecks::on_max_hold(const GuardedCommand& command) {
  // Tight limits may shorten the delay.
  if (command.lock_delay > Duration(0) && !world_.has_tight_limits && !command.processes->was_delayed())
    delaying_.push_back(command);
}

void CommandChecks::check_lock_delays(Agent& agent, const GuardedCommand& command) {
  // A hundredth is allowed for the drift of the servers' clocks.
  std::erase_if(delaying_, [&](const GuardedCommand& earlier) {
    return world_.was_replaced ||
           world_.queue.now() >= earlier.processes->ended_at() + earlier.lock_delay * 99 / 100;
  });
  for (const auto& earlier : delaying_) {
    if (may_overlap(command, earlier)) continue;
    agent.fail(kCommandsCheck, "lock_delay_skipped: " + describe_command(command) +
                                   " runs within the lock delay of " + describe_command(earlier));
  }
}

void CommandChecks::on_start(Agent& agent, const GuardedCommand& command) {
  check_lock_delays(agent, command);
  for (const auto& other : running()) {
    if (may_overlap(command, other) || other.processes->was_delayed()) continue;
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
  if (!world_.has_safe_leases || processes.was_delayed()) return;
  // Every renewal after the break reports it, so at most one lease remains.
  const auto lease = std::max(command.ttl, world_.lease_min);
  if (processes.ended_at() <= std::max(broken->second, command.started_at) + lease) return;
  agent.fail(kCommandsCheck, "command_not_stopped: " + describe_command(command) + " ran until " +
                                 told(processes.ended_at()) + ", although its hold was broken at " +
                                 told(broken->second));
}

}  // namespace sim
