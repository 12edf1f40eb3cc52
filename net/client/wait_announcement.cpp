#include "net/client/wait_announcement.hpp"

#include <string>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>
#include <utility>

namespace net {
namespace {

// Returns a socket to which `attach` has given the address of this process's announcement, or -1.
int open_announcement(int pid, int (*attach)(int, const sockaddr*, socklen_t)) {
  struct stat pids {};
  const auto space = ::stat("/proc/self/ns/pid", &pids) == 0 ? pids.st_ino : 0;
  sockaddr_un address{AF_UNIX, {}};
  const auto name = "lockd-waits/" + std::to_string(space) + "/" + std::to_string(pid);
  name.copy(address.sun_path + 1, sizeof address.sun_path - 1);  // The leading NUL makes the name abstract.
  const int fd = ::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  if (fd < 0 || attach(fd, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0) return fd;
  ::close(fd);
  return -1;
}

}  // namespace

void WaitAnnouncement::update(const client::Effects& effects) {
  for (const auto& queued : effects.progress) queued_.insert(queued.call);
  for (const auto& finished : effects.finished) queued_.erase(finished.call);
  if (queued_.empty())
    withdraw();
  else if (socket_ < 0 && !effects.progress.empty())
    socket_ = open_announcement(::getpid(), ::bind);
}

void WaitAnnouncement::withdraw() {
  if (socket_ >= 0) ::close(std::exchange(socket_, -1));
}

bool has_announced_wait(int pid) {
  const int fd = open_announcement(pid, ::connect);
  if (fd >= 0) ::close(fd);
  return fd >= 0;
}

}  // namespace net
