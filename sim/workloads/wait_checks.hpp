// Reports as a harm that lockctl has waited for a lock less or more than its -n, -w and --timeout say.
#pragma once

#include <optional>
#include <string>

#include "core/holder/verbs/options.hpp"
#include "sim/workloads/observed_driver.hpp"

namespace sim {

class WaitChecks {
 public:
  // The wait begins now.
  WaitChecks(Agent& agent, const holder::Settings& settings, const holder::LockOptions& options);

  // `request` is its last one, or null. `may_end_early` means that a signal, a refusal or the end of a period
  // has ended the wait.
  void on_end(const CallLog::Call* request, bool may_end_early) const;

 private:
  void check_giving_up(const CallLog::Call& request) const;
  void check_overrun(const CallLog::Call& request) const;
  void report_overrun(Instant from, Instant until, const char* option, Duration allowed) const;

  Agent& agent_;
  std::string name_;
  Instant begun_;
  Duration timeout_;
  bool no_wait_;
  std::optional<Instant> limit_;  // of -w
  bool checks_token_;             // A query precedes the request.
};

}  // namespace sim
