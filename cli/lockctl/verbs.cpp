#include "cli/lockctl/verbs.hpp"

#include "cli/common/version.hpp"
#include "cli/lockctl/access/verbs.hpp"
#include "cli/lockctl/args/help.hpp"
#include "cli/lockctl/bench/verbs.hpp"
#include "cli/lockctl/cert/verbs.hpp"
#include "cli/lockctl/dev/verbs.hpp"
#include "cli/lockctl/flock/verbs.hpp"
#include "cli/lockctl/groups/verbs.hpp"
#include "cli/lockctl/kv/verbs.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/pool/verbs.hpp"
#include "cli/lockctl/run/verbs.hpp"
#include "cli/lockctl/setup/verbs.hpp"
#include "cli/lockctl/verbs/verbs.hpp"

namespace lockctl {
namespace {

constexpr const char* kHelpHelp = R"(
Examples:
  # List all subcommands and the global options
  lockctl help

  # The same as `lockctl kv get --help`
  lockctl help kv get)";

Action print_action(std::string text) {
  return [text = std::move(text)] { return print(text), int{cli::kYes}; };
}

Verb help_verb() {
  const auto declare_words = [](Flags& flags) -> ReadFlags {
    const auto words = std::make_shared<std::vector<std::string>>();
    flags.optional_operand("SUBCOMMAND", *words, "The subcommand, such as `run` or `kv get`");
    return [words](const Global&) { return print_action(help_text(all_verbs(), *words)); };
  };
  return {.name = "help",
          .about = "Show the help of a subcommand",
          .help = kHelpHelp,
          .declare = declare_words,
          .ignores_settings = true};
}

Verb version_verb() {
  return {.name = "version",
          .about = "Print the version of lockctl",
          .help = "Examples:\n  # The same as `lockctl --version`\n  lockctl version",
          .declare = [](Flags&) -> ReadFlags {
            return [](const Global&) { return print_action(cli::version_line("lockctl") + "\n"); };
          },
          .ignores_settings = true};
}

}  // namespace

std::vector<Verb> all_verbs() {
  std::vector<Verb> all;
  const auto add = [&](const char* group, auto... verbs) {
    ((verbs.group = group, all.push_back(std::move(verbs))), ...);
  };
  add("Everyday commands", acquire_verb(), release_verb(), run_verb(), flock_verb(), once_verb(),
      elect_verb(), status_verb(), ls_verb(), jobs_verb(), pool_verb(), kv_verb(), dev_verb());
  add("Lock commands", renew_verb(), check_verb(), downgrade_verb(), fence_verb());
  add("Troubleshooting commands", watch_verb(), audit_verb(), break_verb(), health_verb(), metrics_verb());
  add("Cluster commands", cluster_verb(), members_verb(), transfer_verb(), backup_verb(), snapshot_verb(),
      limits_verb(), groups_verb(), grace_verb());
  add("Security commands", cert_verb(), access_verb());
  add("Other commands", bench_verb(), completion_verb(&all_verbs), help_verb(), version_verb());
  return all;
}

}  // namespace lockctl
