#include "core/holder/verbs/run.hpp"

#include "core/holder/lease_renewer.hpp"
#include "core/holder/run_status.hpp"
#include "core/holder/verbs/lock_request.hpp"

namespace holder {
namespace {

// The part of a run that follows the grant.
class GrantedRun {
 public:
  GrantedRun(Process& process, Connection& connection, const Settings& settings,
             const LockedCommand& requested, const Grant& grant)
      : process_(process),
        connection_(connection),
        settings_(settings),
        requested_(requested),
        grant_(grant),
        held_(held_of(settings, requested.lock, grant.granted)),
        status_(process.driver(), {status_names(), token(), settings.timeout, process.is_nested(token())}) {}

  Task<RunResult> run(const KillPlan& plan, const RunHooks& hooks) {
    const auto& granted = grant_.granted;
    Work work{held_,
              granted,
              lease_of(process_.driver(), grant_.name, token(), held_.ttl, granted.ends_by),
              {held_.ttl, plan, requested_.warn_when_lost}};
    work.timing.plan = fit_plan(work.timing, process_.driver(), granted, process_.now());
    CommandOutcome outcome{CommandOutcome::Kind::not_started, kFailed};
    const bool may_start = co_await write_status(nullptr);
    if (!may_start) {
      co_await write_status(&outcome);
      co_await finish(outcome, false);
      co_return RunResult{kFailed};
    }
    if (hooks.on_start) hooks.on_start();
    const auto ended = co_await process_.supervise(work);
    outcome = outcome_of(ended.end);
    if (hooks.on_end) hooks.on_end(token(), outcome);
    const bool has_status = requested_.writes_status && !outcome.is_lock_lost();
    bool is_recorded = false;
    if (has_status) is_recorded = co_await write_status(&outcome);
    // The release then turns the record into `lost`.
    if (has_status && !is_recorded && outcome.code == 0)
      outcome = {CommandOutcome::Kind::failed, kUnknownOutcome};
    const auto result = co_await finish(outcome, is_recorded);
    // A Ctrl-C that arrives after the command has ended must still end the enclosing script or loop.
    const int late = process_.late_signal();
    co_return late != 0 ? RunResult{process_.ended_by(late)} : result;
  }

 private:
  lock::Token token() const { return grant_.granted.token; }

  // A shared name has other holders, whose records this command must not replace.
  std::vector<std::string> status_names() const {
    const auto all = full_names_of(settings_, held_, grant_.granted);
    std::vector<std::string> names;
    for (std::size_t i = 0; i < all.size(); ++i) {
      if (base::holds_alternative<lock::Exclusive>(held_.locks.at(i).mode)) names.push_back(all[i]);
    }
    return names;
  }

  // Writes the outcome for --status, or the start if it is null. Reports a failure, and returns false then.
  Task<bool> write_status(const CommandOutcome* outcome) {
    if (!requested_.writes_status) co_return true;
    const auto failure = co_await process_.result_of<std::optional<client::Outcome>>([&](const auto& done) {
      outcome != nullptr ? status_.write_outcome(*outcome, done) : status_.write_start(done);
    });
    if (!failure) co_return true;
    const auto context = "cannot write the status of " + held_.title() + ": ";
    if (const auto* refused = reply_as<lock::Refused>(*failure)) {
      process_.reports().on_refusal(*refused, kFailed, context);
    } else {
      process_.fail(context + (has_reply(*failure) ? "the lock is no longer held"
                                                   : process_.why_not_reached(settings_.timeout)));
    }
    co_return false;
  }

  // An outcome that `is_recorded` under the hold's token proves that the hold has outlasted the command.
  Task<RunResult> finish(const CommandOutcome& outcome, bool is_recorded) {
    const auto release = co_await process_.result_of<Release>(
        [&](const auto& done) { release_hold(process_.driver(), grant_, outcome, process_.now(), done); });
    std::string cause;
    if (release == Release::not_held && !outcome.is_lock_lost()) cause = co_await explain_end_of_hold();
    if ((release == Release::unreachable || release == Release::unconfirmed) && !outcome.is_lock_lost())
      process_.reports().on_release_failed(held_, release);
    const RunResult result{process_.exit_code_of(outcome),
                           run_end_of(outcome, is_recorded ? Release::done : release)};
    if (result.end != RunEnd::lost || outcome.is_lock_lost()) co_return result;
    process_.fail(held_.title() + " was lost: the hold with token " + std::to_string(token().value) +
                      " ended before the command did" + cause,
                  kLost);
    co_return RunResult{kLost, RunEnd::lost};
  }

  // Returns the end of a message that names the client that has broken the hold, if one has.
  Task<std::string> explain_end_of_hold() {
    const Process::Purpose purpose{kSessionTtl, requested_.verb, {}, true};
    const auto opened = co_await connection_.open(purpose);
    if (!opened) co_return "";
    const auto name = full_names_of(settings_, held_, grant_.granted).front();
    const client::Question query = lock::Query(lock::GetAudit{name});
    const auto audit = co_await process_.ask(query, kCleanupTimeout);
    const auto* last = last_event_of(token(), audit);
    co_return last != nullptr && last->what == "broken" ? "; broken by " + last->why : "";
  }

  Process& process_;
  Connection& connection_;
  const Settings& settings_;
  const LockedCommand& requested_;
  const Grant& grant_;
  const LockOptions held_;
  RunStatus status_;
};

// A caller that states no mode gets that of the hold, which cannot become stronger.
Task<> adopt_mode(Process& process, const Settings& settings, LockOptions& options) {
  if (options.locks.size() != 1 || !base::holds_alternative<lock::Exclusive>(options.locks.front().mode))
    co_return;
  const client::Question query = lock::Query(lock::GetStatus{settings.full_name(options.name)});
  const auto outcome = co_await process.ask(query, settings.timeout);
  // All holders of a name have the same mode, and the list may lack this one.
  if (const auto* view = reply_as<lock::NameView>(outcome); view != nullptr && !view->holders.empty())
    options.locks.front().mode = view->holders.front().mode;
}

// Completes the options. Reports a failure, and returns false then.
Task<bool> find_hold_of_owner(Process& process, const Settings& settings, const std::string& verb,
                              LockOptions& options) {
  Connection connection(process);
  const Process::Purpose purpose{kSessionTtl, verb};
  const auto opened = co_await connection.open(purpose);
  if (!opened) co_return process.fail(opened.failure()), false;
  const client::Question query =
      lock::Query(lock::GetEntries{settings.full_name(options.name), {}, options.shown_owner});
  const auto outcome = co_await process.ask(query, settings.timeout);
  if (const auto* found = reply_as<lock::EntryList>(outcome)) {
    options.shown = found->token;
    co_await adopt_mode(process, settings, options);
    co_return true;
  }
  const auto context = "cannot run under " + options.title() + ": ";
  if (const auto* refused = reply_as<lock::Refused>(outcome)) {
    process.reports().on_refusal(*refused, kFailed, context);
  } else if (has_reply(outcome)) {
    process.fail(context + "it is not held by the owner " + options.shown_owner +
                 "; use `lockctl acquire --owner` first");
  } else {
    process.fail(process.why_not_reached(settings.timeout));
  }
  co_return false;
}

}  // namespace

Task<RunResult> run_locked(Process& process, const Settings& settings, const LockedCommand& requested,
                           const RunHooks& hooks) {
  auto options = requested.lock;
  if (!options.shown_owner.empty()) {
    const bool is_held = co_await find_hold_of_owner(process, settings, requested.verb, options);
    if (!is_held) co_return RunResult{kFailed};
  }
  const auto plan = kill_plan(options.ttl, requested.kill_after, options.request.max_hold);
  if (!plan) co_return RunResult{process.fail(plan.failure())};
  Connection connection(process);
  const Process::Purpose purpose{
      options.ttl, requested.verb + " " + options.public_command, options.shown, true, &requested, nullptr,
      plan.value()};
  const auto opened = co_await connection.open(purpose);
  if (!opened) co_return RunResult{process.fail(opened.failure())};
  const auto waited = co_await process.acquire(settings, options, std::nullopt);
  if (waited.verdict != Verdict::granted) {
    co_await process.close();
    const int code = exit_code_of(process, waited, options, /*runs_command=*/true);
    process.reports().on_not_granted(options, waited, code);
    // A standby that a preemption has replaced waits again, as the holder does.
    const bool is_preempted = reply_as<lock::Superseded>(waited.outcome) != nullptr &&
                              !base::holds_alternative<lock::Newest>(options.request.queueing);
    co_return RunResult{code, is_preempted ? RunEnd::lost : run_end_of(waited)};
  }
  GrantedRun run(process, connection, settings, requested, waited.grant);
  co_return co_await run.run(plan.value(), hooks);
}

Task<int> elect(Process& process, const Settings& settings, const LockedCommand& command) {
  Election election(command.lock.wait.has_value());
  const RunHooks no_hooks;
  for (;;) {
    const auto begun = process.now();
    const auto result = co_await run_locked(process, settings, command, no_hooks);
    if (process.stop_signal() != 0) election.on_stop_signal();
    const auto pause = election.pause_after(result.end, process.now() - begun);
    if (!pause) co_return result.code;
    if (result.end == RunEnd::lost)
      process.reports().on_notice("waiting to acquire " + command.lock.title() + " again");
    co_await process.pause(*pause);
  }
}

}  // namespace holder
