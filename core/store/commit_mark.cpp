#include "core/store/commit_mark.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "core/base/bytes.hpp"
#include "core/store/folder.hpp"

namespace store {
namespace {

// A slot has the group, the replica, the term, the index, whether the server has voted, and a checksum.
constexpr std::size_t kSlotBytes = 4 * 8 + 2 * 4;

std::string describe(raft::Term term, raft::Index index) {
  return (index ? "entry " + std::to_string(index.value) + " of " : "") + "term " +
         std::to_string(term.value);
}

}  // namespace

CommitMark::CommitMark(std::unique_ptr<Files::Handle> file, const Identity& identity)
    : file_(std::move(file)) {
  base::Encoder out(owner_);
  out.u64_fixed(identity.cluster.value);
  out.u64_fixed(identity.node.value);
}

base::Variant<CommitMark, Failure> CommitMark::open(Files& files, const std::string& folder,
                                                    const Identity& identity,
                                                    const std::map<base::GroupId, raft::Recovered>& logs) {
  const auto path = folder + "/" + kCommitMarkName;
  auto content = read_file(files, path);
  if (auto* failure = base::get_if<Failure>(&content)) return std::move(*failure);
  auto file = files.open_in_place(path);
  if (const auto* error = base::get_if<int>(&file)) return disk_failure("open", path, *error);
  CommitMark mark(base::get<std::unique_ptr<Files::Handle>>(std::move(file)), identity);
  mark.read_slots(base::get<std::string>(content), logs);
  for (const auto& [group, log] : logs) {
    const auto last = log.entries.empty() ? log.snapshot.at : log.entries.back().at;
    const auto& [term, vote] = log.hard_state;
    const Progress found{term, last.term == term ? last.index : raft::Index(), vote.has_value()};
    const auto marked = std::exchange(mark.slot_of(group, log.replica).progress, found);
    const bool is_behind = found.index < marked.index || (marked.has_voted && !found.has_voted);
    if (!mark.loss_.empty() || term > marked.term || (term == marked.term && !is_behind)) continue;
    mark.loss_ = (group ? "group " + std::to_string(group.value) : "the log") + " had reached " +
                 describe(marked.term, marked.index) + ", but ends at " + describe(last.term, last.index);
  }
  return mark;
}

// The slot of a replica that no longer exists is free.
void CommitMark::read_slots(std::string_view content, const std::map<base::GroupId, raft::Recovered>& logs) {
  for (std::size_t position = 0; position + kSlotBytes <= content.size(); position += kSlotBytes) {
    const auto bytes = content.substr(position, kSlotBytes);
    base::Decoder in(bytes);
    const base::GroupId group(in.u64_fixed());
    const Slot slot{position,
                    base::NodeId(in.u64_fixed()),
                    {raft::Term(in.u64_fixed()), raft::Index(in.u64_fixed()), in.u32_fixed() != 0}};
    const auto log = logs.find(group);
    if (log == logs.end() || log->second.replica != slot.replica || encode(group, slot) != bytes) continue;
    if (!slots_.emplace(group, slot).second) continue;
    content_.resize(position);
    content_ += bytes;
  }
}

CommitMark::Slot& CommitMark::slot_of(base::GroupId group, base::NodeId replica) {
  if (const auto known = slots_.find(group); known != slots_.end()) return known->second;
  std::set<std::size_t> used;
  for (const auto& [other, slot] : slots_) used.insert(slot.position);
  std::size_t position = 0;
  while (used.contains(position)) position += kSlotBytes;
  content_.resize(std::max(content_.size(), position + kSlotBytes));
  return slots_[group] = Slot{position, replica, {}};
}

std::string CommitMark::encode(base::GroupId group, const Slot& slot) const {
  std::string bytes = owner_;
  base::Encoder out(bytes);
  for (const auto number :
       {group.value, slot.replica.value, slot.progress.term.value, slot.progress.index.value})
    out.u64_fixed(number);
  out.u32_fixed(slot.progress.has_voted ? 1 : 0);
  out.u32_fixed(base::crc32c(bytes));
  return bytes.substr(owner_.size());
}

void CommitMark::record(std::span<const raft::Write> writes) {
  std::size_t begin = std::string::npos, end = 0;
  for (const auto& write : writes) {
    auto& slot = slot_of(write.group, write.group ? write.replica : base::NodeId());
    auto& progress = slot.progress;
    const auto before = progress;
    if (const auto& hard = write.hard_state)
      progress = {hard->term, hard->term == before.term ? before.index : raft::Index(),
                  hard->vote.has_value()};
    if (write.truncate_from && *write.truncate_from <= progress.index) progress.index = {};
    for (const auto& part : write.parts) {
      if (part.completes && part.completes->at.term == progress.term)
        progress.index = std::max(progress.index, part.completes->at.index);
    }
    if (!write.entries.empty() && write.entries.back().at.term == progress.term)
      progress.index = write.entries.back().at.index;
    if (progress == before && !write.erases) continue;
    content_.replace(slot.position, kSlotBytes,
                     write.erases ? std::string(kSlotBytes, '\0') : encode(write.group, slot));
    begin = std::min(begin, slot.position);
    end = std::max(end, slot.position + kSlotBytes);
    if (write.erases) slots_.erase(write.group);
  }
  if (end == 0) return;
  // After an error the file has an older mark, which is still true.
  if (file_->write_at(begin, std::string_view(content_).substr(begin, end - begin)) != 0) return;
  if (sync_ == Sync::after_next_record) sync_ = Sync::now;
}

int CommitMark::sync_if_needed() {
  if (sync_ != Sync::now) return 0;
  sync_ = Sync::no;
  return file_->sync();
}

}  // namespace store
