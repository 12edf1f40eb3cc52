#include "core/node/admin/raft_refusal.hpp"

namespace node {

lock::Refused refusal_of(const raft::Obstacle& obstacle, base::Level level) {
  using lock::Code;
  using enum raft::Obstacle::Reason;
  switch (obstacle.reason) {
    case not_leading:
      return refusal(Code::not_leading);
    case leader_is_new:
      return refusal(Code::leader_is_new);
    case change_in_progress:
      return refusal(Code::change_in_progress);
    case transfer_in_progress:
      return refusal(Code::transfer_in_progress);
    case second_transfer:
      return refusal(Code::second_transfer);
    case no_successor:
      return refusal(Code::no_successor);
    case no_voter_left:
      return refusal(Code::no_voter_left);
    case quorum_unreachable:
      return refusal(Code::quorum_unreachable);
    case not_a_member:
      return refusal(Code::not_a_member, obstacle.server);
    case already_a_member:
      return refusal(Code::already_a_member, obstacle.server);
    case not_a_voter:
      return refusal(Code::not_a_voter, obstacle.server);
    case server_unreachable:
      return refusal(Code::server_unreachable, obstacle.server);
    case server_disk_full:
      return refusal(Code::server_disk_full, obstacle.server);
    case too_many_members:
      return refusal(Code::too_many_members, obstacle.number);
    case server_lags:
      return refusal(Code::server_lags, obstacle.server, obstacle.number);
    case quorum_lags:
      return refusal(Code::quorum_lags, obstacle.server, obstacle.number);
    case server_too_old:
      return refusal(Code::server_too_old, obstacle.server, obstacle.number, level);
  }
  return {};
}

}  // namespace node
