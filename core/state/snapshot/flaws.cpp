// What no machine could hold, an element at a time.
#include <algorithm>
#include <functional>
#include <set>
#include <string_view>

#include "core/api/modes.hpp"
#include "core/base/overload.hpp"
#include "core/state/snapshot/rebuild.hpp"

namespace lock {
namespace {

bool lasts(Millis time, Millis min, Millis max) {
  return time >= min && time <= max;
}

}  // namespace

const char* Rebuild::flaw_of(const Outcome& outcome) const {
  const auto& last = machine_.last_;
  const auto above = [](bool is_above) { return is_above ? "an answer is ahead of its counter" : nullptr; };
  return base::visit(
      base::Overload{
          [&](const Granted& v) { return above(!v.token || v.token > last.token); },
          [&](const StatusSet& v) { return above(!v.revision || v.revision > last.revision); },
          [&](const RevisionMismatch& v) { return above(v.actual > last.revision); },
          [&](const OnceOutcome& v) { return above(!v.ended.revision || v.ended.revision > last.revision); },
          [&](const OnceFinished& v) { return above(!v.revision || v.revision > last.revision); },
          [&](const Committed& v) { return above(v.revision > last.revision); },
          [&](const Conflict& v) { return above(v.actual > last.revision); },
          [&](const auto&) { return above(false); },
      },
      outcome);
}

const char* Rebuild::flaw_of(const Placement& placement) {
  const auto& pieces = placement.places.pieces();
  if (pieces.empty() || !pieces.begin()->first.empty()) return "a name belongs to no group";
  for (const auto& [to, outbox] : placement.outboxes) {
    if (outbox.waiting.size() > outbox.last) return "a group has more letters to send than it has written";
  }
  const auto& directory = placement.map.directory.pieces();
  if (directory.empty() || !directory.begin()->first.empty()) return "a name is missing in the directory";
  for (const auto& [group, replicas] : placement.map.groups) {
    if (!group || replicas.wanted.empty() || replicas.founding.founders.empty())
      return "a group is on no server";
  }
  return nullptr;
}

const char* Rebuild::flaw_of(const std::vector<Wanted>& locks) const {
  if (locks.empty() || locks.size() > widest_.names_per_request)
    return "a request is for no name, or too many";
  for (std::size_t i = 0; i < locks.size(); ++i) {
    if (!check_name(locks[i].name)) return "a request is for a name that can't be";
    if (i > 0 && !(locks[i - 1].name < locks[i].name)) return "the names of a request are out of order";
    const auto* counted = base::get_if<Counted>(&locks[i].mode);
    if (counted != nullptr && counted->limit == 0) return "a name has no permits";
  }
  return nullptr;
}

// Its names are in the order in which they were asked for.
const char* Rebuild::flaw_of_pool(const Waiting& waiting) const {
  if (waiting.any >= waiting.locks.size() || waiting.any > widest_.names_per_request ||
      waiting.locks.size() > widest_.names_per_pool)
    return "a pool has too few names, or too many";
  std::set<std::string_view> names;
  for (const Wanted& wanted : waiting.locks) {
    if (const char* flaw = flaw_of(std::vector<Wanted>{wanted})) return flaw;
    if (!names.insert(wanted.name).second) return "a pool has a name twice";
  }
  return nullptr;
}

const char* Rebuild::flaw_of(const Waiting& waiting) const {
  if (const char* flaw = waiting.any > 0 ? flaw_of_pool(waiting) : flaw_of(waiting.locks)) return flaw;
  if (!has_text(waiting.note.size())) return "a waiting request's note is too long";
  if (waiting.place.arrival == 0 || waiting.place.arrival > machine_.last_.arrival)
    return "a place in line can't be";
  if (waiting.detached && !lasts(*waiting.detached, widest_.ttl_min, widest_.ttl_max))
    return "a waiting request's lease is out of bounds";
  if (waiting.max_hold && !lasts(*waiting.max_hold, widest_.ttl_min, widest_.record_ttl_max))
    return "a waiting request's maximum hold is out of bounds";
  if (waiting.lock_delay > widest_.lock_delay_max) return "a lock delay is out of bounds";
  const bool is_plain = waiting.locks.size() == 1 && waiting.locks.front().mode == Mode(Exclusive{}) &&
                        waiting.place.level == 0 && !waiting.newest && !waiting.detached &&
                        !waiting.max_hold && waiting.lock_delay == Millis(0);
  if (waiting.once && !is_plain) return "a once asks for what it can't";
  if (waiting.terms && (!waiting.once || !can_be(*waiting.terms)))
    return "the terms of a waiting once can't be";
  return nullptr;
}

const char* Rebuild::flaw_of(SessionId id, const Session& session) const {
  const LogTime stamp = machine_.stamp_;
  if (!id || !machine_.was_given_out(id)) return "a session's number was never given out";
  if (!session.owner || session.owner > id) return "a session's owner was never there";
  if (session.ancestors.size() > kAncestorsMax || session.shown.size() > kAncestorsMax)
    return "a session runs under too many";
  if (std::ranges::adjacent_find(session.shown, std::greater_equal()) != session.shown.end())
    return "the tokens that a session shows are out of order";
  const auto& above = session.ancestors;
  if (!above.empty() && (!above.front() || (above.back() >= id && !machine_.placement_) ||
                         std::ranges::adjacent_find(above, std::greater_equal()) != above.end()))
    return "a session runs under one that can't be";
  if (!lasts(session.ttl, widest_.ttl_min, widest_.ttl_max))
    return "a session's time to live is out of bounds";
  if ((session.end <= stamp && !machine_.is_remote(id)) || session.end > stamp + session.ttl)
    return "a session's end can't be";
  if (!has_text(session.who.size())) return "a client's description is too long";
  // One more than the bound: a Cancel that took the last place answers its request too.
  // Each group that its names have come from may have let it have so many.
  if (session.outcomes.size() + session.waiting.size() > widest_.replies_per_session + 1 &&
      !machine_.placement_)
    return "a session has too many requests";
  for (const auto& [sequence, outcome] : session.outcomes) {
    if (sequence <= session.acknowledged) return "an answer is kept that was acknowledged";
    if (const char* flaw = flaw_of(outcome)) return flaw;
  }
  for (const auto& [sequence, waiting] : session.waiting) {
    if (sequence <= session.acknowledged || session.outcomes.contains(sequence))
      return "a request waits that was answered";
    if (const char* flaw = flaw_of(waiting)) return flaw;
  }
  if (session.taken.size() > kTakenMax) return "too many holds were taken from a session";
  for (const TakenEntry& entry : session.taken) {
    if (!entry.token || entry.token > machine_.last_.token) return "a token was never given out";
    if (entry.why.size() > 3 * widest_.text_bytes) return "a reason is too long";
  }
  return nullptr;
}

const char* Rebuild::flaw_of(const HoldEntry& entry, Token token, const Hold& hold) const {
  if (!entry.session || !machine_.was_given_out(entry.session) || !entry.acquire)
    return "an entry was never made";
  if (entry.detached && !hold.detached_end) return "a detached entry has no lease";
  if (const char* flaw = entry.locks.empty() ? nullptr : flaw_of(entry.locks)) return flaw;
  if (entry.max_end &&
      (*entry.max_end <= machine_.stamp_ || *entry.max_end > machine_.stamp_ + widest_.record_ttl_max))
    return "an entry's end can't be";
  const auto session = machine_.sessions_.find(entry.session);
  if (session == machine_.sessions_.end()) return entry.detached ? nullptr : "a holder's session isn't there";
  if (machine_.level_ == base::kLevelFirst && session->second.owner != hold.owner)
    return "a holder is another owner's";
  if (entry.acquire <= session->second.acknowledged) return nullptr;
  const auto outcome = session->second.outcomes.find(entry.acquire);
  const auto* granted =
      outcome == session->second.outcomes.end() ? nullptr : base::get_if<Granted>(&outcome->second);
  return granted != nullptr && granted->token == token ? nullptr : "a holder was never told";
}

const char* Rebuild::flaw_of(Token token, const Hold& hold) const {
  const LogTime stamp = machine_.stamp_;
  const auto ends = [&](const std::optional<LogTime>& end, Millis max) {
    return !end || (*end > stamp && *end <= stamp + max);
  };
  if (!token || token > machine_.last_.token) return "a token was never given out";
  if (const char* flaw = flaw_of(hold.locks)) return flaw;
  if (hold.since > stamp) return "a hold began in the future";
  if (!has_text(hold.note.size()) || !has_text(hold.who.size())) return "a holder's description is too long";
  if (!hold.owner || !hold.acquirer || hold.owner > hold.acquirer || !machine_.was_given_out(hold.acquirer))
    return "a holder was never there";
  const auto acquirer = machine_.sessions_.find(hold.acquirer);
  if (machine_.level_ == base::kLevelFirst && acquirer != machine_.sessions_.end() &&
      acquirer->second.owner != hold.owner)
    return "a holder is another owner's";
  if (!ends(hold.detached_end, widest_.ttl_max) || !ends(hold.max_end, widest_.record_ttl_max))
    return "a lease's end can't be";
  if (hold.lock_delay > widest_.lock_delay_max) return "a lock delay is out of bounds";
  if (!hold.slots.empty() && hold.slots.size() != hold.locks.size())
    return "a hold has more slots, or fewer, than names";
  if (hold.entries.empty() || hold.entries.size() > widest_.entries_per_hold)
    return "a hold has no entries, or too many";
  bool any_detached = false;
  for (const HoldEntry& entry : hold.entries) {
    any_detached = any_detached || entry.detached;
    if (const char* flaw = flaw_of(entry, token, hold)) return flaw;
  }
  if (hold.detached_end && !any_detached) return "a lease is nobody's";
  const bool is_plain = hold.locks.size() == 1 && hold.locks.front().mode == Mode(Exclusive{}) &&
                        hold.entries.size() == 1 && !any_detached && !hold.max_end;
  if (hold.once && !is_plain) return "a once holds what it can't";
  return nullptr;
}

const char* Rebuild::flaw_of(Token token, const Block& block) const {
  const LogTime stamp = machine_.stamp_;
  if (!token || token > machine_.last_.token || machine_.holds_.contains(token))
    return "a name is blocked by a hold that stands";
  if (block.until <= stamp || block.until > stamp + widest_.record_ttl_max) return "a block's end can't be";
  if (block.names.empty() || block.names.size() > widest_.names_per_request) return "a block is of no name";
  if ((!block.confirmable && !block.entries.empty()) || block.entries.size() > widest_.entries_per_hold)
    return "a block waits for those who can't end it";
  for (const HoldEntry& entry : block.entries) {
    if (!entry.session || !machine_.was_given_out(entry.session) || !entry.acquire)
      return "a block waits for nobody";
  }
  if (!block.modes.empty() && block.modes.size() != block.names.size())
    return "a block is in more ways, or fewer, than of names";
  if (!block.slots.empty() && block.slots.size() != block.names.size())
    return "a block has more slots, or fewer, than names";
  if (block.lock_delay > widest_.lock_delay_max) return "a lock delay is out of bounds";
  for (std::size_t i = 0; i < block.names.size(); ++i) {
    if (!check_name(block.names[i])) return "a blocked name can't be";
    if (i > 0 && !(block.names[i - 1] < block.names[i])) return "blocked names are out of order";
    // Whoever held it alone has left it.
    const LockState* lock = machine_.find_lock(block.names[i]);
    const Mode* held = lock == nullptr || lock->holders.empty() ? nullptr : &lock->holders.front().mode;
    if (held != nullptr && (base::holds_alternative<Exclusive>(*held) ||
                            (!block.modes.empty() && !go_together(block.modes[i], *held))))
      return "a blocked name is held";
  }
  return nullptr;
}

const char* Rebuild::flaw_of(const std::string& name, const RecordState& record) const {
  const auto& last = machine_.last_;
  const LogTime stamp = machine_.stamp_;
  if (!check_name(name)) return "a record has a name that can't be";
  if (!is_state(record.state)) return "a record's state can't be";
  if (record.value.size() > widest_.value_bytes || !has_text(record.writer.size()))
    return "a record is too large";
  if (!record.revision || record.revision > last.revision || revisions_.contains(record.revision.value))
    return "a revision was never given out, or twice";
  if (record.touched == 0 || record.touched > last.touch || touches_.contains(record.touched))
    return "a record was touched when it can't have been";
  if (record.written > stamp) return "a record was written in the future";
  if (record.end && (*record.end <= stamp || *record.end > stamp + widest_.record_ttl_max))
    return "a record's end can't be";
  if (record.attempt_token > last.token || (record.attempt == 0) != !record.attempt_token ||
      record.attempt > last.revision.value)
    return "a record's attempts can't be";
  if (record.token && (!*record.token || *record.token != record.attempt_token))
    return "a record's token can't be";
  if (record.late.size() > kLateMax) return "too many results came late";
  for (const LateState& late : record.late) {
    if (late.at > stamp || !has_text(late.who.size())) return "a late result can't be";
  }
  return nullptr;
}

bool Rebuild::can_be(const OnceTerms& terms) const {
  const bool has_sound_period =
      !terms.period || (terms.period->begins < terms.period->ends && has_text(terms.period->schedule.size()));
  return has_sound_period && lasts(terms.keep, widest_.ttl_min, widest_.record_ttl_max) &&
         has_text(terms.input.size()) && terms.attempts > 0 && terms.attempts <= widest_.attempts_max;
}

const char* Rebuild::flaw_of_once(const std::string& name, const RecordState& record) const {
  const LockState* lock = machine_.find_lock(name);
  const bool is_waited_for = lock != nullptr && lock->queue.onces() > 0;
  if (!record.once)
    return !record.end || is_waited_for ? "a record is waited for that no once made" : nullptr;
  const OnceTerms& terms = *record.once;
  if (name == kRecoveryRecord) return "a once has a name that it can't have";
  if (!can_be(terms) || record.attempt > terms.attempts) return "the terms of a once can't be";
  if (record.state == "running") {
    const Hold* hold = record.token ? machine_.find_hold(name, *record.token) : nullptr;
    return hold == nullptr || !hold->once || record.end ? "a once runs that nobody runs" : nullptr;
  }
  if (!is_finished(record.state) && record.state != "pending") return "a once's state can't be";
  if (record.end.has_value() == is_waited_for) return "a once's time can't be";
  if (record.state == "pending")
    return record.attempt < terms.attempts ? nullptr : "a once has no attempts left";
  return is_waited_for ? "a once is waited for that has ended" : nullptr;
}

const char* Rebuild::flaw_of(const std::string& key, const KeyState& state) const {
  if (key.empty() || key.size() > kKeyBytesMax || state.value.size() > widest_.value_bytes)
    return "a key is too long, or its value";
  if (!state.created || state.created > state.revision || state.revision > machine_.last_.revision ||
      state.writes == 0 || revisions_.contains(state.revision.value))
    return "the revision of a key can't be";
  if (state.end && (*state.end <= machine_.stamp_ ||
                    time_between(machine_.stamp_, *state.end) > kKeyTtlMax))
    return "the end of a key can't be";
  if (state.session && !machine_.sessions_.contains(state.session)) return "a key goes with no session";
  return nullptr;
}

const char* Rebuild::flaw_of(const AuditRecord& record) const {
  const bool is_of_key = is_scoped(record.name);
  const bool can_be = is_of_key ? record.name.size() <= kKeyScope.size() + kKeyBytesMax
                                : record.name.empty() || check_pattern(record.name).ok();
  if (!can_be) return "an audit entry has a name that can't be";
  const std::uint64_t newest = is_of_key ? machine_.last_.revision.value : machine_.last_.token.value;
  if (record.token.value > newest || record.at > machine_.stamp_)
    return "an audit entry is ahead of time";
  if (!has_text(record.who.size()) || why_of(record).size() > 3 * widest_.text_bytes)
    return "an audit entry is too long";
  return nullptr;
}

}  // namespace lock
