// The measurements of a Redis port. Its thread writes them, and any thread may read them.
#pragma once

#include <atomic>
#include <cstdint>

namespace redis {

struct Counters {
  using Count = std::atomic<std::uint64_t>;

  Count commands = 0;
  Count errors = 0;                    // replies
  Count scripts = 0;                   // EVAL and its variants
  Count retries = 0;                   // after a conflict
  Count timeouts = 0;                  // commands that reached their deadline
  Count cancelled = 0;                 // commands that were stopped because their client had disconnected
  Count subscribers = 0;               // the clients that have a subscription now
  Count messages = 0;                  // deliveries to subscribers
  Count subscribers_disconnected = 0;  // because they would have missed a message

  Count connections = 0;  // open now
  Count accepted = 0;

  Count is_healthy = 1;
  Count outages = 0;
  Count is_master = 0;
  Count master_changes = 0;
};

}  // namespace redis
