// Checks that every account gets exactly what the access rules, the ownership of sessions and tokens, and the
// quotas allow.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/state/machine.hpp"
#include "core/state/types/group_message.hpp"
#include "sim/invariants/permission_rules.hpp"

namespace check {

// Follows the log command by command. Holders, waiters and records are read from the state machine, and other
// checks verify them. Ownership and rights are tracked here independently.
class Permissions {
 public:
  using Counts = std::map<std::string, std::uint64_t>;

  Permissions() = default;
  // Begins with the rules and the owners of an existing state.
  explicit Permissions(const lock::Machine& machine);
  // Takes the owners of all sessions and holds from the state.
  void adopt_owners(const lock::Machine& machine);
  // These two precede check_applied() for a message from another group. `sender` may be null.
  void set_rules(PermissionRules rules) { rules_ = std::make_shared<PermissionRules>(std::move(rules)); }
  void import(const lock::ExportedState& part, const Permissions* sender);

  // Checks the result of a command applied at `now`. A null `command` is the passage of time before the first
  // command of an entry. Returns one sentence if the result is wrong.
  std::optional<std::string> check_applied(lock::LogTime now, const lock::Command* command,
                                           const lock::Applied& applied, const lock::Machine& before,
                                           const lock::Machine& after);
  // Returns the rules as of the last applied command.
  std::shared_ptr<const PermissionRules> rules() const { return rules_; }
  // Returns the counts of denied attempts since the last call, by counter name.
  Counts take_counts() { return std::exchange(tried_, {}); }

 private:
  // The reason why a command must be denied. If `why` is empty, it must be allowed.
  struct Denial {
    std::string why;
    // The caller must get the reply that the session does not exist.
    bool is_of_session = false;
    const char* counter = nullptr;
  };

  // permissions_denials.cpp
  Denial denial_for(const lock::Command& command, const lock::Machine& before);
  Denial denial_for_opener(const lock::OpenSession& command, const lock::Machine& before);
  Denial denial_for_session(lock::SessionId session, const lock::Identity& by);
  Denial denial_for_operation(const std::string& account, const lock::Operation& operation,
                              const lock::Machine& before);
  // Returns whether the operation is a preemption, and a waiter has a name that the account may not break.
  bool meets_protected_waiter(const std::string& account, const lock::Operation& operation,
                              const lock::Machine& before) const;
  Denial denial_for_keys(const std::string& account, const lock::Transaction& transaction) const;
  Denial denial_for_operator(const lock::Identity& by) const;
  Denial denial_for_change(const lock::ChangePolicy& command);
  Denial denial_for_token(const std::string& account, lock::Token token, const lock::Machine& before) const;
  Denial denial_for_key(const std::string& digest) const;
  Denial lacks(const std::string& account, lock::Right right, const std::string& names) const;

  // permissions.cpp
  std::optional<std::string> check_reply(const lock::Command& command, const lock::Reply& reply,
                                         const lock::Machine& before);
  std::optional<std::string> check_denied(const Denial& denial, const lock::Command& command,
                                          const lock::Reply& reply);
  std::optional<std::string> check_allowed(const lock::Sequenced& command, const lock::Reply& reply,
                                           const lock::Machine& before);
  void follow(const lock::Command& command, const lock::Reply& reply, const lock::Machine& before);
  void take_over(lock::SessionId session, const std::string& account, const lock::Machine& before);
  std::optional<std::string> check_grants(const lock::Applied& applied);
  std::optional<std::string> check_reentry(const lock::Sequenced& command, const lock::Reply& reply) const;
  std::string owner_of(lock::SessionId session) const;

  // permissions_quotas.cpp
  std::optional<std::string> check_usage(bool may_widen_queues, const lock::Machine& before,
                                         const lock::Machine& after) const;
  bool is_over_quota(const lock::Operation& operation, const lock::Machine& before) const;

  lock::LogTime now_;
  std::shared_ptr<const PermissionRules> rules_ = std::make_shared<PermissionRules>();
  std::map<lock::SessionId, std::string> sessions_;  // the current or last owner; empty if there is none
  std::map<lock::Token, std::string> tokens_;        // likewise
  std::map<lock::Token, lock::SessionId> takers_;    // the session that each token was first granted to
  // These had no owner at first. Groups may differ on them, because each adopts them on its own.
  std::set<lock::SessionId> adopted_sessions_;
  // Waiters whose rights nothing checks again: those of a merged backup.
  std::set<std::pair<lock::SessionId, std::string>> unchecked_waiters_;
  Counts tried_;
};

// Checks the reply to a read-only request against the rules at `now`. Returns what is wrong, if anything.
std::optional<std::string> check_read(const PermissionRules& rules, lock::LogTime now,
                                      const lock::Identity& by, const lock::Request& request,
                                      const lock::Reply& reply);
// The limits of a range are names too. Checks the ranges that a reply and its location show.
std::optional<std::string> check_ranges(const PermissionRules& rules, lock::LogTime now,
                                        const lock::Identity& by, const lock::Reply& reply,
                                        const std::optional<lock::Location>& location);

std::string display_name(const std::string& account);
// These classify a refusal by its reason.
bool is_for_want_of_a_right(const lock::Reply& reply);
bool is_for_a_quota(const lock::Reply& reply);

}  // namespace check
