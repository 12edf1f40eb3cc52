#include "cli/lockctl/run/once_runner.hpp"

#include <algorithm>
#include <cstring>

#include "cli/common/exit_code.hpp"
#include "cli/lockctl/cluster/endpoints.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/run/command_environment.hpp"

namespace lockctl {
namespace {

using namespace std::chrono_literals;

// Returns the cluster's current limit on the size of a value.
std::size_t value_limit(ClusterClient& cluster) {
  const auto finished = cluster.ask(lock::Query(lock::GetSettings{}), 2s);
  const auto* reply = base::get_if<lock::Reply>(&finished.outcome);
  const auto* settings = reply ? base::get_if<lock::Settings>(reply) : nullptr;
  if (settings) {
    for (const auto& setting : settings->settings) {
      if (setting.name == "value_bytes") return setting.value;
    }
  }
  return lock::Limits().value_bytes;
}

const lock::Refused* refused(const client::Outcome& outcome) {
  const auto* reply = base::get_if<lock::Reply>(&outcome);
  return reply ? base::get_if<lock::Refused>(reply) : nullptr;
}

}  // namespace

int OnceRunner::decline() {
  release_run();
  return fail(once_.lock.name + ": skipped because its period ended while the previous run was active; " +
                  "use --catch-up to run it anyway",
              cli::kNotInTime);
}

int OnceRunner::run(Signals& signals, guard::Guard& guard, const cli::KillPlan& plan, OutputCapture& output) {
  if (run_.attempt > 1) {
    print_notice(global_.quiet, once_.lock.name + ": starting attempt " + std::to_string(run_.attempt) +
                                    " of " + std::to_string(once_.attempts) +
                                    "; the previous attempt did not succeed");
  }
  auto environment = command_environment(global_, cluster_, once_.lock, run_.token);
  environment.push_back("LOCKD_ATTEMPT=" + std::to_string(run_.attempt));
  if (once_.period)
    environment.push_back("LOCKD_PERIOD=" + iso_time(once_.period->begins / 1000, once_.zone));
  output.start();
  Supervisor supervisor({cluster_.io(), [this] { return cluster_.driver().session_deadline(); }}, signals,
                        guard, {once_.lock.name, once_.lock.ttl, plan, false, global_.quiet});
  cluster_.driver().on_lost([&](lock::Token token, const std::string& why) {
    if (token == run_.token) supervisor.taken(why);
  });
  const auto end = supervisor.run(environment);
  cluster_.driver().on_lost({});
  // The guard processes hold the same pipe ends as the command, so they must exit too.
  guard.wake();
  drain_output(signals, output);
  return conclude_run(end, output);
}

// The lease is renewed meanwhile. A signal ends the wait for a slow reader.
void OnceRunner::drain_output(Signals& signals, OutputCapture& output) {
  output.stop();
  signals.handle([this](const Signal& signal) { signalled_ = signalled_ || signal.ends_process(); });
  while (!output.done() && !signalled_) cluster_.io().run_one_for(5ms);
  signals.handle(nullptr);
}

int OnceRunner::conclude_run(const CommandEnd& end, const OutputCapture& output) {
  if (end.exec_error != 0) {
    release_run();
    return code_of_exec_error(once_.command.front(), end.exec_error);
  }
  print_leftovers(global_.quiet, end, once_.lock.name);
  if (end.lost) {
    if (!end.session_expired) end_run();
    return cli::kLost;
  }
  const int code = exit_code_of_status(end.status);
  // The caller was interrupted, which is not an outcome of the job.
  if (code != 0 && (signalled_ || end.interrupted)) {
    print_notice(global_.quiet, once_.lock.name + " was interrupted; the next caller will run it");
    release_run();
    return code;
  }
  if (!output.done()) {
    end_run();
    return fail("interrupted before the output of the command was read; the result was not recorded",
                cli::kUnknownOutcome);
  }
  const int recorded = record(code, output.kept(), output.cut());
  if (output.write_error() == 0 || recorded != 0) return recorded;
  return fail(std::string("cannot write the output of the command to standard output: ") +
              std::strerror(output.write_error()) + "; the result was recorded");
}

void OnceRunner::release_run() {
  cluster_.ask(lock::Operation(lock::Leave{run_.sequence}), 2s);
  cluster_.close();
}

// The release also confirms a break.
void OnceRunner::end_run() {
  cluster_.ask(lock::Operation(lock::Release{global_.full_name(once_.lock.name), run_.token}), 2s);
  cluster_.close();
}

client::Outcome OnceRunner::finish(int code, const std::string& output, bool cut) {
  const auto name = global_.full_name(once_.lock.name);
  return cluster_
      .ask(lock::Operation(lock::FinishOnce{name, run_.token, code, base::Bytes(output), cut}),
           std::max<base::Duration>(global_.timeout, once_.lock.ttl))
      .outcome;
}

int OnceRunner::record(int code, std::string output, bool cut) {
  const auto shorten = [&] {
    const auto most = value_limit(cluster_);
    cut = cut || output.size() > most;
    output.resize(std::min(output.size(), most));
  };
  if (output.size() > lock::Limits().value_bytes) shorten();
  auto outcome = finish(code, output, cut);
  if (refused(outcome) && !output.empty()) {
    shorten();
    outcome = finish(code, output, cut);
  }
  if (cut)
    print_notice(global_.quiet, "only the first " + std::to_string(output.size()) +
                                    " bytes of the output are stored for other callers");
  return report_recorded(code, outcome);
}

int OnceRunner::report_recorded(int code, const client::Outcome& outcome) {
  const auto& name = once_.lock.name;
  const auto* reply = base::get_if<lock::Reply>(&outcome);
  if (!reply) {
    return fail(name + " exited with code " + std::to_string(code) +
                    ", but it is unknown whether the result was recorded: " +
                    why_not_reached(cluster_.endpoints(), global_.timeout),
                cli::kUnknownOutcome);
  }
  cluster_.close();
  if (const auto* done = base::get_if<lock::OnceFinished>(reply)) {
    if (done->state == "pending")
      print_notice(global_.quiet, name + " failed; the next caller will retry it");
    return code;
  }
  if (const auto* why = base::get_if<lock::Refused>(reply))
    return fail(*why, cli::kUnknownOutcome,
                name + " exited with code " + std::to_string(code) + ", but the result was not recorded: ");
  if (base::holds_alternative<lock::StaleToken>(*reply) ||
      base::holds_alternative<lock::SessionExpired>(*reply))
    return fail(name + " was lost before the result was recorded; another caller may run the job again",
                cli::kLost);
  return fail(std::string("unexpected reply from the server: ") + lock::name_of(*reply),
              cli::kUnknownOutcome);
}

}  // namespace lockctl
