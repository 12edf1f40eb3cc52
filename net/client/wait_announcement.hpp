// Lets the processes of a PID namespace see that one of them waits for a lock. The host name and the pid that
// the servers report prove nothing, because containers and cloned machines can share both.
#pragma once

#include <set>

#include "core/client/types.hpp"

namespace net {

// Binds an abstract socket while any call of one client is in a wait queue.
class WaitAnnouncement {
 public:
  WaitAnnouncement() = default;
  WaitAnnouncement(const WaitAnnouncement&) = delete;
  WaitAnnouncement& operator=(const WaitAnnouncement&) = delete;
  ~WaitAnnouncement() { withdraw(); }

  void update(const client::Effects& effects);
  void withdraw();

 private:
  std::set<client::CallId> queued_;
  int socket_ = -1;
};

bool has_announced_wait(int pid);

}  // namespace net
