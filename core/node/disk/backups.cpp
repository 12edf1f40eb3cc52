#include "core/node/disk/backups.hpp"

#include <algorithm>
#include <utility>

namespace node {

lock::Reply Backups::read(const lock::GetBackup& query) {
  const auto& log = context_.raft().log();
  const auto& machine = context_.machine();
  const auto applied = context_.applied();
  const auto index = query.index == 0 ? applied.value : query.index;
  if (query.index == 0 && (applied < log.snapshot().at.index || !applied)) return context_.redirection();
  if (!backups_.contains(index)) {
    if (query.index != 0) return refusal(lock::Code::no_such_backup, index);
    if (backups_.size() >= context_.tuning().backups && !evict_one())
      return refusal(lock::Code::too_many_backups, context_.tuning().backups);
    backups_.emplace(index, Frozen{log.meta_at(applied), lock::Image::of_backup(machine), {}});
  }
  auto& backup = backups_.at(index);
  backup.last_read = context_.now();
  auto chunk = backup.state.piece(query.cursor, context_.config().snapshots.piece_bytes);
  if (chunk.bytes.empty()) return refusal(lock::Code::bad_backup_position);
  // A finished backup stays until its slot is needed, because the last reply may be lost. With several groups
  // a client may also drop a backup after its first chunk, if that has none of the names that it lacks.
  backup.is_evictable = chunk.next.empty() || (query.cursor.empty() && machine.placement() != nullptr);
  lock::BackupSource source{
      context_.config().cluster.value, index, backup.meta.at.term.value, {}, LOCKD_VERSION};
  for (const auto& member : backup.meta.configuration.members) source.members.push_back(member.address);
  lock::BackupPiece reply{std::move(source), base::Bytes(std::move(chunk.bytes)), std::move(chunk.next)};
  if (const auto& frozen = backup.state.machine(); query.cursor.empty() && frozen.placement() != nullptr) {
    reply.covers = frozen.shards().owned({});
    for (const auto& [group, replicas] : frozen.map().groups) reply.others.push_back(group);
  }
  return reply;
}

bool Backups::evict_one() {
  const auto victim =
      std::ranges::find_if(backups_, [](const auto& each) { return each.second.is_evictable; });
  if (victim == backups_.end()) return false;
  context_.discard(victim->second.state.machine());
  backups_.erase(victim);
  return true;
}

void Backups::expire() {
  std::erase_if(backups_, [&](const auto& each) {
    if (context_.now() - each.second.last_read < context_.tuning().backup_timeout) return false;
    context_.discard(each.second.state.machine());
    return true;
  });
}

}  // namespace node
