// Requests a second under each quota that bounds them. Of this server alone: nothing of it is replicated.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/api/policy.hpp"
#include "core/api/reply.hpp"
#include "core/base/time.hpp"

namespace node {

class Rates {
 public:
  // Counts a request that is about these names, where every quota has room for it; else says when one more
  // may come. After a quiet second a second's requests may come at once.
  std::optional<lock::Busy> admit(base::Instant now, const lock::Policy& policy,
                                  const std::vector<std::string>& names);

 private:
  // When all that has come would have come evenly: the generic cell rate algorithm.
  std::map<std::string, base::Instant> even_;
};

}  // namespace node
