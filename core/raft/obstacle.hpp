// Why Raft refuses to change the members or to transfer leadership.
#pragma once

#include <cstdint>

#include "core/base/id.hpp"

namespace raft {

struct Obstacle {
  enum class Reason : std::uint8_t {
    not_leading,
    leader_is_new,
    change_in_progress,
    transfer_in_progress,
    second_transfer,
    no_successor,
    not_a_member,
    already_a_member,
    not_a_voter,
    no_voter_left,
    too_many_members,  // `number` is the limit.
    server_unreachable,
    server_lags,     // `number` entries are missing there.
    server_too_old,  // `number` is the level that the server knows.
    server_disk_full,
    quorum_unreachable,
    quorum_lags,  // `number` entries are missing on `server`.
  };
  Reason reason;
  base::NodeId server = {};
  std::uint64_t number = 0;
  // The obstacle may soon go away by itself: a server catches up or replies to a new leader, or a change
  // ends.
  bool may_pass = false;
};

}  // namespace raft
