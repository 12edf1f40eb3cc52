// The state that a Lock shares with its client's thread.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>

#include "core/api/types.hpp"
#include "core/base/time.hpp"

namespace lockd {

class ClientThread;

struct Hold {
  const std::string name;
  const lock::Token token;
  const lock::SessionId session;
  const lock::Sequence sequence;  // of the Acquire
  const std::optional<base::LogTime> ends_by;
  const std::weak_ptr<ClientThread> thread;

  // The local lease deadline is in nanoseconds of net::now(). It is 0 once the lock is lost.
  std::atomic<std::int64_t> lease_deadline{0};
  // The mutex is held while `on_lost` runs. That callback may destroy the lock.
  std::recursive_mutex mutex = {};
  std::function<void(const std::string&)> on_lost = {};
  // Only the client's thread uses these. It calls `on_released` once other clients can acquire the lock.
  bool is_released = false;
  std::function<void()> on_released = {};
};

}  // namespace lockd
