#include "net/redis/metrics.hpp"

#include "net/render/metric_rows.hpp"

namespace net::redis {

std::vector<lock::Metric> metrics_of(const ::redis::Counters& counters) {
  return {
      counter("lockd_redis_commands_total", "Redis commands received", counters.commands),
      counter("lockd_redis_errors_total", "Error replies sent to Redis clients", counters.errors),
      counter("lockd_redis_scripts_total", "EVAL commands and their variants", counters.scripts),
      counter("lockd_redis_retries_total", "Repeated runs of Redis commands after a conflict on a key",
              counters.retries),
      counter("lockd_redis_timeouts_total", "Redis commands that reached their deadline", counters.timeouts),
      counter("lockd_redis_cancelled_total", "Redis commands stopped because their client had disconnected",
              counters.cancelled),
      gauge("lockd_redis_subscribers", "Redis clients that have a subscription", counters.subscribers),
      counter("lockd_redis_messages_total", "Messages delivered to Redis subscribers", counters.messages),
      counter("lockd_redis_subscribers_disconnected_total",
              "Redis subscribers disconnected because they would have missed a message",
              counters.subscribers_disconnected),
      gauge("lockd_redis_connections", "Open connections of the Redis port", counters.connections),
      counter("lockd_redis_connections_accepted_total", "Connections accepted by the Redis port",
              counters.accepted),
      gauge("lockd_redis_healthy", "1 if the Redis port serves commands, 0 if this server has had no leader",
            counters.is_healthy),
      counter("lockd_redis_outages_total",
              "Times that the Redis port became unhealthy and closed its connections", counters.outages),
      gauge("lockd_redis_is_master", "1 if this server names itself as the master to Sentinel clients",
            counters.is_master),
      counter("lockd_redis_master_changes_total",
              "Changes of the master that this server names to Sentinel clients", counters.master_changes),
  };
}

}  // namespace net::redis
