// What the verbs that change rules have in common.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "cli/lockctl/args/global.hpp"
#include "core/api/admin.hpp"
#include "core/api/reply.hpp"

namespace lockctl {

// Names as a rule has them: `deploy/` stands for all below it, nothing for all there are, each below the
// namespace. Throws UsageError.
std::string read_pattern(const std::string& text, const Global& global);
// An account, a @group, or `everybody`. Throws UsageError.
std::string read_who(const std::string& text);
std::string shown_who(const std::string& who);
// Throws UsageError.
lock::Right read_right(const std::string& word);

struct PolicyRequest {
  std::vector<lock::PolicyChange> changes;
  std::string done;  // told when they are made
};
// Exit codes: 0 done, or so already; 1 refused; 120 nobody knows; 124 not in time.
int carry_out(const Global& global, const PolicyRequest& request);
int change_policy(const Global& global, const std::vector<lock::PolicyChange>& changes,
                  const std::function<void(const lock::PolicyChanged&)>& done);

}  // namespace lockctl
