#include "cli/lockctl/process/command_end.hpp"

#include <cerrno>
#include <cstring>

#include "cli/common/exit_code.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/process/signals.hpp"

namespace lockctl {
namespace {

std::string processes(std::uint64_t count) {
  return std::to_string(count) + " process" + (count == 1 ? "" : "es");
}

}  // namespace

int exit_code_of(const holder::Exit& exit) {
  return exit.signal != 0 ? ended_by(exit.signal) : exit.code;
}

int code_of_exec_error(int error) {
  return error == ENOENT || error == ENOTDIR ? cli::kNotFound : cli::kNotExecutable;
}

int code_of_exec_error(const std::string& command, int error) {
  print_error("cannot execute '" + command + "': " + std::strerror(error));
  return code_of_exec_error(error);
}

void print_leftovers(bool quiet, const CommandEnd& end, const std::string& lock) {
  const auto& [count, worker] = end.exit.left_behind;
  const auto terminated = "terminated " + processes(count) + " that the command left running" +
                          (end.lost ? "" : " before releasing " + lock);
  if (!worker.empty() && !end.lost) {
    print_notice(/*quiet=*/false,
                 terminated + "; " + worker + " may still have been working; use `wait` in " +
                     "the script, a longer --leftover-wait, or `run --leave-running` for a daemon");
  } else if (count > 0) {
    print_notice(quiet, terminated);
  }
  if (end.exit.not_permitted > 0) {
    print_error("cannot terminate " + processes(end.exit.not_permitted) +
                " of the command: permission denied; still running without the lock");
  }
  if (end.exit.stuck > 0) {
    print_error(processes(end.exit.stuck) +
                " of the command did not exit after SIGKILL: blocked on a device or a file server; "
                "pending I/O may still complete");
  }
}

}  // namespace lockctl
