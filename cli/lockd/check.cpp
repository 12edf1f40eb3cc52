#include "cli/lockd/check.hpp"

#include <CLI/CLI.hpp>
#include <cstdio>
#include <string>

#include "cli/lockd/backup_file.hpp"
#include "cli/lockd/recovery_command.hpp"

namespace lockd {
namespace {

constexpr const char* kCheckAbout =
    "lockd check: whether a file of lockctl backup is whole, and what it holds. It asks no server.";
constexpr const char* kCheckFooter = R"(
Exit codes: 0 whole; 64 wrong usage; 65 damaged, cut short, no backup or one of a later version; 74 it can't
be read.
)";

}  // namespace

int check(int argc, char** argv) {
  CLI::App app(kCheckAbout, "lockd check");
  std::string file;
  app.footer(kCheckFooter);
  app.add_option("FILE", file, "The backup; -: standard input")->required();
  if (const auto code = parse(app, argc, argv)) return *code;
  const auto read = read_backup(file);
  if (const auto* failure = base::get_if<Failed>(&read)) return fail("check", *failure);
  const auto& backup = base::get<node::Backup>(read);
  const auto remains = node::remains_of({}, {}, {}, backup.machine);
  std::printf("%sstate      %s\nbackup     whole: %llu bytes of state, format %llu\n",
              describe_backup(backup.head).c_str(), describe_state(remains).c_str(),
              static_cast<unsigned long long>(backup.bytes),
              static_cast<unsigned long long>(backup.head.format));
  return EX_OK;
}

}  // namespace lockd
