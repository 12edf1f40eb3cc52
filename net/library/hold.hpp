// The state that a Lock shares with its client's thread.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <utility>

#include "net/library/owner_process.hpp"

namespace lockd {

class ClientThread;

// The call that has requested a lock.
struct Caller {
  std::uint64_t thread = 0;  // Unlike a std::thread::id, it is never reused.
  bool is_blocking = false;
};

struct Hold {
  Hold(std::string its_name, Caller its_caller) : name(std::move(its_name)), caller(its_caller) {}

  const std::string name;
  const Caller caller;
  const OwnerProcess process = {};
  std::weak_ptr<ClientThread> thread = {};
  // These two do not change once the Lock exists. `id` identifies it in holder::SessionLocks.
  std::uint64_t id = 0;
  std::uint64_t token = 0;

  // The local lease deadline is in nanoseconds of net::now(). It is 0 once the lock is lost.
  std::atomic<std::int64_t> lease_deadline{0};
  // The mutex is held while `on_lost` runs. That callback may destroy the lock.
  std::recursive_mutex mutex = {};
  std::function<void(const std::string&)> on_lost = {};
};

}  // namespace lockd
