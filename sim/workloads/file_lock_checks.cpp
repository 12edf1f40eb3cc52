#include "sim/workloads/file_lock_checks.hpp"

#include "core/base/check.hpp"

namespace sim {

bool FileLockChecks::may_wait(const holder::LockOptions& options) const {
  if (!arguments_.wait || options.no_wait) return true;
  return options.wait && *options.wait <= *arguments_.wait - waited_;
}

void FileLockChecks::on_wait_end(const CallLog& calls, Instant now) {
  waited_ = now - begun_;
  CHECK(calls.last_lock_request());
  request_ = *calls.last_lock_request();
  const auto* timed_out = base::get_if<client::TimedOut>(&request_->outcome.value());
  has_met_obstacle_ = has_met_obstacle_ || request_->reply<lock::Held>() || request_->was_queued ||
                      calls.grants > 0 || (timed_out != nullptr && timed_out->why);
}

ExitCodes FileLockChecks::exit_codes(Instant now) const {
  if (processes_)
    return {
        {processes_->was_stopped() || !processes_->was_started() ? int{holder::kLost} : processes_->code()}};
  const int conflict = arguments_.conflict_code;
  const int failure = conflict == holder::kFlockFailed ? holder::kFailed : holder::kFlockFailed;
  const auto& request = request_.value();
  if (request.reply<lock::Refused>() || request.reply<lock::Deadlock>()) return {{failure}};
  if (request.reply<lock::Superseded>()) return {{conflict}};
  // Without -n or -w, it waits through an outage.
  if (!arguments_.wait) return {};
  const bool is_wait_over = now - begun_ >= *arguments_.wait;
  if (request.reply<lock::Held>() || request.has_timed_out_in_queue())
    return is_wait_over ? ExitCodes{{conflict}} : ExitCodes{};
  return is_wait_over && has_met_obstacle_ ? ExitCodes{{conflict, failure}} : ExitCodes{{failure}};
}

}  // namespace sim
