#include "cli/lockctl/renewer/renewer_process.hpp"

#include <cerrno>
#include <csignal>
#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>
#include <utility>

#include "cli/common/write_all.hpp"
#include "cli/lockctl/process/descriptors.hpp"
#include "cli/lockctl/process/process_names.hpp"
#include "cli/lockctl/process/watchdog.hpp"

namespace lockctl {
namespace {

void detach(std::vector<int> kept) {
  ::prctl(PR_SET_NAME, kRenewerName);
  // If this process kept a pipe open, its reader would never see end of file.
  const int null = ::open("/dev/null", O_RDWR);
  for (int fd = 0; fd <= STDERR_FILENO; ++fd) ::dup2(null, fd);
  close_all_except(std::move(kept));
  [[maybe_unused]] const int moved = ::chdir("/");
}

// Writes 0 or an errno to `ready` once the work is protected. `orphaned` reaches its end when this process
// has been adopted.
[[noreturn]] void run_renewer(const RenewerProcess& process, WatchedWork& work, const ScriptStderr& errors,
                              int orphaned, int ready) {
  auto kept = work.descriptors();
  kept.insert(kept.end(), process.kept.begin(), process.kept.end());
  kept.insert(kept.end(), {errors.descriptor(), orphaned, ready});
  detach(std::move(kept));
  char unused = 0;
  [[maybe_unused]] const auto ended = ::read(orphaned, &unused, 1);
  ::close(orphaned);
  if (process.on_adopted) process.on_adopted();
  auto watchdog = RenewerWatchdog::start(process.watchdog, work, errors);
  // The watchdog stays out of this session, so no signal to one process group reaches both.
  ::setsid();
  if (process.watchdog.kills) guard::raise_priority();
  cli::write_all(ready, std::string(1, static_cast<char>(watchdog ? 0 : errno)));
  ::close(ready);
  if (!watchdog) ::_exit(1);
  process.run(*watchdog);
  watchdog->end();
  ::_exit(0);
}

// The guard of an outer lockctl sends SIGTERM to all its descendants. Its grace period suffices for the
// release.
constexpr int kIgnored[] = {SIGHUP, SIGINT, SIGTERM, SIGPIPE};

// The signals are ignored before the fork, because the script may exit at once and the renewer then gets
// SIGTERM.
pid_t fork_ignoring_signals() {
  using Handler = void (*)(int);
  std::vector<std::pair<int, Handler>> before;
  for (const int ignored : kIgnored) before.emplace_back(ignored, ::signal(ignored, SIG_IGN));
  const pid_t child = ::fork();
  if (child == 0) return 0;
  for (const auto& [number, handler] : before) ::signal(number, handler);
  return child;
}

}  // namespace

bool start_renewer_process(const RenewerProcess& process, WatchedWork& work, const ScriptStderr& errors) {
  int orphaned[2], ready[2];
  if (::pipe2(orphaned, O_CLOEXEC) != 0 || ::pipe2(ready, O_CLOEXEC) != 0) return false;
  const pid_t child = fork_ignoring_signals();
  if (child < 0) return false;
  // The second fork orphans the lease renewer, so that no process has to wait for it.
  if (child == 0 && ::fork() == 0) run_renewer(process, work, errors, orphaned[0], ready[1]);
  if (child == 0) ::_exit(0);
  ::waitpid(child, nullptr, 0);
  for (const int end : {orphaned[0], orphaned[1], ready[1]}) ::close(end);
  char error = EAGAIN;
  while (::read(ready[0], &error, 1) < 0 && errno == EINTR) continue;
  ::close(ready[0]);
  errno = static_cast<unsigned char>(error);
  return error == 0;
}

}  // namespace lockctl
