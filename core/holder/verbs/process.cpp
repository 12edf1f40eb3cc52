#include "core/holder/verbs/process.hpp"

#include <utility>

#include "core/holder/verbs/lock_request.hpp"
#include "core/holder/verbs/name_pattern.hpp"

namespace holder {

Task<Acquired> Process::await_outcome(const Settings& settings, const LockOptions& options,
                                      const lock::Operation& request,
                                      const std::function<bool()>& has_period_ended) {
  const auto display = reports().display_wait(settings, options, request);
  std::optional<Acquisition> acquisition;
  bool is_queued = false;
  auto config = acquisition_config(settings, options, has_period_ended);
  config.on_silence = silence_notices();
  config.on_queued = [&](const lock::Queued&) {
    if (std::exchange(is_queued, true) || !display) return;
    const auto updates = display->on_queued();
    if (updates == WaitDisplay::Updates::none) return;
    acquisition->watch_status(updates == WaitDisplay::Updates::at_once,
                              [&](const lock::NameView& view) { display->on_status(view); });
  };
  acquisition.emplace(driver(), probes(), loop(), std::move(config));
  handle_interrupts(options, [&](int signal) { acquisition->interrupt(signal); });
  auto acquired = co_await result_of<Acquired>([&](const auto& done) { acquisition->start(request, done); });
  defer_interrupts();
  co_return acquired;
}

Task<Acquired> Process::wait_in_queue(const Settings& settings, const LockOptions& options,
                                      const lock::Operation& request,
                                      const std::function<bool()>& has_period_ended) {
  auto acquired = co_await await_outcome(settings, options, request, has_period_ended);
  acquired.explanation = reports().explain_wait(settings, options, acquired);
  acquired.cluster = driver().cluster();
  acquired.ancestry = ancestry();
  co_return acquired;
}

Task<Acquired> Process::acquire(const Settings& settings, const LockOptions& requested,
                                std::optional<lock::Millis> detached) {
  auto options = requested;
  if (!requested.pattern.empty()) {
    auto failure = co_await resolve_pattern(*this, settings, options);
    if (failure) co_return std::move(*failure);
  }
  const lock::Operation request = request_of(settings, options, detached);
  const auto& wanted = base::get<lock::Acquire>(request);
  const std::function<bool()> no_period;
  auto acquired = co_await wait_in_queue(settings, options, request, no_period);
  if (acquired.verdict != Verdict::granted) co_return acquired;
  auto& granted = acquired.grant.granted;
  if (granted.is_pool_name && options.locks.size() == 1) reports().on_pool_name_granted(options);
  // The request was for all names that match the pattern.
  if (!requested.pattern.empty() && options.any == 0) {
    for (const auto& one : wanted.locks) granted.names.push_back(one.name);
  }
  co_return acquired;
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
