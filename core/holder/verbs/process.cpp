#include "core/holder/verbs/process.hpp"

#include "core/holder/verbs/lock_request.hpp"

namespace holder {

Task<Waited> Process::wait_in_queue(const Settings& settings, const LockOptions& options,
                                    const lock::Operation& request,
                                    const std::function<bool()>& has_period_ended) {
  Acquisition acquisition(driver(), probes(), loop(),
                          acquisition_config(settings, options, has_period_ended));
  Waited waited;
  static_cast<Acquired&>(waited) =
      co_await result_of<Acquired>([&](const auto& done) { acquisition.start(request, done); });
  co_return waited;
}

Task<Waited> Process::acquire(const Settings& settings, const LockOptions& options,
                              std::optional<lock::Millis> detached) {
  const lock::Operation request = request_of(settings, options, detached);
  const std::function<bool()> no_period;
  co_return co_await wait_in_queue(settings, options, request, no_period);
}

Task<client::Outcome> Process::ask(const client::Question& question, Duration within,
                                   lock::Consistency consistency) {
  const auto finished = co_await result_of<client::Finished>(
      [&](const auto& done) { driver().begin(question, within, done, {}, consistency); });
  co_return finished.outcome;
}

Task<> Process::close() {
  return end_of([this](const Done& done) { close_session(driver(), done); });
}

Task<> Process::dismiss() {
  return end_of([this](const Done& done) { dismiss_session(driver(), done); });
}

int Process::fail(const base::Error& error, int code) {
  reports().on_error(error, code);
  return code;
}

int Process::fail(const std::string& message, int code) {
  reports().on_failure(message, code);
  return code;
}

int Process::exit_code_of(const CommandOutcome& outcome) {
  return outcome.signal != 0 ? ended_by(outcome.signal) : outcome.code;
}

}  // namespace holder
