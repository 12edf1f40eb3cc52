#include "cli/lockctl/process/restart.hpp"

#include <cerrno>
#include <chrono>
#include <cstdlib>
#include <cstring>
#include <string>
#include <sys/auxv.h>
#include <thread>
#include <unistd.h>

#include "cli/common/environment.hpp"
#include "cli/common/inherited.hpp"
#include "cli/lockctl/output/diagnostics.hpp"

namespace lockctl {
namespace {

constexpr const char* kEarlierMessagesVariable = "_LOCKCTL_EARLIER_MESSAGES";
constexpr std::chrono::seconds kPauseBeforeRestart{2};

}  // namespace

void restart(char** arguments) {
  // Unlike /proc/self/exe, this path needs no /proc and keeps the name of the process.
  // NOLINTNEXTLINE(performance-no-int-to-ptr): getauxval(3) returns the pointer as an integer
  const auto* program = reinterpret_cast<const char*>(::getauxval(AT_EXECFN));
  // NOLINTNEXTLINE(concurrency-mt-unsafe): the threads of the call have ended
  ::setenv(kEarlierMessagesVariable, recent_messages().c_str(), 1);
  cli::inherited_signals().restore();
  for (;;) {
    finish_messages();
    omit_messages(recent_messages());
    std::this_thread::sleep_for(kPauseBeforeRestart);
    ::execv(program, arguments);
    const std::string why = std::strerror(errno);
    print_error("cannot execute " + std::string(program) + " again: " + why);
  }
}

void resume_after_restart() {
  omit_messages(cli::environment(kEarlierMessagesVariable));
}

}  // namespace lockctl
