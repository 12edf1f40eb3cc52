#include "core/state/snapshot/rebuild.hpp"

#include <algorithm>
#include <utility>

#include "core/api/modes.hpp"

namespace lock {
namespace {

base::Status verdict(const char* flaw) {
  if (flaw == nullptr) return base::Done{};
  return base::Error{std::string("not the image of a machine: ") + flaw};
}

}  // namespace

base::Status Rebuild::begin(const Head& head) {
  const auto& last = head.counters;
  for (const auto number :
       {last.session.value, last.token.value, last.revision.value, last.arrival, last.touch, last.audit}) {
    if (number >= kTokenEnd.value) return verdict("its numbers are used up");
  }
  Limits limits = machine_.limits_;
  for (const Setting& setting : head.settings) {
    if (!apply_setting(limits, setting)) return verdict("a setting is out of bounds");
  }
  if (settings_of(limits) != head.settings) return verdict("its settings are not those that there are");
  if (head.sessions > widest_.sessions || head.records > widest_.records + 1 ||
      head.audits > widest_.audit_entries || head.keys > widest_.records)
    return verdict("it is larger than a machine may be");
  machine_.level_ = head.level;
  machine_.limits_ = limits;
  machine_.stamp_ = head.stamp;
  machine_.last_ = last;
  if (const char* flaw = Policy::flaw_of(head.policy, head.stamp)) return verdict(flaw);
  machine_.policy_ = std::make_shared<const Policy>(head.policy);
  machine_.usage_.assign(head.policy.quotas.size(), Usage());
  machine_.full_disks_ = head.full_disks;
  if (const char* flaw = head.placement ? flaw_of(*head.placement) : nullptr) return verdict(flaw);
  if (head.placement) machine_.placement_ = std::make_shared<Placement>(*head.placement);
  awaited_ = head;
  if (!head.rest) return base::Done{};
  if (head.rest->since > head.stamp || head.rest->until <= head.stamp ||
      head.rest->until - head.rest->since > 2 * widest_.record_ttl_max)
    return verdict("its rest is over");
  machine_.rest_ = head.rest;
  machine_.expiries_.add({head.rest->until, Expiry::Kind::rest, 0});
  return base::Done{};
}

const char* Rebuild::lacks_before(Kind kind) const {
  if (machine_.sessions_.size() != awaited_.sessions) return "it lacks sessions";
  if (kind > Kind::hold && machine_.holds_.size() != awaited_.holds) return "it lacks holds";
  if (kind > Kind::block && machine_.blocks_.size() != awaited_.blocks) return "it lacks blocks";
  if (kind > Kind::record && machine_.records_.size() != awaited_.records) return "it lacks records";
  if (kind > Kind::audit && machine_.audit_.entries().size() != awaited_.audits)
    return "it lacks audit entries";
  if (kind > Kind::key && machine_.keys_.size() != awaited_.keys) return "it lacks keys";
  return nullptr;
}

const char* Rebuild::join_families(SessionId id, const Session& session) {
  const auto owner = machine_.sessions_.find(session.owner);
  if (session.owner != id && owner != machine_.sessions_.end() && owner->second.owner != session.owner)
    return "an owner is no owner itself";
  machine_.join_families(id, session);
  return nullptr;
}

const char* Rebuild::stand_in_line(SessionId id, const Session& session) {
  for (const auto& [sequence, waiting] : session.waiting) {
    if (!arrivals_.insert(waiting.place.arrival)) return "two have one place in line";
    for (const Wanted& wanted : waiting.locks) {
      auto at = machine_.use_name(wanted.name);
      LockState& lock = machine_.locks_.edit(at);
      const auto limit = lock.limit();
      const auto* counted = base::get_if<Counted>(&wanted.mode);
      if (limit && counted != nullptr && *limit != counted->limit) return "a name has two limits";
      if (waiting.once && lock.queue.onces() == 0) ++waited_records_;
      // Another place than every other: the arrival is.
      lock.queue.insert(
          {waiting.place, id, sequence, session.owner, wanted.mode, waiting.newest, waiting.once});
      machine_.count(wanted.name, &Usage::waiters, 1);
    }
    ++machine_.waiters_;
    machine_.places_ += waiting.locks.size();
  }
  return nullptr;
}

base::Status Rebuild::add(SessionId id, Session session) {
  if (machine_.sessions_.size() >= awaited_.sessions) return verdict("it has more sessions than it says");
  if (id <= last_session_) return verdict("its sessions are out of order");
  if (const char* flaw = flaw_of(id, session)) return verdict(flaw);
  if (const char* flaw = join_families(id, session)) return verdict(flaw);
  if (const char* flaw = stand_in_line(id, session)) return verdict(flaw);
  if (!machine_.is_remote(id)) machine_.expiries_.add({session.end, Expiry::Kind::session, id.value});
  machine_.sessions_.try_emplace(id, std::move(session));
  last_session_ = id;
  return base::Done{};
}

// Into the sessions of its entries.
const char* Rebuild::enter(Token token, const Hold& hold) {
  for (const HoldEntry& entry : hold.entries) {
    auto session = machine_.sessions_.find(entry.session);
    if (session == machine_.sessions_.end()) continue;
    if (!machine_.sessions_.edit(session).entries.try_emplace(entry.acquire, token).second)
      return "one request was granted twice";
  }
  return nullptr;
}

const char* Rebuild::take_slot(const std::string& name, const std::optional<Mode>& mode, std::uint32_t slot) {
  const auto* counted = mode ? base::get_if<Counted>(&*mode) : nullptr;
  if ((slot == kNoSlot) != (counted == nullptr) || (counted != nullptr && slot >= counted->limit))
    return "a holder has a slot that can't be";
  if (counted == nullptr || slots_.try_emplace({name, slot}).second) return nullptr;
  return "two holders have one slot";
}

const char* Rebuild::take_names(Token token, const Hold& hold) {
  for (std::size_t i = 0; i < hold.locks.size(); ++i) {
    const Wanted& wanted = hold.locks[i];
    auto at = machine_.use_name(wanted.name);
    LockState& lock = machine_.locks_.edit(at);
    if (!lock.holders.empty() && !go_together(lock.holders.front().mode, wanted.mode))
      return "a name has holders that don't go together";
    const auto* counted = base::get_if<Counted>(&wanted.mode);
    if (counted != nullptr &&
        (lock.limit().value_or(counted->limit) != counted->limit || lock.holders.size() >= counted->limit))
      return "a name has more holders than permits, or two limits";
    const std::uint32_t slot = hold.slots.empty() ? kNoSlot : hold.slots[i];
    const char* flaw = hold.slots.empty() ? nullptr : take_slot(wanted.name, wanted.mode, slot);
    if (flaw != nullptr) return flaw;
    lock.holders.push_back({token, hold.owner, wanted.mode, slot});
  }
  return nullptr;
}

base::Status Rebuild::add(Token token, Hold hold) {
  if (const char* flaw = lacks_before(Kind::hold)) return verdict(flaw);
  if (machine_.holds_.size() >= awaited_.holds) return verdict("it has more holds than it says");
  if (token <= last_token_) return verdict("its holds are out of order");
  if (const char* flaw = flaw_of(token, hold)) return verdict(flaw);
  if (const char* flaw = enter(token, hold)) return verdict(flaw);
  if (const char* flaw = take_names(token, hold)) return verdict(flaw);
  const auto session = machine_.sessions_.find(hold.acquirer);
  if (session != machine_.sessions_.end() && session->second.who == hold.who) hold.who = session->second.who;
  machine_.count_in_family(hold, true);
  if (hold.detached_end) machine_.expiries_.add({*hold.detached_end, Expiry::Kind::hold, token.value});
  if (hold.max_end) machine_.expiries_.add({*hold.max_end, Expiry::Kind::max, token.value});
  machine_.see_to_entry_end(token, hold);
  if (hold.once) ++waited_runs_;
  machine_.holds_.try_emplace(token, std::move(hold));
  last_token_ = token;
  return base::Done{};
}

base::Status Rebuild::add(Token token, Block block) {
  if (const char* flaw = lacks_before(Kind::block)) return verdict(flaw);
  if (machine_.blocks_.size() >= awaited_.blocks) return verdict("it has more blocks than it says");
  if (token <= last_block_) return verdict("its blocks are out of order");
  if (const char* flaw = flaw_of(token, block)) return verdict(flaw);
  for (std::size_t i = 0; i < block.names.size(); ++i) {
    auto at = machine_.use_name(block.names[i]);
    const auto mode = block.modes.empty() ? std::nullopt : std::optional(block.modes[i]);
    const std::uint32_t slot = block.slots.empty() ? kNoSlot : block.slots[i];
    const char* flaw = block.slots.empty() ? nullptr : take_slot(block.names[i], mode, slot);
    if (flaw != nullptr) return verdict(flaw);
    machine_.locks_.edit(at).blocked_by.push_back({token, mode, slot});
  }
  machine_.expiries_.add({block.until, Expiry::Kind::block, token.value});
  machine_.blocks_.try_emplace(token, std::move(block));
  last_block_ = token;
  return base::Done{};
}

void Rebuild::share(base::Bytes& writer) {
  if (writer == last_writer_) writer = last_writer_;
  last_writer_ = writer;
}

base::Status Rebuild::add(const std::string& name, RecordState record) {
  if (const char* flaw = lacks_before(Kind::record)) return verdict(flaw);
  if (machine_.records_.size() >= awaited_.records) return verdict("it has more records than it says");
  if (!machine_.records_.empty() && name <= last_name_) return verdict("its records are out of order");
  if (const char* flaw = flaw_of(name, record)) return verdict(flaw);
  if (const char* flaw = flaw_of_once(name, record)) return verdict(flaw);
  const LockState* lock = machine_.find_lock(name);
  if (lock != nullptr && lock->queue.onces() > 0) --waited_records_;
  if (record.once && record.state == "running") --waited_runs_;
  share(record.writer);
  revisions_.insert(record.revision.value);
  touches_.insert(record.touched);
  if (record.end) machine_.expiries_.add({*record.end, Expiry::Kind::record, record.revision.value}, name);
  machine_.index_record(name, record, true);
  machine_.records_.try_emplace(name, std::move(record));
  last_name_ = name;
  return base::Done{};
}

base::Status Rebuild::add(std::uint64_t number, AuditRecord record) {
  if (const char* flaw = lacks_before(Kind::audit)) return verdict(flaw);
  if (machine_.audit_.entries().size() >= awaited_.audits)
    return verdict("it has more audit entries than it says");
  if (number <= last_number_ || number > machine_.last_.audit)
    return verdict("its audit entries are out of order");
  if (const char* flaw = flaw_of(record)) return verdict(flaw);
  machine_.audit_.add(number, std::move(record), widest_.audit_entries + 1);
  last_number_ = number;
  return base::Done{};
}

base::Status Rebuild::add(const std::string& key, KeyState state) {
  if (const char* flaw = lacks_before(Kind::key)) return verdict(flaw);
  if (machine_.keys_.size() >= awaited_.keys) return verdict("it has more keys than it says");
  if (!machine_.keys_.empty() && key <= last_key_) return verdict("its keys are out of order");
  if (const char* flaw = flaw_of(key, state)) return verdict(flaw);
  revisions_.insert(state.revision.value);
  machine_.count_key(key, state, true);
  machine_.keys_.try_emplace(key, std::move(state));
  last_key_ = key;
  return base::Done{};
}

base::Result<Machine> Rebuild::finish() {
  if (lacks_before(Kind::end) != nullptr) return verdict("it is cut short").failure();
  if (waited_records_ > 0 || waited_runs_ > 0) return verdict("a once has no record").failure();
  return std::move(machine_);
}

bool Rebuild::shed(std::size_t elements) {
  return machine_.shed(elements) && arrivals_.shed(elements) && revisions_.shed(elements) &&
         touches_.shed(elements) && slots_.shed(elements);
}

}  // namespace lock
