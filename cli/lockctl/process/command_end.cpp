#include "cli/lockctl/process/command_end.hpp"

#include <cstring>

#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/process/signals.hpp"

namespace lockctl {
namespace {

std::string processes(std::uint64_t count) {
  return std::to_string(count) + " process" + (count == 1 ? "" : "es");
}

}  // namespace

int exit_code_of(const CommandOutcome& outcome) {
  return outcome.signal != 0 ? ended_by(outcome.signal) : outcome.code;
}

int report_exec_error(const std::string& command, int error) {
  print_error("cannot execute '" + command + "': " + std::strerror(error));
  return holder::code_of_exec_error(error);
}

void print_end(bool quiet, const CommandEnd& end, const std::string& command, const std::string& lock) {
  if (end.exec_error != 0) report_exec_error(command, end.exec_error);
  if (!end.write_error.empty())
    print_error("cannot write the output of the command to standard output: " + end.write_error);
  const auto& [left, worker] = end.exit.left_behind;
  const auto count = left - std::min(left, end.exit.not_permitted);
  const auto terminated = "terminated " + processes(count) + " that the command left running" +
                          (end.lost ? "" : " before releasing " + lock);
  if (count > 0 && !worker.empty() && !end.lost) {
    print_notice(/*quiet=*/false, terminated + "; " + worker + " may still have been working");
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
