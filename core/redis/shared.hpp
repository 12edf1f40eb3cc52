// The state that all Redis clients of a server share.
#pragma once

#include <cstddef>
#include <memory>
#include <set>

#include "core/redis/blocked_command.hpp"
#include "core/redis/cluster_clock.hpp"
#include "core/redis/collection_cache.hpp"
#include "core/redis/counters.hpp"
#include "core/redis/event_feed.hpp"
#include "core/redis/lua/script.hpp"
#include "core/redis/lua/script_cache.hpp"
#include "core/redis/retry_queues.hpp"
#include "core/redis/sentinel.hpp"

namespace redis {

class PeerPorts;
class Session;

struct Shared {
  client::EventLoop& loop;
  CpuClock& cpu_clock;
  // Returns a client of this server that may see all keys.
  EventFeed::OpenDriver open_feed;
  ScriptLimits script_limits = {};
  CollectionCache collections = {};
  Counters counters = {};
  Sentinel sentinel = {};
  ClusterClock clock{loop};
  RetryQueues retry_queues = {};
  ScriptCache scripts = {};
  BlockedQueues blocked_queues = {};
  std::size_t sessions = 0;
  std::int64_t last_client_id = 0;
  std::uint64_t last_seed = loop.random_seed();
  Subscribers subscribers = {};
  EventFeed feed{loop, open_feed, subscribers};
  std::set<std::shared_ptr<Session>> closing = {};
  PeerPorts* peers = nullptr;  // If it is null, this server replies for itself alone.
};

}  // namespace redis
