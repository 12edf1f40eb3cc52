// Runs a job for the caller that was granted the run, and records its outcome.
#pragma once

#include <string>

#include "cli/lockctl/cluster/client.hpp"
#include "cli/lockctl/process/guard.hpp"
#include "cli/lockctl/process/output_capture.hpp"
#include "cli/lockctl/process/signals.hpp"
#include "cli/lockctl/process/supervisor.hpp"
#include "cli/lockctl/run/command_options.hpp"
#include "cli/lockctl/run/time_zone.hpp"
#include "core/holder/acquisition.hpp"
#include "core/holder/once_run.hpp"

namespace lockctl {

struct Once : LockedCommand {
  lock::Millis keep{0};
  std::uint32_t attempts = 0;  // the maximum number of runs
  lock::OnFail on_fail = lock::OnFail::replay;
  std::string input;  // not compared if empty
  lock::Millis fresh{0};
  std::optional<client::Schedule> schedule = {};
  bool catch_up = false;
  bool again = false;
  bool keeps_errors = false;
  std::optional<lock::Millis> grace = {};
  std::optional<client::WallSeconds> named_period = {};  // the start of the period that --period names
  std::optional<lock::Period> period = {};               // the period of the schedule that is requested now
  std::optional<lock::PeriodClaim> claim = {};           // lets the servers choose the period
  std::optional<lock::Revision> replaces = {};           // of the outcome that is deleted before the request
  // The values of the options that all callers must share, as the user has typed them. They may be empty.
  struct Typed {
    std::string keep, retries, on_fail, every, zone;
  } typed = {};

  // Returns --every and --zone as the user has typed them, and what they mean. Requires a schedule.
  std::string typed_schedule() const;
  // Returns LOCKD_PERIOD as NAME=value. Requires a schedule.
  std::string period_variable(std::int64_t begins) const;
};

// How one request has ended.
struct CallEnd {
  int code = 0;
  bool may_continue = false;                    // A caller that catches up can request the next period.
  std::optional<lock::PeriodSpan> period = {};  // that the servers chose for the run
  std::optional<lock::Refused> unclaimed = {};  // The cluster takes no claim. Nothing was printed.
};

struct Captures {
  std::unique_ptr<OutputCapture> output;
  std::unique_ptr<OutputCapture> errors;  // null without --keep-stderr
};

// Reports that the period of a caller has ended before its turn, and returns the exit code.
int report_skipped_period(const Once& once);

class OnceRunner {
 public:
  // Requires that the run was granted.
  OnceRunner(const Global& global, const Once& once, ClusterClient& cluster,
             const holder::Acquired& acquired);

  // Releases a run whose period has ended. Returns the exit code.
  int skip();
  CallEnd run(Signals& signals, guard::Guard& guard, const holder::KillPlan& plan, const Captures& captures);

 private:
  bool drain_output(Signals& signals, OutputCapture& output);
  void report_missing_result(const CommandOutcome& outcome) const;
  int report(const holder::JobResult& result, const CommandOutcome& outcome) const;
  static int report_refusal(const lock::Reply& reply, const std::string& exited);

  const Global& global_;
  const Once& once_;
  ClusterClient& cluster_;
  lock::Granted granted_;
  holder::OnceRun run_;
};

}  // namespace lockctl
