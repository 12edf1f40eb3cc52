#include "core/recovery/backup_parts.hpp"

#include <utility>

#include "core/node/beginning.hpp"
#include "core/state/snapshot/merge.hpp"

namespace node {

BackupParts::BackupParts(const lock::BackupPiece& first) : groups_(1 + first.others.size()) {
  requests_.emplace_back();
  for (const auto group : first.others) requests_.push_back({0, {}, group});
  take(first);
}

std::optional<lock::GetBackup> BackupParts::next() const {
  return requests_.empty() || have_names_moved_ ? std::nullopt : std::optional(requests_.front());
}

// A reader that rejects a chunk repeats its error in finish().
void BackupParts::take(const lock::BackupPiece& chunk) {
  const auto group = requests_.front().group;
  requests_.pop_front();
  const auto [reader, is_first] = readers_.try_emplace(group, lock::Limits{});
  (void)reader->second.feed(chunk.bytes.view()).ok();
  if (!chunk.next.empty()) requests_.push_back({chunk.source.index, chunk.next, group});
  if (!is_first) return;
  covered_.insert(covered_.end(), chunk.covers.begin(), chunk.covers.end());
  if (readers_.size() == groups_) have_names_moved_ = !lock::is_partition({}, covered_);
}

base::Result<std::vector<base::Bytes>> BackupParts::finish() {
  std::map<base::GroupId, lock::Machine> machines;
  for (auto& [group, reader] : readers_) {
    auto machine = reader.finish();
    if (!machine.ok()) return base::Error{"group " + std::to_string(group.value) + ": " + machine.error()};
    machines.emplace(group, std::move(machine).value());
  }
  const auto merged = lock::merge_groups(std::move(machines), lock::Moments::of_one_placement);
  if (!merged.ok()) return merged.failure();
  std::vector<base::Bytes> chunks;
  for (auto& part : beginning(merged.value(), {}).parts) chunks.push_back(std::move(part.bytes));
  return chunks;
}

}  // namespace node
