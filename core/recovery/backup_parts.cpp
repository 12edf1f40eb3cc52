#include "core/recovery/backup_parts.hpp"

#include <utility>

#include "core/node/beginning.hpp"
#include "core/state/snapshot/merge.hpp"

namespace node {

BackupParts::BackupParts(const lock::BackupPiece& first, Spool& spool)
    : spool_(spool), groups_(1 + first.others.size()) {
  requests_.emplace_back();
  for (const auto group : first.others) requests_.push_back({0, {}, group, true});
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
  if (is_first) {
    reader->second.divert(
        [this, group](const std::string& name, const lock::RecordState& row) {
          records_.add(group, name, row);
        },
        [this, group](const std::string& key, const lock::KeyState& row) { keys_.add(group, key, row); });
  }
  (void)reader->second.feed(chunk.bytes.view()).ok();
  records_.flush();
  keys_.flush();
  if (!chunk.next.empty()) requests_.push_back({chunk.source.index, chunk.next, group});
  if (!is_first) return;
  covered_.insert(covered_.end(), chunk.covers.begin(), chunk.covers.end());
  if (readers_.size() == groups_) have_names_moved_ = !lock::is_partition({}, covered_);
}

base::Status BackupParts::finish(const std::function<void(std::string_view chunk)>& emit) {
  std::map<base::GroupId, lock::Machine> machines;
  std::map<base::GroupId, lock::LogTime> stamps;
  for (auto& [group, reader] : readers_) {
    auto machine = reader.finish();
    if (!machine.ok()) return base::Error{"group " + std::to_string(group.value) + ": " + machine.error()};
    stamps[group] = machine->stamp();
    machines.emplace(group, std::move(machine).value());
  }
  const auto merged = lock::merge_groups(std::move(machines), lock::Moments::of_one_placement);
  if (!merged.ok()) return merged.failure();
  const auto now = stamps[lock::kNoGroup] = merged->stamp();
  lock::StreamedRows rows;
  records_.for_each(merged->records(), [&](base::GroupId, const std::string&, auto&) { ++rows.records; });
  keys_.for_each(merged->keys(), [&](base::GroupId, const std::string&, auto&) { ++rows.keys; });
  if (auto status = spool_.status(); !status) return status;
  rows.last_touch = merged->counters().touch + rows.records;
  // As in a move, the records of the other groups count as just used.
  rows.for_each_record = [&](const lock::RowSink<lock::RecordState>& sink) {
    auto touch = merged->counters().touch;
    records_.for_each(merged->records(),
                      [&](base::GroupId group, const std::string& name, lock::RecordState& row) {
                        shift_times(row, {stamps.at(group), now});
                        if (group && group != lock::kNoGroup) row.touched = ++touch;
                        sink(name, row);
                      });
  };
  rows.for_each_key = [&](const lock::RowSink<lock::KeyState>& sink) {
    keys_.for_each(merged->keys(), [&](base::GroupId group, const std::string& key, lock::KeyState& row) {
      lock::ClockShift{stamps.at(group), now}(row.end);
      sink(key, row);
    });
  };
  lock::write_image(merged.value(), rows, SnapshotPolicy().piece_bytes, emit);
  return spool_.status();
}

}  // namespace node
