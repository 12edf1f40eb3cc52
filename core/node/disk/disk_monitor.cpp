#include "core/node/disk/disk_monitor.hpp"

#include <algorithm>
#include <utility>

#include "core/raft/quorum.hpp"
#include "core/state/snapshot/message_codec.hpp"
#include "core/wire/codec.hpp"

namespace node {

void DiskMonitor::check_space(std::uint64_t bytes_needed) {
  auto& raft = context_.raft();
  const auto& applied_full = context_.machine().full_disks();
  // A full disk needs an extra quarter to recover, so that its state does not flap.
  const bool is_full = free_bytes_ && *free_bytes_ < bytes_needed + (is_full_ ? bytes_needed / 4 : 0);
  if (std::exchange(is_full_, is_full) != is_full && !context_.config().group)
    context_.note(OwnDiskFull{is_full});
  raft.tell_disk(is_full_);
  if (noted_full_ != applied_full) {
    noted_full_ = applied_full;
    context_.note(DisksFull{noted_full_});
  }
  const auto level = raft.configuration().level;
  const bool decides = level >= base::kLevelBaseline && raft.is_leader();
  blocking_ = decides ? find_blocking_members() : applied_full;
  if (is_full_ && raft.takes_proposals()) leave_full_disk();
  if (!decides || !raft.takes_proposals() || !raft.commit_is_current() || blocking_ == applied_full) return;
  if (proposed_ && proposed_->term == raft.term() && context_.applied() < proposed_->index) return;
  const std::vector<lock::Command> commands{lock::FullDisks{blocking_}};
  proposed_ = raft.propose(context_.now(),
                           raft::Command{base::Bytes(wire::encode(lock::kMessageCodec, commands, level))});
}

DiskMonitor::Space DiskMonitor::space_of(NodeId member) const {
  const auto& raft = context_.raft();
  if (member == raft.self()) return is_full_ ? Space::full : Space::enough;
  const auto& peers = base::get<raft::Leader>(raft.role()).peers;
  const auto peer = peers.find(member);
  if (peer == peers.end()) return Space::unknown;
  const auto& progress = peer->second;
  if (!raft.rests() && context_.now() - progress.heard() >= context_.tuning().full_disk_silence)
    return Space::unknown;
  // A peer keeps its state until it has replied to this leader.
  const bool is_full =
      progress.has_answered() ? progress.disk_is_full() : std::ranges::count(noted_full_, member) != 0;
  return is_full ? Space::full : Space::enough;
}

std::vector<NodeId> DiskMonitor::find_blocking_members() const {
  const auto& configuration = context_.raft().configuration();
  std::vector<NodeId> full;
  for (const auto& member : configuration.members) {
    if (configuration.is_voter(member.id) && space_of(member.id) == Space::full) full.push_back(member.id);
  }
  if (!full.empty() && is_quorum(configuration, [&](NodeId id) { return space_of(id) == Space::enough; }))
    full.clear();
  return full;
}

void DiskMonitor::leave_full_disk() {
  auto& raft = context_.raft();
  const auto now = context_.now();
  const auto& tuning = context_.config().raft.tuning;
  // A transfer blocks proposals, so a failed one is not repeated at once.
  if (last_transfer_for_space_ && now - *last_transfer_for_space_ < tuning.write_max) return;
  const auto can_take_over = [&](const auto& peer) {
    const auto& [id, progress] = peer;
    return raft.configuration().is_voter(id) && progress.has_answered() && !progress.disk_is_full() &&
           now - progress.replied() < tuning.election_min && progress.match() >= raft.commit();
  };
  if (std::ranges::none_of(base::get<raft::Leader>(raft.role()).peers, can_take_over)) return;
  last_transfer_for_space_ = now;
  (void)raft.transfer(now, NodeId());
}

void DiskMonitor::check_stall() {
  auto& raft = context_.raft();
  const auto now = context_.now();
  const auto age = raft.write_age(now);
  const auto age_max = context_.config().raft.tuning.write_max;
  if (age < age_max) {
    if (last_transfer_) context_.note(DiskResumed{});
    return last_transfer_.reset();
  }
  if (!last_transfer_) context_.note(DiskStalled{age, raft.is_leader()});
  // A transfer blocks proposals, so a failed one is not repeated at once.
  if (last_transfer_ && now - *last_transfer_ < age_max) return;
  last_transfer_ = now;
  if (raft.takes_proposals()) (void)raft.transfer(now, NodeId());
}

}  // namespace node
