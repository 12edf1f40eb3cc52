#include "sim/world/checks/obligations.hpp"

#include <algorithm>

#include "core/base/duration.hpp"
#include "sim/invariants/configurations.hpp"
#include "sim/world/checks/group_checks.hpp"

namespace sim {

namespace {

bool is_newest_period_running(const lock::Machine& machine, const std::string& name) {
  const auto job = machine.jobs().find(name);
  const auto* run = job != machine.jobs().end() ? job->second.running() : nullptr;
  return run && run->period_begins == job->second.period.begins && machine.holds().contains(run->token);
}

// Returns whether the record has the change that a blocking query waits for.
bool ends_wait(const lock::Machine& machine, const lock::RecordState& record, const lock::WaitStatus& wait) {
  const bool has_ended = record.state == "done" || record.state == "failed" || record.state == "lost";
  return (has_ended && !is_newest_period_running(machine, wait.name)) ||
         (wait.after && record.revision > *wait.after);
}

}  // namespace

std::vector<std::string> owed_to(const Agent& agent, const lock::Machine& machine) {
  std::vector<std::string> all;
  for (const auto& [since, wait] : agent.calls().status_waits()) {
    const auto record = machine.records().find(wait.name);
    if (record != machine.records().end() && ends_wait(machine, record->second, wait))
      all.push_back("started to wait for a change of " + wait.name + " at " + told(since) +
                    " and has not been notified of the changed record");
  }
  const auto session = agent.session();
  const auto state = session ? machine.sessions().find(*session) : machine.sessions().end();
  if (state == machine.sessions().end()) return all;
  std::map<lock::Token, std::uint64_t> entries;
  for (const auto& [acquire, token] : state->second.entries) ++entries[token];
  for (const auto& [token, count] : entries) {
    if (count > agent.holds().entries_of(token))
      all.push_back("has had the hold with token " + std::to_string(token.value) + " without knowing it");
  }
  return all;
}

std::vector<std::string> owed_between_servers(const Deployment& deployment, const std::vector<Place>& core,
                                              raft::Index to_reach) {
  std::vector<std::string> lines;
  if (!core.empty() && check::is_joint(deployment.membership.configuration()))
    lines.push_back("a membership change is still in progress: [" +
                    check::describe(deployment.membership.configuration()) + "]");
  for (const auto& server : deployment.servers) {
    const auto place = server->place();
    if (!deployment.reaches(place, core)) continue;
    const auto& node = server->node();
    const auto name = server_name(place);
    if (deployment.membership.is_member(server->id())) {
      if (node.applied() < to_reach)
        lines.push_back(name + " has applied " + std::to_string(node.applied().value) + " of " +
                        std::to_string(to_reach.value));
    } else if (deployment.membership.may_learn_that_it_left(*server)) {
      lines.push_back(name + " was removed but has not learned of it");
    }
    if (const auto owed = node.answers_owed())
      lines.push_back(name + " has " + std::to_string(owed) + " unanswered requests");
  }
  return lines;
}

namespace {

bool is_temporary_at_its_owner(const Deployment& deployment, const lock::Machine& machine,
                               lock::SessionId id) {
  const auto nodes = newest_nodes(deployment.servers);
  const auto owner = nodes.find(machine.placement()->owning_group(id));
  if (owner == nodes.end()) return false;
  const auto& sessions = owner->second->machine().sessions();
  return sessions.contains(id) && sessions.at(id).is_temporary;
}

std::vector<std::string> leftovers_in(const Scenario& scenario, const Deployment& deployment,
                                      const lock::Machine& machine) {
  const auto is_kept = [&](lock::SessionId id) {
    return std::ranges::any_of(deployment.surroundings.open_sessions, [&](const auto& open) {
      return open.second == id && !deployment.clients.at(open.first).done();
    });
  };
  const auto within = scenario.checks.converge_within.value_or(Duration(0));
  std::vector<std::string> lines;
  bool kept = false;
  for (const auto& [id, session] : machine.sessions()) {
    // A temporary session stays until the next entry of its group, and so do its inactive copies.
    if (session.is_inactive && is_temporary_at_its_owner(deployment, machine, id)) continue;
    // A session whose TTL may outlast the run proves nothing.
    const bool may_remain = is_kept(id) || session.is_temporary || session.ttl > within / 2;
    kept |= may_remain;
    if (!may_remain)
      lines.push_back("session " + std::to_string(id.value) + " is still open although its client is gone");
  }
  for (const auto& [key, state] : machine.keys()) {
    if (state.end && state.end->ms <= (machine.stamp() + std::chrono::floor<lock::Millis>(within / 4)).ms)
      lines.push_back("the key with revision " + std::to_string(state.revision.value) + " has not expired");
  }
  // Without an entry after its expiry, the next leader's clock would make the key valid again.
  const auto key_end = machine.policy().next_key_end(machine.stamp());
  if (key_end && *key_end <= machine.stamp() + std::chrono::floor<lock::Millis>(within / 4))
    lines.push_back("an access key has not expired in group " + std::to_string(machine.group().value));
  if (kept) return lines;
  for (const auto& [token, hold] : machine.holds()) {
    const bool detached = std::ranges::all_of(hold.entries, &lock::HoldEntry::detached);
    // A lock of Terraform lasts until it is unlocked.
    if (detached && hold.note.starts_with("terraform ")) continue;
    if (!detached || scenario.longest_lease() <= within / 2)
      lines.push_back("the hold with token " + std::to_string(token.value) +
                      " still exists although no client owns it");
  }
  for (const auto& [token, block] : machine.blocks()) {
    if (scenario.longest_lease() <= within / 2)
      lines.push_back(block.names.front() + " is still blocked by the hold with token " +
                      std::to_string(token.value));
  }
  for (const auto& [name, written] : deployment.surroundings.written) {
    const auto record = machine.records().find(name);
    if (record == machine.records().end() || record->second.revision != written.revision) continue;
    if (written.ttl > within / 2) continue;
    lines.push_back("the status record of " + name + " still exists after its TTL of " +
                    base::format_duration(written.ttl));
  }
  return lines;
}

}  // namespace

std::vector<std::string> leftovers(const Scenario& scenario, const Deployment& deployment) {
  // A command line may keep its lock on purpose.
  if (scenario.has_scripts()) return {};
  const auto nodes = newest_nodes(deployment.servers);
  for (const auto& [group, node] : nodes) {
    // A server that is cut off for good keeps its replica of a group that the others have removed.
    const auto* placement = nodes.begin()->second->machine().placement();
    if (placement != nullptr && placement->is_gone(group)) continue;
    auto lines = leftovers_in(scenario, deployment, node->machine());
    if (!lines.empty()) return lines;
  }
  return {};
}

}  // namespace sim
