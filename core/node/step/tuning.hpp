// The sizes and thresholds of a node. lockd uses the defaults; the simulator also draws tiny values.
#pragma once

#include <cstddef>

#include "core/base/time.hpp"

namespace node {

// The limits of the event buffer, from which a watch that reconnects gets the changes that it missed.
struct PastBounds {
  std::size_t changes = 10'000;
  std::size_t bytes = 4u << 20;
  std::size_t moves = 1'000;
};

struct Tuning {
  // A larger batch is split over several entries, so that each fits an AppendEntries.
  std::size_t batch_bytes = 512u << 10;
  // A larger command is refused. This must be the same on all servers, so that a retry gets the same reply.
  std::size_t entry_bytes = 512u << 10;
  // A retry of a request with this many bytes of values shares the log entry of its first copy.
  std::size_t large_value_bytes = 4u << 10;
  // A longer backlog of committed commands continues in the next step.
  std::size_t commands_per_step = 2'048;
  // A follower that no client waits for applies its entries when they have this size, or at the next
  // heartbeat.
  std::size_t deferred_bytes = 8u << 10;
  // A request for a lock that has this many waiters, and was granted within the delay, waits that long for
  // the holder's release. They then share a log entry.
  std::size_t busy_lock_waiters = 4;
  std::chrono::milliseconds busy_lock_delay{5};
  // A discarded state is freed in slices of this size.
  std::size_t elements_freed_per_step = 4'096;
  // While anything can expire, the log clock is written at least this often. An election then delays an
  // expiry by at most the outage plus this interval.
  std::chrono::milliseconds tick_interval{60'000};
  // A follower reads the leader's log clock again after this time, by which the reading may err by 10 ms.
  base::Duration clock_reading_age = std::chrono::seconds(10);

  PastBounds events;
  // The approximate size of one Changes.
  std::size_t watch_message_bytes = 512u << 10;

  // The large replies to queries that one caller gets in a step.
  std::size_t reply_bytes_per_step = 8u << 20;

  // These limit one request to another group. A larger message is sent alone.
  std::size_t delivery_messages = 64;
  std::size_t delivery_bytes = 512u << 10;
  // The host reports a request that was lost, so this is a last resort. It must outlast a slow transfer.
  base::Duration delivery_timeout = std::chrono::minutes(1);
  // A step of a move that would send more is refused. The rest of a frame is for headers.
  std::size_t move_message_bytes = (8u << 20) - 4'096;

  // These limit the transactions for which the leader postpones other writes, and the time for each.
  std::size_t key_reservations = 256;
  std::chrono::milliseconds key_reservation_max{1'000};

  std::size_t admin_requests = 256;
  // Each backup in progress keeps a second copy of whatever changes while it is read.
  std::size_t backups = 4;
  // A client requests the next chunk of a backup at once, so this is enough on any network.
  base::Duration backup_timeout = std::chrono::minutes(1);
  // One transaction of a restore writes about this much.
  std::size_t restore_write_bytes = 8u << 20;
  // A server that is silent for this long counts neither as full nor as having space.
  base::Duration full_disk_silence = std::chrono::seconds(10);
};

}  // namespace node
