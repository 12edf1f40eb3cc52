#include "sim/world/checks/lock_checks.hpp"

#include <algorithm>

#include "core/base/duration.hpp"
#include "sim/invariants/lines.hpp"
#include "sim/workloads/holder_checks.hpp"
#include "sim/world/checks/history_checks.hpp"

namespace sim {

template <class Visit>
void LockChecks::for_each_hold(Visit visit) const {
  if (!run_.scenario.checks.linearizable) return;
  for (const auto& agent : deployment_.clients.agents()) {
    if (!agent->is_up()) continue;
    agent->for_each_process([&](const Agent& process) {
      for (const auto& [name, token] : process.holds().relied_on()) visit(process, name, token);
    });
  }
}

LockChecks::Holds LockChecks::relied_on() const {
  Holds holds;
  for_each_hold(
      [&](const Agent&, const std::string& name, lock::Token token) { holds.emplace(name, token); });
  return holds;
}

void LockChecks::check_state(host::GroupId group, const node::Node& node) {
  auto& checked = checked_through_[group];
  if (node.applied() <= checked) return;
  checked = node.applied();
  if (const auto waits = check::waits_in_vain(node.machine())) {
    return run_.status.fail({"core_check", "waits_in_vain: " + *waits + " (state after index " +
                                               std::to_string(checked.value) + ")"});
  }
  const auto& machine = node.machine();
  if (deployment_.membership.recovered_at()) return check_grace_period(machine);
  if (!lost_hold_) find_lost_hold(machine);
  if (const auto& holders = deployment_.surroundings.holders) holders->check_state(machine);
  if (!machine.placement() && (stamps_.empty() || stamps_.back().second < machine.stamp()))
    stamps_.emplace_back(run_.queue.now(), machine.stamp());
  check_record_ages(group, machine);
}

// A group ends its grace period one millisecond after it has been told to.
void LockChecks::check_grace_period(const lock::Machine& machine) {
  const auto& grace = machine.rest();
  if (deployment_.surroundings.grace_ended <= cluster_began_ || !grace) return;
  if (grace->until <= machine.stamp() + lock::Millis(1)) return;
  run_.status.fail({"core_check", "grace_period_continues: the operator has ended it, but not in group " +
                                      std::to_string(machine.group().value)});
}

std::uint64_t LockChecks::elapsed_log_time(Time from, Time until) const {
  const auto applied_at = &std::pair<Time, lock::LogTime>::first;
  const auto first = std::ranges::upper_bound(stamps_, from, {}, applied_at);
  const auto last = std::ranges::lower_bound(stamps_, until, {}, applied_at);
  if (first == stamps_.begin() || last <= first) return 0;
  return static_cast<std::uint64_t>(lock::time_between((first - 1)->second, (last - 1)->second).count());
}

// This does not depend on a client's read, and it follows records from group to group.
void LockChecks::check_record_ages(host::GroupId group, const lock::Machine& machine) {
  constexpr lock::Millis kInterval(100);
  auto& checked_at = ages_checked_at_[group];
  if (machine.stamp() < checked_at + kInterval) return;
  checked_at = machine.stamp();
  const auto& writes = deployment_.surroundings.written;
  for (const auto& [name, record] : machine.records()) {
    std::optional<lock::Millis> lifetime;
    if (record.once && record.state != "running" && record.state != "pending") lifetime = record.once->keep;
    if (const auto write = writes.find(name);
        write != writes.end() && write->second.revision == record.revision)
      lifetime = write->second.ttl;
    const auto age = lock::time_between(record.written, machine.stamp());
    if (!lifetime || age <= *lifetime) continue;
    return run_.status.fail({"core_check", "record_outlived: the record of " + name + " is " +
                                               base::format_duration(age) + " old, but expires after " +
                                               base::format_duration(*lifetime)});
  }
}

void LockChecks::find_lost_hold(const lock::Machine& machine) {
  for_each_hold([&](const Agent& agent, const std::string& name, lock::Token token) {
    if (machine.shards().other_owner(name) || machine.holds().contains(token)) return;
    if (lost_hold_ && lost_hold_->location.place != agent.place()) return;
    const auto now = run_.queue.now();
    lost_hold_ = {{"linearizable", name + ": at " + told(now) + " " + agent.name() +
                                       relies_on_hold(token.value) + ", which the servers have ended"},
                  {now, agent.place()}};
  });
}

void LockChecks::check_token(const lock::LockGranted& grant) {
  if (tokens_.accept(grant.token)) return;
  run_.status.fail({"core_check", "token_twice: a server grants " + grant.name.str() + " with token " +
                                      std::to_string(grant.token.value) +
                                      ", but a former cluster already issued higher tokens"});
}

void LockChecks::check_grant(const lock::Machine& machine, const lock::LockGranted& grant) {
  // An operator who ends the grace period accepts a second holder.
  const auto ends_grace = [](const Step& step) {
    const auto* order = base::get_if<Order>(&step.action);
    return order != nullptr && order->kind == Order::Kind::end_grace;
  };
  if (!deployment_.membership.recovered_at() || std::ranges::any_of(run_.scenario.timeline, ends_grace))
    return;
  for_each_hold([&](const Agent& agent, const std::string& name, lock::Token token) {
    if (name != grant.name || token >= grant.token || machine.holds().contains(token)) return;
    run_.status.fail({"core_check", "granted_too_soon: a server grants " + name + " with token " +
                                        std::to_string(grant.token.value) + " while " + agent.name() +
                                        relies_on_hold(token.value)});
  });
}

void LockChecks::check_listing(const lock::Listing& listing) {
  if (deployment_.membership.recovered_at() || listing.more) return;
  for (const auto& hold : relied_on()) {
    const bool is_listed = std::ranges::count(listing.names, hold.first, &lock::NameView::name) == 1;
    if (is_listed || !held_at_listing_.contains(hold)) continue;
    run_.status.fail({"core_check", "missing_in_listing: " + hold.first +
                                        " was held during the whole listing, with token " +
                                        std::to_string(hold.second.value)});
  }
}

void LockChecks::on_new_cluster(lock::Token last) {
  tokens_.on_new_cluster(last);
  checked_through_.clear();
  cluster_began_ = run_.queue.now();
}

}  // namespace sim
