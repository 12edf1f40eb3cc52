#include "core/state/parts/lock_validation.hpp"

#include <algorithm>

#include "core/api/modes.hpp"

namespace lock {
namespace {

Invalid validate_names(const std::vector<Wanted>& locks, std::size_t max) {
  if (locks.empty() || locks.size() > max) return "a request has no name, or too many";
  for (std::size_t i = 0; i < locks.size(); ++i) {
    if (!check_name(locks[i].name)) return "a request has an invalid name";
    if (i > 0 && locks[i - 1].name >= locks[i].name) return "the names of a request are out of order";
    const auto* counted = base::get_if<Counted>(&locks[i].mode);
    if (counted != nullptr && counted->limit == 0) return "a name has no permits";
  }
  return nullptr;
}

// The names of a pool are in the order of the request.
Invalid validate_pool(const Waiting& request, const Limits& widest) {
  if (request.pool() != nullptr) {
    if (request.any() == 0 || request.any() > widest.names_per_request || !check_name(request.pool()->name) ||
        refuse_labels(request.pool()->choice.labels, Tuning{}))
      return "a request for a pool is invalid";
    const auto is_exclusive = [](const Wanted& wanted) { return wanted.mode == Mode(Exclusive{}); };
    if (!std::ranges::all_of(request.locks, is_exclusive)) return "a request shares a member of a pool";
    return request.locks.empty() ? nullptr : validate_names(request.locks, widest.names_per_pool);
  }
  if (request.any() >= request.locks.size() || request.any() > widest.names_per_request)
    return "a request needs more names than its pool has";
  auto sorted = request.locks;
  std::ranges::sort(sorted, {}, &Wanted::name);
  return validate_names(sorted, widest.names_per_pool);
}

Invalid claim_slot(const std::string& name, const Mode* mode, std::uint32_t slot, Validator& validator) {
  const auto* counted = mode == nullptr ? nullptr : base::get_if<Counted>(mode);
  if (counted == nullptr) return slot == kNoSlot ? nullptr : "an uncounted name has a slot";
  if (slot >= counted->limit) return "a slot is out of range";
  return validator.slots.try_emplace({name, slot}).second ? nullptr : "two holders have the same slot";
}

bool is_one_exclusive_name(const std::vector<Wanted>& locks) {
  return locks.size() == 1 && base::holds_alternative<Exclusive>(locks.front().mode);
}

Invalid validate_ended(const std::vector<EndedEntry>& ended) {
  const auto exchanged =
      static_cast<std::size_t>(std::ranges::count(ended, EntryEnd::exchanged, &EndedEntry::how));
  if (std::max(exchanged, ended.size() - exchanged) > EndedEntry::kPerHoldMax)
    return "a hold remembers too many entries";
  const auto is_too_long = [](const EndedEntry& entry) { return entry.origin.size() > kOriginBytesMax; };
  return std::ranges::any_of(ended, is_too_long) ? "an ended entry's origin is too long" : nullptr;
}

bool is_valid_owner(const base::Bytes& owner, bool is_detached) {
  return owner.size() <= (is_detached ? kOwnerBytesMax : 0);
}

Invalid validate_entry(const HoldEntry& entry, Token token, const Hold& hold, const SessionTable& sessions,
                       const Validator& validator) {
  if (!validator.was_issued(entry.session) || !entry.acquire) return "a hold has an invalid entry";
  if (!entry.locks.empty()) {
    if (const Invalid invalid = validate_names(entry.locks, validator.widest.names_per_request))
      return invalid;
  }
  if (!validator.is_deadline(entry.max_end, validator.widest.record_ttl_max))
    return "an entry's expiry is out of range";
  if (entry.is_provisional && !entry.detached) return "a provisional entry is not detached";
  if (entry.is_endless && !entry.detached) return "an entry without expiry is not detached";
  if (entry.terms.origin.size() > kOriginBytesMax) return "an entry's origin is too long";
  if (!is_valid_owner(entry.terms.owner, entry.detached)) return "an entry has an invalid owner";
  const Session* session = sessions.find(entry.session);
  if (session == nullptr) return entry.detached ? nullptr : "a holder's session is missing";
  if (!validator.head.rules().nests_by_entries && session->owner != hold.owner)
    return "a holder has another owner";
  if (entry.acquire <= session->acknowledged) return nullptr;
  // The exporting group may have ended the session, and dropped its replies, before this group.
  if (entry.detached && validator.shards.placement() != nullptr) return nullptr;
  const auto outcome = session->outcomes.find(entry.acquire);
  // The reply was acknowledged selectively. A new group can import such a session before its level has risen.
  if (outcome == session->outcomes.end() && entry.acquire <= session->overflowed) return nullptr;
  const auto* granted =
      outcome == session->outcomes.end() ? nullptr : base::get_if<Granted>(&outcome->second);
  return granted != nullptr && granted->token == token ? nullptr : "the reply to a holder is missing";
}

}  // namespace

bool allows_waiters_without_record(const Validator& validator) {
  return validator.shards.placement() != nullptr;
}

bool has_other_limit(const LockState* lock, const Mode& mode) {
  const auto* counted = base::get_if<Counted>(&mode);
  return lock != nullptr && counted != nullptr && lock->limit().value_or(counted->limit) != counted->limit;
}

Invalid validate(const Waiting& request, Validator& validator) {
  const Limits& widest = validator.widest;
  const bool is_for_pool = request.any() > 0 || request.pool() != nullptr;
  if (const Invalid invalid = is_for_pool ? validate_pool(request, widest)
                                          : validate_names(request.locks, widest.names_per_request))
    return invalid;
  if (!validator.fits(request.note.size())) return "a waiting request's note is too long";
  if (request.terms.origin.size() > kOriginBytesMax) return "a waiting request's origin is too long";
  if (!is_valid_owner(request.terms.owner, request.detached.has_value()))
    return "a waiting request has an invalid owner";
  const std::uint64_t arrival = request.place.arrival;
  if (arrival == 0 || arrival > validator.head.last.arrival || !validator.arrivals.insert(arrival))
    return "a queue position was never issued, or issued twice";
  const bool is_endless = request.detached == kNoExpiry && validator.head.rules().has_endless_entries;
  if (request.detached && !is_endless && !validator.is_duration(*request.detached, widest.ttl_max))
    return "a waiting request's lease is out of range";
  if (request.provisional && !request.detached) return "a provisional request is not detached";
  if (request.max_hold && !validator.is_duration(*request.max_hold, widest.record_ttl_max))
    return "a waiting request's maximum hold is out of range";
  if (request.lock_delay > widest.lock_delay_max) return "a lock delay is out of range";
  const ForJob* job = request.job();
  if (job == nullptr) return nullptr;
  const bool is_plain = is_one_exclusive_name(request.locks) && request.place.level == 0 && !request.newest &&
                        !request.detached &&
                        (request.lock_delay == Millis(0) || validator.head.rules().delays_retries);
  const bool allows_maximum = validator.head.rules().has_period_table;
  if (!is_plain || (request.max_hold && !allows_maximum)) return "a waiting once has the options of a lock";
  if (job->terms && !validator.is_valid(*job->terms)) return "a waiting once has invalid terms";
  if (job->claim && (!job->terms || !job->terms->period || !job->claim->is_valid_for(*job->terms->period)))
    return "a waiting once has an invalid claim";
  return nullptr;
}

Invalid validate(Token token, const Hold& hold, const SessionTable& sessions, Validator& validator) {
  const Limits& widest = validator.widest;
  if (!validator.was_issued(token)) return "a token was never issued";
  if (const Invalid invalid = validate_names(hold.locks, widest.names_per_request)) return invalid;
  if (hold.since > validator.head.stamp) return "a hold began in the future";
  if (!validator.fits(hold.note.size()) || !validator.fits(hold.who.size()))
    return "a holder's description is too long";
  if (!hold.owner || hold.owner > hold.acquirer || !validator.was_issued(hold.acquirer))
    return "a holder never existed";
  const Session* acquirer = sessions.find(hold.acquirer);
  if (!validator.head.rules().nests_by_entries && acquirer != nullptr && acquirer->owner != hold.owner)
    return "a holder has another owner";
  if (!validator.is_deadline(hold.detached_end, widest.ttl_max) ||
      !validator.is_deadline(hold.max_end, widest.record_ttl_max))
    return "a hold's expiry is out of range";
  if (hold.lock_delay > widest.lock_delay_max) return "a lock delay is out of range";
  if (!hold.slots.empty() && hold.slots.size() != hold.locks.size()) return "a hold lacks one slot per name";
  for (std::size_t i = 0; i < hold.slots.size(); ++i) {
    const Wanted& lock = hold.locks[i];
    if (const Invalid invalid = claim_slot(lock.name, &lock.mode, hold.slots[i], validator)) return invalid;
  }
  if (hold.entries.empty() || hold.entries.size() > widest.entries_per_hold)
    return "a hold has no entries, or too many";
  for (const HoldEntry& entry : hold.entries) {
    if (const Invalid invalid = validate_entry(entry, token, hold, sessions, validator)) return invalid;
  }
  if (const Invalid invalid = validate_ended(hold.ended)) return invalid;
  if (hold.kept_for.size() > kRemarkBytes) return "a hold lists too many processes";
  if (std::ranges::any_of(hold.entries, &HoldEntry::has_lease) != hold.detached_end.has_value())
    return "a hold has only one of a lease and a detached entry";
  const bool is_plain = is_one_exclusive_name(hold.locks) && hold.entries.size() == 1 &&
                        !hold.is_detached() && (!hold.max_end || validator.head.rules().has_period_table) &&
                        !(hold.once && hold.is_run_without_record);
  return hold.is_run() && !is_plain ? "a running once has the options of a lock" : nullptr;
}

Invalid validate(Token token, const Block& block, const LockTable& locks, Validator& validator) {
  const Limits& widest = validator.widest;
  const std::size_t size = block.names.size();
  if (!validator.was_issued(token) || locks.holds().contains(token)) return "a block has an invalid token";
  if (block.leases_end > validator.head.stamp + widest.record_ttl_max ||
      !validator.is_deadline(block.until, block.leases_end ? kNoExpiry : widest.record_ttl_max))
    return "a block's expiry is out of range";
  if (size == 0 || size > widest.names_per_request) return "a block has no name, or too many";
  if (block.entries.size() > (block.confirmable ? widest.entries_per_hold : 0))
    return "a block has too many entries";
  for (const HoldEntry& entry : block.entries) {
    if (!validator.was_issued(entry.session) || !entry.acquire) return "a block has an invalid entry";
  }
  if (const Invalid invalid = validate_ended(block.ended)) return invalid;
  if (!block.modes.empty() && block.modes.size() != size) return "a block lacks one mode per name";
  if (!block.slots.empty() && block.slots.size() != size) return "a block lacks one slot per name";
  if (block.lock_delay > widest.lock_delay_max) return "a lock delay is out of range";
  for (std::size_t i = 0; i < size; ++i) {
    const std::string& name = block.names[i];
    if (!check_name(name)) return "a block has an invalid name";
    if (i > 0 && block.names[i - 1] >= name) return "the names of a block are out of order";
    const Mode* mode = block.modes.empty() ? nullptr : &block.modes[i];
    const LockState* lock = locks.find(name);
    const Mode* held = lock == nullptr || lock->holders.empty() ? nullptr : &lock->holders.front().mode;
    if (held != nullptr &&
        (base::holds_alternative<Exclusive>(*held) || (mode && !go_together(*mode, *held))))
      return "a blocked name is held";
    if (block.slots.empty()) continue;
    if (const Invalid invalid = claim_slot(name, mode, block.slots[i], validator)) return invalid;
  }
  return nullptr;
}

}  // namespace lock
