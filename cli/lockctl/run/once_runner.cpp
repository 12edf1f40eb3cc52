#include "cli/lockctl/run/once_runner.hpp"

#include <cstring>

#include "cli/common/exit_code.hpp"
#include "cli/common/shell_word.hpp"
#include "cli/lockctl/cluster/endpoints.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/run/command_environment.hpp"
#include "cli/lockctl/run/run_locked.hpp"

namespace lockctl {
namespace {

std::string last_lines(const std::string& text) {
  constexpr std::size_t kLines = 20;
  std::size_t lines = 0;
  for (std::size_t start = text.size() - (text.empty() ? 0 : 1); start > 0; --start) {
    if (text[start - 1] == '\n' && ++lines == kLines) return text.substr(start);
  }
  return text;
}

const char* after_interruption(const Once& once, const lock::Granted& granted) {
  if (once.claim && once.claim->again) return "its period stays as it was before this rerun";
  return granted.attempt < once.attempts ? "the next caller will run it"
                                         : "that was its last attempt, so its outcome is lost";
}

}  // namespace

std::string Once::typed_schedule() const {
  return "--every " + cli::shell_word(typed.every) +
         (typed.zone.empty() ? "" : " --zone " + cli::shell_word(typed.zone)) + " ('" + schedule->text() +
         "')";
}

std::string Once::period_variable(std::int64_t begins) const {
  return "LOCKD_PERIOD=" + iso_time(begins / 1000, schedule->zone());
}

int report_skipped_period(const Once& once) {
  print_error(once.lock.name + ": skipped because its period ended while the previous run was active; " +
                  "use --catch-up to run it anyway",
              cli::kNotInTime);
  return once.lock.timeout_code;
}

OnceRunner::OnceRunner(const Global& global, const Once& once, ClusterClient& cluster,
                       const holder::Acquired& acquired)
    : global_(global),
      once_(once),
      cluster_(cluster),
      granted_(acquired.grant.granted),
      run_(cluster,
           {global.full_name(once.lock.name), granted_.token, acquired.grant.entry.acquire, once.lock.ttl,
            global.timeout, granted_.ends_by, once.again || !once.typed.on_fail.empty()}) {}

int OnceRunner::skip() {
  cluster_.await([this](const holder::Done& done) { run_.skip(done); });
  return report_skipped_period(once_);
}

CallEnd OnceRunner::run(Signals& signals, guard::Guard& guard, const holder::KillPlan& plan,
                        const Captures& captures) {
  OutputCapture& output = *captures.output;
  if (granted_.attempt > 1) {
    print_notice(global_.quiet, once_.lock.name + ": starting attempt " + std::to_string(granted_.attempt) +
                                    " of " + std::to_string(once_.attempts) +
                                    "; the previous attempt did not succeed");
  }
  auto environment = command_environment(global_, cluster_, once_.lock, granted_.token);
  environment.push_back("LOCKD_ATTEMPT=" + std::to_string(granted_.attempt));
  if (once_.period)
    environment.push_back(
        once_.period_variable(granted_.period.value_or(lock::span_of(*once_.period)).begins));
  output.start();
  if (captures.errors) captures.errors->start();
  const SupervisorConfig config{once_.lock.name,
                                {once_.lock.ttl, plan},
                                global_.quiet,
                                once_.lock.request.max_hold.value_or(lock::Millis(0))};
  auto end = supervise(cluster_.io(), signals, guard, run_.lease(), config, environment);
  // The guard processes hold the same pipe ends as the command, so they must exit too.
  guard.wake();
  if (!drain_output(signals, output) || (captures.errors && !drain_output(signals, *captures.errors)))
    end.interrupted = true;
  end.is_output_unread = !output.done();
  holder::JobOutput read;
  if (!end.is_output_unread) {
    read = {output.kept(), output.cut()};
    if (output.write_error() != 0) end.write_error = std::strerror(output.write_error());
  }
  if (captures.errors && captures.errors->done()) read.errors = last_lines(captures.errors->kept());
  const auto outcome = report_end(end, global_, once_);
  const auto result = cluster_.await_result<holder::JobResult>(
      [&](const auto& done) { run_.conclude(outcome, std::move(read), done); });
  return {report(result, outcome), result.lets_catch_up_continue, granted_.period};
}

// The lease is renewed meanwhile. Returns false if a signal has ended the wait for a slow reader.
bool OnceRunner::drain_output(Signals& signals, OutputCapture& output) {
  output.stop();
  bool signalled = false;
  signals.handle([&](const Signal& signal) { signalled = signalled || signal.ends_wait(); });
  while (!output.done() && !signalled) cluster_.io().run_one_for(std::chrono::milliseconds(5));
  signals.handle(nullptr);
  return !signalled;
}

// The other causes have been reported already.
void OnceRunner::report_missing_result(const CommandOutcome& outcome) const {
  using Kind = CommandOutcome::Kind;
  if (outcome.kind == Kind::output_unread) {
    print_error("interrupted before the output of the command was read; the result was not recorded",
                cli::kUnknownOutcome);
  } else if (outcome.kind == Kind::interrupted || outcome.kind == Kind::crashed) {
    const char* what = outcome.kind == Kind::crashed ? " was killed by SIGKILL; " : " was interrupted; ";
    print_notice(global_.quiet, once_.lock.name + what + after_interruption(once_, granted_));
  }
}

int OnceRunner::report(const holder::JobResult& result, const CommandOutcome& outcome) const {
  using Kind = holder::JobResult::Kind;
  const auto& name = once_.lock.name;
  const auto exited = name + " exited with code " + std::to_string(outcome.code);
  if (result.cut_at) {
    print_notice(global_.quiet, "only the first " + std::to_string(*result.cut_at) +
                                    " bytes of the output are stored for other callers");
  }
  if (const auto* stored = holder::reply_as<lock::OnceFinished>(result.outcome);
      stored && stored->is_unlisted) {
    print_error(name +
                " is not in the list of jobs, so no alert covers it; the limit of jobs or a quota of " +
                "records may have been reached, or the job was removed or the cluster upgraded while it ran");
  }
  switch (result.kind) {
    case Kind::no_result:
      report_missing_result(outcome);
      break;
    case Kind::too_late:
      return fail(name + " was lost before the result was recorded; another caller may run the job again",
                  cli::kLost);
    case Kind::refused:
      return report_refusal(base::get<lock::Reply>(result.outcome), exited);
    case Kind::unknown:
      return fail(exited + ", but it is unknown whether the result was recorded: " +
                      why_not_reached(cluster_.endpoints(), global_.timeout),
                  cli::kUnknownOutcome);
    case Kind::left_for_retry:
      print_notice(global_.quiet, name + " failed; the next caller will retry it");
      break;
    case Kind::stored:
      break;
  }
  return exit_code_of(outcome);
}

int OnceRunner::report_refusal(const lock::Reply& reply, const std::string& exited) {
  if (const auto* why = base::get_if<lock::Refused>(&reply))
    return fail(*why, cli::kUnknownOutcome, exited + ", but the result was not recorded: ");
  return fail(std::string("unexpected reply from the server: ") + lock::name_of(reply), cli::kUnknownOutcome);
}

}  // namespace lockctl
