// Detects links on which bulk data arrives so slowly that heartbeats and replies wait behind it. The sign of
// that is an incomplete frame: on a fast link, the rest of a frame follows at once.
#pragma once

#include <map>
#include <vector>

#include "core/base/id.hpp"
#include "core/raft/types.hpp"

namespace host {

class Backlogs {
 public:
  explicit Backlogs(const raft::Tuning& tuning) : interval_(tuning.heartbeat), gap_(tuning.election_max) {}

  // Bytes have arrived from the peer. `is_partial` means that they end within a frame.
  void on_bytes(base::Instant now, base::NodeId from, bool is_partial);
  // Returns the peers that have a backlog, each once per heartbeat interval.
  std::vector<base::NodeId> take_due(base::Instant now);
  // The peer has reported that this server's data arrives slowly. Its later notices may stall, because TCP's
  // acknowledgments for them wait behind that data.
  void on_notice(base::Instant now, base::NodeId from);
  // Returns the peers whose last notice is still valid, each once per heartbeat interval.
  std::vector<base::NodeId> take_noticed(base::Instant now);
  void on_disconnect(base::NodeId peer) { notices_.erase(peer); }
  base::Instant wake_at() const;
  // If this returns true, bytes that end with a frame need not be reported.
  bool is_empty() const { return links_.empty(); }

 private:
  struct Link {
    base::Instant last_bytes;
    bool is_partial = false;
    // The time spent within frames, less the time between them, so that a series of small frames counts too.
    base::Duration busy{0};
    base::Instant next_report = {};
  };

  struct Notice {
    base::Instant valid_until;
    base::Instant next_report;
  };

  base::Instant due_at(const Link& link) const;

  base::Duration interval_;
  // A link without bytes for this long is broken rather than slow, unless it has been busy for a while.
  base::Duration gap_;
  std::map<base::NodeId, Link> links_;
  std::map<base::NodeId, Notice> notices_;
};

}  // namespace host
