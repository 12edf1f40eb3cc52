// lockctl dev run: runs a command with a temporary cluster.
#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <cerrno>
#include <cstring>
#include <sys/prctl.h>

#include "cli/common/exit_code.hpp"
#include "cli/lockctl/args/inherited_settings.hpp"
#include "cli/lockctl/args/values.hpp"
#include "cli/lockctl/dev/addresses.hpp"
#include "cli/lockctl/dev/dev.hpp"
#include "cli/lockctl/dev/temporary_cluster.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/process/supervisor.hpp"
#include "net/os/clock.hpp"

namespace lockctl {
namespace {

constexpr const char* kDevRunHelp = R"(
This starts a new cluster in a temporary directory, runs the command, and exits with its exit code.
The cluster and the processes that the command has left running are then removed, also after Ctrl-C
or SIGKILL. The command can use every subcommand of `lockctl dev`. Flags for lockd stand between a
first and a second `--`.

Variables for the command:
  LOCKD_ENDPOINTS                         The endpoints, with commas
  LOCKD_HTTP_URL, LOCKD_HTTP_URLS         With --http: the URL of the first server, and of all
  LOCKD_REDIS_URL, LOCKD_REDIS_ADDRESSES  With --redis: the first URL, and every HOST:PORT
  LOCKD_CA, LOCKD_CERT, LOCKD_KEY         With --tls: the files that a client needs
  LOCKD_DEV_DIR                           The directory of the cluster, which replaces --dir

Examples:
  # Run a test suite against three servers
  lockctl dev run --servers 3 -- make test

  # Pass the servers a setting
  lockctl dev run --http -- --heartbeat 20ms -- ./test.sh

Exit codes:
  125  The cluster cannot start, or the usage is wrong
  126  The command cannot be executed
  127  The command was not found)";

struct DevRun {
  StartOptions start;
  std::vector<std::string> command;
};

// The guard of `lockctl run` forwards signals and ends the whole command if this process is killed. Here its
// lease has no end.
int run_guarded(const std::vector<std::string>& command, const std::vector<std::string>& environment) {
  constexpr base::Duration kTtl = std::chrono::seconds(15), kEndless = std::chrono::years(10);
  const auto plan = holder::kill_plan(kTtl, std::nullopt).value();
  ::prctl(PR_SET_CHILD_SUBREAPER, 1);
  const holder::LeftoverPolicy no_wait{.wait = base::Duration(0)};
  auto guard = guard::start({.command = command, .plan = plan, .leftovers = no_wait, .holds_lock = false});
  if (!guard.started()) return fail(std::string("cannot start the guard process: ") + std::strerror(errno));
  boost::asio::io_context io(1);
  Signals signals(io);
  const auto deadline = net::now() + kEndless;
  const auto end = supervise(io, signals, guard, {[&] { return deadline; }},
                             {"the cluster", {kTtl, plan}, true}, environment);
  if (end.exec_error != 0) return report_exec_error(command.front(), end.exec_error);
  return exit_code_of(holder::outcome_of(end));
}

int execute(const Global& global, const DevRun& run) {
  const TemporaryCluster temporary(global, run.start);
  if (temporary.directory().empty()) return cli::kFailed;
  const auto cluster = open_dev_cluster(global, temporary.directory());
  if (!cluster) return fail(cluster.failure());
  auto environment = ClientAddresses(cluster.value(), kUnnamedClient).variables();
  environment.push_back(std::string(kDevDirVariable) + "=" + temporary.directory());
  environment.insert(environment.end(), {"LOCKD_ACCESS_KEY", "LOCKD_ACCESS_KEY_FILE"});
  mark_as_inherited(global, environment);
  return run_guarded(run.command, environment);
}

struct DevRunFlags {
  StartFlags start;
  std::vector<std::string> arguments;

  void declare(Flags& flags) {
    start.declare(flags);
    flags.command(arguments);
  }
  Action read(const Global& global) const {
    auto given = start;
    auto command = arguments;
    if (!command.empty() && command.front().starts_with('-')) {
      const auto end = std::ranges::find(command, "--");
      given.program.server_flags.emplace(command.begin(), end);
      command.erase(command.begin(), end == command.end() ? end : end + 1);
    }
    if (command.empty())
      throw UsageError(
          "missing command; usage: lockctl dev run [OPTIONS] [-- LOCKD-FLAG...] -- COMMAND [ARG...]");
    auto options = given.read();
    return action_for(global, DevRun{std::move(options), std::move(command)});
  }
};

}  // namespace

Verb dev_run_verb() {
  return {.name = "run",
          .about = "Run a command with a temporary cluster",
          .help = kDevRunHelp,
          .declare = declare<DevRunFlags>};
}

}  // namespace lockctl
