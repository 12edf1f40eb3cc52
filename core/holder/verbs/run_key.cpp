#include "core/holder/verbs/run_key.hpp"

#include "core/holder/key_lock.hpp"

namespace holder {
namespace {

// The value of the key identifies its holder.
KeyLock::Config key_config_of(Process& process, const Settings& settings, const LockOptions& options) {
  KeyLock::Config config{settings.full_name(options.name), "lockctl run at " + process.address(),
                         settings.timeout, options.no_wait, options.wait};
  for (const auto& [cluster, ancestry] : process.ancestry())
    config.ancestors.insert(config.ancestors.end(), ancestry.sessions.begin(), ancestry.sessions.end());
  config.on_wait = [&process, &options] { process.reports().on_key_wait(options); };
  return config;
}

// Returns nullopt if the key was acquired. Otherwise it reports why not, and returns the exit code.
Task<std::optional<int>> acquire_key(Process& process, KeyLock& key, const LockOptions& options) {
  using Kind = KeyResult::Kind;
  int first_signal = 0;
  process.handle_interrupts(options, [&](int signal) {
    if (first_signal == 0) first_signal = signal;
    key.interrupt();
  });
  const auto result = co_await process.result_of<KeyResult>([&](const auto& done) { key.acquire(done); });
  process.defer_interrupts();
  switch (result.kind) {
    case Kind::acquired:
      co_return std::nullopt;
    case Kind::held:
      process.reports().on_key_held(options);
      co_return options.timeout_code;
    case Kind::deadlock:
      co_return process.fail("deadlock: the enclosing `lockctl run` holds key " + options.name +
                                 ", and key locks are not re-entrant",
                             kDeadlock);
    case Kind::session_lost:
      co_return process.fail("the session expired before the command could start; try again");
    case Kind::interrupted:
      co_return process.ended_by(first_signal);
    case Kind::failed:
      break;
  }
  if (has_reply(result.outcome)) co_await process.dismiss();
  const int code = base::holds_alternative<client::Unknown>(result.outcome) ? kUnknownOutcome : kFailed;
  process.reports().on_request_failed(result.outcome, code);
  co_return code;
}

}  // namespace

Task<int> run_with_key(Process& process, const Settings& settings, const LockedCommand& requested) {
  const auto& options = requested.lock;
  const auto plan = kill_plan(options.ttl, requested.kill_after);
  if (!plan) co_return process.fail(plan.failure());
  Connection connection(process);
  const Process::Purpose purpose{
      options.ttl, requested.verb + " " + options.public_command, {}, true, &requested, nullptr,
      plan.value()};
  const auto opened = co_await connection.open(purpose);
  if (!opened) co_return process.fail(opened.failure());
  KeyLock key(process.driver(), process.loop(), key_config_of(process, settings, options));
  const auto failure = co_await acquire_key(process, key, options);
  if (failure) {
    co_await process.close();
    co_return *failure;
  }
  Work work{options, {}, key.lease(), {options.ttl, plan.value(), requested.warn_when_lost}};
  work.granted.token = key.token();
  work.lock = Work::Lock::key;
  const auto ended = co_await process.supervise(work);
  const auto& end = ended.end;
  const bool was_held = co_await process.result_of<bool>([&](const auto& done) { key.release(end, done); });
  const int code = process.exit_code_of(outcome_of(end));
  if (was_held || end.lost || end.exec_error != 0) co_return code;
  co_return process.fail("key " + options.name + " was lost before the command exited", kLost);
}

}  // namespace holder
