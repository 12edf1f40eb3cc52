// What the rules and the owners of sessions and tokens let a command do. Judged where it is applied: the same
// on every replica, and after its first copy may have been carried out.
#include <algorithm>
#include <utility>

#include "core/base/overload.hpp"
#include "core/state/machine.hpp"

namespace lock {
namespace {

Refused refuse_account(std::string_view account, Right right, std::string_view names) {
  return account.empty() ? refusal(Code::anonymous_lacks_right, name_of(right), names)
                         : refusal(Code::lacks_right, account, name_of(right), names);
}

Refused refuse_rightless(std::string_view account) {
  return account.empty() ? refusal(Code::anonymous_has_no_rights) : refusal(Code::has_no_rights, account);
}

// Who administers some names gives rights on them; all else is for who administers the cluster.
std::string names_to_administer(const PolicyChange& change) {
  return base::visit(base::Overload{
                         [](const Allow& c) { return c.names; },
                         [](const Disallow& c) { return c.names; },
                         [](const auto&) { return std::string("*"); },
                     },
                     change);
}

// Of so many of the newest audit entries at most half are refusals of one account.
constexpr std::uint64_t kRefusalsLookedAt = 16;

// The number behind which the last kRefusalsLookedAt entries stand. Among several groups numbers have gaps.
std::uint64_t before_the_latest(const Audit& audit, std::uint64_t last) {
  const auto has_enough_behind = [&](std::uint64_t number) {
    std::uint64_t count = 0;
    for (auto at = audit.entries().upper_bound(number); at != audit.entries().end(); ++at) {
      if (++count == kRefusalsLookedAt) return true;
    }
    return false;
  };
  std::uint64_t low = 0, high = last - std::min(last, kRefusalsLookedAt);
  if (has_enough_behind(high)) return high;
  while (low + 1 < high) {
    const std::uint64_t middle = low + (high - low) / 2;
    (has_enough_behind(middle) ? low : high) = middle;
  }
  return low;
}

}  // namespace

std::optional<Refused> Machine::refuse_unknown(const Identity& by, LogTime now) const {
  if (!policy_->account_of(by, now)) {
    return refusal(Code::unknown_access_key);
  }
  if (!by.is_stranger || !policy_->is_open()) return std::nullopt;
  return refusal(Code::identity_required);
}

std::optional<Refused> Machine::refuse_any(const Identity& by, LogTime now) const {
  if (auto refused = refuse_unknown(by, now)) return refused;
  const auto account = *policy_->account_of(by, now);
  return policy_->allows_anything(account) ? std::nullopt : std::optional(refuse_rightless(account));
}

std::optional<Refused> Machine::refuse(const Identity& by, Right right, std::string_view names,
                                       LogTime now) const {
  if (auto refused = refuse_unknown(by, now)) return refused;
  const auto account = *policy_->account_of(by, now);
  return policy_->allows(account, right, names) ? std::nullopt
                                                : std::optional(refuse_account(account, right, names));
}

bool Machine::is_session_of(SessionId id, const Identity& by, LogTime now) const {
  const auto at = sessions_.find(id);
  const auto account = policy_->account_of(by, now);
  return at != sessions_.end() && account && (at->second.by.size() == 0 || at->second.by.view() == *account);
}

bool Machine::is_let_in(SessionId id, Session& session, const Identity& by) {
  if (level_ == base::kLevelFirst) return true;
  if (by.is_stranger && policy_->is_open()) return false;
  // The common case costs no copy of the name.
  if (by.key.empty() && session.by.view() == by.name) {
    account_ = session.by;
    return true;
  }
  const auto account = policy_->account_of(by, stamp_);
  if (!account) return false;
  if (session.by.size() == 0) {
    take_over(id, session, base::Bytes(*account));
  } else if (session.by.view() != *account) {
    return false;
  }
  account_ = session.by;
  return true;
}

// The holds that the session has taken become the account's, too.
void Machine::take_over(SessionId id, Session& session, const base::Bytes& account) {
  session.by = account;
  for (const auto& [acquire, token] : session.entries) {
    Hold& hold = holds_.edit(token);
    if (hold.acquirer == id && hold.by.size() == 0) hold.by = account;
  }
}

std::optional<Refused> Machine::refuse_opener(const OpenSession& request) {
  if (level_ == base::kLevelFirst) return std::nullopt;
  if (auto refused = refuse_any(request.by, stamp_)) return refused;
  if (const auto account = *policy_->account_of(request.by, stamp_); !account.empty())
    account_ = base::Bytes(account);
  auto above = request.ancestors;
  above.push_back(request.parent);
  for (const SessionId id : above) {
    const auto at = sessions_.find(id);
    if (at == sessions_.end() || is_own(at->second.by)) continue;
    return refusal(Code::foreign_parent_session, id);
  }
  for (const Token token : request.shown) {
    const auto at = holds_.find(token);
    if (at != holds_.end() && !is_own(at->second.by)) return refuse_token(token);
  }
  return std::nullopt;
}

std::optional<Refused> Machine::refuse_operator(const Identity& by) {
  if (level_ == base::kLevelFirst) return std::nullopt;
  if (auto refused = refuse(by, Right::administer, "*", stamp_)) return refused;
  account_ = base::Bytes(*policy_->account_of(by, stamp_));
  return std::nullopt;
}

// The first of them; nothing: there is none. What can't be a name is refused as such.
const std::string* Machine::find_unallowed(std::string_view account, Right right,
                                           const std::vector<Wanted>& locks) const {
  for (const Wanted& wanted : locks) {
    if (!policy_->allows(account, right, wanted.name) && check_name(wanted.name)) return &wanted.name;
  }
  return nullptr;
}

void Machine::refuse_waiters(Applied& out) {
  if (policy_->is_open() || waiters_ == 0) return;
  struct Unallowed {
    SessionId session;
    Sequence sequence;
    Refused refused;
  };
  std::vector<Unallowed> all;
  for (const auto& [id, session] : sessions_) {
    for (const auto& [sequence, waiting] : session.waiting) {
      const auto* name = find_unallowed(session.by.view(), Right::lock, waiting.locks);
      if (name != nullptr)
        all.push_back({id, sequence, refuse_account(session.by.view(), Right::lock, *name)});
    }
  }
  Freed freed;
  for (auto& [id, sequence, refused] : all) {
    const auto waiting = sessions_.edit(id).waiting.extract(sequence);
    give_up(waiting.mapped(), freed);
    answer_late(id, sequence, std::move(refused), out);
  }
  settle(freed, out);
}

// What is about a hold or a request of one's own needs no right: who has lost it can still let go.
std::optional<Refused> Machine::refuse_right(const Caller& caller, const Operation& operation) {
  if (policy_->is_open()) return std::nullopt;
  using Refusal = std::optional<Refused>;
  const auto need = [&](Right right, const std::vector<Wanted>& locks) -> Refusal {
    const auto* name = find_unallowed(account_.view(), right, locks);
    if (name == nullptr) return std::nullopt;
    Refused refused = refuse_account(account_.view(), right, *name);
    note_refusal(*name, caller.session.who, refused);
    return refused;
  };
  const auto need_for = [&](Right right, const std::string& name) {
    return need(right, {Wanted{name, Exclusive{}}});
  };
  const auto need_pattern = [&](Right right, const std::string& names) -> Refusal {
    if (policy_->allows(account_.view(), right, names)) return std::nullopt;
    Refused refused = refuse_account(account_.view(), right, names);
    note_refusal(check_pattern(names) ? names : scoped("*"), caller.session.who, refused);
    return refused;
  };
  // A conflict tells what has been written there.
  const auto need_keys = [&](const Transaction& o) -> Refusal {
    Refusal refused;
    for (const KeyRead& read : o.keys)
      if (!refused) refused = need_pattern(Right::see, scoped(read.key));
    for (const KeyIs& wanted : o.values)
      if (!refused) refused = need_pattern(Right::see, scoped(wanted.key));
    for (const RangeRead& read : o.ranges)
      if (!refused) refused = need_pattern(Right::see, pattern_of(read.range));
    for (const KeyWrite& write : o.writes)
      if (!refused) refused = need_pattern(Right::write, scoped(key_of(write)));
    return refused;
  };
  return base::visit(base::Overload{
                         [&](const Acquire& o) { return need(Right::lock, o.locks); },
                         [&](const Once& o) { return need_for(Right::lock, o.name); },
                         [&](const SetStatus& o) { return need_for(Right::write, o.name); },
                         [&](const ClearStatus& o) { return need_for(Right::write, o.name); },
                         [&](const Break& o) { return need_for(Right::break_holds, o.name); },
                         [](const Release&) { return Refusal(); },
                         [](const Renew&) { return Refusal(); },
                         [](const Cancel&) { return Refusal(); },
                         [](const Leave&) { return Refusal(); },
                         [](const Downgrade&) { return Refusal(); },
                         [](const FinishOnce&) { return Refusal(); },
                         [&](const Transaction& o) { return need_keys(o); },
                     },
                     operation);
}

Refused Machine::refuse_token(Token token) const {
  return refusal(Code::foreign_token, token);
}

// A caller that goes on trying doesn't drive out what else is kept.
void Machine::note_refusal(const std::string& name, const base::Bytes& who, Refused refused) {
  normalize(refused, level_);
  std::uint64_t known = 0;
  const std::uint64_t oldest = before_the_latest(audit_, last_.audit);
  for (auto at = audit_.entries().upper_bound(oldest); at != audit_.entries().end(); ++at) {
    const AuditRecord& record = *at->second.record;
    if (record.what != AuditWhat::refused || record.by != account_) continue;
    if (record.name == name && record.refusal == refused) return;
    ++known;
  }
  if (known < kRefusalsLookedAt / 2)
    note_down({name, AuditWhat::refused, Token(), who, {}, stamp_, account_, std::move(refused)});
}

void Machine::hide_unseen(Deadlock& deadlock) const {
  if (policy_->is_open()) return;
  for (auto& link : deadlock.cycle) {
    if (!policy_->allows(account_.view(), Right::see, link.waits_for))
      link = {"somebody", "a name that is not shown"};
  }
}

Reply Machine::change_policy(const ChangePolicy& request, Applied& out) {
  if (auto refused = refuse_unknown(request.by, stamp_)) return std::move(*refused);
  const auto account = *policy_->account_of(request.by, stamp_);
  account_ = base::Bytes(account);
  for (const PolicyChange& change : request.changes) {
    const auto names = names_to_administer(change);
    if (const auto status = check_pattern(names); !status) return status.failure();
    if (policy_->allows(account, Right::administer, names)) continue;
    Refused refused = refuse_account(account, Right::administer, names);
    note_refusal({}, {}, refused);
    return refused;
  }
  auto changed = std::make_shared<Policy>(*policy_);
  if (const auto status = changed->change(request.changes, stamp_); !status) return status.failure();
  const bool was_administrator = policy_->allows(account, Right::administer, "*");
  if (was_administrator && !changed->allows(account, Right::administer, "*")) {
    if (account.empty()) {
      return refusal(Code::locks_out_anonymous);
    }
    return refusal(Code::locks_out_caller, account);
  }
  const bool counts_anew = changed->state().quotas != policy_->state().quotas;
  const bool changes_rights = changed->has_other_rights_than(*policy_);
  out.changed_rights |= changes_rights;
  policy_ = std::move(changed);
  if (counts_anew) count_usage();
  if (changes_rights) refuse_waiters(out);
  for (const PolicyChange& change : request.changes)
    note_down({}, AuditWhat::policy, Token(), {}, describe(change));
  post_rules();
  return PolicyChanged{policy_->state().last_key};
}

PolicyView Machine::policy(const Identity& by, LogTime now) const {
  const auto account = policy_->account_of(by, now);
  const auto& state = policy_->state();
  PolicyView view;
  view.account = account.value_or("");
  view.is_open = policy_->is_open();
  view.is_whole = account && policy_->allows(*account, Right::administer, "*");
  if (!account) return view;
  const auto groups = policy_->groups_of(*account);
  const auto is_his = [&](const std::string& who) {
    return view.is_whole || who == *account || who == kEverybody ||
           std::ranges::any_of(groups, [&](const auto& group) { return who == "@" + group; });
  };
  for (const auto& [who, names] : state.rules) {
    if (is_his(who)) view.rules.emplace(who, names);
  }
  for (const auto& [group, accounts] : state.groups) {
    if (view.is_whole) {
      view.groups.emplace(group, accounts);
    } else if (is_his("@" + group)) {
      view.groups.emplace(group, std::vector<std::string>{*account});
    }
  }
  for (const auto& [digest, key] : state.keys) {
    if (!view.is_whole && key.account != *account) continue;
    const auto left = key.ends ? std::optional(time_between(now, *key.ends)) : std::nullopt;
    view.keys.push_back({key.number, key.account, key.note, time_between(key.made, now), left});
  }
  std::ranges::sort(view.keys, {}, &PolicyView::Key::number);
  std::size_t quota = 0;
  for (const auto& [names, bounds] : state.quotas) {
    const Usage& usage = usage_[quota++];
    if (policy_->allows(*account, Right::see, names))
      view.quotas.emplace(names, PolicyView::Used{bounds, usage});
  }
  return view;
}

Reply Machine::configure(const Configure& request) {
  if (auto refused = refuse_operator(request.by)) return std::move(*refused);
  Limits limits = limits_;
  for (const Setting& setting : request.settings) {
    if (const auto status = apply_setting(limits, setting); !status) return status.failure();
  }
  limits_ = limits;
  post_rules();
  if (level_ > base::kLevelFirst) {
    for (const Setting& setting : request.settings) {
      note_down({}, AuditWhat::limits, Token(), {}, setting.name + "=" + std::to_string(setting.value));
    }
  }
  return settings();
}

}  // namespace lock
