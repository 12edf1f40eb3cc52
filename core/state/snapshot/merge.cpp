#include "core/state/snapshot/merge.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "core/state/snapshot/merged_rows.hpp"
#include "core/state/snapshot/rebuild.hpp"

namespace lock {
namespace {

using Trail = std::map<std::uint64_t, AuditRecord>;

// Returns the newest entries of all audit trails. Each keeps its age by its own group's clock, but is never
// younger than the next.
Trail merge_trails(const std::map<GroupId, Machine>& groups) {
  Trail all;
  const Machine& first = groups.at(GroupId(0));
  for (const auto& [group, machine] : groups) {
    for (const auto& [number, entry] : machine.audit().entries()) {
      if (const auto [at, is_new] = all.emplace(number, *entry.record); is_new)
        ClockShift{machine.stamp(), first.stamp()}(at->second.at);
    }
    while (all.size() > first.limits().audit_entries) all.erase(all.begin());
  }
  LogTime next = first.stamp();
  for (auto at = all.rbegin(); at != all.rend(); ++at) next = at->second.at = std::min(at->second.at, next);
  return all;
}

// A lagging log may not have added a group, or opened a session, that the other states know of. Returns the
// highest group, and raises the counter of sessions.
GroupId account_for_ids(const std::vector<Machine>& replicas, MergedRows& rows) {
  GroupId last;
  for (const Machine& machine : replicas) {
    if (machine.placement() != nullptr) last = std::max(last, machine.placement()->last);
  }
  const auto count = [&](SessionId id) {
    last = std::max(last, owning_group_of(id));
    if (!owning_group_of(id)) rows.last.session = std::max(rows.last.session, id);
  };
  for (const auto& [id, session] : rows.sessions) count(id);
  for (const auto& [token, hold] : rows.holds) {
    count(hold.acquirer);
    for (const HoldEntry& entry : hold.entries) count(entry.session);
  }
  for (const auto& [token, block] : rows.blocks) {
    for (const HoldEntry& entry : block.entries) count(entry.session);
  }
  return last;
}

// A waiter may have become grantable. It is served when a grace period ends, so it gets the shortest one.
std::optional<Rest> grace_period_of(const Machine& first, const MergedRows& rows) {
  const bool has_waiters =
      std::ranges::any_of(rows.sessions, [](const auto& entry) { return !entry.second.waiting.empty(); });
  return first.rest() || !has_waiters ? first.rest() : Rest{first.stamp(), first.stamp() + Millis(1)};
}

// The machine remembers the ids of the other groups, so that none is reused.
base::Result<Machine> build_machine(const std::vector<Machine>& replicas, const MergeSources& sources) {
  const Machine& first = sources.newest.at(GroupId(0));
  MergedRows rows = merge_rows(sources);
  const Trail audit = merge_trails(sources.newest);
  const GroupId last = account_for_ids(replicas, rows);
  Placement placement{GroupId(0), last, Places(), {}, {}, last};
  placement.map.placement_policy = first.map().placement_policy;
  const base::Level level = std::ranges::max_element(replicas, {}, &Machine::level)->level();
  // Level 2 cannot store it.
  for (auto& [id, session] : rows.sessions) {
    if (!Rules::at(level).keeps_client_clocks) session.client_clock.reset();
  }
  Rebuild rebuild(first.limits());
  auto status = rebuild.begin({level,
                               first.stamp(),
                               rows.last,
                               grace_period_of(first, rows),
                               first.settings().settings,
                               rows.sessions.size(),
                               rows.holds.size(),
                               rows.blocks.size(),
                               rows.records.size(),
                               audit.size(),
                               first.policy().state(),
                               first.full_disks(),
                               rows.keys.size(),
                               std::move(placement),
                               {},
                               rows.jobs.size(),
                               rows.members.size(),
                               first.state().head.epoch,
                               {},
                               first.state().head.wall_offset});
  const auto add_all = [&](const auto& elements) {
    for (const auto& [key, element] : elements) {
      if (status) status = rebuild.add(key, element);
    }
  };
  add_all(rows.sessions);
  add_all(rows.holds);
  add_all(rows.blocks);
  add_all(rows.records);
  add_all(audit);
  add_all(rows.keys);
  add_all(rows.jobs);
  add_all(rows.members);
  if (!status) return base::Error{"cannot merge the groups: " + status.error()};
  return rebuild.finish();
}

}  // namespace

base::Result<Merged> merge_groups(const std::vector<Machine>& replicas) {
  MergeSources sources = collect_sources(replicas);
  const auto first = sources.newest.find(GroupId(0));
  if (first == sources.newest.end()) return base::Error{"cannot merge the groups without the first one"};
  if (std::ranges::all_of(replicas, [](const Machine& machine) { return machine.placement() == nullptr; }))
    return Merged{first->second, std::move(sources.provenance)};
  auto machine = build_machine(replicas, sources);
  if (!machine) return machine.failure();
  return Merged{std::move(machine).value(), std::move(sources.provenance)};
}

}  // namespace lock
