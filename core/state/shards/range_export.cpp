#include "core/state/shards/range_export.hpp"

#include <utility>

#include "core/api/split_points.hpp"
#include "core/state/auth/authorization.hpp"

namespace lock {
namespace {

constexpr std::size_t kWaiterBytes = 256;  // an estimate

RangeExported begin_export(const Header& head) {
  return {{}, {head.stamp, head.last.token, head.last.revision, {}, {}, {}, {}, {}}};
}

// Registers the exported sessions at the other group and sends the message.
void send_export(Context& ctx, GroupId to, RangeExported message) {
  for (auto& [id, copy] : message.part.sessions) {
    Session& session = ctx.sessions.edit(id);
    // The notice of a broken hold also stays here, since a renewal may already have been in the other group.
    for (const TakenEntry& entry : session.taken) {
      if (message.part.blocks.contains(entry.token)) copy.taken.push_back(entry);
    }
    copy.is_inactive = copy.is_inactive && copy.taken.empty();
    SessionRegistration& registration = registration_at(session, to);
    registration.acknowledged = session.acknowledged;
    if (copy.is_inactive || !std::exchange(registration.is_inactive, false)) continue;
    const GroupId owner = ctx.shards.placement()->owning_group(id);
    if (owner != ctx.shards.group() && owner != to) ctx.send(owner, GroupMessage{RemoteSessionMoved{id, to}});
  }
  ctx.send(to, GroupMessage{std::move(message)});
}

// If more sessions have newer marks than one message takes, sends a batch of them and returns true.
bool send_marks_first(Context& ctx, GroupId to) {
  RangeExported message = begin_export(ctx.head);
  for (const auto& [id, session] : ctx.sessions.rows()) {
    if (!has_newer_mark(session, to)) continue;
    if (message.part.sessions.size() == ctx.head.limits.tuning.move_sessions) {
      send_export(ctx, to, std::move(message));
      return true;
    }
    ctx.sessions.export_session(id, false, message.part);
  }
  return false;
}

// Returns as much of the start of the range as one message takes.
KeyRange first_batch(const State& state, KeyRange names) {
  const Tuning& tuning = state.head.limits.tuning;
  const auto& locks = state.locks.names();
  const auto& records = state.records.rows();
  const auto& keys = state.keys.rows();
  auto lock = locks.lower_bound(names.first);
  auto record = records.lower_bound(names.first);
  auto key = state.keys.first_from(names.first);
  for (std::size_t count = 0, bytes = 0;; ++count) {
    std::optional<std::string> next;
    const auto consider = [&](const std::string& name) {
      if (contains(names, name) && (!next || name < *next)) next = name;
    };
    if (lock != locks.end()) consider(lock->first);
    if (record != records.end()) consider(record->first);
    if (key != keys.end()) consider(scoped(key->first));
    if (!next) return names;
    if (count >= tuning.move_names || bytes >= tuning.move_bytes) return {names.first, std::move(*next)};
    if (lock != locks.end() && lock->first == *next) bytes += kWaiterBytes * (lock++)->second.queue.size();
    if (record != records.end() && record->first == *next) bytes += (record++)->second.value.size();
    if (key != keys.end() && scoped(key->first) == *next) bytes += (key++)->second.value.size();
  }
}

void export_selection(Context& ctx, const Selection& selection, GroupId to) {
  RangeExported message = begin_export(ctx.head);
  message.names = {selection.range};
  for (const auto& name : selection.tied) message.names.push_back(only(name));
  ctx.shards.set_owner(message.names, to);
  ctx.locks.export_names(selection, ctx.sessions, message.part);
  ctx.records.export_names(selection, message.part);
  // At level 2 a transaction could write keys that had already left. Those follow with the last range of
  // keys.
  const bool takes_all_keys = ctx.head.level >= base::kLevelThird && overlap(selection.range, key_scope()) &&
                              ctx.shards.owned(key_scope()).empty();
  ctx.keys.export_range(takes_all_keys ? KeyRange() : selection.range, ctx.sessions, message.part);
  ctx.sessions.export_replies(selection, to, message.part);
  message.part.audit = ctx.head.last.audit;
  message.moves = ++ctx.shards.edit().moves;
  ctx.out.left.insert(ctx.out.left.end(), message.names.begin(), message.names.end());
  send_export(ctx, to, std::move(message));
}

}  // namespace

Reply apply(Context& ctx, const MoveNames& request) {
  if (auto refused = authorize_operator(ctx, request.by)) return std::move(*refused);
  if (const auto movable = check_movable(request.names); !movable) return movable.failure();
  const Placement* placement = ctx.shards.placement();
  const GroupId self = ctx.shards.group();
  // Only the first group knows all groups; a request to another one has been checked there.
  const GroupId last = self ? GroupId(kGroups - 1) : placement != nullptr ? placement->last : GroupId(0);
  if (request.to > last || (request.to && placement != nullptr && request.to <= placement->gone))
    return refusal(Code::no_such_group, request.to);
  NamesMoved moved;
  if (placement == nullptr) return moved;
  for (const GroupId other : placement->places.groups_of(request.names)) {
    if (other != self && other != request.to) moved.elsewhere.push_back(other);
  }
  const auto owned = request.to != self ? placement->places.first_at(self, request.names) : std::nullopt;
  if (!owned) return moved;
  if (send_marks_first(ctx, request.to)) return NamesMoved{false};
  Selection selection{first_batch(ctx.state, *owned)};
  const std::size_t tied_max = ctx.head.limits.tuning.tied_names;
  ctx.locks.select_tied(selection, ctx.sessions, tied_max);
  if (selection.tied.size() > tied_max) return refusal(Code::too_many_tied_names, tied_max, owned->first);
  export_selection(ctx, selection, request.to);
  moved.all = !ctx.shards.placement()->places.first_at(self, request.names);
  return moved;
}

Reply apply(Context& ctx, const RegisterSession& request) {
  Session* session = ctx.sessions.edit_if_present(request.session);
  if (session == nullptr) return SessionExpired{};
  if (request.to == ctx.shards.group()) return SessionRegistered{};
  if (registration_at(*session, request.to).is_inactive) {
    RangeExported message = begin_export(ctx.head);
    ctx.sessions.export_session(request.session, true, message.part);
    send_export(ctx, request.to, std::move(message));
    return SessionRegistered{};
  }
  // An earlier registration may still be in transit.
  const auto& outboxes = ctx.shards.placement()->outboxes;
  if (const auto at = outboxes.find(request.to); at != outboxes.end())
    ctx.sent.push_back({request.to, at->second.last});
  return SessionRegistered{};
}

// The copy gets only the ranges that the move reads, because copying the map costs as much as the map is
// large.
std::shared_ptr<const GroupMessage> preview_move(const State& state, const MoveNames& request) {
  const Placement* placement = state.shards.placement();
  const auto range =
      placement != nullptr ? placement->places.first_at(placement->self, request.names) : std::nullopt;
  if (!range) return nullptr;
  Placement reduced{placement->self, placement->last, Places(kNoGroup), {}, {}, placement->gone};
  reduced.places.set(*range, reduced.self);
  for (const KeyRange& keys : state.shards.owned(key_scope())) reduced.places.set(keys, reduced.self);
  State copy = state;
  copy.shards = ShardState(std::move(reduced));
  Context ctx(copy);
  apply(ctx, request);
  const auto& sent = copy.shards.edit().outboxes[request.to].waiting;
  return sent.empty() ? nullptr : sent.back();
}

}  // namespace lock
