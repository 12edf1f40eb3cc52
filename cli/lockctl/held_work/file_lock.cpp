#include "cli/lockctl/held_work/file_lock.hpp"

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <ctime>
#include <fcntl.h>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <sys/file.h>
#include <sys/stat.h>

#include "cli/common/procfs.hpp"
#include "net/os/clock.hpp"

namespace lockctl {
namespace {

// Interrupts system calls from a given time on, for as long as it exists. The signal is repeated, because the
// first one may arrive just before a call begins.
class RepeatedAlarm {
 public:
  explicit RepeatedAlarm(base::Duration after) {
    struct sigaction interrupt {};
    interrupt.sa_handler = [](int) {};
    ::sigaction(SIGALRM, &interrupt, &action_);
    sigset_t alarm;
    ::sigemptyset(&alarm);
    ::sigaddset(&alarm, SIGALRM);
    ::pthread_sigmask(SIG_UNBLOCK, &alarm, &mask_);
    is_set_ = ::timer_create(CLOCK_MONOTONIC, nullptr, &timer_) == 0;
    const auto seconds = std::chrono::floor<std::chrono::seconds>(after);
    constexpr long kRepeatNanos = 10'000'000;
    const itimerspec times{{0, kRepeatNanos},
                           {seconds.count(), std::chrono::nanoseconds(after - seconds).count()}};
    if (is_set_) ::timer_settime(timer_, 0, &times, nullptr);
  }
  RepeatedAlarm(const RepeatedAlarm&) = delete;
  RepeatedAlarm& operator=(const RepeatedAlarm&) = delete;
  ~RepeatedAlarm() {
    if (is_set_) ::timer_delete(timer_);
    ::sigaction(SIGALRM, &action_, nullptr);
    ::pthread_sigmask(SIG_SETMASK, &mask_, nullptr);
  }

  bool is_set() const { return is_set_; }

 private:
  struct sigaction action_ {};
  sigset_t mask_{};
  timer_t timer_{};
  bool is_set_ = false;
};

std::string link_of(int descriptor) {
  return "/proc/self/fd/" + std::to_string(descriptor);
}

std::string directory_of(pid_t process, const char* name) {
  return cli::procfs_path() + "/" + std::to_string(process) + "/" + name + "/";
}

}  // namespace

int lock_file(int descriptor, FileLockMode mode, std::optional<base::Duration> wait) {
  const int operation = mode == FileLockMode::shared      ? LOCK_SH
                        : mode == FileLockMode::exclusive ? LOCK_EX
                                                          : LOCK_UN;
  if (::flock(descriptor, operation | LOCK_NB) == 0) return 0;
  if (errno != EWOULDBLOCK || (wait && *wait <= base::Duration(0))) return errno;
  const auto until = wait ? net::now() + *wait : base::kNever;
  std::optional<RepeatedAlarm> alarm;
  if (wait && !alarm.emplace(*wait).is_set()) return ENOMEM;
  while (::flock(descriptor, operation) != 0) {
    if (errno != EINTR) return errno;
    if (net::now() >= until) return EWOULDBLOCK;
  }
  return 0;
}

void unlock_file(int descriptor) {
  ::flock(descriptor, LOCK_UN);
}

// proc(5): the line is `lock: 1: FLOCK ADVISORY WRITE 5936 fe:00:1095 0 EOF`. Its device and inode do not
// identify a file on btrfs and overlays.
FileLockMode lock_of(pid_t process, int descriptor) {
  std::ifstream info(directory_of(process, "fdinfo") + std::to_string(descriptor));
  for (std::string line; std::getline(info, line);) {
    if (!line.starts_with("lock:")) continue;
    std::string unused, kind, mode;
    std::istringstream(line) >> unused >> unused >> kind >> unused >> mode;
    if (kind == "FLOCK") return mode == "WRITE" ? FileLockMode::exclusive : FileLockMode::shared;
  }
  return FileLockMode::none;
}

// Cached attributes suffice, and the file may be on a server that does not respond.
bool has_same_file(pid_t process, int descriptor, int own) {
  struct statx its {};
  struct statx ours {};
  const auto link = directory_of(process, "fd") + std::to_string(descriptor);
  return ::statx(AT_FDCWD, link.c_str(), AT_STATX_DONT_SYNC, STATX_INO, &its) == 0 &&
         ::statx(own, "", AT_EMPTY_PATH | AT_STATX_DONT_SYNC, STATX_INO, &ours) == 0 &&
         its.stx_ino == ours.stx_ino && its.stx_dev_major == ours.stx_dev_major &&
         its.stx_dev_minor == ours.stx_dev_minor;
}

bool has_locked(pid_t process, int file) {
  return std::ranges::any_of(cli::numbers_in_proc(std::to_string(process) + "/fd"), [&](int descriptor) {
    return has_same_file(process, descriptor, file) && lock_of(process, descriptor) != FileLockMode::none;
  });
}

int open_again(int descriptor, int access) {
  return ::open(link_of(descriptor).c_str(), access | O_CLOEXEC | O_NOCTTY | O_NONBLOCK);
}

std::string path_of(int descriptor) {
  constexpr std::string_view kDeleted = " (deleted)";
  std::error_code unreadable;
  auto path = std::filesystem::read_symlink(link_of(descriptor), unreadable).string();
  struct stat opened {};
  struct stat named {};
  if (!path.starts_with('/') || ::fstat(descriptor, &opened) != 0 || S_ISFIFO(opened.st_mode)) return {};
  if (path.ends_with(kDeleted) && (::stat(path.c_str(), &named) != 0 || named.st_ino != opened.st_ino))
    path.resize(path.size() - kDeleted.size());
  return path;
}

}  // namespace lockctl
