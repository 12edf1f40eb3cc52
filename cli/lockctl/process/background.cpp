#include "cli/lockctl/process/background.hpp"

#include <algorithm>
#include <csignal>
#include <fcntl.h>
#include <poll.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "cli/lockctl/held_work/process_probe.hpp"

namespace lockctl {

void move_to_background(const std::string& log) {
  ::setsid();
  ::signal(SIGINT, SIG_DFL);
  const int out = ::open(log.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
  const int null = ::open("/dev/null", O_RDWR | O_CLOEXEC);
  if (null >= 0) ::dup2(null, STDIN_FILENO);
  if (const int output = out >= 0 ? out : null; output >= 0) {
    for (const int fd : {STDOUT_FILENO, STDERR_FILENO}) ::dup2(output, fd);
  }
  ::close_range(STDERR_FILENO + 1, ~0u, CLOSE_RANGE_CLOEXEC);
}

void await_exit(const cli::Process& process, base::Duration timeout) {
  const int fd = static_cast<int>(::syscall(SYS_pidfd_open, process.pid, 0));
  if (fd < 0) return;
  const auto timeout_ms = std::chrono::ceil<std::chrono::milliseconds>(std::max(timeout, base::Duration(0)));
  pollfd exited{fd, POLLIN, 0};
  if (!has_exited(process)) ::poll(&exited, 1, static_cast<int>(timeout_ms.count()));
  ::close(fd);
}

}  // namespace lockctl
