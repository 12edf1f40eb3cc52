// What the access rules allow one account, and its share of the resources that all accounts use.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <vector>

#include "core/api/keys.hpp"
#include "core/api/policy.hpp"

namespace lock {

// What a caller must have before a server works on its request. The rights on the request's names are checked
// later, when the request is applied.
enum class Need {
  nothing,
  identity,   // a valid access key if it presents one, and credentials if the cluster requires them
  account,    // also an account, or a rule for everybody
  key_right,  // also a right on some key
};

class Privileges {
 public:
  // Everything is allowed, as in a cluster without rules.
  Privileges() = default;
  // `account` is empty for an anonymous client.
  Privileges(const Policy& policy, std::string account);
  // Returns the privileges of a caller, or the refusal if it does not meet the need. A caller whose identity
  // is invalid has no right, not even those of everybody.
  static Checked<Privileges> of(const Policy& policy, const Identity& by, LogTime now, Need need);

  const std::string& account() const { return account_; }
  bool has_rules() const { return has_rules_; }
  bool has_any_right() const { return !rights_.empty(); }
  // Returns whether the account has any right besides `see`.
  bool may_change_anything() const;
  bool allow(Right right, std::string_view names) const;
  // Returns the parts of the range that the account may see, in order.
  std::vector<KeyRange> visible_parts(const KeyRange& names) const;

 private:
  std::string account_;
  bool has_rules_ = false;
  std::map<std::string, Rights> rights_ = {{"*", {Right::administer}}};  // by pattern
};

// The use of a limited resource, such as sessions, connections or buffered bytes.
struct Share {
  std::size_t limit = 0;
  std::size_t total = 0;  // by all accounts
  std::size_t own = 0;    // by the account that wants more

  // Returns the most that an account without a need for the resource may use.
  std::size_t spare() const;
  // Returns whether the account may use more. With rules, it must leave free as much as it uses itself, up to
  // a tenth of the limit, so that some always remains for the accounts that use less.
  bool has_room(bool has_rules) const;
};

}  // namespace lock
