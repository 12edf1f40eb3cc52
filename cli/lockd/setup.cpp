#include "cli/lockd/setup.hpp"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cstdio>
#include <fcntl.h>
#include <filesystem>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "cli/common/join.hpp"
#include "cli/common/shell_word.hpp"
#include "cli/common/spawn.hpp"
#include "cli/lockd/first_store.hpp"
#include "cli/lockd/recovery_command.hpp"
#include "cli/lockd/setup_plan.hpp"
#include "cli/lockd/subcommands.hpp"
#include "net/log/log_format.hpp"
#include "net/os/users.hpp"

namespace lockd {
namespace {

constexpr const char* kPackagedConfig = "/etc/lockd/lockd.toml";
constexpr const char* kPackagedSocket = "/run/lockd/lockd.sock";

constexpr const char* kSetupFooter =
    R"(Writes server.crt, server.key and ca.crt beside the configuration file, and sets the cluster, the
addresses and TLS in that file. Its other settings stay. The service is then started, restarted or
reloaded as needed; without systemd, or with another --config, the command to run is printed.

Set the servers up in any order. A new cluster starts when all of them run. The single server of the
Debian package is replaced if it has never stored anything, and otherwise keeps its data. A server
that has had data founds no other cluster; see --founded-file of lockd.

Running it again changes nothing, and then the last line is `nothing changed`.

Examples:
  # Set up a server from the machine on which `lockctl cluster init` has run
  ssh 10.0.0.1 sudo lockd setup - <10.0.0.1.bundle

  # Without the package
  lockd setup 10.0.0.1.bundle --config lockd/lockd.toml --data lockd/data

Exit codes:
  0   The server is set up, or already was
  64  Usage error
  65  The bundle is unreadable, incomplete or expired, or the database is corrupt
  69  systemd could not start or reload the server
  74  Cannot write a file, or a server that systemd does not manage uses the data directory
  78  The configuration is invalid, or the bundle is for another server or cluster
)";

// Only the exit code counts unless `is_shown`.
bool systemctl(const char* verb, bool is_shown = true) {
  std::fflush(stdout);
  const auto silence = [is_shown] {
    if (const int null = is_shown ? -1 : ::open("/dev/null", O_WRONLY | O_CLOEXEC); null >= 0) {
      ::dup2(null, STDOUT_FILENO);
      ::dup2(null, STDERR_FILENO);
    }
  };
  const auto child = cli::spawn({.command = {"systemctl", verb, "lockd.service"}, .in_child = silence});
  int status = 1;
  return child.error == 0 && ::waitpid(child.pid, &status, 0) == child.pid && status == 0;
}

// sd_booted(3) defines the directory.
bool has_service(const std::string& config) {
  return config == kPackagedConfig && ::access("/run/systemd/system", F_OK) == 0 && systemctl("cat", false);
}

void report(const std::string& line) {
  if (!line.empty()) std::puts(net::escape_line(line).c_str());
}

// Returns whether anything has changed.
base::Variant<bool, Failed> write_plan(const SetupPlan& plan) {
  if (plan.needs_restart) {
    const auto outcome = replace_unused_store(plan);
    if (const auto* failure = base::get_if<Failed>(&outcome)) return *failure;
    report(base::get<std::string>(outcome));
  }
  const auto written = cli::update_files(plan.files);
  if (!written) return Failed{written.error(), EX_IOERR};
  if (!written->empty()) report("wrote " + cli::join(written.value(), ", "));
  return !written->empty();
}

std::optional<Failed> apply_with_service(const SetupPlan& plan) {
  const auto refused = [](const std::string& verb) {
    return Failed{"`systemctl " + verb + " lockd` has failed; see `journalctl -u lockd`", EX_UNAVAILABLE};
  };
  const bool was_active = systemctl("is-active", false);
  if (plan.needs_restart && !systemctl("stop")) return refused("stop");
  const auto outcome = write_plan(plan);
  if (const auto* failure = base::get_if<Failed>(&outcome)) {
    if (was_active) systemctl("start");
    return *failure;
  }
  if (was_active && !base::get<bool>(outcome)) return report("nothing changed"), std::nullopt;
  const std::string verb = was_active && !plan.needs_restart ? "reload" : "start";
  if (!systemctl(verb.c_str())) return refused(verb);
  report(verb + "ed the server " + plan.address + "; `lockctl health --wait 1m` waits for its cluster");
  return std::nullopt;
}

std::optional<Failed> apply_without_service(const SetupPlan& plan, const std::string& config) {
  const auto outcome = write_plan(plan);
  if (const auto* failure = base::get_if<Failed>(&outcome)) return *failure;
  const auto command = "lockd --config " + cli::shell_word(config);
  report(plan.needs_restart || !base::get<bool>(outcome)
             ? "start the server with: " + command
             : "send SIGHUP to the server, or start it with: " + command);
  if (!base::get<bool>(outcome)) report("nothing changed");
  return std::nullopt;
}

// The service does not get the caller's variables, such as the LOCKD_CERT of a client.
void clear_settings_variables() {
  std::vector<std::string> names;
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string_view text = *entry;
    if (text.starts_with("LOCKD_")) names.emplace_back(text.substr(0, text.find('=')));
  }
  for (const auto& name : names) ::unsetenv(name.c_str());
}

std::optional<Failed> set_up(const std::string& path, SetupRequest request) {
  const auto bundle = cli::read_bundle(path, cli::Bundle::Role::server);
  if (!bundle) return Failed{bundle.error(), EX_DATAERR};
  if (const auto user = net::find_user("lockd"); user && request.config == kPackagedConfig)
    request.owner = {user->id, user->group};
  if (has_service(request.config)) request.socket = kPackagedSocket;
  const auto planned = plan_setup(bundle.value(), request);
  if (const auto* failure = base::get_if<Failed>(&planned)) return *failure;
  const auto& plan = base::get<SetupPlan>(planned);
  const auto directory = std::filesystem::path(request.config).parent_path();
  std::error_code ignored;
  std::filesystem::create_directories(directory, ignored);
  std::filesystem::create_directories(std::filesystem::path(plan.data).parent_path(), ignored);
  if (::access(directory.c_str(), W_OK) != 0)
    return Failed{"cannot write to " + directory.string() + "; run this as root, or use --config", EX_IOERR};
  const auto state = std::filesystem::path(plan.founded_file).parent_path();
  if (std::filesystem::create_directories(state, ignored) && request.owner &&
      ::chown(state.c_str(), request.owner->user, request.owner->group) != 0)
    return Failed{"cannot give " + state.string() + " to the user lockd; run this as root", EX_IOERR};
  for (const auto& warning : plan.warnings) report("warning: " + warning);
  return has_service(request.config) ? apply_with_service(plan) : apply_without_service(plan, request.config);
}

}  // namespace

int setup(int argc, char** argv) {
  CLI::App app(kSetupSummary, "lockd setup");
  std::string bundle;
  SetupRequest request{kPackagedConfig, {}};
  app.footer(kSetupFooter);
  app.add_option("BUNDLE", bundle, "File written by `lockctl cluster init`, or - for standard input")
      ->required();
  app.add_option("--config", request.config, "Configuration file to create or update")
      ->type_name("FILE")
      ->capture_default_str();
  app.add_option("--data", request.data, "Data directory (default: as configured, or /var/lib/lockd)")
      ->type_name("DIR");
  app.add_flag("--force", request.force,
               "Accept another address, cluster name or CA, or an address behind NAT");
  if (const auto code = parse(app, argc, argv)) return *code;
  for (auto* path : {&request.config, &request.data}) {
    std::error_code ignored;
    if (!path->empty()) *path = std::filesystem::absolute(*path, ignored).lexically_normal();
  }
  clear_settings_variables();
  // The server's user must be able to enter the new directories.
  ::umask(022);
  const auto failure = set_up(bundle, request);
  return failure ? lockd::fail("setup", *failure) : EX_OK;
}

}  // namespace lockd
