// Backups: this server's state, frozen, and told to a client piece by piece.
#include <algorithm>
#include <utility>

#include "core/node/node.hpp"

namespace node {
namespace {

// What changes meanwhile is kept twice.
constexpr std::size_t kBackupsMax = 4;
// Whoever takes one asks for the next piece at once, however slow his way is.
constexpr base::Duration kBackupKeptFor = std::chrono::minutes(1);
// The lockctl of 0.2.0 reads what it stores, and a backup needs nothing that level 3 adds to the state.
constexpr base::Level kBackupLevelMax = base::kLevelSecond;

}  // namespace

// The image of one entry has the same pieces on every replica, so a backup is named by its entry alone.
lock::Reply Node::backup(const lock::GetBackup& query) {
  auto at = query.index;
  if (at == 0) {
    if (applied_ < raft_.log().snapshot().at.index || !applied_) return redirection();
    at = applied_.value;
    if (backups_.size() >= kBackupsMax && !backups_.contains(at) && !forget_a_backup())
      return refusal(lock::Code::too_many_backups, kBackupsMax);
    if (!backups_.contains(at))
      backups_.emplace(at,
                       Backup{raft_.log().meta_at(applied_), lock::Image(machine_, kBackupLevelMax), now_});
  }
  const auto found = backups_.find(at);
  if (found == backups_.end()) return refusal(lock::Code::no_such_backup, at);
  auto& backup = found->second;
  backup.asked = now_;
  auto piece = backup.image.piece(query.cursor, config_.snapshots.piece_bytes);
  if (piece.bytes.empty()) return refusal(lock::Code::bad_backup_position);
  // With several groups a client may drop a backup after its first piece, because names have moved.
  backup.may_make_room = piece.next.empty() || (query.cursor.empty() && machine_.placement() != nullptr);
  lock::BackupSource source{config_.cluster.value, at, backup.meta.at.term.value, {}, LOCKD_VERSION};
  for (const auto& member : backup.meta.configuration.members) source.members.push_back(member.address);
  lock::BackupPiece told{std::move(source), base::Bytes(std::move(piece.bytes)), std::move(piece.next)};
  if (const auto& frozen = backup.image.machine(); query.cursor.empty() && frozen.placement() != nullptr) {
    told.covers = frozen.names_here({});
    for (const auto& [group, replicas] : frozen.map().groups) told.others.push_back(group);
  }
  return told;
}

// A backup that was told to its end stays until its room is needed: the answer with its last piece may be
// lost.
bool Node::forget_a_backup() {
  const auto spare = std::ranges::find_if(backups_, [](const auto& its) { return its.second.may_make_room; });
  if (spare == backups_.end()) return false;
  discard(spare->second.image.machine());
  backups_.erase(spare);
  return true;
}

void Node::forget_backups() {
  for (auto at = backups_.begin(); at != backups_.end();) {
    if (now_ - at->second.asked < kBackupKeptFor) {
      ++at;
      continue;
    }
    discard(at->second.image.machine());
    at = backups_.erase(at);
  }
}

}  // namespace node
