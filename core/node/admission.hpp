// Rejects requests on arrival, before they cost a log entry or a read. It enforces the quotas of requests per
// second, which each server counts for itself, and keeps anonymous clients without rights out of the log. It
// also postpones requests for grants while those are suspended (ListFindings).
#pragma once

#include <map>
#include <optional>
#include <string>

#include "core/node/step/context.hpp"

namespace node {

class Admission {
 public:
  explicit Admission(Context& context) : context_(context) {}

  // Returns the reply if the request is rejected. Otherwise it charges the request to its quotas.
  std::optional<lock::Reply> admit(const Slot& submitted);

 private:
  std::optional<lock::Busy> charge(const std::vector<std::string>& names, bool is_urgent);

  Context& context_;
  // Each quota has the theoretical arrival time of the generic cell rate algorithm.
  // Urgent requests have their own, so that clients that poll for a lock cannot starve its holder.
  std::map<std::string, Instant> arrival_times_, urgent_arrival_times_;
};

}  // namespace node
