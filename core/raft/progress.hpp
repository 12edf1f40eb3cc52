// What a leader knows of one peer.
#pragma once

#include <deque>
#include <memory>
#include <string>

#include "core/base/variant.hpp"
#include "core/raft/image.hpp"
#include "core/raft/types.hpp"

namespace raft {

// One Append at a time, until the place is found where the logs agree.
struct Probing {
  bool sent = false;
  Round sent_after = {};  // as in Installing
};

// Appends are sent ahead of their answers.
struct Replicating {
  struct Sent {
    Index last;
    std::uint64_t bytes = 0;
  };
  std::deque<Sent> inflight;
  std::uint64_t inflight_bytes = 0;
  // A heartbeat that tells lost entries from late ones: its answer must match what was sent before it.
  Round sounding;
  Index sent_before_sounding;
};

// The peer is sent a snapshot: it lags behind what the log still holds (Raft §7).
struct Installing {
  SnapshotMeta meta;
  std::shared_ptr<const Image> image;
  struct Sent {
    std::uint64_t number = 0;
    std::string cursor;
  };
  // Sent and not answered; without gaps, the oldest first.
  std::deque<Sent> unanswered;
  // What is to be sent next; nothing once the last piece has been.
  std::optional<Sent> next = Sent{};
  Instant progressed;      // when it last came on; what is lost is sent again a while after
  bool forgotten = false;  // the peer lacks pieces that it once answered: all are sent again then
  // The last heartbeat before the newest piece. A reply to a later one shows that no piece is in transit.
  Round sent_after;
};

using Stage = base::Variant<Probing, Replicating, Installing>;

struct Progress {
  Stage stage;
  Index match;    // durable there, as far as acknowledged; never falls within a term
  Index next{1};  // the next entry to send
  // When it last replied in this term, or its link showed a backlog. Before the first reply this is when that
  // reply is expected, which may be in the future.
  Instant heard;
  Instant replied = {};  // when it last replied in this term
  Round round;    // the newest heartbeat round it answered
  // How long after each answer it elects nobody else, as it said with the last.
  Duration promise{0};
  bool disk_is_full = false;  // as it said with the last
  bool rests = false;         // likewise
  // The peer's last reply said that its server is not caught up. Raft decides nothing by it.
  bool is_catching_up = false;
  // It lacks what it had acknowledged: its folder is an older copy, or its disk has lied. It gets no more.
  // A late message looks the same, so the leader only asks the peer to check (Heartbeat::acknowledged).
  bool has_forgotten = false;

  bool has_answered() const { return round > Round(0); }
};

}  // namespace raft
