#include "core/state/snapshot/rebuild.hpp"

#include <utility>

#include "core/state/parts/lock_validation.hpp"

namespace lock {
namespace {

base::Status verdict(const char* flaw) {
  if (flaw == nullptr) return base::Done{};
  return base::Error{std::string("invalid snapshot: ") + flaw};
}

}  // namespace

base::Status Rebuild::begin(const Head& head) {
  const auto& last = head.counters;
  for (const auto number : {last.session.value, last.token.value, last.revision.value, last.arrival,
                            last.touch, last.audit, head.epoch.floor.value}) {
    if (number >= kTokenEnd.value) return verdict("a counter is out of range");
  }
  Limits limits = state_.head.limits;
  for (const Setting& setting : head.settings) {
    if (!apply_setting(limits, setting)) return verdict("a limit is out of range");
  }
  if (settings_of(limits) != head.settings)
    return verdict("the list of limits is incomplete or out of order");
  const Limits& widest = validator_.widest;
  if (head.sessions > widest.sessions || head.records > widest.records + 1 ||
      head.audits > widest.audit_entries || head.keys > widest.records ||
      head.erased_keys.size() > Tuning{}.erased_keys)
    return verdict("the state exceeds the largest possible limits");
  if (const char* flaw = Policy::validation_error(head.policy, head.stamp)) return verdict(flaw);
  if (head.rest && (head.rest->since > head.stamp || head.rest->until <= head.stamp ||
                    head.rest->until - head.rest->since > 2 * widest.record_ttl_max))
    return verdict("the grace period is out of range");
  if (head.epoch.began > head.stamp) return verdict("the last recovery has a time in the future");
  state_.head = {head.level, limits, head.stamp, last, head.rest, head.full_disks, head.epoch};
  state_.head.wall_offset = limited_time(head.wall_offset);
  if (const Invalid invalid = state_.restore_policy(Policy(head.policy), head.uncounted_quotas))
    return verdict(invalid);
  if (head.placement) state_.shards = ShardState(*head.placement);
  state_.keys.erased().restore(head.erased_keys);
  validator_ = Validator(state_.head, state_.shards);
  missing_ = {head.sessions, head.holds, head.blocks, head.records,
              head.audits,   head.keys,  head.jobs,   head.pool_members};
  return verdict(state_.shards.validate());
}

template <class Key>
Invalid Rebuild::count(Kind kind, const Key& key, Key& previous) {
  const auto own = static_cast<std::size_t>(kind);
  for (std::size_t earlier = 0; earlier < own; ++earlier) {
    if (missing_[earlier] > 0) return "it has fewer elements than its header declares";
  }
  if (missing_[own] == 0) return "it has more elements than its header declares";
  if (key <= previous) return "its elements are out of order";
  --missing_[own];
  previous = key;
  return nullptr;
}

base::Status Rebuild::add(SessionId id, Session session) {
  if (const char* flaw = count(Kind::session, id, last_session_)) return verdict(flaw);
  if (const char* flaw = state_.locks.restore_waiters(id, session, validator_)) return verdict(flaw);
  if (!allows_waiters_without_record(validator_)) {
    for (const auto& [sequence, waiting] : session.waiting)
      onces_without_record_ += waiting.needs_record() ? 1 : 0;
  }
  return verdict(state_.sessions.restore(id, std::move(session), validator_));
}

base::Status Rebuild::add(Token token, Hold hold) {
  if (const char* flaw = count(Kind::hold, token, last_hold_)) return verdict(flaw);
  if (hold.once) ++onces_without_record_;
  return verdict(state_.locks.restore(token, std::move(hold), state_.sessions, validator_));
}

base::Status Rebuild::add(Token token, Block block) {
  if (const char* flaw = count(Kind::block, token, last_block_)) return verdict(flaw);
  return verdict(state_.locks.restore(token, std::move(block), validator_));
}

base::Status Rebuild::add(const std::string& name, RecordState record) {
  if (const char* flaw = count(Kind::record, name, last_name_)) return verdict(flaw);
  const LockState* lock = allows_waiters_without_record(validator_) ? nullptr : state_.locks.find(name);
  if (lock != nullptr) onces_without_record_ -= lock->queue.onces();
  if (record.once && record.state == "running") --onces_without_record_;
  // Equal texts share their bytes.
  if (record.writer == last_writer_) record.writer = last_writer_;
  last_writer_ = record.writer;
  return verdict(state_.records.restore(name, std::move(record), state_.locks, validator_));
}

base::Status Rebuild::add(std::uint64_t number, AuditRecord record) {
  if (const char* flaw = count(Kind::audit, number, last_number_)) return verdict(flaw);
  if (!state_.head.rules().has_jobs_and_pools && record.what >= AuditWhat::pool)
    return verdict("an audit entry needs a higher feature level");
  return verdict(state_.audit.restore(number, std::move(record), validator_));
}

base::Status Rebuild::add(const std::string& key, KeyState state) {
  if (const char* flaw = count(Kind::key, key, last_key_)) return verdict(flaw);
  return verdict(state_.keys.restore(key, std::move(state), state_.sessions, validator_));
}

base::Status Rebuild::add(const std::string& name, Job job) {
  if (const char* flaw = count(Kind::job, name, last_job_)) return verdict(flaw);
  return verdict(state_.jobs.restore(name, std::move(job), validator_));
}

base::Status Rebuild::add(const std::string& name, PoolMember member) {
  if (const char* flaw = count(Kind::member, name, last_member_)) return verdict(flaw);
  return verdict(state_.pools.restore(name, std::move(member), validator_));
}

std::optional<RecordState> Rebuild::take_independent_record(const std::string& name) {
  if (!state_.records.find(name)->end || state_.shards.other_owner(name)) return std::nullopt;
  return state_.records.take(name);
}

std::optional<KeyState> Rebuild::take_independent_key(const std::string& key) {
  if (state_.keys.find(key)->session || state_.shards.other_owner(scoped(key))) return std::nullopt;
  return state_.keys.take(key);
}

base::Result<Machine> Rebuild::finish() {
  if (missing_ != decltype(missing_){}) return verdict("it is truncated").failure();
  if (onces_without_record_ > 0) return verdict("a once has no record").failure();
  if (const Invalid invalid = state_.validate_pool_waiters()) return verdict(invalid).failure();
  return Machine(std::move(state_));
}

bool Rebuild::shed(std::size_t elements) {
  return state_.shed(elements) && validator_.shed(elements);
}

}  // namespace lock
