#include "core/state/shards/retirement.hpp"

#include <algorithm>
#include <utility>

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
  ctx.out.finished.emplace(kRemovalOfGroups, MapChanged{});
}

void adopt_sessions(Context& ctx, GroupId from) {
  std::vector<SessionId> adopted;
  const auto& sessions = ctx.sessions.rows();
  for (auto at = sessions.upper_bound(before_first_session_of(from));
       at != sessions.end() && owning_group_of(at->first) == from; ++at)
    adopted.push_back(at->first);
  for (const SessionId id : adopted) {
    ctx.sessions.edit(id).is_inactive = false;
    ctx.sessions.expire_from(id, ctx.head.stamp + Millis(1));
  }
  std::erase_if(ctx.shards.edit().expired_sessions,
                [&](const auto& entry) { return owning_group_of(entry.first) == from; });
}

void remove_from_map(Context& ctx, GroupId group) {
  GroupMap& map = ctx.shards.edit_map();
  map.groups.erase(group);
  map.replicas_version = map.version;
  Placement& placement = ctx.shards.edit();
  placement.gone = group;
  placement.outboxes[group].waiting = {};
  const auto is_there = [&](const SessionRegistration& registration) { return registration.to == group; };
  for (const auto& [id, session] : SessionTable::Rows(ctx.sessions.rows())) {
    if (std::ranges::any_of(session.registrations, is_there))
      std::erase_if(ctx.sessions.edit(id).registrations, is_there);
  }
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
  // Only a recovery can find names here: it delivers this message to a log that ends early.
  if (!ctx.shards.owned({}).empty()) return;
  GroupRetired message{ctx.shards.group(), begin_export(ctx.head), {}};
  message.part.audit = ctx.head.last.audit;
  const GroupRetired empty = message;
  const auto send_if_full = [&] {
    if (message.part.sessions.size() + message.audit.size() >= ctx.head.limits.tuning.move_sessions)
      ctx.send(GroupId(0), GroupMessage{std::exchange(message, empty)});
  };
  for (const auto& [id, session] : ctx.sessions.rows()) {
    // The client of a remote session may still have to learn that it has lost a hold here.
    if (ctx.shards.is_remote(id) && session.taken.empty()) continue;
    Session& copy = ctx.sessions.export_session(id, true, message.part);
    copy.taken = session.taken;
    copy.outcomes = session.outcomes;
    copy.overflowed = session.overflowed;
    send_if_full();
  }
  for (const auto& [number, entry] : ctx.state.audit.entries()) {
    message.audit.emplace(number, *entry.record);
    send_if_full();
  }
  message.is_last = true;
  ctx.send(GroupId(0), GroupMessage{std::move(message)});
  ctx.sessions = {};
  ctx.shards.edit().is_retired = true;
}

void receive(Context& ctx, const GroupRetired& message) {
  import_state(ctx, message.part);
  for (const auto& [id, exported] : message.part.sessions) {
    Session* session = owning_group_of(id) == message.group ? ctx.sessions.edit_if_present(id) : nullptr;
    if (session != nullptr) session->client_clock = ClockShift{ctx.head.stamp, message.part.stamp};
  }
  auto audit = message.audit;
  for (auto& [number, record] : audit) ClockShift{message.part.stamp, ctx.head.stamp}(record.at);
  ctx.state.audit.merge(std::move(audit), ctx.head.limits.audit_entries);
  if (!message.is_last) return;
  remove_from_map(ctx, message.group);
  adopt_sessions(ctx, message.group);
  retire_next(ctx);
}

// The reply waits until the first group has the sessions.
Reply redirect_to_first(Context& ctx) {
  if (const auto message = ctx.shards.in_transit(GroupId(0))) ctx.sent.push_back(*message);
  return Elsewhere{GroupId(0)};
}

}  // namespace lock
