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

raft::Position end_of(const raft::Recovered& log) {
  return log.entries.empty() ? log.snapshot.at : log.entries.back().at;
}

}  // namespace

CommitMark::CommitMark(const Identity& identity) {
  base::Encoder out(owner_);
  out.u64_fixed(identity.cluster.value);
  out.u64_fixed(identity.node.value);
}

CommitMark::Progress CommitMark::progress_of(const raft::Recovered& log) {
  const auto last = end_of(log);
  const auto& [term, vote] = log.hard_state;
  return {term, last.term == term ? last.index : raft::Index(), vote.has_value()};
}

std::string CommitMark::loss_of(base::GroupId group, const raft::Recovered& log, const Progress& reached) {
  const auto found = progress_of(log);
  const bool is_behind = found.index < reached.index || (reached.has_voted && !found.has_voted);
  if (found.term > reached.term || (found.term == reached.term && !is_behind)) return {};
  const auto last = end_of(log);
  return (group ? "group " + std::to_string(group.value) : "the log") + " had reached " +
         describe(reached.term, reached.index) + ", but ends at " + describe(last.term, last.index);
}

std::string CommitMark::loss_against(const Logs& logs, const Logs& other) {
  for (const auto& [group, log] : logs) {
    const auto its = other.find(group);
    if (its == other.end() || its->second.replica != log.replica) continue;
    if (auto loss = loss_of(group, log, progress_of(its->second)); !loss.empty()) return loss;
  }
  return {};
}

base::Variant<CommitMark, Failure> CommitMark::read(Files& files, const std::string& folder,
                                                    const Identity& identity, const Logs& logs) {
  auto content = read_file(files, folder + "/" + kCommitMarkName);
  if (auto* failure = base::get_if<Failure>(&content)) return std::move(*failure);
  CommitMark mark(identity);
  mark.size_ = base::get<std::string>(content).size();
  mark.read_slots(base::get<std::string>(content), logs);
  for (const auto& [group, log] : logs) {
    const auto marked = std::exchange(mark.slot_of(group, log.replica).progress, progress_of(log));
    if (mark.loss_.empty()) mark.loss_ = loss_of(group, log, marked);
  }
  return mark;
}

std::optional<Failure> CommitMark::open(Files& files, const std::string& folder) {
  const auto path = folder + "/" + kCommitMarkName;
  auto file = files.open_in_place(path);
  if (const auto* error = base::get_if<int>(&file)) return disk_failure("open", path, *error);
  file_ = base::get<std::unique_ptr<Files::Handle>>(std::move(file));
  return std::nullopt;
}

// The slot of a replica that no longer exists is free.
void CommitMark::read_slots(std::string_view content, const Logs& logs) {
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
  has_recorded_ = true;
  size_ = std::max(size_, end);
  // After an error the file has an older mark, which is still true.
  if (file_->write_at(begin, std::string_view(content_).substr(begin, end - begin)) != 0) return;
  if (sync_ == Sync::after_next_record) sync_ = Sync::now;
}

void CommitMark::on_close() {
  if (has_recorded_) (void)file_->write_at(size_, "\n");
}

int CommitMark::sync_if_needed() {
  if (sync_ != Sync::now) return 0;
  sync_ = Sync::no;
  return file_->sync();
}

}  // namespace store
