#include "core/state/data/key_writes.hpp"

#include <charconv>
#include <utility>

#include "core/state/auth/quota_checks.hpp"
#include "core/state/data/capacity.hpp"
#include "core/state/parts/numbering.hpp"

namespace lock {
namespace {

std::optional<std::int64_t> whole_number(std::string_view text) {
  std::int64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (text.empty() || error != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return number;
}

// Returns the key as a PutKey or an AddToKey leaves it, without its new revision.
Checked<KeyState> written(const Context& ctx, const KeyWrite& write, const KeyState* old,
                          Committed& committed) {
  // A new key could stand for a lock whose holder the recovered log has forgotten.
  if (ctx.head.grace_period && old == nullptr) return in_grace_period(ctx.head);
  KeyState state = old == nullptr ? KeyState() : *old;
  ++state.writes;
  if (const auto* add = base::get_if<AddToKey>(&write)) {
    const auto before = old == nullptr ? 0 : whole_number(old->value.view());
    std::int64_t sum = 0;
    if (!before) return refusal(Code::not_an_integer);
    if (__builtin_add_overflow(*before, add->by, &sum)) return refusal(Code::sum_out_of_range);
    committed.sums.push_back(sum);
    state.value = base::Bytes(std::to_string(sum));
    return state;
  }
  const auto& put = base::get<PutKey>(write);
  state.value = put.value;
  if (old != nullptr && put.keeps_end) return state;
  if (put.ttl && (*put.ttl <= Millis(0) || *put.ttl > kKeyTtlMax))
    return refusal(Code::bad_key_ttl, kKeyTtlMax);
  const Session* session = ctx.sessions.find(put.session);
  if (put.session && (session == nullptr || !ctx.may_use(session->by))) {
    return put.session == kSessionOfNoGroup ? refusal(Code::key_session_unknown)
                                            : refusal(Code::key_session_ended, put.session);
  }
  state.end = put.ttl ? std::optional(ctx.head.stamp + *put.ttl) : std::nullopt;
  state.session = put.session;
  return state;
}

RecordGrowth growth_of(const std::string& key, const KeyState* before, const KeyState* after) {
  const auto size = [&](const KeyState* state) {
    return state == nullptr ? 0 : static_cast<std::int64_t>(key.size() + state->value.size());
  };
  return {&key, (after != nullptr ? 1 : 0) - (before != nullptr ? 1 : 0), size(after) - size(before)};
}

std::optional<Refused> refuse_too_many(const State& state, const std::vector<RecordGrowth>& writes) {
  std::int64_t keys = 0, bytes = 0;
  for (const RecordGrowth& write : writes) {
    keys += write.count;
    bytes += write.bytes;
  }
  if (exceeds(state.records.rows().size() + state.keys.rows().size(), keys, state.head.limits.records) ||
      exceeds(state.records.bytes() + state.keys.bytes(), bytes, state.head.limits.record_bytes))
    return store_is_full(state);
  return refuse_keys_over_quota(state, writes);
}

std::string events_of(const KeyWrite& write) {
  if (const auto* put = base::get_if<PutKey>(&write)) return put->events;
  const auto* erase = base::get_if<EraseKey>(&write);
  return erase == nullptr ? std::string() : erase->events;
}

void remember_erased(Context& ctx, const std::string& key, Revision last_write) {
  if (ctx.head.rules().tracks_erased_keys && !key.starts_with(kMessageKeys))
    ctx.keys.erased().add(key, last_write, ctx.head.limits.tuning.erased_keys);
}

// Reports the keys that the caller has created and erased again within the transaction.
void report_transient_keys(Context& ctx, const Caller& caller, const Transaction& request) {
  for (const KeyWrite& write : request.writes) {
    const auto* erase = base::get_if<EraseKey>(&write);
    if (erase == nullptr || erase->events.empty() || ctx.keys.find(erase->key) != nullptr) continue;
    const Revision revision = ctx.next_revision();
    remember_erased(ctx, erase->key, revision);
    ctx.out.events.push_back(KeyErased{scoped(erase->key), KeyErased::Reason::erased, revision, caller.id,
                                       caller.session.who, erase->events});
  }
}

Revision write_key(Context& ctx, const Caller& caller, const KeyWrite& write, KeyState state) {
  const std::string& key = key_of(write);
  ctx.will_change_key(key);
  const Revision revision = ctx.next_revision();
  state.revision = revision;
  if (!state.created) {
    state.created = revision;
    ctx.audit(scoped(key), AuditWhat::created, Token(revision.value), caller.session.who);
  }
  ctx.out.events.push_back(
      KeyWritten{scoped(key), state.value, revision, caller.id, caller.session.who, events_of(write)});
  ctx.keys.put(key, std::move(state));
  return revision;
}

}  // namespace

// All writes are planned before the first is applied, so that a refusal changes nothing.
Outcome execute(Context& ctx, const Caller& caller, const Transaction& request) {
  if (auto conflict = ctx.keys.find_conflict(request)) return std::move(*conflict);
  Committed committed;
  std::vector<RecordGrowth> writes;
  std::vector<std::pair<const KeyWrite*, std::optional<KeyState>>> results;  // nullopt erases the key
  for (const KeyWrite& write : request.writes) {
    const KeyState* old = ctx.keys.find(key_of(write));
    std::optional<KeyState> result;
    if (base::holds_alternative<EraseKey>(write)) {
      if (old == nullptr) continue;
      ++committed.erased;
    } else {
      auto state = written(ctx, write, old, committed);
      if (!state) return state.failure();
      result = std::move(state.value());
    }
    writes.push_back(growth_of(key_of(write), old, result ? &*result : nullptr));
    results.emplace_back(&write, std::move(result));
  }
  if (auto refused = refuse_too_many(ctx.state, writes)) return std::move(*refused);
  if (ctx.head.rules().tracks_erased_keys) {
    report_transient_keys(ctx, caller, request);
    committed.skipped = lane_of(ctx.shards.placement(), ctx.head.level).stride - 1;
  }
  for (auto& [write, state] : results) {
    if (state) {
      committed.revision = write_key(ctx, caller, *write, std::move(*state));
    } else {
      remove_key(ctx, key_of(*write), KeyErased::Reason::erased, caller.id, caller.session.who,
                 events_of(*write));
    }
  }
  return committed;
}

void remove_key(Context& ctx, const std::string& key, KeyErased::Reason reason, SessionId session,
                const base::Bytes& who, std::string events) {
  const KeyState state = ctx.keys.take(key);
  if (ctx.shards.has_other_groups() && ctx.is_copy(scoped(key))) return;
  ctx.will_change_key(key);
  remember_erased(ctx, key, state.revision);
  const AuditWhat what = reason == KeyErased::Reason::erased    ? AuditWhat::erased
                         : reason == KeyErased::Reason::expired ? AuditWhat::expired
                                                                : AuditWhat::closed;
  ctx.audit(scoped(key), what, Token(state.created.value), who);
  ctx.out.events.push_back(KeyErased{scoped(key), reason, state.revision, session, who, std::move(events)});
}

}  // namespace lock
