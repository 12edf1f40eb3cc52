// Decides whether a command must be denied, given the caller's identity.
#include <algorithm>
#include <iterator>

#include "core/base/overload.hpp"
#include "sim/invariants/permissions.hpp"

namespace check {

namespace {

struct Need {
  lock::Right right;
  std::vector<std::string> names;
};
Need need_of(const lock::Operation& operation) {
  Need need{lock::Right::see, {}};
  base::visit(base::Overload{
                  [&](const lock::Acquire& o) {
                    need.right = lock::Right::lock;
                    for (const auto& wanted : o.locks) need.names.push_back(wanted.name);
                  },
                  [&](const lock::Once& o) {
                    need = {lock::Right::lock, {o.name}};
                  },
                  [&](const lock::SetStatus& o) {
                    need = {lock::Right::write, {o.name}};
                  },
                  [&](const lock::ClearStatus& o) {
                    need = {lock::Right::write, {o.name}};
                  },
                  [&](const lock::Break& o) {
                    need = {lock::Right::break_holds, {o.name}};
                  },
                  [&](const lock::ChangePool& o) {
                    need = {lock::Right::write, o.members};
                    need.names.push_back(o.pool);
                  },
                  [&](const lock::RemoveJob& o) {
                    need = {lock::Right::write, {o.name}};
                  },
                  [&](const lock::PauseJob& o) {
                    need = {lock::Right::write, {o.name}};
                  },
                  [&](const lock::ReportRun& o) {
                    need = {lock::Right::write, {o.name}};
                  },
                  [](const lock::Transaction&) {},  // See denial_for_keys().
                  // Operations on the caller's own holds and requests need no right.
                  [](const lock::Release&) {},
                  [](const lock::Renew&) {},
                  [](const lock::Cancel&) {},
                  [](const lock::Leave&) {},
                  [](const lock::Downgrade&) {},
                  [](const lock::FinishOnce&) {},
              },
              operation);
  return need;
}

// Returns all names of the hold or the block that the request would end.
std::vector<std::string> names_ended_by(const lock::Break& request, const lock::Machine& before) {
  std::vector<std::string> names;
  if (const auto hold = before.holds().find(request.token); hold != before.holds().end()) {
    for (const auto& wanted : hold->second.locks) names.push_back(wanted.name);
  }
  const auto block = before.blocks().find(request.token);
  if (request.now && block != before.blocks().end() && block->second.confirmable) names = block->second.names;
  if (std::ranges::count(names, request.name) == 0) names.clear();
  return names;
}

// Returns the token that the operation releases, renews or writes under.
std::optional<lock::Token> token_in(const lock::Operation& operation) {
  using Named = std::optional<lock::Token>;
  return base::visit(base::Overload{
                         [](const lock::Release& o) { return Named(o.token); },
                         [](const lock::Renew& o) { return Named(o.token); },
                         [](const lock::Downgrade& o) { return Named(o.token); },
                         [](const lock::FinishOnce& o) { return Named(o.token); },
                         [](const lock::ReportRun& o) { return Named(o.token); },
                         [](const lock::SetStatus& o) { return o.token; },
                         [](const auto&) { return Named(); },
                     },
                     operation);
}

}  // namespace

std::string display_name(const std::string& account) {
  return account.empty() ? "an unauthenticated client" : account;
}

Permissions::Denial Permissions::denial_for_key(const std::string& digest) const {
  return {"the presented access key is not valid", false,
          rules_->revoked().contains(digest) ? "revoked_keys_refused" : nullptr};
}

Permissions::Denial Permissions::lacks(const std::string& account, lock::Right right,
                                       const std::string& names) const {
  if (rules_->may(account, right, names)) return {};
  return {display_name(account) + " lacks the permission '" + lock::name_of(right) + "' on " + names, false,
          "rights_refused"};
}

Permissions::Denial Permissions::denial_for_session(lock::SessionId session, const lock::Identity& by) {
  const auto account = rules_->account_of(by, now_);
  if (!account) {
    auto denial = denial_for_key(by.key);
    denial.is_of_session = true;
    return denial;
  }
  const auto owner = owner_of(session);
  if (owner.empty() || owner == *account) return {};
  return {"session " + std::to_string(session.value) + " is " + owner + "'s, not " + display_name(*account) +
              "'s",
          true, "foreign_sessions_refused"};
}

Permissions::Denial Permissions::denial_for_token(const std::string& account, lock::Token token,
                                                  const lock::Machine& before) const {
  const auto owner = tokens_.find(token);
  if (owner == tokens_.end() || owner->second.empty() || owner->second == account) return {};
  const bool stands = before.holds().contains(token) || before.blocks().contains(token);
  return {"token " + std::to_string(token.value) + " is " + owner->second + "'s, not " +
              display_name(account) + "'s",
          false, stands ? "foreign_tokens_refused" : nullptr};
}

Permissions::Denial Permissions::denial_for_opener(const lock::OpenSession& command,
                                                   const lock::Machine& before) {
  const auto account = rules_->account_of(command.by, now_);
  if (!account) return denial_for_key(command.by.key);
  if (!rules_->may_open_session(*account))
    return {display_name(*account) + " has no permissions", false, "rights_refused"};
  auto above = command.ancestors;
  above.push_back(command.parent);
  for (const auto session : above) {
    if (!before.sessions().contains(session)) continue;
    auto denial = denial_for_session(session, command.by);
    denial.is_of_session = false;
    if (!denial.why.empty()) return denial;
  }
  for (const auto token : command.shown) {
    if (!before.holds().contains(token)) continue;
    if (auto denial = denial_for_token(*account, token, before); !denial.why.empty()) return denial;
  }
  return {};
}

Permissions::Denial Permissions::denial_for_operation(const std::string& account,
                                                      const lock::Operation& operation,
                                                      const lock::Machine& before) {
  if (const auto* transaction = base::get_if<lock::Transaction>(&operation))
    return denial_for_keys(account, *transaction);
  auto need = need_of(operation);
  const auto* broken = base::get_if<lock::Break>(&operation);
  if (broken) std::ranges::copy(names_ended_by(*broken, before), std::back_inserter(need.names));
  for (const auto& name : need.names) {
    if (auto denial = lacks(account, need.right, name); !denial.why.empty()) return denial;
  }
  const auto token = token_in(operation);
  return token ? denial_for_token(account, *token, before) : Denial{};
}

bool Permissions::meets_protected_waiter(const std::string& account, const lock::Operation& operation,
                                         const lock::Machine& before) const {
  const auto* acquire = base::get_if<lock::Acquire>(&operation);
  if (!acquire || acquire->queueing != lock::Queueing(lock::Newest{true}) || !acquire->wait ||
      acquire->any > 0)
    return false;
  const auto is_protected = [&](const lock::Wanted& wanted) {
    return !rules_->may(account, lock::Right::break_holds, wanted.name);
  };
  if (std::ranges::any_of(acquire->locks, is_protected)) return false;
  for (const auto& wanted : acquire->locks) {
    const auto row = before.locks().find(wanted.name);
    if (row == before.locks().end()) continue;
    for (const auto& waiter : row->second.queue) {
      const auto& request = before.state().sessions.request_of(waiter);
      if (request.any() == 0 && std::ranges::any_of(request.locks, is_protected)) return true;
    }
  }
  return false;
}

// A condition reveals what it compares, so it needs the right to see.
Permissions::Denial Permissions::denial_for_keys(const std::string& account,
                                                 const lock::Transaction& transaction) const {
  Denial denial;
  const auto need = [&](lock::Right right, const std::string& key) {
    if (denial.why.empty()) denial = lacks(account, right, "kv:" + key);
  };
  for (const auto& read : transaction.keys) need(lock::Right::see, read.key);
  for (const auto& value : transaction.values) need(lock::Right::see, value.key);
  for (const auto& write : transaction.writes)
    need(lock::Right::write, base::visit([](const auto& one) { return one.key; }, write));
  for (const auto& read : transaction.ranges) {
    if (denial.why.empty() && !rules_->may_see(account, read.range))
      denial.why = display_name(account) + " may not see all keys from '" + read.range.first + "'";
  }
  denial.counter = "key_rights_refused";
  return denial;
}

Permissions::Denial Permissions::denial_for_operator(const lock::Identity& by) const {
  const auto account = rules_->account_of(by, now_);
  return account ? lacks(*account, lock::Right::administer, "*") : denial_for_key(by.key);
}

Permissions::Denial Permissions::denial_for_change(const lock::ChangePolicy& command) {
  const auto account = rules_->account_of(command.by, now_);
  if (!account) return denial_for_key(command.by.key);
  for (const auto& change : command.changes) {
    const auto* allow = base::get_if<lock::Allow>(&change);
    const auto* disallow = base::get_if<lock::Disallow>(&change);
    const auto names = allow ? allow->names : disallow ? disallow->names : "*";
    if (auto denial = lacks(*account, lock::Right::administer, names); !denial.why.empty()) return denial;
  }
  return {};
}

Permissions::Denial Permissions::denial_for(const lock::Command& command, const lock::Machine& before) {
  return base::visit(base::Overload{
                         [&](const lock::OpenSession& c) { return denial_for_opener(c, before); },
                         [&](const lock::KeepAlive& c) { return denial_for_session(c.session, c.by); },
                         [&](const lock::CloseSession& c) { return denial_for_session(c.session, c.by); },
                         [&](const lock::Sequenced& c) {
                           if (auto denial = denial_for_session(c.session, c.by); !denial.why.empty())
                             return denial;
                           return denial_for_operation(*rules_->account_of(c.by, now_), c.operation, before);
                         },
                         [&](const lock::Configure& c) { return denial_for_operator(c.by); },
                         [&](const lock::ChangePolicy& c) { return denial_for_change(c); },
                         [&](const lock::EndGracePeriod& c) { return denial_for_operator(c.by); },
                         [](const lock::Recover&) { return Denial{}; },
                         [](const lock::SetWallClock&) { return Denial{}; },
                         [](const lock::FullDisks&) { return Denial{}; },
                         [](const lock::WithdrawWaiter&) { return Denial{}; },
                         [&](const lock::AddGroup& c) { return denial_for_operator(c.by); },
                         [&](const lock::MoveNames& c) { return denial_for_operator(c.by); },
                         [&](const lock::ChangeMap& c) { return denial_for_operator(c.by); },
                         [](const lock::ContinueMove&) { return Denial{}; },
                         [](const lock::CountQuotas&) { return Denial{}; },
                         [](const lock::RaiseAuditFloor&) { return Denial{}; },
                         [](const lock::SetUsageElsewhere&) { return Denial{}; },
                         [](const lock::RegisterSession&) { return Denial{}; },
                         [](const lock::ReceiveMessages&) { return Denial{}; },
                         [](const lock::AcknowledgeMessages&) { return Denial{}; },
                     },
                     command);
}

}  // namespace check
