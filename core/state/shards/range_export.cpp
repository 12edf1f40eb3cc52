#include "core/state/shards/range_export.hpp"

#include <algorithm>
#include <utility>

#include "core/api/split_points.hpp"
#include "core/state/auth/authorization.hpp"
#include "core/state/sessions/ended_sessions.hpp"
#include "core/state/shards/step_size.hpp"

namespace lock {
namespace {

// Registers the exported sessions at the other group and sends the message.
void send_export(Context& ctx, GroupId to, RangeExported message) {
  for (auto& [id, copy] : message.part.sessions) {
    Session& session = ctx.sessions.edit(id);
    // The notice of a broken hold also stays here, since a renewal may already have been in the other group.
    for (const TakenEntry& entry : session.taken) {
      if (message.part.blocks.contains(entry.token)) copy.taken.push_back(entry);
    }
    copy.is_inactive = copy.is_inactive && copy.taken.empty();
    // A detached hold can meet an inactive copy of its session after the session has ended.
    if (session.is_inactive && ctx.head.rules().confirms_session_ends) copy.is_inactive = true;
    SessionRegistration& registration = registration_at(session, to);
    registration.acknowledged = session.acknowledged;
    if (copy.is_inactive || !std::exchange(registration.is_inactive, false)) continue;
    const GroupId owner = ctx.shards.placement()->owning_group(id);
    if (owner != ctx.shards.group() && owner != to) ctx.send(owner, GroupMessage{RemoteSessionMoved{id, to}});
  }
  ctx.send(to, GroupMessage{std::move(message)});
}

// If more sessions need their marks than one message takes, sends a batch of them and returns true.
bool send_marks_first(Context& ctx, const Selection& selection, GroupId to) {
  RangeExported message{{}, begin_export(ctx.head)};
  for (const SessionId id : ctx.sessions.users_of(selection)) {
    if (!needs_mark(ctx.sessions.at(id), selection, to)) continue;
    if (message.part.sessions.size() == ctx.head.limits.tuning.move_sessions) {
      send_export(ctx, to, std::move(message));
      return true;
    }
    ctx.sessions.export_session(id, false, message.part);
  }
  return false;
}

// A release or the end of a session confirms a break in the group that has the block.
void export_broken_holders(const Context& ctx, ExportedState& to) {
  for (const auto& [token, block] : to.blocks) {
    for (const HoldEntry& entry : block.entries) {
      if (!entry.detached && ctx.sessions.find(entry.session) != nullptr)
        ctx.sessions.export_session(entry.session, true, to);
    }
  }
}

void export_selection(Context& ctx, const Selection& selection, GroupId to) {
  const bool had_torn_keys = ctx.shards.placement()->has_torn_keys;
  RangeExported message{gaps(selection.range, selection.foreign.all_in({})), begin_export(ctx.head), 0,
                        selection.copied};
  for (const auto& name : selection.tied) message.names.push_back(only(name));
  ctx.shards.set_owner(message.names, to);
  ctx.records.export_names(selection, ctx.locks, message.part);
  ctx.locks.export_names(selection, ctx.sessions, message.part);
  if (ctx.head.rules().confirms_breaks_everywhere) export_broken_holders(ctx, message.part);
  ctx.jobs.export_names(selection, message.part);
  ctx.pools.export_names(selection, message.part);
  // At level 2 a transaction could write keys that had already left. Those follow with the last range of
  // keys.
  const bool takes_all_keys = had_torn_keys && ctx.shards.owned(key_scope()).empty();
  ctx.keys.export_names(takes_all_keys ? Selection() : selection, ctx.sessions, message.part);
  ctx.sessions.export_replies(selection, to, ctx.head.level, message.part);
  message.part.audit = ctx.head.last.audit;
  message.moves = ++ctx.shards.edit().moves;
  ctx.out.left.insert(ctx.out.left.end(), message.names.begin(), message.names.end());
  send_export(ctx, to, std::move(message));
}

bool is_tied_or_busy(const State& state, const std::string& name) {
  return state.locks.find(name) != nullptr || state.locks.find_pool_queue(name) != nullptr ||
         state.pools.find(name) != nullptr || !state.pools.members_of(name).empty();
}

// Returns those of the request's single names that move in this step.
std::vector<std::string> choose_single_names(const Context& ctx, const MoveNames& request) {
  std::vector<std::string> chosen;
  StepBudget budget{ctx.head.limits.tuning.move_names, ctx.head.limits.tuning.move_bytes};
  TiedSets sets(ctx.state, budget.bytes);
  const auto consider = [&](const std::string& name) {
    if (budget.is_spent() || !check_name(name) || ctx.shards.other_owner(name)) return;
    if (request.idle_only && is_tied_or_busy(ctx.state, name)) return;
    if (!sets.admit(name)) return;
    budget.charge(bytes_of(ctx.state, name) + bytes_of_job_and_pool(ctx.state, name));
    chosen.push_back(name);
  };
  consider(request.names.first);
  for (const auto& name : request.also) consider(name);
  return chosen;
}

Reply move_single_names(Context& ctx, const MoveNames& request) {
  const auto names = choose_single_names(ctx, request);
  if (names.empty()) return NamesMoved{};
  Selection selection{only(names.front()), {names.begin(), names.end()}};
  selection.tied.erase(names.front());
  const auto is_exported = export_names(ctx, std::move(selection), request.to);
  if (!is_exported) return is_exported.failure();
  if (!is_exported.value() || !request.idle_only) return NamesMoved{is_exported.value()};
  // The names return to the owner of the range around them, so this group needs no entry for them.
  Places& places = ctx.shards.edit().places;
  for (const auto& name : names) {
    const GroupId around = places.at(only(name).end);
    if (around != ctx.shards.group()) places.set(only(name), around);
  }
  return NamesMoved{};
}

}  // namespace

ExportedState begin_export(const Header& head) {
  ExportedState state{head.stamp, head.last.token, head.last.revision, {}, {}, {}, {}, {}};
  state.is_of_fourth_level = head.rules().exports_fourth_level;
  state.is_of_fifth_level = head.rules().exports_fifth_level;
  state.is_of_sixth_level = head.rules().exports_sixth_level;
  return state;
}

Checked<bool> export_names(Context& ctx, Selection selection, GroupId to) {
  const std::size_t tied_max = ctx.head.limits.tuning.tied_names, requested = selection.tied.size();
  ctx.locks.select_tied(selection, ctx.sessions, ctx.pools, requested + tied_max);
  if (!report_ends(ctx, selection, to) || send_marks_first(ctx, selection, to)) return false;
  if (selection.tied.size() > requested + tied_max) {
    const bool names_the_set = ctx.head.rules().reports_move_progress && requested == 0;
    return refusal(Code::too_many_tied_names, tied_max,
                   names_the_set ? *selection.tied.begin() : selection.range.first);
  }
  export_selection(ctx, selection, to);
  return true;
}

Reply apply(Context& ctx, const MoveNames& request) {
  if (auto refused = authorize_operator(ctx, request.by)) return std::move(*refused);
  if (const auto movable = check_movable(request.names, ctx.head.level); !movable) return movable.failure();
  const Placement* placement = ctx.shards.placement();
  const GroupId self = ctx.shards.group();
  // Only the first group knows all groups; a request to another one has been checked there.
  const GroupId last = self ? GroupId(kGroups - 1) : placement != nullptr ? placement->last : GroupId(0);
  if (request.to > last || (placement != nullptr && placement->is_gone(request.to)))
    return refusal(Code::no_such_group, request.to);
  NamesMoved moved;
  if (placement == nullptr) return moved;
  if (placement->map.is_removing_groups) return refusal(Code::groups_being_removed);
  if (request.to != self && (request.idle_only || !request.also.empty()))
    return move_single_names(ctx, request);
  for (const GroupId other : placement->places.groups_of(request.names)) {
    if (other != self && other != request.to) moved.elsewhere.push_back(other);
  }
  const auto owned = request.to != self ? placement->places.first_at(self, request.names) : std::nullopt;
  if (!owned) return moved;
  StepBudget budget{ctx.head.limits.tuning.move_names, ctx.head.limits.tuning.move_bytes};
  const KeyRange names = first_batch(ctx.state, fit_jobs_and_pools(ctx.state, *owned, budget), budget);
  const auto is_exported =
      export_names(ctx, {fit_tied_names(ctx.state, names, ctx.head.limits.tuning.move_bytes)}, request.to);
  if (!is_exported) return is_exported.failure();
  if (!is_exported.value()) return NamesMoved{false};
  moved.all = !ctx.shards.placement()->places.first_at(self, request.names);
  return moved;
}

Reply apply(Context& ctx, const RegisterSession& request) {
  Session* session = ctx.sessions.edit_if_present(request.session);
  if (session == nullptr) return SessionExpired{};
  const Placement* placement = ctx.shards.placement();
  if (request.to == ctx.shards.group() || placement->is_gone(request.to)) return SessionRegistered{};
  if (registration_at(*session, request.to).is_inactive) {
    RangeExported message{{}, begin_export(ctx.head)};
    ctx.sessions.export_session(request.session, true, message.part);
    send_export(ctx, request.to, std::move(message));
    return SessionRegistered{};
  }
  // An earlier registration may still be in transit.
  const auto& outboxes = placement->outboxes;
  if (const auto at = outboxes.find(request.to); at != outboxes.end())
    ctx.sent.push_back({request.to, at->second.last});
  return SessionRegistered{};
}

// The copy gets only the ranges that the move reads, because copying the map costs as much as the map is
// large.
std::shared_ptr<const GroupMessage> preview_move(const State& state, const MoveNames& request) {
  const Placement* placement = state.shards.placement();
  if (placement == nullptr) return nullptr;
  Placement reduced{placement->self, placement->last, Places(kNoGroup), {}, {}, placement->gone};
  reduced.has_torn_keys = placement->has_torn_keys;
  if (const auto range = placement->places.first_at(reduced.self, request.names))
    reduced.places.set(*range, reduced.self);
  for (const auto& name : request.also) reduced.places.set(only(name), placement->places.at(name));
  for (const KeyRange& keys : state.shards.owned(key_scope())) reduced.places.set(keys, reduced.self);
  State copy = state;
  copy.shards = ShardState(std::move(reduced));
  Context ctx(copy);
  apply(ctx, request);
  const auto& sent = copy.shards.edit().outboxes[request.to].waiting;
  return sent.empty() ? nullptr : sent.back();
}

}  // namespace lock
