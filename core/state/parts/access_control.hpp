// The access rules, and the decisions that depend on them alone.
#pragma once

#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "core/api/policy.hpp"
#include "core/api/request.hpp"

namespace lock {

Refused lacks_right(std::string_view account, Right right, std::string_view names);

class AccessControl {
 public:
  const Policy& policy() const { return *policy_; }
  // The policy is immutable, so other threads may read it.
  const std::shared_ptr<const Policy>& shared_policy() const { return policy_; }
  void set_policy(Policy policy) { policy_ = std::make_shared<const Policy>(std::move(policy)); }

  // Each of these three also refuses what Policy::refuse_unknown() does.
  // Refuses a client that has no right at all.
  std::optional<Refused> refuse_any(const Identity& by, LogTime now) const;
  // Refuses a client that may not open a session. From level 3 every account may, to release its holds.
  std::optional<Refused> refuse_session(const Identity& by, LogTime now, base::Level level) const;
  // Refuses a client that lacks this right on a name or a pattern.
  std::optional<Refused> refuse(const Identity& by, Right right, std::string_view names, LogTime now) const;

  // Returns the first name on which the account lacks the right, or null. It skips malformed names, which are
  // refused for that reason later.
  const std::string* find_forbidden(std::string_view account, Right right,
                                    const std::vector<Wanted>& locks) const;
  // Returns the patterns that the client may see, as Policy::seen_by does.
  std::vector<std::string> visible_to(const Identity& by, LogTime now) const;
  // Replaces the links whose names the account may not see.
  void redact(Deadlock& deadlock, std::string_view account) const;

 private:
  std::shared_ptr<const Policy> policy_ = std::make_shared<const Policy>();
};

}  // namespace lock
