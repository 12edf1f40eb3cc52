#include "core/state/shards/recorded_moves.hpp"

#include <algorithm>
#include <utility>

#include "core/api/split_points.hpp"

namespace lock {
namespace {

// Two moves of the same names could overwrite each other's copies in a common destination. Any other move
// that is not aborted only has to take effect first.
bool blocks(const RecordedMove& earlier, const RecordedMove& later) {
  return (!earlier.is_aborted || earlier.request.to == later.request.to) &&
         overlap(earlier.request.names, later.request.names);
}

// Returns false if no source is left. A group has one turn, so that names that keep moving cannot prolong the
// move for ever.
bool start_next_source(Context& ctx, RecordedMove& move) {
  const auto& [names, to, from] = move.request;
  for (const GroupId source : ctx.shards.map().directory.groups_of(names)) {
    if (source == to || source != from.value_or(source) || std::ranges::count(move.sources, source) > 0)
      continue;
    move.sources.push_back(source);
    ctx.send(source, GroupMessage{MoveStarted{move.id, names, to}});
    return true;
  }
  return false;
}

void start_waiting_moves(Context& ctx) {
  GroupMap& map = ctx.shards.edit_map();
  auto& moves = map.moves;
  for (auto move = moves.begin(); move != moves.end();) {
    const auto is_in_the_way = [&](const RecordedMove& earlier) { return blocks(earlier, *move); };
    if (!move->sources.empty() || std::any_of(moves.begin(), move, is_in_the_way) ||
        start_next_source(ctx, *move)) {
      ++move;
    } else {
      ctx.out.finished.emplace(move->id, NamesMoved{});
      move = moves.erase(move);
    }
  }
  if (moves.empty() && map.directory.groups_of(key_scope()).size() == 1) map.has_split_keys = false;
}

// Narrows the range to the names of its one source, so that the move waits for no unrelated one.
StartMove narrowed(const Directory& directory, StartMove request) {
  if (!request.from) return request;
  std::optional<KeyRange> span;
  for (const auto& [names, group] : directory.ranges()) {
    if (group != request.from || !overlap(names, request.names)) continue;
    if (!span) span = {std::max(names.first, request.names.first), {}};
    span->end = !names.end.empty() && contains(request.names, names.end) ? names.end : request.names.end;
  }
  if (span) request.names = *span;
  return request;
}

// The planner finishes such a move, which level 2 has begun.
bool is_in_unrecorded_key_move(const GroupMap& map) {
  const auto moves_keys = [](const RecordedMove& move) { return overlap(move.request.names, key_scope()); };
  return !map.has_split_keys && map.directory.groups_of(key_scope()).size() > 1 &&
         std::ranges::none_of(map.moves, moves_keys);
}

}  // namespace

Checked<std::string> change_map(Context& ctx, const StartMove& whole) {
  const GroupMap& known = ctx.shards.map();
  if (const auto movable = check_movable(whole.names, ctx.head.level); !movable) return movable.failure();
  const StartMove request = narrowed(known.directory, whole);
  if (request.to && !known.groups.contains(request.to)) return refusal(Code::no_such_group, request.to);
  if (request.to && known.is_removing_groups) return refusal(Code::groups_being_removed);
  if (overlap(request.names, key_scope()) && is_in_unrecorded_key_move(known))
    return refusal(Code::keys_are_moving);
  // A repetition joins its first copy, unless another move of these names has been requested since.
  const auto newest = std::find_if(known.moves.rbegin(), known.moves.rend(), [&](const RecordedMove& move) {
    return overlap(move.request.names, request.names);
  });
  if (newest != known.moves.rend() && newest->request == request && !newest->is_aborted) {
    ctx.awaited = newest->id;
    return std::string();
  }
  const std::size_t moves_max = ctx.head.limits.tuning.recorded_moves;
  if (known.moves.size() >= moves_max) return refusal(Code::too_many_moves, moves_max);
  GroupMap& map = ctx.shards.edit_map();
  ctx.awaited = ++map.last_move;
  map.moves.push_back({map.last_move, request});
  map.has_split_keys = map.has_split_keys || splits_keys(whole.names);
  start_waiting_moves(ctx);
  return describe_move(whole.names, whole.from, whole.to);
}

Checked<std::string> change_map(Context& ctx, const AbortMove& request) {
  const auto& known = ctx.shards.map().moves;
  const auto found = std::ranges::find(known, request.move, &RecordedMove::id);
  if (found == known.end() || found->is_aborted) return std::string();
  auto& moves = ctx.shards.edit_map().moves;
  const auto move = std::ranges::find(moves, request.move, &RecordedMove::id);
  if (move->sources.empty()) {
    moves.erase(move);
  } else {
    move->is_aborted = true;
    ctx.send(move->sources.back(), GroupMessage{MoveAborted{request.move}});
  }
  ctx.out.finished.emplace(request.move, refusal(Code::move_aborted, request.move));
  start_waiting_moves(ctx);
  // The source may be down.
  ctx.sent.clear();
  return "move " + std::to_string(request.move) + " is aborted";
}

void receive(Context& ctx, const MoveEnded& message) {
  auto& moves = ctx.shards.edit_map().moves;
  const auto move = std::ranges::find(moves, message.move, &RecordedMove::id);
  if (move == moves.end()) return;
  if (!message.failure && !move->is_aborted && start_next_source(ctx, *move)) return;
  if (message.failure && !move->is_aborted && ctx.head.rules().reports_move_progress) {
    ctx.audit(
        {}, AuditWhat::groups, Token(), {},
        "move " + std::to_string(move->id) +
            " failed, and the names that it has switched stay moved: " + released_text(*message.failure));
  }
  if (!move->is_aborted)
    ctx.out.finished.emplace(move->id, message.failure ? Reply(*message.failure) : NamesMoved{});
  moves.erase(move);
  start_waiting_moves(ctx);
}

}  // namespace lock
