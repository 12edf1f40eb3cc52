// What the state may grow to: as much as every member's disk can write down a second time, beside the former
// snapshot. The leader hears how the disks are, and says it in the log, so that every replica refuses the
// same.
#include <algorithm>
#include <chrono>
#include <utility>

#include "core/node/node.hpp"
#include "core/wire/codec.hpp"

namespace node {

namespace {

// Of a server that is gone the disk grows no more, and nobody else is to stand still for it.
constexpr std::chrono::seconds kSilentMax{10};

}  // namespace

void Node::follow_room(Instant now) {
  const auto needed = config_.snapshots.spare_bytes + counters_.snapshot_bytes + applied_bytes_;
  // It has room again where there is more than was missing, so that it doesn't go to and fro.
  disk_is_full_ = room_ < (disk_is_full_ ? needed + needed / 4 : needed);
  raft_.tell_disk(disk_is_full_);
  if (full_disks_ != machine_.full_disks()) {
    full_disks_ = machine_.full_disks();
    effects_.notes.push_back(DisksFull{full_disks_});
  }
  const auto level = raft_.configuration().level;
  if (level == base::kLevelFirst || !raft_.takes_proposals() || !raft_.commit_is_current()) return;
  const bool is_told = disks_told_ && disks_told_->term == raft_.term() && applied_ < disks_told_->index;
  auto full = full_disks(now);
  if (is_told || full == machine_.full_disks()) return;
  const std::vector<lock::Command> commands{lock::FullDisks{std::move(full)}};
  disks_told_ = raft_.propose(now, raft::Command{base::Bytes(wire::encode(commands, level))});
}

std::vector<NodeId> Node::full_disks(Instant now) const {
  const auto& before = machine_.full_disks();
  const auto& peers = base::get<raft::Leader>(raft_.role()).peers;
  const auto is_full = [&](NodeId id) {
    if (id == raft_.self()) return disk_is_full_;
    const auto peer = peers.find(id);
    if (peer == peers.end() || now - peer->second.heard >= kSilentMax) return false;
    // Who has told this leader nothing yet is as it was.
    return peer->second.has_answered() ? peer->second.disk_is_full
                                       : std::find(before.begin(), before.end(), id) != before.end();
  };
  std::vector<NodeId> full;
  for (const auto& member : raft_.configuration().members) {
    if (is_full(member.id)) full.push_back(member.id);
  }
  return full;
}

}  // namespace node
