#include "core/holder/once_run.hpp"

#include <algorithm>
#include <utility>

#include "core/holder/session_hold.hpp"

namespace holder {

namespace {

constexpr const char* kCrashWarning = "the command was killed by SIGKILL";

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
  return lease_of(driver_, config_.name, config_.token, config_.ttl, config_.ends_by);
}

void OnceRun::skip(Done done) {
  leave(lock::RunStop{lock::StopReason::skipped}, std::move(done));
}

void OnceRun::leave(std::optional<lock::RunStop> stop, Done done) {
  give_back(lock::Leave{config_.sequence, config_.name, false, std::move(stop)}, std::move(done));
}

void OnceRun::conclude(const CommandOutcome& outcome, JobOutput output, OnResult done) {
  using Kind = CommandOutcome::Kind;
  outcome_ = outcome;
  output_ = std::move(output);
  done_ = std::move(done);
  const auto without_result = [this] {
    const bool continues = outcome_.kind == Kind::overlong || outcome_.kind == Kind::crashed;
    done_({.kind = JobResult::Kind::no_result,
           .lets_catch_up_continue = continues && !outcome_.is_session_gone});
  };
  if (outcome.is_lock_lost() && (outcome.is_session_gone || outcome.has_survivors)) return without_result();
  switch (outcome.kind) {
    case Kind::not_started:
      return leave(lock::RunStop{lock::StopReason::not_started, outcome.code}, without_result);
    case Kind::overlong:
      return leave(lock::RunStop{lock::StopReason::overlong, 0, output_.errors}, without_result);
    case Kind::interrupted:
      return leave(std::nullopt, without_result);
    case Kind::lost:
    case Kind::output_unread:
      // Unlike a Leave, a Release also confirms a break.
      return give_back(lock::Release{config_.name, config_.token}, without_result);
    case Kind::crashed:
      if (config_.stores_crash) break;
      return give_back(lock::Leave{config_.sequence, config_.name, false, {}, kCrashWarning, output_.errors},
                       without_result);
    case Kind::succeeded:
    case Kind::failed:
      break;
  }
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
  const lock::FinishOnce finish{.name = config_.name,
                                .token = config_.token,
                                .code = outcome_.code,
                                .output = base::Bytes(output_.bytes),
                                .cut = output_.is_cut,
                                .error_output = outcome_.code != 0 ? output_.errors : "",
                                .warning = outcome_.warning};
  storing_ =
      driver_.begin(lock::Operation(finish), std::max(config_.timeout, config_.ttl),
                    [this, may_retry](const client::Finished& finished) {
                      storing_.reset();
                      if (may_retry && reply_as<lock::Refused>(finished.outcome) && !output_.bytes.empty())
                        return shorten_output([this] { store(false); });
                      report(finished.outcome);
                    });
}

void OnceRun::give_up() {
  if (storing_) driver_.give_up(*storing_);
}

void OnceRun::report(const client::Outcome& outcome) {
  JobResult result{job_result_of(outcome), outcome};
  result.lets_catch_up_continue = reply_as<lock::OnceFinished>(outcome) != nullptr;
  if (output_.is_cut) result.cut_at = output_.bytes.size();
  if (!has_reply(outcome)) return done_(result);
  close_session(driver_, [this, result] { done_(result); });
}

}  // namespace holder
