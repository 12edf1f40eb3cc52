// The sizes and thresholds of a server beyond its nodes. lockd uses the defaults; the simulator also draws
// tiny values.
#pragma once

#include <cstddef>
#include <cstdint>

#include "core/base/time.hpp"
#include "core/wire/frame.hpp"

namespace host {

struct Tuning {
  // A longer message is sent in fragments of this size. The receiver must expect the same size.
  std::size_t fragment_bytes = wire::kPayloadBytesMax;

  // A name may be in transit between two groups. After this many retries the client backs off and retries.
  std::uint32_t routing_retries = 12;
  // Later retries of a query for several groups go to all groups, because the directory may lag.
  std::uint32_t directory_retries = 2;
  // Each move for a client's request can add two ranges to the map. No such move begins above this size.
  std::uint64_t directory_bytes = 32u << 20;
  // The names that such moves have separated from their range return after one to two times this long, if
  // they are idle then, and at most so many in that time.
  base::Duration return_names_after = std::chrono::seconds(10);
  std::size_t returned_names = 32'768;
  // A starting watch has capacity for one Changes from each group, and some more.
  std::size_t buffered_changes = 2'048;
  // These limit a page that is merged from several groups. They equal the defaults of lock::Limits.
  std::size_t merged_rows = 1'000;
  std::size_t merged_bytes = 1u << 20;

  // A forwarded request follows this many redirects.
  std::uint32_t redirects = 3;
  // A server that is silent for this long no longer waits for the replies to its forwarded requests.
  base::Duration forwarder_timeout = std::chrono::seconds(5);
  // An unresponsive server is tried again after this time, or it could never show that it has recovered.
  base::Duration retry_server_after = std::chrono::seconds(5);

  // These many waits are searched for deadlocks that span groups.
  std::size_t reported_waits = 10'000;
  // A scan for waits visits every lock, so its interval grows by one unit per this many locks.
  std::size_t locks_per_scan_interval = 5'000;
  // The split point of a group is found from this many names. The minimum is 3.
  std::size_t load_samples = 384;

  // Each placement sends a snapshot. Balancing is less urgent than replacing a missing replica.
  std::size_t repairs_at_once = 64;
  std::size_t rebalances_at_once = 8;
  std::size_t transfers_at_once = 16;
  // Two groups with more names together are not merged: a merge takes many log entries, and the limits of the
  // cluster apply to each group.
  std::uint64_t merged_names = 100'000;
  // One election or returning server may be followed by more, as in a rolling restart.
  base::Duration steady_after = std::chrono::seconds(10);
  // A decision that takes longer is considered lost, and no longer blocks others.
  base::Duration decision_timeout = std::chrono::seconds(30);
};

}  // namespace host
