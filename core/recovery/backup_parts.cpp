#include "core/recovery/backup_parts.hpp"

#include <algorithm>
#include <utility>

#include "core/node/beginning.hpp"
#include "core/state/snapshot/merge.hpp"

namespace node {

lock::GetBackup freeze(base::GroupId group) {
  return {0, {}, group};
}

BackupParts::BackupParts(const lock::BackupPiece& first, Spool& spool) : spool_(spool) {
  missing_.add({});
  begin_round_if_needed();
  take(first);
}

std::optional<lock::GetBackup> BackupParts::next() const {
  return requests_.empty() ? std::nullopt : std::optional(requests_.front().query);
}

std::size_t BackupParts::fruitless_rounds() const {
  return next() == freeze(base::GroupId(0)) ? rounds_since_part_ - 1 : 0;
}

bool BackupParts::has_part_of(base::GroupId group) const {
  return std::ranges::any_of(parts_, [&](const auto& entry) {
    return entry.second.group == group && (group || entry.first > first_outdated_through_);
  });
}

// Each group needs one part for its sessions and its audit trail.
std::optional<std::size_t> BackupParts::add_part(base::GroupId group,
                                                 const std::vector<lock::KeyRange>& covers) {
  const auto is_missing = [&](const lock::KeyRange& names) { return missing_.first_in(names).has_value(); };
  if (has_part_of(group) && std::ranges::none_of(covers, is_missing)) return std::nullopt;
  for (const auto& names : covers) missing_.remove(names);
  const std::size_t number = ++last_part_;
  Part& part = parts_[number];
  part.group = group;
  part.covers = covers;
  part.reader.divert(
      [this, number](const std::string& name, const lock::RecordState& row) {
        records_.add(number, name, row);
      },
      [this, number](const std::string& key, const lock::KeyState& row) { keys_.add(number, key, row); });
  return number;
}

// A round begins with the first group, because that lists the others.
void BackupParts::begin_round_if_needed() {
  const auto has_part = [&](base::GroupId group) { return has_part_of(group); };
  if (!requests_.empty() || (!missing_.first_in({}) && std::ranges::all_of(groups_, has_part))) return;
  ++rounds_since_part_;
  requests_.push_back({freeze(base::GroupId(0))});
}

void BackupParts::take(const lock::BackupPiece& chunk) {
  const Request request = std::move(requests_.front());
  requests_.pop_front();
  const auto group = request.query.group;
  if (request.query == freeze(base::GroupId(0))) {
    // The first group has taken over the sessions and the audit trail of a group that is gone.
    for (const auto one : std::exchange(groups_, {chunk.others.begin(), chunk.others.end()})) {
      if (one && !groups_.contains(one) && !has_part_of(one)) first_outdated_through_ = last_part_;
    }
    for (const auto other : groups_) requests_.push_back({freeze(other)});
    groups_.insert(group);
  }
  if (const auto part = request.query.index == 0 ? add_part(group, chunk.covers) : request.part) {
    // A reader that rejects a chunk repeats its error in finish().
    (void)parts_.at(*part).reader.feed(chunk.bytes.view()).ok();
    records_.flush();
    keys_.flush();
    if (chunk.next.empty()) rounds_since_part_ = 0;
    if (!chunk.next.empty()) requests_.push_back({{chunk.source.index, chunk.next, group}, *part});
  }
  begin_round_if_needed();
}

// Only the server that froze a state has its chunks, but each request goes to the group's current leader.
bool BackupParts::take(const lock::Refused& refused) {
  const Request request = requests_.front();
  if (request.query.index == 0 && refused.code != lock::Code::no_such_group) return false;
  requests_.pop_front();
  parts_.erase(request.part);
  missing_.add({});
  for (const auto& [number, part] : parts_) {
    for (const auto& names : part.covers) missing_.remove(names);
  }
  begin_round_if_needed();
  return true;
}

base::Status BackupParts::finish(const std::function<void(std::string_view chunk)>& emit) {
  std::vector<lock::Machine> replicas;
  std::vector<std::size_t> part_of_replica;
  for (auto& [number, part] : parts_) {
    auto machine = part.reader.finish();
    if (!machine.ok())
      return base::Error{"group " + std::to_string(part.group.value) + ": " + machine.error()};
    replicas.push_back(std::move(machine).value());
    part_of_replica.push_back(number);
  }
  const auto merged = lock::merge_groups(replicas);
  if (!merged.ok()) return merged.failure();
  const lock::Machine& machine = merged->machine;
  // Every name is in some part, so each has an origin.
  const auto origin_of = [&](const std::string& name) { return *merged->provenance.origin_of(name); };
  const auto shift_of = [&](const lock::Origin& origin) {
    return lock::ClockShift{replicas[origin.replica].stamp(), machine.stamp()};
  };
  const auto part_of_record = [&](const std::string& name) {
    return part_of_replica[origin_of(name).replica];
  };
  const auto part_of_key = [&](const std::string& key) { return part_of_record(lock::scoped(key)); };
  lock::StreamedRows rows;
  records_.for_each(machine.records(), part_of_record,
                    [&](const std::string&, auto&, bool) { ++rows.records; });
  keys_.for_each(machine.keys(), part_of_key, [&](const std::string&, auto&, bool) { ++rows.keys; });
  if (auto status = spool_.status(); !status) return status;
  rows.last_touch = machine.counters().touch + rows.records;
  rows.for_each_record = [&](const lock::RowSink<lock::RecordState>& sink) {
    auto touch = machine.counters().touch;
    records_.for_each(machine.records(), part_of_record,
                      [&](const std::string& name, lock::RecordState& row, bool is_spooled) {
                        if (is_spooled) {
                          const auto origin = origin_of(name);
                          shift_times(row, shift_of(origin));
                          if (!origin.keeps_last_use()) row.touched = ++touch;
                        }
                        sink(name, row);
                      });
  };
  rows.for_each_key = [&](const lock::RowSink<lock::KeyState>& sink) {
    keys_.for_each(machine.keys(), part_of_key,
                   [&](const std::string& key, lock::KeyState& row, bool is_spooled) {
                     if (is_spooled) shift_of(origin_of(lock::scoped(key)))(row.end);
                     sink(key, row);
                   });
  };
  lock::write_image(machine, rows, SnapshotPolicy().piece_bytes, emit);
  return spool_.status();
}

}  // namespace node
