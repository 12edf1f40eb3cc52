#include "core/state/legacy/group_removal.hpp"

#include <algorithm>
#include <utility>

namespace lock::legacy {

void hand_over_at_once(Context& ctx, const GroupRetired& empty) {
  GroupRetired message = empty;
  const auto send_if_full = [&] {
    if (message.part.sessions.size() + message.audit.size() >= ctx.head.limits.tuning.move_sessions)
      ctx.send(GroupId(0), GroupMessage{std::exchange(message, empty)});
  };
  for (const auto& [id, session] : ctx.sessions.rows()) {
    ctx.sessions.export_for_handover(id, ctx.shards, message.part);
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

void drop_registrations_at(Context& ctx, GroupId group) {
  const auto is_there = [&](const SessionRegistration& registration) { return registration.to == group; };
  for (const auto& [id, session] : SessionTable::Rows(ctx.sessions.rows())) {
    if (std::ranges::any_of(session.registrations, is_there))
      std::erase_if(ctx.sessions.edit(id).registrations, is_there);
  }
}

}  // namespace lock::legacy
