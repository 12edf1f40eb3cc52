// Tells the process that created an object from its forked children. A child has the parent's sockets but not
// its threads, so it must neither use nor destroy what belongs to a client.
#pragma once

#include <memory>
#include <sys/types.h>
#include <utility>

namespace lockd {

class OwnerProcess {
 public:
  OwnerProcess();
  bool is_this_process() const;

 private:
  pid_t pid_;
  unsigned forks_;  // A descendant can have the same pid, in another PID namespace or after reuse.
};

// Returns true once exit() has begun, provided that watch_for_exit() was called after the construction of the
// static object that exit() is destroying.
bool is_process_exiting();
void watch_for_exit();

// Gives up a reference without ever destroying the object.
template <class T>
void leak(std::shared_ptr<T>& pointer) {
  union Undestroyed {
    explicit Undestroyed(std::shared_ptr<T> its) : kept(std::move(its)) {}
    ~Undestroyed() {}  // NOLINT(modernize-use-equals-default): a defaulted one would be deleted
    std::shared_ptr<T> kept;
  };
  const Undestroyed leaked(std::move(pointer));
}

}  // namespace lockd
