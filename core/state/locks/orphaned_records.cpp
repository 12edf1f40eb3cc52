#include "core/state/locks/orphaned_records.hpp"

#include <algorithm>
#include <utility>

#include "core/state/data/status_writes.hpp"

namespace lock {
namespace {

Token newest_holder(const LockState* lock) {
  return lock == nullptr || lock->holders.empty() ? Token() : lock->holders.back().token;
}

}  // namespace

// A client that already shares the lock does not take the work over.
void orphan_record(Context& ctx, const std::string& name, Token token) {
  const RecordState* record = ctx.head.rules().marks_orphans ? ctx.records.find(name) : nullptr;
  if (record == nullptr || record->once || record->state != "running" || record->token != token) return;
  ctx.will_change_record(name);
  const Token newest = std::max(token, newest_holder(ctx.locks.find(name)));
  ctx.records.update(name, [&](RecordState& orphan) { orphan.orphaned_at = newest; });
}

void settle_orphaned_record(Context& ctx, const std::string& name) {
  const RecordState* record = ctx.records.find(name);
  if (record == nullptr || !record->orphaned_at || ctx.is_copy(name)) return;
  const LockState* lock = ctx.locks.find(name);
  if (newest_holder(lock) > record->orphaned_at || (lock != nullptr && !lock->queue.empty())) return;
  RecordState lost = *record;
  lost.state = "lost";
  lost.orphaned_at = {};
  write_record(ctx, name, std::move(lost), SessionId());
}

}  // namespace lock
