#include "cli/lockctl/renewer/renewer_process.hpp"

#include <cerrno>
#include <csignal>
#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>
#include <utility>

#include "cli/common/write_all.hpp"
#include "cli/lockctl/held_work/process_names.hpp"
#include "cli/lockctl/process/descriptors.hpp"
#include "cli/lockctl/process/watchdog.hpp"

namespace lockctl {

// The guard of an outer lockctl sends SIGTERM to all its descendants, and its grace period suffices for the
// release. The signals are ignored before the fork, because the script may exit at once.
static pid_t fork_renewer(std::vector<int> kept) {
  using Handler = void (*)(int);
  std::vector<std::pair<int, Handler>> before;
  for (const int ignored : {SIGHUP, SIGINT, SIGTERM, SIGPIPE})
    before.emplace_back(ignored, ::signal(ignored, SIG_IGN));
  if (const pid_t child = ::fork(); child != 0) {
    for (const auto& [number, handler] : before) ::signal(number, handler);
    return child;
  }
  ::setsid();
  ::prctl(PR_SET_NAME, kRenewerName);
  // If this process kept a pipe open, its reader would never see end of file.
  const int null = ::open("/dev/null", O_RDWR);
  for (int fd = 0; fd <= STDERR_FILENO; ++fd) ::dup2(null, fd);
  close_all_except(std::move(kept));
  [[maybe_unused]] const int moved = ::chdir("/");
  return 0;
}

// The renewer writes 0 or an errno to the pipe once the work is protected.
bool start_renewer_process(const RenewerProcess& process, Work& work, const ScriptStderr& errors) {
  int ready[2];
  if (::pipe2(ready, O_CLOEXEC) != 0) return false;
  auto kept = work.descriptors();
  kept.insert(kept.end(), process.kept.begin(), process.kept.end());
  kept.insert(kept.end(), {errors.descriptor(), ready[1]});
  const pid_t child = fork_renewer(std::move(kept));
  if (child < 0) return false;
  if (child == 0) {
    // The second fork orphans the renewer, so that no process has to wait for it.
    if (::fork() != 0) ::_exit(0);
    auto watchdog = RenewerWatchdog::start(process.watchdog, work, errors);
    if (process.watchdog.kills) guard::raise_priority();
    cli::write_all(ready[1], std::string(1, static_cast<char>(watchdog ? 0 : errno)));
    ::close(ready[1]);
    if (!watchdog) ::_exit(1);
    process.run(*watchdog);
    watchdog->end();
    ::_exit(0);
  }
  ::waitpid(child, nullptr, 0);
  ::close(ready[1]);
  char error = EAGAIN;
  while (::read(ready[0], &error, 1) < 0 && errno == EINTR) continue;
  ::close(ready[0]);
  errno = static_cast<unsigned char>(error);
  return error == 0;
}

}  // namespace lockctl
