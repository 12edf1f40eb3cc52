// Names leave for another Raft group, with all there is of them.
#include <algorithm>
#include <utility>

#include "core/api/split_points.hpp"
#include "core/base/check.hpp"
#include "core/state/machine.hpp"
#include "core/state/shards/selection.hpp"
#include "core/state/types/group_message.hpp"

namespace lock {
namespace {

// At once: of more an entry would keep others waiting.
constexpr std::size_t kNamesAtOnce = 512;
constexpr std::size_t kBytesAtOnce = 128u << 10;
constexpr std::size_t kTiedMax = 4'096;
constexpr std::size_t kSessionsAtOnce = 1'000;
constexpr std::size_t kWaiterBytes = 256;  // about

// A late copy of a request is known by the acknowledged mark. So wherever names go that mark has gone before,
// of every session that may have asked for them.
bool knows_less(const Session& session, GroupId group) {
  const auto visit = std::ranges::lower_bound(session.registrations, group, {}, &SessionRegistration::to);
  const bool is_known = visit != session.registrations.end() && visit->to == group;
  return session.acknowledged > (is_known ? visit->acknowledged : Sequence());
}

// What a session is wherever it is.
Session person(const Session& session) {
  Session same;
  same.ttl = session.ttl;
  same.who = session.who;
  same.owner = session.owner;
  same.ancestors = session.ancestors;
  same.shown = session.shown;
  same.by = session.by;
  same.end = session.end;
  same.acknowledged = session.acknowledged;
  same.is_inactive = true;
  return same;
}

}  // namespace

Reply Machine::move_names(const MoveNames& request, Applied& out) {
  if (auto refused = refuse_operator(request.by)) return std::move(*refused);
  if (const auto movable = check_movable(request.names); !movable) return movable.failure();
  // Whoever asks another group than the first has made sure of it there.
  const bool is_gone = request.to && placement_ && request.to <= placement_->gone;
  const GroupId last = group() ? GroupId(kGroups - 1) : placement_ ? placement_->last : GroupId(0);
  if (is_gone || request.to > last) return refusal(Code::no_such_group, request.to);
  if (!placement_) return NamesMoved{};
  NamesMoved moved;
  for (const GroupId other : placement_->places.groups_of(request.names)) {
    if (other != group() && other != request.to) moved.elsewhere.push_back(other);
  }
  const auto here =
      request.to != group() ? placement_->places.first_at(group(), request.names) : std::nullopt;
  if (!here) return moved;
  if (introduce_sessions(request.to)) return NamesMoved{false};
  const Selection selection = select(*here);
  if (selection.tied.size() > kTiedMax) {
    return refusal(Code::too_many_tied_names, kTiedMax, here->first);
  }
  RangeExported letter{{*selection.row}, {stamp_, last_.token, last_.revision, {}, {}, {}, {}, {}}};
  for (const auto& name : selection.tied) letter.names.push_back(only(name));
  std::vector<std::string> locks(selection.tied.begin(), selection.tied.end());
  for (auto at = locks_.lower_bound(selection.row->first);
       at != locks_.end() && contains(*selection.row, at->first); ++at)
    locks.push_back(at->first);
  for (const auto& name : locks) hand_over_lock(name, letter.part);
  hand_over_content(selection, letter.part);
  for (const KeyRange& names : letter.names) edit_placement().places.set(names, request.to);
  placement_->has_torn_keys = placement_->has_torn_keys && has_part_of_the_keys();
  hand_over_keys(*selection.row, letter.part);
  hand_over_sessions(selection, request.to, letter.part);
  letter.part.audit = last_.audit;
  out.left.insert(out.left.end(), letter.names.begin(), letter.names.end());
  letter.moves = ++edit_placement().moves;
  post(request.to, GroupMessage{std::move(letter)});
  moved.all = !placement_->places.first_at(group(), request.names);
  return moved;
}

// The copy gets only the ranges that the move looks at: with the map it would be as expensive as that is
// large.
std::shared_ptr<const GroupMessage> Machine::preview(const MoveNames& request) const {
  const auto row = placement_ ? placement_->places.first_at(group(), request.names) : std::nullopt;
  if (!row) return nullptr;
  Placement some{group(), placement_->last, Places(kNoGroup), {}, {}, placement_->gone};
  some.places.set(*row, group());
  for (const KeyRange& keys : names_here(key_scope())) some.places.set(keys, group());
  Machine copy = *this;
  copy.placement_ = std::make_shared<Placement>(std::move(some));
  Applied ignored;
  copy.move_names(request, ignored);
  const auto& sent = copy.placement_->outboxes[request.to].waiting;
  return sent.empty() ? nullptr : sent.back();
}

// Whether there are so many that names have to wait.
bool Machine::introduce_sessions(GroupId to) {
  RangeExported letter{{}, {stamp_, last_.token, last_.revision, {}, {}, {}, {}, {}}};
  for (const auto& [id, session] : sessions_) {
    if (!knows_less(session, to)) continue;
    if (letter.part.sessions.size() == kSessionsAtOnce) {
      hand_over_sessions(Selection(), to, letter.part);
      post(to, GroupMessage{std::move(letter)});
      return true;
    }
    enlist_dormant(id, letter.part);
  }
  return false;
}

// From the first on, as many as go at once.
Machine::Selection Machine::select(const KeyRange& names) const {
  Selection selection{names};
  auto lock = locks_.lower_bound(names.first);
  auto record = records_.lower_bound(names.first);
  auto key = keys_.begin();
  if (names.first > kKeyScope)
    key = is_scoped(names.first) ? keys_.lower_bound(names.first.substr(kKeyScope.size())) : keys_.end();
  std::size_t count = 0, bytes = 0;
  for (;; ++count) {
    std::optional<std::string> next;
    const auto look = [&](const std::string& name) {
      if (contains(names, name) && (!next || name < *next)) next = name;
    };
    if (lock != locks_.end()) look(lock->first);
    if (record != records_.end()) look(record->first);
    if (key != keys_.end()) look(scoped(key->first));
    if (!next) break;
    if (count >= kNamesAtOnce || bytes >= kBytesAtOnce) {
      selection.row->end = std::move(*next);
      break;
    }
    if (lock != locks_.end() && lock->first == *next) bytes += kWaiterBytes * (lock++)->second.queue.size();
    if (record != records_.end() && record->first == *next) bytes += (record++)->second.value.size();
    if (key != keys_.end() && scoped(key->first) == *next) bytes += (key++)->second.value.size();
  }
  select_tied(selection);
  return selection;
}

void Machine::select_tied(Selection& selection) const {
  std::vector<std::string> open;
  for (auto at = locks_.lower_bound(selection.row->first);
       at != locks_.end() && contains(*selection.row, at->first); ++at)
    open.push_back(at->first);
  const auto tie = [&](const std::string& name) {
    if (selection.has(name)) return;
    selection.tied.insert(name);
    open.push_back(name);
  };
  std::set<Token> seen;  // a hold is met once for each of its names
  while (!open.empty() && selection.tied.size() <= kTiedMax) {
    const LockState& lock = locks_.at(open.back());
    open.pop_back();
    for (const Holding& holding : lock.holders) {
      if (!seen.insert(holding.token).second) continue;
      for (const Wanted& wanted : holds_.at(holding.token).locks) tie(wanted.name);
    }
    for (const Blocked& blocked : lock.blocked_by) {
      for (const auto& name : blocks_.at(blocked.token).names) tie(name);
    }
    for (const auto& waiter : lock.queue) {
      for (const Wanted& wanted : sessions_.at(waiter.session).waiting.at(waiter.sequence).locks)
        tie(wanted.name);
    }
  }
}

// Among those who go along; it stays here as well.
Session& Machine::enlist(SessionId id, ExportedState& part) const {
  Session& there = enlist_dormant(id, part);
  there.is_inactive = false;
  return there;
}

Session& Machine::enlist_dormant(SessionId id, ExportedState& part) const {
  const auto at = part.sessions.find(id);
  return at != part.sessions.end() ? at->second
                                   : part.sessions.emplace(id, person(sessions_.at(id))).first->second;
}

void Machine::hand_over_lock(const std::string& name, ExportedState& part) {
  const LockState lock = locks_.at(name);
  for (const auto& waiter : lock.queue) {
    // It has left with another of its names.
    auto waiting = sessions_.edit(waiter.session).waiting.extract(waiter.sequence);
    if (!waiting) continue;
    leave_line(waiting.mapped());
    enlist(waiter.session, part).waiting.insert(std::move(waiting));
  }
  for (const Holding& holding : lock.holders) {
    if (part.holds.contains(holding.token)) continue;
    for (const HoldEntry& entry : holds_.at(holding.token).entries) {
      if (sessions_.contains(entry.session)) enlist(entry.session, part);
    }
    part.holds.emplace(holding.token, take_hold(holding.token));
  }
  for (const Blocked& blocked : lock.blocked_by) {
    const auto block = blocks_.find(blocked.token);
    if (block == blocks_.end()) continue;
    expiries_.remove({block->second.until, Expiry::Kind::block, blocked.token.value});
    part.blocks.emplace(blocked.token, block->second);
    blocks_.erase(block);
  }
  LockState& left = locks_.edit(name);
  left.holders.clear();
  left.blocked_by.clear();
  CHECK(left.idle());
  forget_name(locks_.find(name));
}

void Machine::hand_over_content(const Selection& selection, ExportedState& part) {
  std::vector<std::string> records(selection.tied.begin(), selection.tied.end());
  for (auto at = records_.lower_bound(selection.row->first);
       at != records_.end() && contains(*selection.row, at->first); ++at)
    records.push_back(at->first);
  for (const auto& name : records) {
    const auto at = records_.find(name);
    if (at == records_.end()) continue;
    const RecordState& record = at->second;
    if (record.end) expiries_.remove({*record.end, Expiry::Kind::record, record.revision.value});
    index_record(name, record, false);
    part.records.emplace(name, record);
    records_.erase(at);
  }
}

// `names` belong to the other group already. At level 2 a transaction could write keys that had left: those
// follow with the last of the others.
void Machine::hand_over_keys(const KeyRange& names, ExportedState& part) {
  if (!overlap(names, key_scope())) return;
  const bool takes_all = level_ >= base::kLevelThird && names_here(key_scope()).empty();
  const auto first = !takes_all && is_scoped(names.first) ? names.first.substr(kKeyScope.size()) : "";
  for (auto at = keys_.lower_bound(first);
       at != keys_.end() && (takes_all || contains(names, scoped(at->first)));
       at = keys_.lower_bound(first)) {
    if (at->second.session) enlist(at->second.session, part);
    part.keys.emplace(at->first, at->second);
    forget_key(at);
  }
}

// A retry of what was answered here finds the answer there.
void Machine::hand_over_sessions(const Selection& selection, GroupId to, ExportedState& part) {
  if (selection.row) {
    for (const auto& [id, session] : sessions_) {
      if (knows_less(session, to)) enlist_dormant(id, part);
      for (const auto& [sequence, outcome] : session.outcomes) {
        const auto about = session.about.find(sequence);
        const bool stays =
            about != session.about.end() && !about->second.empty() && !selection.has(about->second);
        // A pool's request is about its first name, and its hold may be of another.
        const auto* granted = base::get_if<Granted>(&outcome);
        if (stays && (granted == nullptr || !part.holds.contains(granted->token))) continue;
        Session& there = enlist_dormant(id, part);
        there.outcomes.emplace(sequence, outcome);
        if (about != session.about.end()) there.about.insert(*about);
        there.overflowed = session.overflowed;
      }
    }
  }
  for (auto& [id, there] : part.sessions) {
    Session& session = sessions_.edit(id);
    // It stays here as well: a renewal may have been there already, and is to hear of it here.
    for (const TakenEntry& entry : session.taken) {
      if (part.blocks.contains(entry.token)) there.taken.push_back(entry);
    }
    there.is_inactive = there.is_inactive && there.taken.empty();
    SessionRegistration& visit = visit_to(session, to);
    visit.acknowledged = session.acknowledged;
    if (there.is_inactive || !std::exchange(visit.is_inactive, false)) continue;
    const GroupId home = placement_->home(id);
    if (home != group() && home != to) post(home, GroupMessage{RemoteSessionMoved{id, to}});
  }
}

}  // namespace lock
