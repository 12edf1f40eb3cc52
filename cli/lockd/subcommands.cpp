#include "cli/lockd/subcommands.hpp"

#include <CLI/CLI.hpp>
#include <cstdio>
#include <string>
#include <sysexits.h>
#include <vector>

#include "cli/common/help_formatter.hpp"
#include "cli/common/nearest.hpp"
#include "cli/common/version.hpp"
#include "cli/lockd/backup_file.hpp"
#include "cli/lockd/help.hpp"
#include "cli/lockd/options.hpp"
#include "cli/lockd/recover.hpp"
#include "cli/lockd/recovery_command.hpp"
#include "cli/lockd/restore.hpp"
#include "cli/lockd/usage_error.hpp"

namespace lockd {
namespace {

constexpr const char* kCheckSummary = "Verify a backup and show what it contains";

constexpr const char* kCheckFooter =
    R"(Verifies every checksum in a file written by lockctl backup. No server is contacted.

Examples:
  # Verify a backup
  lockd check cluster.backup

Exit codes:
  0   The backup is intact
  64  Usage error
  65  The file is corrupt, truncated, not a backup, or from a newer version
  74  Cannot read the file
)";

// Verifies a backup and shows what it contains. `argv` starts with "check". Returns the exit code.
int check(int argc, char** argv) {
  CLI::App app(kCheckSummary, "lockd check");
  std::string file;
  app.footer(kCheckFooter);
  app.add_option("FILE", file, "Backup file, or - for standard input")->required();
  if (const auto code = parse(app, argc, argv)) return *code;
  const auto read = read_backup(file, "lockd check -", nullptr);
  if (const auto* failure = base::get_if<Failed>(&read)) return fail("check", *failure);
  const auto& backup = base::get<node::Backup>(read);
  const auto remains = node::remains_of(backup, {});
  std::printf("%sstate      %s\nbackup     intact: %llu bytes of state, format %llu\n",
              describe_backup(backup.head).c_str(), describe_state(remains).c_str(),
              static_cast<unsigned long long>(backup.bytes),
              static_cast<unsigned long long>(backup.head.format));
  return EX_OK;
}

constexpr const char* kHelpSummary = "Print the help of lockd or of a subcommand";
constexpr const char* kVersionSummary = "Print the version";

int print_help(int argc, char** argv) {
  CLI::App app(kHelpSummary, "lockd help");
  std::string name;
  app.add_option("SUBCOMMAND", name, "The subcommand to describe");
  if (const auto code = parse(app, argc, argv)) return *code;
  if (name.empty()) {
    std::fputs(help_text().c_str(), stdout);
    return EX_OK;
  }
  const auto* subcommand = find_subcommand(name);
  if (!subcommand) return print_usage_error("lockd", unknown_subcommand(name));
  std::string flag = "--help";
  char* arguments[] = {name.data(), flag.data()};
  return subcommand->run(2, arguments);
}

int print_version(int argc, char** argv) {
  CLI::App app(kVersionSummary, "lockd version");
  if (const auto code = parse(app, argc, argv)) return *code;
  std::puts(cli::version_line("lockd").c_str());
  return EX_OK;
}

constexpr Subcommand kSubcommands[] = {
    {"check", kCheckSummary, check},
    {"restore", kRestoreSummary, restore},
    {"recover", kRecoverSummary, recover},
    {"help", kHelpSummary, print_help},
    {"version", kVersionSummary, print_version},
};

}  // namespace

std::span<const Subcommand> subcommands() {
  return kSubcommands;
}

const Subcommand* find_subcommand(const std::string& name) {
  for (const auto& subcommand : kSubcommands) {
    if (name == subcommand.name) return &subcommand;
  }
  return nullptr;
}

std::string unknown_subcommand(const std::string& name) {
  std::vector<std::string> names;
  for (const auto& subcommand : kSubcommands) names.emplace_back(subcommand.name);
  const auto suggestion = cli::nearest(name, names);
  return "unknown subcommand '" + name + "'; " +
         (suggestion ? "did you mean " + *suggestion + "?" : "to run a server, pass only options");
}

std::optional<int> parse(CLI::App& app, int argc, char** argv) {
  cli::use_help_formatter(app);
  try {
    app.parse(argc, argv);
    return std::nullopt;
  } catch (const CLI::CallForHelp&) {
    std::fputs(app.help().c_str(), stdout);
    return EX_OK;
  } catch (const CLI::Error& error) {
    return print_usage_error(app.get_name(), explain(app, error, {}));
  }
}

}  // namespace lockd
