// Names come from another Raft group, with all there is of them.
#include <algorithm>
#include <tuple>
#include <utility>

#include "core/base/check.hpp"
#include "core/state/machine.hpp"
#include "core/state/types/group_message.hpp"

namespace lock {
namespace {

// Whoever asks again is told an end by the clock that counts it now.
Outcome translated(Outcome outcome, const auto& here) {
  if (auto* renewed = base::get_if<Renewed>(&outcome))
    renewed->lease = {here(renewed->lease.stamp), here(renewed->lease.end)};
  if (auto* granted = base::get_if<Granted>(&outcome)) {
    granted->lease = {here(granted->lease.stamp), here(granted->lease.end)};
    if (granted->ends_by) granted->ends_by = here(*granted->ends_by);
  }
  return outcome;
}

}  // namespace

void Machine::take_in(const RangeExported& letter, Applied& out) {
  const ExportedState& part = letter.part;
  for (const KeyRange& names : letter.names) edit_placement().places.set(names, group());
  out.came.insert(out.came.end(), letter.names.begin(), letter.names.end());
  if (!letter.names.empty()) {
    placement_->has_torn_keys = placement_->has_torn_keys && has_part_of_the_keys();
    placement_->moves = std::max(placement_->moves, letter.moves);
    RangeImported arrived{letter.names, group(), letter.moves};
    group() ? post(GroupId(0), GroupMessage{std::move(arrived)}) : take_in(arrived);
  }
  last_.token = std::max(last_.token, part.token);
  last_.revision = std::max(last_.revision, part.revision);
  last_.audit = std::max(last_.audit, part.audit);
  // Whose home this is and who isn't here any more has ended while his holds were on their way.
  std::vector<SessionId> over;
  for (const auto& [id, session] : part.sessions) {
    if (!is_remote(id) && !sessions_.contains(id)) over.push_back(id);
    take_in_session(id, part, out);
  }
  for (const auto& [token, hold] : part.holds) take_in_hold(token, part);
  for (const auto& [token, block] : part.blocks) take_in_block(token, part);
  for (const auto& [name, record] : part.records) take_in_record(name, part);
  for (const auto& [key, state] : part.keys) take_in_key(key, part);
  Freed freed;
  take_in_line(part, freed);
  for (const SessionId id : over) end_session(sessions_.find(id), EndReason::session_expired, freed, out);
  settle(freed, out);
  refuse_circles(part, out);
}

// Who waits with the names of two groups may have come to wait for himself: whoever came last is refused.
void Machine::refuse_circles(const ExportedState& part, Applied& out) {
  std::vector<std::tuple<std::uint64_t, SessionId, Sequence>> line;
  for (const auto& [id, there] : part.sessions) {
    for (const auto& [sequence, waiting] : there.waiting)
      line.emplace_back(waiting.place.arrival, id, sequence);
  }
  std::ranges::sort(line, std::greater());
  Freed freed;
  for (const auto& [arrival, id, sequence] : line) {
    const auto at = sessions_.find(id);
    if (at == sessions_.end() || !at->second.waiting.contains(sequence)) continue;
    Session& session = sessions_.edit(id);
    auto deadlock = find_deadlock({id, session, sequence});
    if (!deadlock) continue;
    hide_unseen(*deadlock);
    give_up(session.waiting.extract(sequence).mapped(), freed);
    answer_late(id, sequence, std::move(*deadlock), out);
  }
  settle(freed, out);
}

// What the other group's clock has shown then, by this one's. What is left of a lease stays, and grows by the
// way that it has come.
LogTime Machine::here(LogTime time, LogTime stamp) const {
  return time.ms + stamp_.ms >= stamp.ms ? LogTime{time.ms + stamp_.ms - stamp.ms} : LogTime();
}

void Machine::take_in_session(SessionId id, const ExportedState& part, Applied& out) {
  const Session& there = part.sessions.at(id);
  auto [at, is_new] = sessions_.try_emplace(id);
  Session& session = sessions_.edit(at);
  if (is_new) {
    session.ttl = there.ttl;
    session.who = there.who;
    session.owner = there.owner;
    session.ancestors = there.ancestors;
    session.shown = there.shown;
    session.by = there.by;
    session.is_inactive = true;
  }
  if (session.is_inactive) {
    session.end = std::max(session.end, here(there.end, part.stamp));
    session.is_inactive = there.is_inactive;
  }
  acknowledge(id, session, there.acknowledged, out);
  session.overflowed = std::max(session.overflowed, there.overflowed);
  for (const auto& [sequence, outcome] : there.outcomes) {
    if (sequence <= session.acknowledged || session.waiting.contains(sequence)) continue;
    Outcome its = translated(outcome, [&](LogTime time) { return here(time, part.stamp); });
    // Where its name comes along, what was known here is from before that had left.
    const auto about = there.about.find(sequence);
    if (about != there.about.end() && !about->second.empty()) {
      session.outcomes.insert_or_assign(sequence, std::move(its));
    } else {
      session.outcomes.emplace(sequence, std::move(its));
    }
  }
  for (const auto& [sequence, name] : there.about) {
    if (session.outcomes.contains(sequence)) session.about.emplace(sequence, name);
  }
  for (const TakenEntry& entry : there.taken) {
    const auto is_it = [&](const TakenEntry& known) {
      return known.token == entry.token && known.acquire == entry.acquire;
    };
    if (std::ranges::none_of(session.taken, is_it)) session.taken.push_back(entry);
  }
  if (session.taken.size() > kTakenMax)
    session.taken.erase(session.taken.begin(), session.taken.end() - static_cast<std::ptrdiff_t>(kTakenMax));
  if (is_new) join_families(id, session);
}

void Machine::take_in_hold(Token token, const ExportedState& part) {
  Hold hold = part.holds.at(token);
  hold.since = here(hold.since, part.stamp);
  for (auto* end : {&hold.detached_end, &hold.max_end, &hold.owed_until}) {
    if (*end) *end = here(**end, part.stamp);
  }
  hold.entry_end.reset();
  for (HoldEntry& entry : hold.entries) {
    if (entry.max_end) entry.max_end = here(*entry.max_end, part.stamp);
    const auto session = sessions_.find(entry.session);
    if (session != sessions_.end()) sessions_.edit(entry.session).entries.try_emplace(entry.acquire, token);
  }
  for (std::size_t i = 0; i < hold.locks.size(); ++i) {
    const Holding holding{token, hold.owner, hold.locks[i].mode,
                          hold.slots.empty() ? kNoSlot : hold.slots[i]};
    auto name = use_name(hold.locks[i].name);
    auto& holders = locks_.edit(name).holders;
    holders.insert(std::ranges::upper_bound(holders, token, {}, &Holding::token), holding);
  }
  count_in_family(hold, true);
  if (hold.detached_end) expiries_.add({*hold.detached_end, Expiry::Kind::hold, token.value});
  if (hold.max_end) expiries_.add({*hold.max_end, Expiry::Kind::max, token.value});
  see_to_entry_end(token, hold);
  CHECK(holds_.try_emplace(token, std::move(hold)).second);
}

void Machine::take_in_block(Token token, const ExportedState& part) {
  Block block = part.blocks.at(token);
  block.until = here(block.until, part.stamp);
  if (block.owed_until) block.owed_until = here(*block.owed_until, part.stamp);
  for (HoldEntry& entry : block.entries) {
    if (entry.max_end) entry.max_end = here(*entry.max_end, part.stamp);
  }
  for (std::size_t i = 0; i < block.names.size(); ++i) {
    const Blocked blocked{token, block.modes.empty() ? std::nullopt : std::optional(block.modes[i]),
                          block.slots.empty() ? kNoSlot : block.slots[i]};
    auto name = use_name(block.names[i]);
    auto& all = locks_.edit(name).blocked_by;
    all.insert(std::ranges::upper_bound(all, token, {}, &Blocked::token), blocked);
  }
  expiries_.add({block.until, Expiry::Kind::block, token.value});
  CHECK(blocks_.try_emplace(token, std::move(block)).second);
}

void Machine::take_in_record(const std::string& name, const ExportedState& part) {
  RecordState record = part.records.at(name);
  record.written = here(record.written, part.stamp);
  if (record.end) record.end = here(*record.end, part.stamp);
  if (record.begun) record.begun = here(*record.begun, part.stamp);
  for (LateState& late : record.late) late.at = here(late.at, part.stamp);
  record.touched = ++last_.touch;
  if (record.end) expiries_.add({*record.end, Expiry::Kind::record, record.revision.value}, name);
  index_record(name, record, true);
  CHECK(records_.try_emplace(name, std::move(record)).second);
}

// At level 2 a transaction could write the key in a group that didn't own it, so both groups may have it. A
// write that followed the other has the higher revision, because each step of a move carries the counter.
void Machine::take_in_key(const std::string& key, const ExportedState& part) {
  KeyState state = part.keys.at(key);
  if (const auto known = keys_.find(key); known != keys_.end()) {
    if (known->second.revision > state.revision) return;
    forget_key(known);
  }
  if (state.end) state.end = here(*state.end, part.stamp);
  count_key(key, state, true);
  keys_.try_emplace(key, std::move(state));
}

// In the order in which they stood.
void Machine::take_in_line(const ExportedState& part, Freed& freed) {
  std::vector<std::tuple<std::uint64_t, SessionId, Sequence>> line;
  for (const auto& [id, session] : part.sessions) {
    for (const auto& [sequence, waiting] : session.waiting)
      line.emplace_back(waiting.place.arrival, id, sequence);
  }
  std::ranges::sort(line);
  for (const auto& [arrival, id, sequence] : line) {
    Waiting waiting = part.sessions.at(id).waiting.at(sequence);
    waiting.place.arrival = ++last_.arrival;
    join_line(id, sequence, part.sessions.at(id).owner, waiting);
    for (const Wanted& wanted : waiting.locks) freed.push_back(wanted.name);
    Session& session = sessions_.edit(id);
    if (sequence > session.acknowledged && !session.outcomes.contains(sequence)) {
      session.waiting.emplace(sequence, std::move(waiting));
    } else {
      // Its client has given it up meanwhile.
      give_up(waiting, freed);
    }
  }
}

}  // namespace lock
