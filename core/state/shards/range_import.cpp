#include "core/state/shards/range_import.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include "core/state/locks/grants.hpp"
#include "core/state/locks/queueing.hpp"
#include "core/state/sessions/lifecycle.hpp"
#include "core/state/views/deadlock.hpp"

namespace lock {
namespace {

using Arrivals = std::vector<std::tuple<std::uint64_t, SessionId, Sequence>>;

Arrivals waiters_by_arrival(const ExportedState& from) {
  Arrivals waiters;
  for (const auto& [id, session] : from.sessions) {
    for (const auto& [sequence, request] : session.waiting)
      waiters.emplace_back(request.place.arrival, id, sequence);
  }
  std::ranges::sort(waiters);
  return waiters;
}

void import_waiters(Context& ctx, const ExportedState& from, const Arrivals& waiters) {
  for (const auto& [arrival, id, sequence] : waiters) {
    const Session& exported = from.sessions.at(id);
    Waiting request = exported.waiting.at(sequence);
    request.place.arrival = ++ctx.head.last.arrival;
    ctx.locks.enqueue(id, sequence, exported.owner, request);
    for (const Wanted& wanted : request.locks) ctx.freed.push_back(wanted.name);
    Session& session = ctx.sessions.edit(id);
    if (sequence > session.acknowledged && !session.outcomes.contains(sequence)) {
      session.waiting.emplace(sequence, std::move(request));
    } else {
      withdraw(ctx, request);  // The client cancelled it while it was in transit.
    }
  }
}

// Requests that waited in two groups may form a cycle now that they are in one. The latest is refused.
void break_deadlocks(Context& ctx, const Arrivals& waiters) {
  for (auto waiter = waiters.rbegin(); waiter != waiters.rend(); ++waiter) {
    const auto& [arrival, id, sequence] = *waiter;
    Session* session = ctx.sessions.edit_if_present(id);
    if (session == nullptr || !session->waiting.contains(sequence)) continue;
    auto deadlock = find_deadlock(ctx.state, *session, ctx.search_steps);
    if (!deadlock) continue;
    ctx.state.access.redact(*deadlock, ctx.account.view());
    withdraw(ctx, session->waiting.extract(sequence).mapped());
    ctx.reply_late(id, sequence, std::move(*deadlock));
  }
  grant_freed(ctx);
}

void take_ownership(Context& ctx, const RangeExported& message) {
  const GroupId self = ctx.shards.group();
  ctx.shards.set_owner(message.names, self);
  ctx.out.came.insert(ctx.out.came.end(), message.names.begin(), message.names.end());
  std::uint64_t& moves = ctx.shards.edit().moves;
  moves = std::max(moves, message.moves);
  RangeImported report{message.names, self, message.moves};
  if (!self) return receive(ctx, report);
  ctx.send(GroupId(0), GroupMessage{std::move(report)});
}

}  // namespace

void receive(Context& ctx, const RangeExported& message) {
  if (!message.names.empty()) take_ownership(ctx, message);
  const ExportedState& from = message.part;
  const ClockShift shift{from.stamp, ctx.head.stamp};
  Counters& last = ctx.head.last;
  last.token = std::max(last.token, from.token);
  last.revision = std::max(last.revision, from.revision);
  last.audit = std::max(last.audit, from.audit);
  // A session of this group that is missing here has ended while its holds were in transit.
  std::vector<SessionId> ended;
  for (const auto& [id, exported] : from.sessions) {
    if (!ctx.shards.is_remote(id) && ctx.sessions.find(id) == nullptr) ended.push_back(id);
    acknowledge(ctx, id, ctx.sessions.import_session(id, exported, shift), exported.acknowledged);
    ctx.sessions.import_replies(id, exported, shift, ctx.head.limits.tuning.lost_holds);
  }
  ctx.locks.import_names(from, shift, ctx.sessions);
  ctx.records.import_names(from, shift, last.touch);
  ctx.keys.import_range(from, shift);
  const Arrivals waiters = waiters_by_arrival(from);
  import_waiters(ctx, from, waiters);
  for (const SessionId id : ended) end_session(ctx, id, EndReason::session_expired);
  // A change of the rules does not reach a waiter that is in transit.
  if (!waiters.empty() && ctx.head.level >= base::kLevelThird) refuse_forbidden_waiters(ctx);
  grant_freed(ctx);
  break_deadlocks(ctx, waiters);
}

void receive(Context& ctx, const RangeImported& message) {
  if (ctx.shards.group()) return;
  GroupMap& map = ctx.shards.edit_map();
  for (const KeyRange& names : message.names) map.directory.note(names, {message.at, message.moves});
}

}  // namespace lock
