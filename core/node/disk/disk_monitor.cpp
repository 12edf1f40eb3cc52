#include "core/node/disk/disk_monitor.hpp"

#include <algorithm>
#include <utility>

#include "core/wire/codec.hpp"

namespace node {

void DiskMonitor::check_space(std::uint64_t bytes_needed) {
  auto& raft = context_.raft();
  const auto& applied_full = context_.machine().full_disks();
  // A full disk needs an extra quarter to recover, so that its state does not flap.
  is_full_ = free_bytes_ && *free_bytes_ < bytes_needed + (is_full_ ? bytes_needed / 4 : 0);
  raft.tell_disk(is_full_);
  if (noted_full_ != applied_full) {
    noted_full_ = applied_full;
    context_.note(DisksFull{noted_full_});
  }
  const auto level = raft.configuration().level;
  if (level == base::kLevelFirst || !raft.takes_proposals() || !raft.commit_is_current()) return;
  if (proposed_ && proposed_->term == raft.term() && context_.applied() < proposed_->index) return;
  auto full = full_members();
  if (full == applied_full) return;
  const std::vector<lock::Command> commands{lock::FullDisks{std::move(full)}};
  proposed_ = raft.propose(context_.now(), raft::Command{base::Bytes(wire::encode(commands, level))});
}

std::vector<NodeId> DiskMonitor::full_members() const {
  const auto& raft = context_.raft();
  const auto& peers = base::get<raft::Leader>(raft.role()).peers;
  const auto has_full_disk = [&](NodeId id) {
    if (id == raft.self()) return is_full_;
    const auto peer = peers.find(id);
    if (peer == peers.end() || context_.now() - peer->second.heard >= context_.tuning().full_disk_silence)
      return false;
    // A peer keeps its state until it has replied to this leader.
    return peer->second.has_answered() ? peer->second.disk_is_full : std::ranges::count(noted_full_, id) != 0;
  };
  std::vector<NodeId> full;
  for (const auto& member : raft.configuration().members) {
    if (has_full_disk(member.id)) full.push_back(member.id);
  }
  return full;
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
