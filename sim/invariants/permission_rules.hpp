// Who may do what, by a list of rules that is read from its beginning each time.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/api/policy.hpp"

namespace check {

class PermissionRules {
 public:
  // A change that the servers have made.
  void follow(const lock::PolicyChange& change, lock::LogTime now);

  // Without a rule everything is allowed to everybody.
  bool is_open() const { return rules_.empty(); }
  // Nothing: the access key that is shown opens nothing.
  std::optional<std::string> account_of(const lock::Identity& by, lock::LogTime now) const;
  // `names`: a name or a pattern.
  bool may(const std::string& account, lock::Right right, const std::string& names) const;
  bool may_anything(const std::string& account) const;
  bool may_see(const std::string& account, const std::string& names) const {
    return may(account, lock::Right::see, names);
  }
  bool may_administer_all(const std::string& account) const {
    return may(account, lock::Right::administer, "*");
  }
  // Whether what is said of `who` (an account, a group or everybody) is said of the account.
  bool is_about(const std::string& who, const std::string& account) const;
  // Whether the account of such a number is that one.
  bool has_key(std::uint64_t number, const std::string& account) const;
  // Digests of the access keys that were made and revoked.
  const std::set<std::string>& revoked() const { return revoked_; }
  const std::map<std::string, lock::Quota>& quotas() const { return quotas_; }

 private:
  struct Rule {
    std::string who;
    std::string names;
    std::set<lock::Right> rights;
  };
  struct Key {
    std::uint64_t number;
    std::string digest;
    std::string account;
    std::optional<lock::LogTime> ends;
  };

  std::vector<Rule> rules_;
  std::set<std::pair<std::string, std::string>> members_;  // a group, and who is in it
  std::vector<Key> keys_;
  std::uint64_t keys_made_ = 0;
  std::set<std::string> revoked_;
  std::map<std::string, lock::Quota> quotas_;
};

// Whether every name that `names` stands for begins as the pattern has it, or is the very name.
bool is_within(const std::string& names, const std::string& pattern);

}  // namespace check
