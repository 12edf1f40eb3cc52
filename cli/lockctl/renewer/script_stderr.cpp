#include "cli/lockctl/renewer/script_stderr.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <syslog.h>
#include <unistd.h>

#include "cli/common/printable.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "core/base/redact.hpp"

namespace lockctl {
namespace {

// This needs the permission to trace the process, which many systems give only to root.
int duplicate_descriptor(pid_t pid, int descriptor) {
  const int process = static_cast<int>(::syscall(SYS_pidfd_open, pid, 0));
  if (process < 0) return -1;
  const int stream = static_cast<int>(::syscall(SYS_pidfd_getfd, process, descriptor, 0));
  ::close(process);
  return stream;
}

std::string descriptor_path(pid_t pid, int descriptor) {
  return "/proc/" + std::to_string(pid) + "/fd/" + std::to_string(descriptor);
}

bool accepts_a_line(int stream) {
  pollfd writable{stream, POLLOUT, 0};
  return ::poll(&writable, 1, 0) > 0 && writable.revents == POLLOUT;
}

bool is_null_device(pid_t pid, int descriptor) {
  struct stat its {
  }, null{};
  return ::stat(descriptor_path(pid, descriptor).c_str(), &its) == 0 && ::stat("/dev/null", &null) == 0 &&
         S_ISCHR(its.st_mode) && its.st_rdev == null.st_rdev;
}

}  // namespace

std::optional<ScriptStderr::FileId> ScriptStderr::file_of(pid_t pid, int descriptor) {
  struct stat its {};
  if (is_null_device(pid, descriptor) || ::stat(descriptor_path(pid, descriptor).c_str(), &its) != 0)
    return std::nullopt;
  return FileId(its.st_dev, its.st_ino);
}

// While a command with a redirection runs, dash has that redirection itself, and its own stream from 10
// upwards.
int ScriptStderr::descriptor_in(pid_t pid) const {
  constexpr int kFirstSaved = 10, kSavedMax = 32;
  if (!original_ || file_of(pid, STDERR_FILENO) == original_) return STDERR_FILENO;
  for (int saved = kFirstSaved; saved < kFirstSaved + kSavedMax; ++saved) {
    if (file_of(pid, saved) == original_) return saved;
  }
  return STDERR_FILENO;
}

ScriptStderr::ScriptStderr(pid_t script, bool keeps_file) : original_(file_of(script, STDERR_FILENO)) {
  struct stat own {};
  if (keeps_file && ::fstat(STDERR_FILENO, &own) == 0 && S_ISREG(own.st_mode))
    file_ = ::fcntl(STDERR_FILENO, F_DUPFD_CLOEXEC, STDERR_FILENO + 1);
}

// A file is written through the script's own offset if possible, or its next write would overwrite the line.
// A socket cannot be opened by name.
int ScriptStderr::open_stream_of(pid_t pid) const {
  const int descriptor = descriptor_in(pid);
  const auto path = descriptor_path(pid, descriptor);
  struct stat its {
  }, kept{};
  const bool is_file = ::stat(path.c_str(), &its) == 0 && S_ISREG(its.st_mode);
  const auto reopen = [&] { return ::open(path.c_str(), O_WRONLY | O_APPEND | O_NONBLOCK | O_NOCTTY); };
  int stream = is_file ? -1 : reopen();
  if (stream < 0) stream = duplicate_descriptor(pid, descriptor);
  if (stream >= 0 || !is_file) return stream;
  const bool is_kept = ::fstat(file_, &kept) == 0 && kept.st_dev == its.st_dev && kept.st_ino == its.st_ino;
  return is_kept ? ::dup(file_) : reopen();
}

void ScriptStderr::print(Work& script, const std::string& line, bool is_error) const {
  for (const auto& process : script.list_now()) {
    // The script may discard only the errors of one command. Its other descriptors may hold data.
    const bool is_discarded = is_null_device(process.pid, descriptor_in(process.pid));
    if (is_discarded && file_ < 0) break;
    const int stream = is_discarded ? ::dup(file_) : open_stream_of(process.pid);
    if (stream < 0) continue;
    const bool is_usable = accepts_a_line(stream) && ::dup2(stream, STDERR_FILENO) >= 0;
    ::close(stream);
    if (!is_usable) break;
    is_error ? print_error(line, cli::kLost) : print_notice(/*quiet=*/false, line);
    ::dup2(STDIN_FILENO, STDERR_FILENO);
    return;
  }
  ::openlog("lockctl", LOG_PID, LOG_USER);
  ::syslog(is_error ? LOG_ERR : LOG_NOTICE, "%s", cli::printable(base::redact(line)).c_str());
  ::closelog();
}

}  // namespace lockctl
