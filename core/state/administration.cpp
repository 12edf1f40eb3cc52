#include "core/state/administration.hpp"

#include <algorithm>
#include <utility>

#include "core/api/all_accounts.hpp"
#include "core/state/auth/authorization.hpp"
#include "core/state/data/status_writes.hpp"
#include "core/state/locks/queueing.hpp"
#include "core/state/shards/rules_broadcast.hpp"

namespace lock {
namespace {

// An administrator of some names may grant rights on them. Every other change concerns the whole cluster.
std::string names_to_administer(const PolicyChange& change) {
  if (const auto* allow = base::get_if<Allow>(&change)) return allow->names;
  if (const auto* disallow = base::get_if<Disallow>(&change)) return disallow->names;
  return "*";
}

bool names_all_accounts(const PolicyChange& change) {
  const auto* allow = base::get_if<Allow>(&change);
  const auto* disallow = base::get_if<Disallow>(&change);
  return (allow && allow->who == kAllAccounts) || (disallow && disallow->who == kAllAccounts);
}

}  // namespace

Reply apply(Context& ctx, const Configure& request) {
  if (auto refused = authorize_operator(ctx, request.by)) return std::move(*refused);
  Limits limits = ctx.head.limits;
  for (const Setting& setting : request.settings) {
    if (const auto status = apply_setting(limits, setting); !status) return status.failure();
  }
  ctx.head.limits = limits;
  broadcast_rules(ctx);
  if (ctx.head.rules().audits_limits) {
    for (const Setting& setting : request.settings)
      ctx.audit({}, AuditWhat::limits, Token(), {}, setting.name + "=" + std::to_string(setting.value));
  }
  return Settings{settings_of(limits)};
}

Reply apply(Context& ctx, const ChangePolicy& request) {
  if (auto refused = ctx.policy().refuse_unknown(request.by, ctx.head.stamp)) return std::move(*refused);
  const auto account = *ctx.policy().account_of(request.by, ctx.head.stamp);
  ctx.account = base::Bytes(account);
  for (const PolicyChange& change : request.changes) {
    const auto names = names_to_administer(change);
    if (const auto status = check_pattern(names); !status) return status.failure();
    if (ctx.policy().allows(account, Right::administer, names)) continue;
    Refused refused = lacks_right(account, Right::administer, names);
    audit_refusal(ctx, {}, {}, refused);
    return refused;
  }
  if (!ctx.head.rules().has_all_accounts_group && std::ranges::any_of(request.changes, names_all_accounts))
    return refusal(Code::bad_account_prefix);
  Policy changed = ctx.policy();
  if (const auto status = changed.change(request.changes, ctx.head.stamp, ctx.head.wall_time()); !status)
    return status.failure();
  if (ctx.policy().allows(account, Right::administer, "*") &&
      !changed.allows(account, Right::administer, "*"))
    return account.empty() ? refusal(Code::locks_out_anonymous) : refusal(Code::locks_out_caller, account);
  const bool changes_rights = changed.has_other_rights_than(ctx.policy());
  ctx.out.changed_rights |= changes_rights;
  ctx.state.set_policy(std::move(changed));
  if (changes_rights) refuse_forbidden_waiters(ctx);
  for (const PolicyChange& change : request.changes)
    ctx.audit({}, AuditWhat::policy, Token(), {}, describe(change));
  broadcast_rules(ctx);
  return PolicyChanged{ctx.policy().state().last_key};
}

Reply apply(Context& ctx, const CountQuotas&) {
  ctx.state.count_quotas();
  return MapChanged{};
}

Reply apply(Context& ctx, const FullDisks& command) {
  ctx.head.full_disks = command.members;
  return MembersChanged{};
}

// The state may come from a snapshot of the machine, after which further numbers were issued.
Reply apply(Context& ctx, const SetWallClock& command) {
  ctx.head.wall_offset = limited_time(command.offset);
  Counters& last = ctx.head.last;
  if (last.token >= kClockTokensMin && command.epoch <= kEpochMax.value) {
    last.token = std::max(last.token, Token(command.epoch));
    last.revision = std::max(last.revision, Revision(command.epoch));
    if (!ctx.shards.group()) last.session = std::max(last.session, SessionId(command.epoch));
  }
  return MapChanged{};
}

Reply apply(Context& ctx, const Recover& request) {
  // The default limits apply, because no client reads the reply and could retry within changed ones.
  constexpr Limits defaults;
  if (request.epoch_floor > kEpochMax.value) return refusal(Code::bad_token_floor, kEpochMax);
  if (request.no_grants_for < Millis(0) || request.no_grants_for > defaults.record_ttl_max)
    return refusal(Code::bad_grace_period, defaults.record_ttl_max);
  if (request.note.size() > defaults.value_bytes)
    return refusal(Code::recovery_note_too_long, defaults.value_bytes);
  Counters& last = ctx.head.last;
  last.token = std::max(last.token, Token(request.epoch_floor));
  if (ctx.head.rules().recovery_skips_ids) {
    // Clients may still use the session ids and revisions that the lost end of the log issued.
    last.session = std::max(last.session, SessionId(request.epoch_floor));
    last.revision = std::max(last.revision, Revision(request.epoch_floor));
  }
  if (ctx.head.rules().recovery_starts_epoch) {
    // A client that follows the audit trail from a lost number must not skip the new entries.
    last.audit = std::max(last.audit, request.epoch_floor);
    ctx.head.epoch = {Revision(request.epoch_floor), ctx.head.stamp};
  }
  ctx.head.grant_nothing_before(ctx.head.stamp + request.no_grants_for);
  SetStatus record;
  record.name = kRecoveryRecord;
  record.state = "done";
  record.value = request.note;
  record.ttl = defaults.record_ttl_max;
  // This record is written even if the store is full.
  return StatusSet{write_status(ctx, record, base::Bytes("lockd recover"), SessionId())};
}

}  // namespace lock
