// An independent model of the access rules. Every query scans the whole list.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/api/keys.hpp"
#include "core/api/policy.hpp"

namespace check {

class PermissionRules {
 public:
  PermissionRules() = default;
  // Begins with the policy of a snapshot.
  explicit PermissionRules(const lock::Policy::State& policy);

  // Returns these rules as another group holds them, which had `known` and receives them at `now` by its own
  // clock. `sent` is the time by the sender's clock.
  PermissionRules as_received(const PermissionRules& known, lock::LogTime sent, lock::LogTime now) const;
  // Applies a change that the servers have made.
  void follow(const lock::PolicyChange& change, lock::LogTime now);

  // Without any rule, every account may do everything.
  bool is_open() const { return rules_.empty(); }
  // Returns nullopt if the access key is unknown or has expired.
  std::optional<std::string> account_of(const lock::Identity& by, lock::LogTime now) const;
  // `names` is a name or a pattern.
  bool may(const std::string& account, lock::Right right, const std::string& names) const;
  bool may_anything(const std::string& account) const;
  bool may_open_session(const std::string& account) const {
    return may_anything(account) || !account.empty();
  }
  bool may_see(const std::string& account, const std::string& names) const {
    return may(account, lock::Right::see, names);
  }
  // One rule must cover the whole range.
  bool may_see(const std::string& account, const lock::KeyRange& keys) const;
  // Returns whether the rules together cover a range of names, in which keys have the prefix "kv:".
  bool may_see_every(const std::string& account, const lock::KeyRange& names) const;
  bool may_administer_all(const std::string& account) const {
    return may(account, lock::Right::administer, "*");
  }
  // Returns whether `principal` (an account, a group or "*") includes the account.
  bool is_about(const std::string& principal, const std::string& account) const;
  // Returns whether the access key with this number belongs to the account.
  bool has_key(std::uint64_t number, const std::string& account) const;
  // Returns the digests of all revoked access keys.
  const std::set<std::string>& revoked() const { return revoked_; }
  const std::map<std::string, lock::Quota>& quotas() const { return quotas_; }

 private:
  struct Rule {
    std::string principal;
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
  std::set<std::pair<std::string, std::string>> members_;  // pairs of group and account
  std::vector<Key> keys_;
  std::uint64_t keys_made_ = 0;
  std::set<std::string> revoked_;
  std::map<std::string, lock::Quota> quotas_;
};

// Returns whether `pattern`, a prefix pattern or an exact name, covers every name that `names` matches.
bool is_within(const std::string& names, const std::string& pattern);

}  // namespace check
