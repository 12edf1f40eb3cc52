// Finds a session, a lease or a lock delay that outlasts its time while the cluster is undisturbed. The
// models check such ends only against the log clock.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "core/node/node.hpp"
#include "sim/engine/event_queue.hpp"

namespace sim {

class LateExpiry {
 public:
  // `slack` is the time that the leader may take to commit an expiry.
  explicit LateExpiry(Duration slack) : slack_(slack) {}

  // Call it at intervals, with the leader of each group, or with none if the cluster has been disturbed since
  // the last call. Returns a description of what is late.
  std::optional<std::string> look(const std::vector<const node::Node*>& leaders, Time now);

 private:
  // The group, the leader's term, what expires, its number, and its end on the log clock.
  using Deadline = std::tuple<std::uint64_t, std::uint64_t, std::string_view, std::uint64_t, lock::LogTime>;

  Duration slack_;
  std::map<Deadline, Time> due_;
};

}  // namespace sim
