// What a command has coming, by what is known of who asks.
#include <algorithm>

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
                  [](const auto&) {},  // about what one has: it needs no right
              },
              operation);
  return need;
}

// That the operation gives back, renews or writes under.
std::optional<lock::Token> token_in(const lock::Operation& operation) {
  using Named = std::optional<lock::Token>;
  return base::visit(base::Overload{
                         [](const lock::Release& o) { return Named(o.token); },
                         [](const lock::Renew& o) { return Named(o.token); },
                         [](const lock::Downgrade& o) { return Named(o.token); },
                         [](const lock::FinishOnce& o) { return Named(o.token); },
                         [](const lock::SetStatus& o) { return o.token; },
                         [](const auto&) { return Named(); },
                     },
                     operation);
}

}  // namespace

std::string told_as(const std::string& account) {
  return account.empty() ? "somebody without an account" : account;
}

Permissions::Bar Permissions::bar_for_key(const std::string& digest) const {
  return {"the access key that was shown opens nothing", false,
          rules_->revoked().contains(digest) ? "revoked_keys_refused" : nullptr};
}

Permissions::Bar Permissions::lacks(const std::string& account, lock::Right right,
                                    const std::string& names) const {
  if (rules_->may(account, right, names)) return {};
  return {told_as(account) + " lacks the right '" + lock::name_of(right) + "' on " + names, false,
          "rights_refused"};
}

Permissions::Bar Permissions::bar_for_session(lock::SessionId session, const lock::Identity& by) {
  const auto account = rules_->account_of(by, now_);
  if (!account) {
    auto bar = bar_for_key(by.key);
    bar.is_of_session = true;
    return bar;
  }
  const auto owner = owner_of(session);
  if (owner.empty() || owner == *account) return {};
  return {"session " + std::to_string(session.value) + " is " + owner + "'s, not " + told_as(*account) + "'s",
          true, "foreign_sessions_refused"};
}

Permissions::Bar Permissions::bar_for_token(const std::string& account, lock::Token token,
                                            const lock::Machine& before) const {
  const auto owner = tokens_.find(token);
  if (owner == tokens_.end() || owner->second.empty() || owner->second == account) return {};
  const bool stands = before.holds().contains(token) || before.blocks().contains(token);
  return {
      "token " + std::to_string(token.value) + " is " + owner->second + "'s, not " + told_as(account) + "'s",
      false, stands ? "foreign_tokens_refused" : nullptr};
}

Permissions::Bar Permissions::bar_for_opener(const lock::OpenSession& command, const lock::Machine& before) {
  const auto account = rules_->account_of(command.by, now_);
  if (!account) return bar_for_key(command.by.key);
  if (!rules_->may_anything(*account))
    return {told_as(*account) + " may do nothing at all", false, "rights_refused"};
  auto above = command.ancestors;
  above.push_back(command.parent);
  for (const auto session : above) {
    if (!before.sessions().contains(session)) continue;
    auto bar = bar_for_session(session, command.by);
    bar.is_of_session = false;
    if (!bar.why.empty()) return bar;
  }
  for (const auto token : command.shown) {
    if (!before.holds().contains(token)) continue;
    if (auto bar = bar_for_token(*account, token, before); !bar.why.empty()) return bar;
  }
  return {};
}

Permissions::Bar Permissions::bar_for_operation(const std::string& account, const lock::Operation& operation,
                                                const lock::Machine& before) {
  const auto need = need_of(operation);
  for (const auto& name : need.names) {
    if (auto bar = lacks(account, need.right, name); !bar.why.empty()) return bar;
  }
  const auto token = token_in(operation);
  return token ? bar_for_token(account, *token, before) : Bar{};
}

Permissions::Bar Permissions::bar_for_change(const lock::ChangePolicy& command) {
  const auto account = rules_->account_of(command.by, now_);
  if (!account) return bar_for_key(command.by.key);
  for (const auto& change : command.changes) {
    const auto* allow = base::get_if<lock::Allow>(&change);
    const auto* disallow = base::get_if<lock::Disallow>(&change);
    const auto names = allow ? allow->names : disallow ? disallow->names : "*";
    if (auto bar = lacks(*account, lock::Right::administer, names); !bar.why.empty()) return bar;
  }
  return {};
}

Permissions::Bar Permissions::bar_for(const lock::Command& command, const lock::Machine& before) {
  return base::visit(base::Overload{
                         [&](const lock::OpenSession& c) { return bar_for_opener(c, before); },
                         [&](const lock::KeepAlive& c) { return bar_for_session(c.session, c.by); },
                         [&](const lock::CloseSession& c) { return bar_for_session(c.session, c.by); },
                         [&](const lock::Sequenced& c) {
                           if (auto bar = bar_for_session(c.session, c.by); !bar.why.empty()) return bar;
                           return bar_for_operation(*rules_->account_of(c.by, now_), c.operation, before);
                         },
                         [&](const lock::Configure& c) {
                           const auto account = rules_->account_of(c.by, now_);
                           return account ? lacks(*account, lock::Right::administer, "*")
                                          : bar_for_key(c.by.key);
                         },
                         [&](const lock::ChangePolicy& c) { return bar_for_change(c); },
                         [](const lock::Recover&) { return Bar{}; },
                         [](const lock::FullDisks&) { return Bar{}; },
                         [](const lock::AddGroup&) { return Bar{}; },
                         [](const lock::MoveNames&) { return Bar{}; },
                         [](const lock::ChangeMap&) { return Bar{}; },
                         [](const lock::RegisterSession&) { return Bar{}; },
                         [](const lock::ReceiveMessages&) { return Bar{}; },
                         [](const lock::AcknowledgeMessages&) { return Bar{}; },
                     },
                     command);
}

}  // namespace check
