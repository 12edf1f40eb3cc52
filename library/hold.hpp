// What a lock and its client's thread know of it together.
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

  // Of net::now(), in nanoseconds; 0: it is lost.
  std::atomic<std::int64_t> stands_until{0};
  // Held while `on_lost` runs, which may end the lock.
  std::recursive_mutex mutex = {};
  std::function<void(const std::string&)> on_lost = {};
  // Of the thread alone. `on_over` is told when others can have it.
  bool is_given_back = false;
  std::function<void()> on_over = {};
};

}  // namespace lockd
