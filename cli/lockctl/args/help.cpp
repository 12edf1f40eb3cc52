#include "cli/lockctl/args/help.hpp"

#include <CLI/CLI.hpp>

#include "cli/common/help_formatter.hpp"
#include "cli/lockctl/args/global_flags.hpp"
#include "cli/lockctl/args/usage_text.hpp"
#include "cli/lockctl/args/values.hpp"

namespace lockctl {
namespace {

constexpr const char* kProgramSummary =
    "lockctl: run commands under distributed locks, use keys, and manage a lockd cluster\n"
    "\n"
    "  lockctl acquire --while-pid $$ deploy || exit   # in one script: until its work ends\n"
    "  ./deploy.sh\n"
    "\n"
    "  To lock                      Use\n"
    "  one command                  lockctl run NAME -- COMMAND\n"
    "  a script that uses flock     lockctl flock FILE COMMAND, or lockctl flock FD\n"
    "  across steps or machines     lockctl acquire --owner ID NAME, and lockctl release --owner ID NAME\n"
    "  a job, once per period       lockctl once --every SCHEDULE NAME -- COMMAND\n"
    "  a daemon with standbys       lockctl elect NAME -- COMMAND";

constexpr const char* kProgramHelp = R"(
Run `lockctl help SUBCOMMAND` for a subcommand's options, examples and JSON output. Durations have a
unit (500ms, 15s, 1m30s, 24h); a bare number means seconds. With -q, an outcome that the exit code
already reports, such as a held lock, is not printed.

Examples:
  # Start a five-server cluster on this machine, for experiments
  lockctl dev up

  # Run a script on one machine at a time
  lockctl run deploy -- ./deploy.sh

  # Do not wait: exit with 124 if the lock is held
  lockctl run -n deploy -- ./deploy.sh

  # Run a job once; every other caller gets its output and exit code
  lockctl once nightly -- ./job.sh

  # Show the holder and the waiters of a lock
  lockctl status deploy

Configuration:
A flag overrides its variable, which overrides ~/.config/lockd/lockctl.toml, which overrides
/etc/lockd/lockctl.toml. The keys in these files are the names of the global options:

  endpoints = ["lock1.example", "lock2.example", "lock3.example"]

Without endpoints, lockctl uses the cluster that `lockctl dev up` started in the current directory
or the nearest one above it. If there is such a cluster and a file names another, lockctl refuses to
choose. There is no default server.

TLS is used if a CA is given or ~/.config/lockd/ca.crt exists. The default credentials are
client.crt and client.key, or access-key, in the same directory. XDG_CONFIG_HOME replaces ~/.config.

Exit codes:
  0    Success, or yes
  1    No (for example, the key or hold does not exist)
  2    Invalid usage
  120  Outcome unknown: the request may or may not have been applied
  121  Deadlock: waiting would never end
  122  The lock was lost while the command ran
  123  The endpoints belong to different clusters; no request was sent
  124  Timeout: the lock was not acquired in time, or another request reached no server
  125  lockctl or the cluster failed

run, once and elect exit with the command's own exit code, or 128+N if signal N ended it. They exit
with 125 if the command was not started, also for invalid usage, with 126 if it is not executable,
and with 127 if it was not found.)";

}  // namespace

std::string help_text(const CLI::App& verb, const DeclaredVerbs& declared) {
  if (!verb.get_parent()) {
    auto page = cli::help_page(verb, "lockctl");
    page.summary = kProgramSummary;
    page.usage = "lockctl [OPTIONS] SUBCOMMAND [ARG...]";
    page.footer = kProgramHelp;
    return page.text();
  }
  const auto& its = declared.at(&verb);
  auto page = cli::help_page(verb, "lockctl " + its.name);
  if (its.command) page.usage += its.is_unparsed ? " FILE|FD [COMMAND [ARG...]]" : " [--] COMMAND [ARG...]";
  if (its.server_flags) page.usage += " [-- LOCKD-FLAG...]";
  page.after_sections =
      "Global options, such as --endpoints, --ns and -o json, are listed by `lockctl --help`.";
  return page.text();
}

std::string help_text(const std::vector<Verb>& verbs, const std::vector<std::string>& words) {
  CLI::App app("", "lockctl");
  GlobalFlags global(app);
  const auto declared = declare_verbs(app, verbs);
  const CLI::App* verb = &app;
  for (const auto& word : words) {
    const auto* sub = subcommand_named(*verb, word);
    if (!sub) throw UsageError(usage::unknown_verb(verbs, *verb, word));
    verb = sub;
  }
  return help_text(*verb, declared);
}

}  // namespace lockctl
