#include "core/state/shards/retirement.hpp"

#include <algorithm>
#include <utility>

#include "core/state/legacy/group_removal.hpp"
#include "core/state/sessions/lifecycle.hpp"
#include "core/state/shards/range_export.hpp"
#include "core/state/shards/range_import.hpp"

namespace lock {
namespace {

void retire_next(Context& ctx) {
  if (ctx.shards.has_other_groups())
    return ctx.send(ctx.shards.placement()->gone.next(), GroupMessage{RetireGroup{}});
  Placement& placement = ctx.shards.edit();
  placement.map.is_removing_groups = false;
  placement.map.directory = {};
  placement.usage_elsewhere = {};
  placement.ended_sessions.clear();
  placement.forgotten = {};
  ctx.out.finished.emplace(kRemovalOfGroups, MapChanged{});
}

void adopt_sessions(Context& ctx, GroupId from) {
  for (const SessionId id : ctx.sessions.inactive_of(from)) {
    // The handover would have activated it if the group had not ended it.
    if (ctx.head.rules().confirms_session_ends) {
      end_session(ctx, id, EndReason::session_expired);
      continue;
    }
    ctx.sessions.activate(id);
    ctx.sessions.expire_from(id, ctx.head.stamp + Millis(1));
  }
  std::erase_if(ctx.shards.edit().ended_sessions,
                [&](const auto& entry) { return owning_group_of(entry.first) == from; });
}

void remove_from_map(Context& ctx, GroupId group) {
  GroupMap& map = ctx.shards.edit_map();
  map.groups.erase(group);
  map.replicas_version = map.version;
  Placement& placement = ctx.shards.edit();
  placement.gone = group;
  placement.outboxes[group].waiting = {};
  if (!ctx.head.rules().retires_in_batches) legacy::drop_registrations_at(ctx, group);
}

GroupRetired begin_handover(const Context& ctx) {
  GroupRetired message{ctx.shards.group(), begin_export(ctx.head), {}};
  message.part.audit = ctx.head.last.audit;
  return message;
}

// The group serves its sessions until the first group has the audit trail.
void hand_over_one_batch(Context& ctx) {
  const std::size_t max = ctx.head.limits.tuning.move_sessions;
  GroupRetired message = begin_handover(ctx);
  Placement& placement = ctx.shards.edit();
  const auto& entries = ctx.state.audit.entries();
  auto entry = entries.upper_bound(*placement.retiring);
  for (; entry != entries.end() && message.audit.size() < max; ++entry) {
    message.audit.emplace(entry->first, *entry->second.record);
    placement.retiring = entry->first;
  }
  placement.is_retired = placement.is_retired || entry == entries.end();
  const auto& sessions = ctx.sessions.rows();
  for (std::size_t taken = 0; placement.is_retired && taken < max && !sessions.empty(); ++taken) {
    const SessionId id = sessions.begin()->first;
    ctx.sessions.export_for_handover(id, ctx.shards, message.part);
    if (const auto copy = message.part.sessions.find(id); copy != message.part.sessions.end()) {
      copy->second.fingerprints = sessions.begin()->second.fingerprints;
      copy->second.registrations = sessions.begin()->second.registrations;
    }
    ctx.sessions.take(id);
  }
  message.is_last = entry == entries.end() && sessions.empty();
  if (message.is_last) placement.retiring.reset();
  ctx.send(GroupId(0), GroupMessage{std::move(message)});
}

}  // namespace

Checked<std::string> change_map(Context& ctx, const RemoveGroups&) {
  if (!ctx.shards.has_other_groups()) return std::string();
  const bool has_begun = ctx.shards.map().is_removing_groups;
  if (!has_begun && (ctx.shards.find_unowned(KeyRange()) || !ctx.shards.map().moves.empty()))
    return refusal(Code::groups_not_empty);
  ctx.awaited = kRemovalOfGroups;
  if (has_begun) return std::string();
  ctx.shards.edit_map().is_removing_groups = true;
  retire_next(ctx);
  return std::string("the empty groups are removed");
}

void receive(Context& ctx, const RetireGroup&) {
  if (!ctx.shards.owned({}).empty()) return;
  if (!ctx.head.rules().retires_in_batches) return legacy::hand_over_at_once(ctx, begin_handover(ctx));
  ctx.shards.edit().retiring = 0;
  hand_over_one_batch(ctx);
}

Reply continue_retirement(Context& ctx) {
  if (ctx.shards.is_retirement_due()) hand_over_one_batch(ctx);
  ctx.sent.clear();
  return MapChanged{};
}

void receive(Context& ctx, const GroupRetired& message) {
  import_state(ctx, message.part);
  for (const auto& [id, exported] : message.part.sessions) {
    Session* session = owning_group_of(id) == message.group ? ctx.sessions.edit_if_present(id) : nullptr;
    if (session == nullptr) continue;
    session->client_clock = ClockShift{ctx.head.stamp, message.part.stamp};
    session->fingerprints = exported.fingerprints;
    // A group that is removed later may have the notice of a lost hold, so renewals must still go there.
    for (const SessionRegistration& there : exported.registrations) {
      if (there.to > message.group && !there.is_inactive)
        registration_at(*session, there.to).is_inactive = false;
    }
  }
  auto audit = message.audit;
  for (auto& [number, record] : audit) ClockShift{message.part.stamp, ctx.head.stamp}(record.at);
  const bool is_batched = ctx.head.rules().retires_in_batches;
  // A trail that is longer than a lowered limit shrinks with its new entries, not at once.
  const std::size_t kept = is_batched ? ctx.state.audit.entries().size() : 0;
  ctx.state.audit.merge(std::move(audit), std::max(kept, ctx.head.limits.audit_entries));
  // The version of the map shows a waiting client that the removal advances.
  if (is_batched) ctx.shards.edit_map();
  if (!message.is_last) return;
  remove_from_map(ctx, message.group);
  adopt_sessions(ctx, message.group);
  retire_next(ctx);
}

// The reply waits until the first group has the sessions.
Reply redirect_to_first(Context& ctx) {
  // The last sessions have not been sent yet, so the client has to retry.
  if (ctx.shards.placement()->retiring) return LeadershipLost{};
  if (const auto message = ctx.shards.in_transit(GroupId(0))) ctx.sent.push_back(*message);
  return Elsewhere{GroupId(0)};
}

}  // namespace lock
