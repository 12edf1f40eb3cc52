#include "cli/lockctl/renewer/deferred_release.hpp"

#include <algorithm>
#include <unistd.h>
#include <utility>

#include "cli/lockctl/process/background.hpp"
#include "cli/lockctl/process/process_probe.hpp"
#include "cli/lockctl/renewer/renewer_process.hpp"

namespace lockctl {
namespace {

// A command that a second signal ends can leave its children running.
void await_work_of(std::vector<cli::Process> work) {
  const pid_t session = work.front().session;
  while (!work.empty()) {
    for (const auto& command : std::vector(work)) {
      for (const pid_t pid : cli::children_of(command.pid)) {
        if (const auto child = cli::find_process(pid); child && !is_among(*child, work))
          work.push_back(*child);
      }
    }
    await_exit(work.front(), std::chrono::milliseconds(100));
    std::erase_if(work, [&](const cli::Process& one) {
      return has_exited(one) || is_daemon(cli::find_process(one.pid).value_or(one), session);
    });
  }
}

}  // namespace

bool release_after(const std::vector<cli::Process>& commands, const std::function<void()>& release) {
  if (const pid_t child = fork_renewer({}); child != 0) return child > 0;
  await_work_of(commands);
  release();
  ::_exit(0);
}

}  // namespace lockctl
