// Compares the replies to commands with the expected decisions.
#include "sim/invariants/permissions.hpp"

#include <algorithm>

#include "core/api/footprint.hpp"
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

// A retry gets the reply to its first copy, whatever the rules are by then.
bool is_retry(const lock::Sequenced& command, const lock::Machine& before) {
  const auto& session = before.sessions().at(command.session);
  return session.outcomes.contains(command.sequence) || session.waiting.contains(command.sequence);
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
  if ((session || sequenced) && !before.sessions().contains(session)) return std::nullopt;
  // The first group takes over the sessions of a removed group without a move.
  if (session && !sessions_.contains(session) && lock::owning_group_of(session) != before.group()) {
    sessions_[session] = before.sessions().at(session).by.view();
    adopted_sessions_.insert(session);
  }
  const auto denial = denial_for(command, before);
  if (sequenced && !denial.is_of_session && is_retry(*sequenced, before)) return std::nullopt;
  if (!denial.why.empty()) return check_denied(denial, command, reply);
  // Cancel reports the outcome of another request unchanged.
  if (sequenced && base::holds_alternative<lock::Cancel>(sequenced->operation)) return std::nullopt;
  if (session && base::holds_alternative<lock::SessionExpired>(reply))
    return "session " + std::to_string(session.value) + " is open, but its owner received session_expired";
  if (sequenced) return check_allowed(*sequenced, reply, before);
  if (is_for_want_of_a_right(reply) || is_for_a_quota(reply))
    return "an allowed request was refused: " + base::get<lock::Refused>(reply).text();
  return std::nullopt;
}

std::optional<std::string> Permissions::check_denied(const Denial& denial, const lock::Command& command,
                                                     const lock::Reply& reply) {
  if (const auto* elsewhere = base::get_if<lock::Elsewhere>(&reply)) {
    // The group of the first name decides. A redirect for a further name makes the server move that name.
    const auto* sequenced = base::get_if<lock::Sequenced>(&command);
    const bool moves_a_name =
        sequenced && !elsewhere->name.empty() && elsewhere->name != lock::name_in(sequenced->operation);
    if (!moves_a_name) return std::nullopt;
  }
  if (denial.counter) ++tried_[denial.counter];
  if (denial.is_of_session ? base::holds_alternative<lock::SessionExpired>(reply) : is_denied(reply))
    return std::nullopt;
  return denial.why + ", but the reply was " + lock::name_of(reply);
}

std::optional<std::string> Permissions::check_allowed(const lock::Sequenced& command,
                                                      const lock::Reply& reply, const lock::Machine& before) {
  const auto account = *rules_->account_of(command.by, now_);
  // A key can be bound only to an open session of the same account.
  bool has_bad_session = false;
  const auto* transaction = base::get_if<lock::Transaction>(&command.operation);
  for (std::size_t i = 0; transaction != nullptr && i < transaction->writes.size(); ++i) {
    const auto* put = base::get_if<lock::PutKey>(&transaction->writes[i]);
    if (put == nullptr || !put->session || (put->keeps_end && before.keys().contains(put->key))) continue;
    const bool exists = before.sessions().contains(put->session);
    const bool is_foreign = exists && !owner_of(put->session).empty() && owner_of(put->session) != account;
    if (is_foreign) ++tried_["foreign_sessions_refused"];
    if (is_foreign && base::holds_alternative<lock::Committed>(reply))
      return display_name(account) + " bound a key to a session of " + owner_of(put->session);
    has_bad_session |= !exists || is_foreign;
  }
  if (has_bad_session && has_code(reply, {lock::Code::key_session_ended, lock::Code::key_session_unknown}))
    return std::nullopt;
  // A preemption that re-acquires its locks replaces no waiter, and is allowed.
  if (meets_protected_waiter(account, command.operation, before)) {
    if (base::holds_alternative<lock::Queued>(reply))
      return display_name(account) + " replaced a waiter for a name that it may not break";
    if (is_for_want_of_a_right(reply)) return std::nullopt;
  }
  if (is_for_want_of_a_right(reply))
    return "an allowed request was refused: " + base::get<lock::Refused>(reply).text();
  if (is_for_a_quota(reply)) {
    ++tried_["quotas_refused"];
    if (!is_over_quota(command.operation, before))
      return "a request within the quota was refused: " + base::get<lock::Refused>(reply).text();
  }
  const auto* deadlock = base::get_if<lock::Deadlock>(&reply);
  for (std::size_t i = 0; deadlock != nullptr && i < deadlock->cycle.size(); ++i) {
    // A link that is hidden or left out has a text in place of its name.
    const auto& name = deadlock->cycle[i].waits_for;
    if (before.locks().contains(name) && !rules_->may_see(account, name))
      return display_name(account) + " received the name " + name + " in a deadlock, but may not see it";
  }
  return std::nullopt;
}

Permissions::Permissions(const lock::Machine& machine)
    : rules_(std::make_shared<PermissionRules>(machine.policy().state())) {
  adopt_owners(machine);
  for (const auto& [id, session] : machine.sessions()) {
    for (const auto& [sequence, request] : session.waiting) {
      for (const auto& wanted : request.locks) unchecked_waiters_.emplace(id, wanted.name);
    }
  }
}

void Permissions::adopt_owners(const lock::Machine& machine) {
  for (const auto& [id, session] : machine.sessions()) {
    sessions_[id] = session.by.view();
    adopted_sessions_.insert(id);
  }
  std::erase_if(tokens_, [&](const auto& token) { return token.first > machine.counters().token; });
  for (const auto& [token, hold] : machine.holds()) {
    tokens_[token] = hold.by.view();
    takers_[token] = hold.acquirer;
  }
  for (const auto& [token, block] : machine.blocks()) tokens_[token] = block.by.view();
}

// An owner that was known from the start is taken from the sender's record, and any other from the message.
void Permissions::import(const lock::ExportedState& part, const Permissions* sender) {
  for (const auto& [id, session] : part.sessions) {
    const bool is_known = sender && !sender->adopted_sessions_.contains(id) && !sender->owner_of(id).empty();
    if (!is_known) adopted_sessions_.insert(id);
    sessions_.try_emplace(id, is_known ? sender->owner_of(id) : std::string(session.by.view()));
  }
  const auto owner = [&](lock::Token token, const base::Bytes& stated) {
    const bool is_known = sender && sender->tokens_.contains(token) && !sender->tokens_.at(token).empty();
    return is_known ? sender->tokens_.at(token) : std::string(stated.view());
  };
  for (const auto& [token, hold] : part.holds) {
    tokens_[token] = owner(token, hold.by);
    takers_[token] = hold.acquirer;
  }
  for (const auto& [token, block] : part.blocks) tokens_[token] = owner(token, block.by);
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
    if (!account || !before.sessions().contains(session) || !owner_of(session).empty()) return;
    adopted_sessions_.insert(session);
    take_over(session, *account, before);
  };
  base::visit(base::Overload{
                  [&](const lock::OpenSession& c) {
                    const auto* opened = base::get_if<lock::SessionOpened>(&reply);
                    if (opened) sessions_[opened->session] = rules_->account_of(c.by, now_).value_or("");
                  },
                  [&](const lock::KeepAlive& c) { adopt(c.session, c.by); },
                  [&](const lock::CloseSession& c) {
                    if (!base::holds_alternative<lock::Elsewhere>(reply)) adopt(c.session, c.by);
                  },
                  [&](const lock::Sequenced& c) {
                    adopt(c.session, c.by);
                    const auto* renew = base::get_if<lock::Renew>(&c.operation);
                    if (!renew || renew->is_stopping || !base::holds_alternative<lock::Renewed>(reply))
                      return;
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
    if (unchecked_waiters_.erase({granted->session, granted->name}) != 0) continue;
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
  // Quotas limit neither the names that a group imports nor the record of a recovery.
  const bool is_exempt = base::get_if<lock::ReceiveMessages>(command) != nullptr ||
                         base::get_if<lock::Recover>(command) != nullptr;
  // A request that waits for a pool has been admitted, and stays when it becomes eligible for more members.
  const bool changes_candidates =
      base::get_if<lock::ChangePolicy>(command) != nullptr ||
      (sequenced && base::holds_alternative<lock::ChangePool>(sequenced->operation));
  // A request for any of several names counts for as many as it wants, but waits for all in a grace period.
  const auto* acquire = sequenced ? base::get_if<lock::Acquire>(&sequenced->operation) : nullptr;
  const bool waits_for_free_names = acquire && acquire->any > 0 && before.rest();
  const bool has_pool_waiters = !before.state().locks.pool_queues().empty();
  if (wrong || is_exempt) return wrong;
  return check_usage(waits_for_free_names || (changes_candidates && has_pool_waiters), before, after);
}

}  // namespace check
