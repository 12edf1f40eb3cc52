#include "core/state/auth/authorization.hpp"

#include <algorithm>
#include <utility>

namespace lock {
namespace {

// At most half of this many newest audit entries are refusals of one account.
constexpr std::uint64_t kRecentEntries = 16;

// Returns the number after which the recent entries follow. With several groups the numbers have gaps.
std::uint64_t before_recent_entries(const Audit& audit, std::uint64_t last) {
  const auto has_enough_after = [&](std::uint64_t number) {
    std::uint64_t count = 0;
    for (auto at = audit.entries().upper_bound(number); at != audit.entries().end(); ++at) {
      if (++count == kRecentEntries) return true;
    }
    return false;
  };
  std::uint64_t low = 0, high = last - std::min(last, kRecentEntries);
  if (has_enough_after(high)) return high;
  while (low + 1 < high) {
    const std::uint64_t middle = low + (high - low) / 2;
    (has_enough_after(middle) ? low : high) = middle;
  }
  return low;
}

// An invalid lock name is refused later, with its own error.
std::optional<Use> find_missing_right(const Context& ctx, const Operation& operation) {
  auto uses = footprint_of(operation);
  // This order decides which right a refusal names, and is frozen.
  std::ranges::stable_sort(uses, {},
                           [](const Use& use) { return std::pair(use.right, use.range.has_value()); });
  const bool has_keys = base::holds_alternative<Transaction>(operation);
  for (Use& use : uses) {
    if (use.right && !ctx.policy().allows(ctx.account.view(), *use.right, use.rule_pattern()) &&
        (has_keys || check_name(use.name)))
      return std::move(use);
  }
  return std::nullopt;
}

}  // namespace

bool authenticate(Context& ctx, SessionId id, Session& session, const Identity& by) {
  if (!ctx.head.rules().checks_access) return true;
  if (by.is_unauthenticated && ctx.policy().is_open()) return false;
  // The common case skips this block, which copies the account's name.
  if (!by.key.empty() || session.by.view() != by.name) {
    const auto account = ctx.policy().account_of(by, ctx.head.stamp);
    if (!account || (session.by.size() != 0 && session.by.view() != *account)) return false;
    if (session.by.size() == 0) {
      ctx.sessions.set_account(session, base::Bytes(*account));
      for (const auto& [acquire, token] : session.entries) {
        Hold& hold = ctx.locks.edit_hold(token);
        if (hold.acquirer == id && hold.by.size() == 0) hold.by = session.by;
      }
    }
  }
  ctx.account = session.by;
  return true;
}

std::optional<Refused> authorize(Context& ctx, const OpenSession& request) {
  if (!ctx.head.rules().checks_access) return std::nullopt;
  if (auto refused = ctx.state.access.refuse_session(request.by, ctx.head.stamp, ctx.head.level))
    return refused;
  if (const auto account = *ctx.policy().account_of(request.by, ctx.head.stamp); !account.empty())
    ctx.account = base::Bytes(account);
  auto parents = request.ancestors;
  parents.push_back(request.parent);
  for (const SessionId id : parents) {
    const Session* parent = ctx.sessions.find(id);
    if (parent != nullptr && !ctx.may_use(parent->by)) return refusal(Code::foreign_parent_session, id);
  }
  for (const Token token : request.shown) {
    const auto at = ctx.locks.holds().find(token);
    if (at != ctx.locks.holds().end() && !ctx.may_use(at->second.by))
      return refuse_foreign_token(ctx, at->second.locks.front().name, base::Bytes(), token);
  }
  return std::nullopt;
}

std::optional<Refused> authorize_operator(Context& ctx, const Identity& by) {
  if (!ctx.head.rules().checks_access) return std::nullopt;
  if (auto refused = ctx.state.access.refuse(by, Right::administer, "*", ctx.head.stamp)) return refused;
  ctx.account = base::Bytes(*ctx.policy().account_of(by, ctx.head.stamp));
  return std::nullopt;
}

std::optional<Refused> authorize(Context& ctx, const Caller& caller, const Operation& operation) {
  if (ctx.policy().is_open()) return std::nullopt;
  const auto missing = find_missing_right(ctx, operation);
  if (!missing) return std::nullopt;
  const std::string& names = missing->rule_pattern();
  Refused refused = lacks_right(ctx.account.view(), *missing->right, names);
  // A key may contain bytes that no audit entry's name can have.
  const bool is_valid = !base::holds_alternative<Transaction>(operation) || check_pattern(names);
  audit_refusal(ctx, is_valid ? names : scoped("*"), caller.session.who, refused);
  return refused;
}

std::optional<Refused> authorize_break(Context& ctx, const Caller& caller, const std::string& name) {
  const std::string_view account = ctx.account.view();
  if (!ctx.head.rules().checks_all_broken_names || ctx.policy().allows(account, Right::break_holds, name))
    return std::nullopt;
  Refused refused = lacks_right(account, Right::break_holds, name);
  audit_refusal(ctx, name, caller.session.who, refused);
  if (ctx.policy().allows(account, Right::see, name)) return refused;
  return lacks_right(account, Right::break_holds, "another name that this request would end");
}

Refused refuse_foreign_token(Context& ctx, const std::string& name, const base::Bytes& who, Token token) {
  Refused refused = refusal(Code::foreign_token, token);
  if (ctx.head.rules().audits_foreign_tokens) audit_refusal(ctx, name, who, refused);
  return refused;
}

void audit_refusal(Context& ctx, const std::string& name, const base::Bytes& who, Refused refused) {
  normalize(refused, ctx.head.level);
  const auto& entries = ctx.state.audit.entries();
  std::uint64_t recent = 0;
  for (auto at = entries.upper_bound(before_recent_entries(ctx.state.audit, ctx.head.last.audit));
       at != entries.end(); ++at) {
    const AuditRecord& record = *at->second.record;
    if (record.what != AuditWhat::refused || record.by != ctx.account) continue;
    if (record.name == name && record.refusal == refused) return;
    ++recent;
  }
  if (recent < kRecentEntries / 2)
    ctx.audit({name, AuditWhat::refused, Token(), who, {}, ctx.head.stamp, ctx.account, std::move(refused)});
}

}  // namespace lock
