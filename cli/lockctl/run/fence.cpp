// lockctl fence: runs a command only if its token is at least the highest that a file has recorded.
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>
#include <vector>

#include "cli/common/environment.hpp"
#include "cli/common/exit_code.hpp"
#include "cli/common/held.hpp"
#include "cli/common/inherited.hpp"
#include "cli/common/join.hpp"
#include "cli/lockctl/args/inherited_settings.hpp"
#include "cli/lockctl/args/lock_flags.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/process/command_end.hpp"
#include "cli/lockctl/run/command_options.hpp"
#include "cli/lockctl/run/verbs.hpp"
#include "cli/lockctl/script/script.hpp"

namespace lockctl {
namespace {

constexpr const char* kFenceHelp = R"(
Protect a resource from a stale holder, one whose lease expired while it was paused or cut off.
FILE stores the highest fencing token seen so far. If the token is lower, the command is not run.
Otherwise the token is stored and the command is run. Keep FILE next to the resource, and use one
FILE for each lock. No server is contacted.

FILE stays locked with flock(2) while the command runs, so a newer holder waits for the last write
of an older one. Under several locks, name the one that protects the resource with --lock.

Examples:
  # Replace a shared file unless a newer holder has already written to it
  lockctl run db -- lockctl fence /mnt/share/db.token -- cp new.db /mnt/share/db

  # Do the same under a second lock
  lockctl run db -- lockctl run uplink -- lockctl fence /mnt/share/db.token --lock db -- ./publish

  # Use a token that `lockctl acquire` printed
  lockctl fence /mnt/share/db.token --token "$token" -- cp new.db /mnt/share/db

Exit codes:
  The exit code of the command, or:
  122  The token is stale: FILE contains a higher one
  125  The command was not started: usage error, ambiguous lock, or FILE cannot be used
  126  The command is not executable
  127  The command was not found

Environment:
  LOCKD_TOKEN  The token without --token and --lock; `lockctl run` sets it)";

struct Fence {
  std::string file;
  lock::Token token;
  std::vector<std::string> command;
};

int fail_at(const Fence& fence, const std::string& action) {
  return fail("cannot " + action + " token file " + fence.file + ": " + std::strerror(errno), cli::kFailed);
}

// Returns 0 if the file is empty.
base::Result<std::uint64_t> read_highest_token(int fd) {
  char text[64];
  const auto n = ::pread(fd, text, sizeof text, 0);
  if (n < 0) return base::Error{std::strerror(errno), base::ErrorCode::system};
  const std::string_view found(text, static_cast<std::size_t>(n));
  if (found.empty()) return std::uint64_t{0};
  const auto line = found.substr(0, found.find('\n'));
  const auto token = cli::parse_token(line);
  if (!token || line.size() + 1 != found.size()) {
    return base::Error{
        "its content is not a token; use a separate file, or empty this one when no fenced command is "
        "running"};
  }
  return token.value();
}

// The file is overwritten in place, because other processes wait for it with flock(2). Tokens only grow, so
// the new text covers the old.
bool write_token(int fd, std::uint64_t token) {
  const auto line = std::to_string(token) + "\n";
  const auto size = static_cast<ssize_t>(line.size());
  return ::pwrite(fd, line.data(), line.size(), 0) == size && ::ftruncate(fd, size) == 0 && ::fsync(fd) == 0;
}

// This variable lists the device and inode of the files that ancestors have locked. They wait for this
// process, so it must not wait for them.
constexpr const char* kFencedVariable = "LOCKD_FENCED";

std::string identity_of(int fd) {
  struct stat file {};
  ::fstat(fd, &file);
  return " " + std::to_string(file.st_dev) + ":" + std::to_string(file.st_ino) + " ";
}

bool lock_file(int fd) {
  const auto fenced = cli::environment(kFencedVariable);
  const auto identity = identity_of(fd);
  if (fenced.find(identity) != std::string::npos) return true;
  while (::flock(fd, LOCK_EX) != 0) {
    if (errno != EINTR) return false;
  }
  ::setenv(kFencedVariable, (fenced + identity).c_str(), 1);
  return true;
}

// Executes the command. The file stays locked while any of its processes has the descriptor, so a newer
// holder waits for the last write of an older one, even from a background process.
int exec_command(const Fence& fence) {
  std::vector<char*> arguments;
  for (const auto& argument : fence.command) arguments.push_back(const_cast<char*>(argument.c_str()));
  arguments.push_back(nullptr);
  finish_messages();
  cli::inherited_signals().restore();
  ::execvp(arguments[0], arguments.data());
  return report_exec_error(fence.command.front(), errno);
}

int run_fenced(const Global& global, const Fence& fence) {
  const bool may_be_lock_name =
      fence.file.find('/') == std::string::npos && ::access(fence.file.c_str(), F_OK) != 0;
  const int fd = ::open(fence.file.c_str(), O_RDWR | O_CREAT, 0666);
  if (fd < 0) return fail_at(fence, "open");
  if (may_be_lock_name)
    print_hint(global.quiet,
               "created the token file ./" + fence.file + "; fence takes a file, not a lock name");
  if (!lock_file(fd)) return fail_at(fence, "lock");
  const auto seen = read_highest_token(fd);
  if (!seen) return fail("cannot read token file " + fence.file + ": " + seen.error(), cli::kFailed);
  const auto token = fence.token.value;
  if (token < seen.value()) {
    return fail("stale token " + std::to_string(token) + ": " + fence.file + " has already seen token " +
                    std::to_string(seen.value()) +
                    ", so the lock has had a newer holder; acquire the lock again",
                cli::kLost);
  }
  if (token > seen.value() && !write_token(fd, token)) return fail_at(fence, "write");
  return exec_command(fence);
}

lock::Token token_of_lock(const std::string& name) {
  for (const char* variable : {"LOCKD_HELD", kHeldElsewhere}) {
    if (const auto token = cli::token_held(cli::environment(variable), name)) return lock::Token(*token);
  }
  throw UsageError("--lock: this command does not run under a lock " + name +
                   "; check the name, or use --token");
}

// The tokens of an inner lock are newer than those of an outer one, so they would admit its stale holder.
void refuse_ambiguous_lock(lock::Token token) {
  std::vector<std::string> locks;
  auto own = cli::names_by_token(cli::environment("LOCKD_HELD"));
  // A script can export the token of a lock that it has acquired itself.
  if (!own.contains(token.value) && !is_inherited("LOCKD_TOKEN")) return;
  own.emplace(token.value, "a key");
  auto others = cli::names_by_token(cli::environment(kHeldElsewhere));
  for (const auto acquired : detached_holds_above()) {
    if (!own.contains(acquired.value)) others.emplace(acquired.value, "one of `lockctl acquire`");
  }
  for (const auto& holds : {others, own}) {
    for (const auto& hold : holds) locks.push_back(hold.second);
  }
  if (locks.size() > 1)
    throw UsageError("this command runs under several locks (" + cli::join(locks, "; ") +
                     "); name the one that protects the resource with --lock or --token");
}

struct FenceFlags {
  std::string file, token, name;
  CommandFlags command;

  void declare(Flags& flags) {
    flags.operand("FILE", file, "File that stores the highest token; created if it is missing");
    flags.value("--lock", name, "NAME", "Use the token of this enclosing lock");
    declare_token(flags, token);
    command.declare(flags);
  }
  Action read(const Global& global) const {
    if (!name.empty() && !token.empty()) throw UsageError("--lock cannot be used with --token");
    const auto shown = name.empty() ? read_token(token, "") : token_of_lock(name);
    if (name.empty() && token.empty()) refuse_ambiguous_lock(shown);
    const auto arguments = command.read("fence FILE");
    return [global, fence = Fence{file, shown, arguments}] { return run_fenced(global, fence); };
  }
};

}  // namespace

Verb fence_verb() {
  return {.name = "fence",
          .about = "Run a command only if its fencing token is not stale",
          .help = kFenceHelp,
          .declare = declare<FenceFlags>};
}

}  // namespace lockctl
