#include "cli/lockd/subcommands.hpp"

#include <CLI/CLI.hpp>
#include <cstdio>
#include <optional>
#include <string>
#include <sysexits.h>
#include <utility>
#include <vector>

#include "cli/common/file_spool.hpp"
#include "cli/common/help_formatter.hpp"
#include "cli/common/nearest.hpp"
#include "cli/common/shell_word.hpp"
#include "cli/common/version.hpp"
#include "cli/lockd/backup_file.hpp"
#include "cli/lockd/help.hpp"
#include "cli/lockd/install.hpp"
#include "cli/lockd/options.hpp"
#include "cli/lockd/recover.hpp"
#include "cli/lockd/recovery_command.hpp"
#include "cli/lockd/settings_check.hpp"
#include "cli/lockd/setup.hpp"
#include "cli/lockd/usage_error.hpp"
#include "core/base/hex.hpp"
#include "core/store/folder.hpp"
#include "core/store/store.hpp"
#include "net/dns/endpoint.hpp"
#include "net/log/log_format.hpp"

namespace lockd {
namespace {

// lockd restore: creates a new cluster from a backup.

inline constexpr const char* kRestoreSummary = "Create a new cluster from a backup";

constexpr const char* kRestoreFooter =
    R"(Creates the data directory of the first server. Stop every server of the old cluster first, or both
clusters will grant the same locks. The new cluster has a new id, so it rejects the old servers, and
its fencing tokens are higher than all that the old cluster issued.

One lost server needs no backup: start it with an empty data directory and --members. A restored
server refuses to start at a member's address while the old cluster has a leader.

Examples:
  # Restore a backup and start the first server
  lockd restore cluster.backup --data one --listen 127.0.0.1:7101
  lockd --data one &

  # Add each other server with an empty data directory
  lockd --data two --listen 127.0.0.1:7102 --members 127.0.0.1:7101,127.0.0.1:7102 &

Exit codes:
  0   Restored
  64  Usage error
  65  The backup is corrupt or from a newer version
  74  Cannot read the backup or write the data directory
  78  The data directory already contains a database, or files left over from one
)";

struct RestoreArguments {
  std::string file;
  std::string data;
  std::string listen;
  std::string grant_after;
};

std::string note_of(const wire::BackupHead& head) {
  return "restored at " + date_of(now_ms()) + " from a backup of cluster " + base::hex(head.source.cluster) +
         " that was taken at " + date_of(head.taken_ms) + "; what it acknowledged after entry " +
         std::to_string(head.source.index) + " is lost";
}

std::optional<store::Failure> install_in_unused(const std::string& directory,
                                                const Installation& installation) {
  store::OsFiles files;
  if (auto failure = store::make_folder(files, directory)) return failure;
  auto lock = store::lock_folder(files, directory);
  if (auto* failure = base::get_if<store::Failure>(&lock)) return std::move(*failure);
  if (auto failure = store::Store::check_unused(directory)) return failure;
  return install(directory, installation);
}

int carry_out(const RestoreArguments& arguments, const std::string& address,
              std::optional<lock::Millis> requested_grace) {
  if (auto used = store::Store::check_unused(arguments.data)) return fail("restore", failed(*used));
  auto piped_command = "lockd restore - --data " + cli::shell_word(arguments.data) + " --listen " +
                       cli::shell_word(arguments.listen);
  if (requested_grace) piped_command += " --grant-after " + cli::shell_word(arguments.grant_after);
  cli::FileSpool spool;
  const auto read = read_backup(arguments.file, piped_command, &spool);
  if (const auto* failure = base::get_if<Failed>(&read)) return fail("restore", *failure);
  const auto& backup = base::get<node::Backup>(read);
  const auto remains = node::remains_of(backup, address);
  const auto drawn = draw_cluster(base::ClusterId(backup.head.source.cluster), remains.highest);
  if (const auto* failure = base::get_if<Failed>(&drawn)) return fail("restore", *failure);
  const auto& cluster = base::get<NewCluster>(drawn);
  const auto grant_after = requested_grace.value_or(remains.longest_lease);
  const auto failure =
      install_in_unused(arguments.data, {backup, spool, remains, cluster, grant_after, note_of(backup.head),
                                         remains.members, backup.head.source.members});
  if (failure) return fail("restore", failed(*failure));
  std::printf(
      "%sstate      %s\n\nCreated the first server of the new cluster %s.\n%s"
      "* Writes acknowledged after entry %llu are lost: grants, releases, outcomes, statuses.\n%s"
      "* Servers of the old cluster must stay stopped, or they will grant the same locks.\n%s"
      "* Fencing tokens continue above %llu, so fencing rejects holders of old tokens.\n%s",
      describe_backup(backup.head).c_str(), describe_state(remains).c_str(),
      base::hex(cluster.id.value).c_str(), describe_start(arguments.data, address).c_str(),
      static_cast<unsigned long long>(backup.head.source.index), kKeysGoBack, kAddOtherServers,
      static_cast<unsigned long long>(cluster.epoch.value),
      describe_grants(remains, grant_after, "after the backup").c_str());
  return EX_OK;
}

// `argv` starts with "restore". Returns the exit code.
int restore(int argc, char** argv) {
  CLI::App app(kRestoreSummary, "lockd restore");
  RestoreArguments arguments;
  app.footer(kRestoreFooter);
  app.add_option("FILE", arguments.file, "File written by lockctl backup, or - for standard input")
      ->required();
  app.add_option("--data", arguments.data, "Data directory of the new server; it must not contain a database")
      ->type_name("DIR")
      ->required();
  app.add_option("--listen", arguments.listen, "Address at which other servers will reach the new server")
      ->type_name("HOST:PORT")
      ->required();
  describe_grant_after(app, arguments.grant_after);
  if (const auto code = parse(app, argc, argv)) return *code;
  const auto address = net::parse_endpoint(arguments.listen);
  if (!address) return print_usage_error(app.get_name(), "--listen: " + address.error());
  const auto grant_after = read_grant_after("restore", arguments.grant_after);
  if (!grant_after) return print_usage_error(app.get_name(), grant_after.error());
  return carry_out(arguments, net::to_string(address.value()), grant_after.value());
}

constexpr const char* kCheckSummary = "Verify a backup, or a configuration file";

constexpr const char* kCheckFooter =
    R"(Verifies every checksum in a file written by lockctl backup, and shows what it contains.

With --config, it checks the settings and certificates as a start would, including the LOCKD_
variables. It changes nothing and leaves the ports alone, so the server may be running. Run it as
the server's user to check the permissions of the files too.

Examples:
  # Verify a backup
  lockd check cluster.backup

  # Check the configuration before a restart
  sudo -u lockd lockd check --config /etc/lockd/lockd.toml

Exit codes:
  0   The backup is intact, or the configuration is valid
  64  Usage error, or an invalid setting
  65  The file is corrupt, truncated, not a backup, or from a newer version
  69  An address is not of this machine or is used twice, or the socket's directory is missing
  74  Cannot read the file, or the data directory cannot be created
  78  A certificate or the data directory does not fit the settings
)";

int check_config(const std::string& file) {
  const auto read = parse_config_file(file);
  const auto* options = base::get_if<Options>(&read);
  if (const auto* error = base::get_if<UsageError>(&read))
    return lockd::fail("check", error->message, EX_USAGE);
  if (options == nullptr) return lockd::fail("check", file + " does not start a server", EX_USAGE);
  for (const auto& warning : options->warnings) lockd::fail("check", warning, EX_OK);
  if (const auto failure = check_settings(*options, read_credentials))
    return lockd::fail("check", line_of(options->origins, *failure), failure->code);
  std::printf("%s is valid\n", net::escape_line(file).c_str());
  return EX_OK;
}

// `argv` starts with "check". Returns the exit code.
int check(int argc, char** argv) {
  CLI::App app(kCheckSummary, "lockd check");
  std::string file, config;
  app.footer(kCheckFooter);
  auto* backup_file = app.add_option("FILE", file, "Backup file, or - for standard input");
  app.add_option("--config", config, "Check this configuration file instead")
      ->type_name("FILE")
      ->excludes(backup_file);
  if (const auto code = parse(app, argc, argv)) return *code;
  if (!config.empty()) return check_config(config);
  if (backup_file->empty()) return print_usage_error(app.get_name(), "FILE or --config is required");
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
    {"check", kCheckSummary, check},       {"restore", kRestoreSummary, restore},
    {"recover", kRecoverSummary, recover}, {"setup", kSetupSummary, setup},
    {"help", kHelpSummary, print_help},    {"version", kVersionSummary, print_version},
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
