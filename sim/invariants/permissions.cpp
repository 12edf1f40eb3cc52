// Compares the replies to commands with the expected decisions.
#include "sim/invariants/permissions.hpp"

#include <algorithm>

#include "core/base/overload.hpp"

namespace check {

namespace {

bool has_code(const lock::Reply& reply, std::initializer_list<lock::Code> codes) {
  const auto* refused = base::get_if<lock::Refused>(&reply);
  return refused != nullptr && std::ranges::count(codes, refused->code) != 0;
}

// Returns whether the command had no effect and its reply reveals nothing that needs a right.
bool is_denied(const lock::Reply& reply) {
  return base::holds_alternative<lock::Refused>(reply) ||
         base::holds_alternative<lock::SessionExpired>(reply) ||
         base::holds_alternative<lock::NotHeld>(reply) || base::holds_alternative<lock::StaleToken>(reply) ||
         base::holds_alternative<lock::StaleSequence>(reply) ||
         base::holds_alternative<lock::Cancelled>(reply);
}

}  // namespace

bool is_for_want_of_a_right(const lock::Reply& reply) {
  using enum lock::Code;
  return has_code(
      reply, {lacks_right, anonymous_lacks_right, has_no_rights, anonymous_has_no_rights, unknown_access_key,
              foreign_parent_session, foreign_token, key_session_ended, key_session_unknown});
}

bool is_for_a_quota(const lock::Reply& reply) {
  using enum lock::Code;
  return has_code(
      reply, {quota_locks, quota_waiters, quota_records, quota_record_bytes, quota_keys, quota_key_bytes});
}

std::string Permissions::owner_of(lock::SessionId session) const {
  const auto at = sessions_.find(session);
  return at == sessions_.end() ? "" : at->second;
}

std::optional<std::string> Permissions::check_reply(const lock::Command& command, const lock::Reply& reply,
                                                    const lock::Machine& before) {
  const auto* sequenced = base::get_if<lock::Sequenced>(&command);
  const auto* keep_alive = base::get_if<lock::KeepAlive>(&command);
  const auto* close = base::get_if<lock::CloseSession>(&command);
  const auto session = sequenced    ? sequenced->session
                       : keep_alive ? keep_alive->session
                       : close      ? close->session
                                    : lock::SessionId();
  // Any caller may learn that a session does not exist.
  if (session && !before.sessions().contains(session)) return std::nullopt;
  const auto denial = denial_for(command, before);
  const bool is_retry = sequenced && checked_.contains({sequenced->session, sequenced->sequence});
  if (is_retry && !denial.is_of_session) return std::nullopt;
  if (sequenced && !denial.is_of_session) checked_.emplace(sequenced->session, sequenced->sequence);
  const std::string answer = lock::name_of(reply);
  if (!denial.why.empty()) {
    if (denial.counter) ++tried_[denial.counter];
    const bool is_right =
        denial.is_of_session ? base::holds_alternative<lock::SessionExpired>(reply) : is_denied(reply);
    if (!is_right) return denial.why + ", but the reply was " + answer;
    return std::nullopt;
  }
  // Cancel reports the outcome of another request unchanged.
  if (sequenced && base::holds_alternative<lock::Cancel>(sequenced->operation)) return std::nullopt;
  if (session && base::holds_alternative<lock::SessionExpired>(reply))
    return "session " + std::to_string(session.value) + " is open, but its owner received session_expired";
  if (is_for_want_of_a_right(reply))
    return "an allowed request was refused: " + base::get<lock::Refused>(reply).text();
  if (is_for_a_quota(reply)) {
    ++tried_["quotas_refused"];
    if (!sequenced || !is_over_quota(sequenced->operation, before))
      return "a request within the quota was refused: " + base::get<lock::Refused>(reply).text();
  }
  return std::nullopt;
}

// The holds that the session acquired and still has an entry in pass to the account with it.
void Permissions::take_over(lock::SessionId session, const std::string& account,
                            const lock::Machine& before) {
  sessions_[session] = account;
  const auto at = before.sessions().find(session);
  if (account.empty() || at == before.sessions().end()) return;
  for (const auto& [acquire, token] : at->second.entries) {
    const auto hold = tokens_.find(token);
    if (hold != tokens_.end() && hold->second.empty() && takers_[token] == session) hold->second = account;
  }
}

void Permissions::follow(const lock::Command& command, const lock::Reply& reply,
                         const lock::Machine& before) {
  const auto adopt = [&](lock::SessionId session, const lock::Identity& by) {
    const auto account = rules_->account_of(by, now_);
    if (account && !base::holds_alternative<lock::SessionExpired>(reply) && owner_of(session).empty())
      take_over(session, *account, before);
  };
  base::visit(base::Overload{
                  [&](const lock::OpenSession& c) {
                    const auto* opened = base::get_if<lock::SessionOpened>(&reply);
                    if (opened) adopt(opened->session, c.by);
                  },
                  [&](const lock::KeepAlive& c) { adopt(c.session, c.by); },
                  [&](const lock::CloseSession& c) { adopt(c.session, c.by); },
                  [&](const lock::Sequenced& c) {
                    adopt(c.session, c.by);
                    const auto* renew = base::get_if<lock::Renew>(&c.operation);
                    if (!renew || !base::holds_alternative<lock::Renewed>(reply)) return;
                    auto& owner = tokens_[renew->token];
                    if (owner.empty()) owner = owner_of(c.session);
                  },
                  [&](const lock::ChangePolicy& c) {
                    if (!base::holds_alternative<lock::PolicyChanged>(reply)) return;
                    ++tried_["policy_changes"];
                    auto changed = std::make_shared<PermissionRules>(*rules_);
                    for (const auto& change : c.changes) changed->follow(change, now_);
                    rules_ = std::move(changed);
                  },
                  [](const auto&) {},
              },
              command);
}

// Covers both immediate grants and grants after a wait.
std::optional<std::string> Permissions::check_grants(const lock::Applied& applied) {
  for (const auto& event : applied.events) {
    const auto* granted = base::get_if<lock::LockGranted>(&event);
    if (!granted) continue;
    const auto owner = owner_of(granted->session);
    tokens_[granted->token] = owner;
    takers_[granted->token] = granted->session;
    if (const auto denial = lacks(owner, lock::Right::lock, granted->name); !denial.why.empty())
      return denial.why + ", but was granted the lock";
  }
  return std::nullopt;
}

// Re-acquiring an existing hold reveals its token, and so gives access to what the token protects.
std::optional<std::string> Permissions::check_reentry(const lock::Sequenced& command,
                                                      const lock::Reply& reply) const {
  const auto* granted = base::get_if<lock::Granted>(&reply);
  const auto owner = granted ? tokens_.find(granted->token) : tokens_.end();
  if (owner == tokens_.end() || owner->second.empty() || owner->second == owner_of(command.session))
    return std::nullopt;
  return display_name(owner_of(command.session)) + " re-acquired the hold with token " +
         std::to_string(granted->token.value) + ", which is " + owner->second + "'s";
}

std::optional<std::string> Permissions::check_applied(lock::LogTime now, const lock::Command* command,
                                                      const lock::Applied& applied,
                                                      const lock::Machine& before,
                                                      const lock::Machine& after) {
  now_ = now;
  const auto answer =
      std::ranges::find_if(applied.answers, [](const auto& one) { return one.command.has_value(); });
  const auto* reply = answer == applied.answers.end() ? nullptr : &answer->reply;
  // Level 1 has no accounts.
  const bool is_checked = before.level() > base::kLevelFirst;
  std::optional<std::string> wrong;
  if (is_checked && command && reply) wrong = check_reply(*command, *reply, before);
  if (is_checked && command && reply) follow(*command, *reply, before);
  if (auto found = check_grants(applied); found && !wrong) wrong = std::move(found);
  if (!is_checked || wrong) return wrong;
  const auto* sequenced = command ? base::get_if<lock::Sequenced>(command) : nullptr;
  if (sequenced && reply) wrong = check_reentry(*sequenced, *reply);
  return wrong ? wrong : check_usage(before, after);
}

}  // namespace check
