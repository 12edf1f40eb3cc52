// Passes the output of a job's command on, and keeps it for the other callers.
#pragma once

#include <memory>

#include "cli/lockctl/process/output_capture.hpp"
#include "cli/lockctl/process/signals.hpp"
#include "core/holder/once_run.hpp"

namespace lockctl {

class JobCapture {
 public:
  // Redirects the standard streams until restore(), so that a guard that is forked meanwhile inherits them.
  static base::Result<JobCapture> begin(bool keeps_errors);
  void restore();

  // Call it before the command starts.
  void start();
  // Waits for the rest of the output while `io` renews the lease, and adds to `end` how that has gone.
  holder::JobOutput finish(boost::asio::io_context& io, Signals& signals, holder::CommandEnd& end);

 private:
  JobCapture() = default;

  std::unique_ptr<OutputCapture> output_;
  std::unique_ptr<OutputCapture> errors_;  // null without --keep-stderr
};

}  // namespace lockctl
