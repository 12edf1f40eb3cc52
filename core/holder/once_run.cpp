#include "core/holder/once_run.hpp"

#include <algorithm>
#include <utility>

#include "core/holder/session_hold.hpp"

namespace holder {

namespace {

std::size_t value_limit_in(const client::Outcome& outcome) {
  if (const auto* settings = reply_as<lock::Settings>(outcome)) {
    for (const auto& setting : settings->settings) {
      if (setting.name == "value_bytes") return setting.value;
    }
  }
  return lock::Limits().value_bytes;
}

JobResult::Kind job_result_of(const client::Outcome& outcome) {
  using Kind = JobResult::Kind;
  if (!has_reply(outcome)) return Kind::unknown;
  if (const auto* finished = reply_as<lock::OnceFinished>(outcome))
    return finished->state == "pending" ? Kind::left_for_retry : Kind::stored;
  if (reply_as<lock::StaleToken>(outcome) || reply_as<lock::SessionExpired>(outcome)) return Kind::too_late;
  return Kind::refused;
}

}  // namespace

Lease OnceRun::lease() const {
  return lease_of(driver_, config_.token, config_.ends_by);
}

void OnceRun::skip(Done done) {
  leave(lock::RunStop{lock::StopReason::skipped}, std::move(done));
}

void OnceRun::leave(std::optional<lock::RunStop> stop, Done done) {
  give_back(lock::Leave{config_.sequence, config_.name, false, std::move(stop)}, std::move(done));
}

void OnceRun::conclude(const CommandEnd& end, JobOutput output, OnResult done) {
  using Kind = JobResult::Kind;
  code_ = end.exit.code;
  output_ = std::move(output);
  done_ = std::move(done);
  const auto then = [this](Kind kind) { return [this, kind] { done_({kind}); }; };
  // Unlike a Leave, a Release also confirms a break.
  const lock::Release release{config_.name, config_.token};
  if (end.exec_error != 0)
    return leave(lock::RunStop{lock::StopReason::not_started, code_}, then(Kind::not_started));
  if (end.lost && end.session_expired) return done_({Kind::lost});
  if (end.over_max)
    return leave(lock::RunStop{lock::StopReason::overlong, 0, output_.errors}, then(Kind::overlong));
  if (end.lost) return give_back(release, then(Kind::lost));
  // The caller was interrupted, which is not an outcome of the job.
  if (end.is_cut_short()) return leave(std::nullopt, then(Kind::interrupted));
  if (!output_.is_read) return give_back(release, then(Kind::output_unread));
  if (output_.bytes.size() <= lock::Limits().value_bytes) return store(true);
  shorten_output([this] { store(true); });
}

void OnceRun::give_back(lock::Operation request, Done done) {
  driver_.begin(std::move(request), kCleanupTimeout,
                [this, done = std::move(done)](const client::Finished&) { close_session(driver_, done); });
}

// Cuts the output to the cluster's current limit on the size of a value.
void OnceRun::shorten_output(Done done) {
  driver_.begin(lock::Query(lock::GetSettings{}), kCleanupTimeout,
                [this, done = std::move(done)](const client::Finished& finished) {
                  const auto limit = value_limit_in(finished.outcome);
                  output_.is_cut = output_.is_cut || output_.bytes.size() > limit;
                  output_.bytes.resize(std::min(output_.bytes.size(), limit));
                  done();
                });
}

void OnceRun::store(bool may_retry) {
  const lock::FinishOnce finish{config_.name,   config_.token,
                                code_,          base::Bytes(output_.bytes),
                                output_.is_cut, code_ != 0 ? output_.errors : ""};
  driver_.begin(lock::Operation(finish), std::max(config_.timeout, config_.ttl),
                [this, may_retry](const client::Finished& finished) {
                  if (may_retry && reply_as<lock::Refused>(finished.outcome) && !output_.bytes.empty())
                    return shorten_output([this] { store(false); });
                  report(finished.outcome);
                });
}

void OnceRun::report(const client::Outcome& outcome) {
  JobResult result{job_result_of(outcome), outcome};
  if (output_.is_cut) result.cut_at = output_.bytes.size();
  if (!has_reply(outcome)) return done_(result);
  close_session(driver_, [this, result] { done_(result); });
}

}  // namespace holder
