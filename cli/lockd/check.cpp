#include "cli/lockd/check.hpp"

#include <CLI/CLI.hpp>
#include <cstdio>
#include <string>

#include "cli/lockd/backup_file.hpp"
#include "cli/lockd/recovery_command.hpp"
#include "cli/lockd/subcommands.hpp"

namespace lockd {
namespace {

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

}  // namespace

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

}  // namespace lockd
