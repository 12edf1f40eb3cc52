#include "core/state/data/status_writes.hpp"

#include <utility>

#include "core/state/auth/authorization.hpp"
#include "core/state/auth/quota_checks.hpp"
#include "core/state/data/capacity.hpp"
#include "core/state/data/job_history.hpp"

namespace lock {
namespace {

std::optional<Refused> refuse_malformed(const SetStatus& request, const Limits& limits) {
  if (const auto name = check_name(request.name); !name) return name.failure();
  if (!is_state(request.state)) return refusal(Code::bad_state, kStateBytes);
  if (request.value.size() > limits.value_bytes)
    return refusal(Code::record_value_too_long, limits.value_bytes, request.value.size());
  if (request.ttl < limits.ttl_min || request.ttl > limits.record_ttl_max)
    return refusal(Code::bad_record_ttl, limits.ttl_min, limits.record_ttl_max);
  return std::nullopt;
}

Revision revision_of(const RecordState* record) {
  return record == nullptr ? Revision() : record->revision;
}

}  // namespace

// The token is checked before the revision, so a client that has lost its lock always learns that.
Outcome execute(Context& ctx, const Caller& caller, const SetStatus& request) {
  if (auto refused = refuse_malformed(request, ctx.head.limits)) return std::move(*refused);
  const Hold* hold = request.token ? ctx.locks.find_hold(request.name, *request.token) : nullptr;
  if (request.token && hold == nullptr) {
    ctx.out.events.push_back(StaleTokenRefused{request.name, *request.token, caller.id});
    return StaleToken{};
  }
  if (hold != nullptr && !ctx.may_use(hold->by))
    return refuse_foreign_token(ctx, request.name, caller.session.who, *request.token);
  const RecordState* old = ctx.records.find(request.name);
  if (old != nullptr && old->once) {
    return is_finished(old->state) ? refusal(Code::record_of_finished_once, request.name)
                                   : refusal(Code::record_of_active_once, request.name, old->state);
  }
  if (request.if_revision && *request.if_revision != revision_of(old))
    return RevisionMismatch{revision_of(old)};
  if (auto refused = refuse_record_over_quota(ctx.state, request.name, request.value.size()))
    return std::move(*refused);
  if (!make_space(ctx, request.name, request.value.size())) return store_is_full(ctx.state);
  return StatusSet{write_status(ctx, request, caller.session.who, caller.id)};
}

Outcome execute(Context& ctx, const Caller& caller, const ClearStatus& request) {
  if (const auto name = check_name(request.name); !name) return name.failure();
  const RecordState* old = ctx.records.find(request.name);
  if (old != nullptr && old->once && !is_finished(old->state)) {
    // A pending Once has an expiry exactly when no client waits to run it.
    const bool is_abandoned = ctx.head.rules().clears_abandoned_once && old->state == "pending" && old->end;
    if (!is_abandoned) return refusal(Code::record_of_active_once, request.name, old->state);
  }
  if (request.if_revision && *request.if_revision != revision_of(old))
    return RevisionMismatch{revision_of(old)};
  if (old == nullptr) return StatusCleared{false};
  if (old->once && old->once->period) {
    // `once --again` of 0.3.0 clears the record like this, and the pause would then refuse its run.
    if (request.if_revision && is_paused_now(ctx.state, request.name))
      return refusal(Code::job_paused, request.name);
    record_clear(ctx, request.name, *old->once->period);
  }
  remove_record(ctx, request.name, caller.id, caller.session.who);
  return StatusCleared{true};
}

Revision write_status(Context& ctx, const SetStatus& request, const base::Bytes& writer, SessionId session) {
  RecordState record;
  if (const RecordState* old = ctx.records.find(request.name)) {
    record.attempt = old->attempt;
    record.attempt_token = old->attempt_token;
    record.late = old->late;
  }
  record.state = request.state;
  record.code = request.code;
  record.value = base::Bytes(request.value);
  record.writer = writer;
  record.warning = base::Bytes(ctx.head.kept_warning(request.warning));
  record.token = request.token;
  if (request.token && *request.token != record.attempt_token) {
    record.attempt_token = *request.token;
    ++record.attempt;
  }
  record.end = ctx.head.stamp + request.ttl;
  return write_record(ctx, request.name, std::move(record), session);
}

Revision write_record(Context& ctx, const std::string& name, RecordState record, SessionId session) {
  ctx.will_change_record(name);
  const Revision revision = ctx.next_revision();
  record.revision = revision;
  record.written = ctx.head.stamp;
  record.wall_written = ctx.head.wall_time();
  record.touched = ++ctx.head.last.touch;
  ctx.out.events.push_back(
      StatusChanged{name, record.state, revision, record.token, session, record.writer, record.code});
  ctx.records.put(name, std::move(record));
  return revision;
}

void remove_record(Context& ctx, const std::string& name, SessionId session, const base::Bytes& who) {
  const Revision revision = ctx.records.take(name).revision;
  if (ctx.is_copy(name)) return;
  ctx.will_change_record(name);
  ctx.out.events.push_back(StatusChanged{name, {}, revision, std::nullopt, session, who, std::nullopt});
}

bool make_space(Context& ctx, const std::string& name, std::size_t value_bytes) {
  const auto evicted = plan_eviction(ctx.state, name, value_bytes);
  if (!evicted) return false;
  for (const auto& one : *evicted) remove_record(ctx, one);
  return true;
}

}  // namespace lock
