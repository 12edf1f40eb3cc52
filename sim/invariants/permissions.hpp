// Whether anybody gets more than the rules, the owners of sessions and tokens and the quotas let him have, or
// less.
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
#include "sim/invariants/permission_rules.hpp"

namespace check {

// Follows the log, one command after the other. Who holds, waits for and has written what is taken from the
// state machine, and is judged by others; who owns it and what he may do is known here alone.
class Permissions {
 public:
  // What was made of a command at this time. Nothing for the command: time has passed, before the first of an
  // entry. The answer is wrong: one sentence.
  std::optional<std::string> carried_out(lock::LogTime now, const lock::Command* command,
                                         const lock::Applied& applied, const lock::Machine& before,
                                         const lock::Machine& after);
  // As of what has been carried out.
  std::shared_ptr<const PermissionRules> rules() const { return rules_; }
  // What was tried in vain, by its counter.
  const std::map<std::string, std::uint64_t>& tried() const { return tried_; }

 private:
  // Why something must not be let through; without a reason it must be.
  struct Bar {
    std::string why;
    // For the asker there is no such session.
    bool is_of_session = false;
    const char* counter = nullptr;
  };

  // permissions_denials.cpp
  Bar bar_for(const lock::Command& command, const lock::Machine& before);
  Bar bar_for_opener(const lock::OpenSession& command, const lock::Machine& before);
  Bar bar_for_session(lock::SessionId session, const lock::Identity& by);
  Bar bar_for_operation(const std::string& account, const lock::Operation& operation,
                        const lock::Machine& before);
  Bar bar_for_change(const lock::ChangePolicy& command);
  Bar bar_for_token(const std::string& account, lock::Token token, const lock::Machine& before) const;
  Bar bar_for_key(const std::string& digest) const;
  Bar lacks(const std::string& account, lock::Right right, const std::string& names) const;

  // permissions.cpp
  std::optional<std::string> judge(const lock::Command& command, const lock::Reply& reply,
                                   const lock::Machine& before);
  void follow(const lock::Command& command, const lock::Reply& reply, const lock::Machine& before);
  void take_over(lock::SessionId session, const std::string& account, const lock::Machine& before);
  std::optional<std::string> judge_grants(const lock::Applied& applied);
  std::optional<std::string> judge_entry(const lock::Sequenced& command, const lock::Reply& reply) const;
  std::string owner_of(lock::SessionId session) const;

  // permissions_quotas.cpp
  std::optional<std::string> judge_usage(const lock::Machine& before, const lock::Machine& after) const;
  bool is_over_quota(const lock::Operation& operation, const lock::Machine& before) const;

  lock::LogTime now_;
  std::shared_ptr<const PermissionRules> rules_ = std::make_shared<PermissionRules>();
  std::map<lock::SessionId, std::string> sessions_;  // whose each is or was; without a text: nobody's
  std::map<lock::Token, std::string> tokens_;        // likewise
  std::map<lock::Token, lock::SessionId> takers_;    // which session was granted it first
  std::set<std::pair<lock::SessionId, lock::Sequence>> judged_;  // what comes again gets its first answer
  std::map<std::string, std::uint64_t> tried_;
};

// What is wrong with an answer that rests on the state alone, by these rules at that time.
std::optional<std::string> judge_read(const PermissionRules& rules, lock::LogTime now,
                                      const lock::Identity& by, const lock::Request& asked,
                                      const lock::Reply& reply);

std::string told_as(const std::string& account);
// What a refusal gives as its reason.
bool is_for_want_of_a_right(const lock::Reply& reply);
bool is_for_a_quota(const lock::Reply& reply);

}  // namespace check
