#include "core/recovery/backup_parts.hpp"

#include <utility>

#include "core/node/beginning.hpp"
#include "core/state/shards/merge.hpp"

namespace node {

BackupParts::BackupParts(const lock::BackupPiece& first) : groups_(1 + first.others.size()) {
  open_.emplace_back();
  for (const auto group : first.others) open_.push_back({0, {}, group});
  take(first);
}

std::optional<lock::GetBackup> BackupParts::next() const {
  return open_.empty() || have_names_moved_ ? std::nullopt : std::optional(open_.front());
}

// An image that is refused says so again when it is finished.
void BackupParts::take(const lock::BackupPiece& piece) {
  const auto group = open_.front().group;
  open_.pop_front();
  const auto [image, is_first] = images_.try_emplace(group, lock::Limits{});
  (void)image->second.feed(piece.bytes.view()).ok();
  if (!piece.next.empty()) open_.push_back({piece.source.index, piece.next, group});
  if (!is_first) return;
  covered_.insert(covered_.end(), piece.covers.begin(), piece.covers.end());
  if (images_.size() == groups_) have_names_moved_ = !lock::is_partition({}, covered_);
}

base::Result<std::vector<base::Bytes>> BackupParts::finish() {
  std::map<base::GroupId, lock::Machine> machines;
  for (auto& [group, image] : images_) {
    auto machine = image.finish();
    if (!machine.ok()) return base::Error{"group " + std::to_string(group.value) + ": " + machine.error()};
    machines.emplace(group, std::move(machine).value());
  }
  const auto united = lock::merge_groups(std::move(machines), lock::Moments::of_one_placement);
  if (!united.ok()) return united.failure();
  std::vector<base::Bytes> pieces;
  for (auto& part : beginning(united.value(), {}).parts) pieces.push_back(std::move(part.bytes));
  return pieces;
}

}  // namespace node
