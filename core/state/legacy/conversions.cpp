#include "core/state/legacy/conversions.hpp"

namespace lock::legacy {
namespace {

void separate_owners(Context& ctx) {
  for (const SessionId id : ctx.sessions.make_each_its_own_owner()) {
    for (const auto& [sequence, request] : ctx.sessions.at(id).waiting) {
      ctx.locks.dequeue(request);
      ctx.locks.enqueue(id, sequence, id, request);
    }
  }
}

void relist_all_entries(Context& ctx) {
  for (const auto& [id, session] : SessionTable::Rows(ctx.sessions.rows()))
    ctx.locks.relist_entries(id, ctx.sessions);
}

// What was written into a group that owns no keys was never readable, and must not replace the owner's keys
// when they move here.
void sort_out_foreign_keys(Context& ctx) {
  if (ctx.shards.owned(key_scope()).empty()) ctx.keys.erase_range({}, ctx.keys.rows().size());
  if (ctx.shards.owns_part_of_the_keys()) ctx.shards.edit().has_torn_keys = true;
}

// A renewal may not have reached every group, so each remote session gets a full lease.
void lease_remote_sessions(Context& ctx) {
  for (const auto& [id, session] : SessionTable::Rows(ctx.sessions.rows())) {
    if (ctx.shards.is_remote(id) && !session.is_inactive)
      ctx.sessions.expire_from(id, ctx.head.stamp + session.ttl);
  }
}

}  // namespace

void raise_level(Context& ctx, base::Level level) {
  const Rules &before = ctx.head.rules(), &after = Rules::at(level);
  if (!before.nests_by_entries) separate_owners(ctx);
  if (after.relists_entries) relist_all_entries(ctx);
  ctx.head.level = level;
  if (!before.checks_footprints) sort_out_foreign_keys(ctx);
  if (!before.expires_remote_sessions) lease_remote_sessions(ctx);
}

}  // namespace lock::legacy
