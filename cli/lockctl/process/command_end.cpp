#include "cli/lockctl/process/command_end.hpp"

#include <cerrno>
#include <cstring>
#include <sys/wait.h>

#include "cli/common/exit_code.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/process/signals.hpp"

namespace lockctl {
namespace {

std::string processes(std::uint64_t count) {
  return std::to_string(count) + " process" + (count == 1 ? "" : "es");
}

}  // namespace

int exit_code_of_status(int status) {
  return WIFSIGNALED(status) ? ended_by(WTERMSIG(status)) : WEXITSTATUS(status);
}

int code_of_exec_error(const std::string& command, int error) {
  print_error("cannot execute '" + command + "': " + std::strerror(error));
  return error == ENOENT || error == ENOTDIR ? cli::kNotFound : cli::kNotExecutable;
}

void print_leftovers(bool quiet, const CommandEnd& end, const std::string& lock) {
  if (end.left_behind > 0) {
    print_notice(quiet, "terminated " + processes(end.left_behind) + " that the command left running" +
                            (end.lost ? "" : " before releasing " + lock));
  }
  if (end.not_permitted > 0) {
    print_error("cannot terminate " + processes(end.not_permitted) +
                " of the command: permission denied; still running without the lock");
  }
  if (end.stuck > 0) {
    print_error(processes(end.stuck) +
                " of the command did not exit after SIGKILL: blocked on a device or a file server; "
                "pending I/O may still complete");
  }
}

}  // namespace lockctl
