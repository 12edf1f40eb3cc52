// Checks the exit codes of `lockctl status` and `lockctl release` against the replies of the servers, and
// against the holds that existed meanwhile.
#pragma once

#include <string>
#include <vector>

#include "core/holder/verbs/options.hpp"
#include "sim/workloads/attempt.hpp"

namespace sim {

class RequestChecks {
 public:
  // The call begins now, and its requests are recorded in `calls`.
  RequestChecks(Agent& agent, const CallLog& calls)
      : agent_(agent), calls_(calls), begun_(agent.world_now()) {}

  void check_status(const holder::SingleRequest& request, const client::Outcome& outcome, int code) const;
  // `own` are the holds of the name that the script has acquired without an owner, and has not released.
  void check_release(const holder::ReleaseOptions& options, const std::vector<lock::Token>& own,
                     int code) const;

 private:
  // Returns the holds that have existed throughout the call.
  std::vector<lock::Token> lasting_holds(const std::string& name) const;
  void compare(const std::string& call, int code, const ExitCodes& expected) const;
  void fail(const std::string& call, int code, const std::string& why) const;

  Agent& agent_;
  const CallLog& calls_;
  Time begun_;
};

}  // namespace sim
