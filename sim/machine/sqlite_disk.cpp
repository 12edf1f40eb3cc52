#include "sim/machine/sqlite_disk.hpp"

#include <algorithm>
#include <utility>

#include "core/base/check.hpp"
#include "core/store/commit_mark.hpp"
#include "core/store/folder.hpp"

namespace sim {

namespace {

constexpr const char* kFolder = "data";
// Small, so that a short story meets its end, and a checkpoint now and then.
constexpr std::uint64_t kReserveBytes = 64 << 10;
constexpr int kCheckpointPages = 60;
// In a transaction, about; a crash falls into any of them, or behind them all.
constexpr std::uint64_t kFewCalls = 2, kManyCalls = 40;

bool is_before(const raft::Position& a, const raft::Position& b) {
  return a.index < b.index;
}

raft::Position end_of(const raft::Recovered& disk) {
  return disk.entries.empty() ? disk.snapshot.at : disk.entries.back().at;
}

// In a few words, what differs first.
std::string difference(const raft::Recovered& found, const raft::Recovered& expected) {
  const auto number = [](auto id) { return std::to_string(id.value); };
  if (found.hard_state != expected.hard_state)
    return "term " + number(found.hard_state.term) + " or a different vote, instead of term " +
           number(expected.hard_state.term);
  if (found.snapshot != expected.snapshot || found.pieces != expected.pieces)
    return "the snapshot at index " + number(found.snapshot.at.index) + " instead of index " +
           number(expected.snapshot.at.index);
  const auto has = end_of(found), had = end_of(expected);
  const char* how = is_before(has, had) ? "only " : "";
  return how + std::to_string(found.entries.size()) + " entries up to " + number(has.index) + " instead of " +
         std::to_string(expected.entries.size()) + " up to " + number(had.index);
}

// The store must notice the loss of a term, a vote or an entry of the current term. Other losses are not
// needed for safety: a leader commits nothing by counting entries of earlier terms.
bool lacks_promise(const Recovered& found, const Recovered& expected) {
  return std::ranges::any_of(expected, [&](const auto& entry) {
    const auto& [group, had] = entry;
    if (!found.contains(group)) return false;
    const auto& has = found.at(group);
    const auto term = had.hard_state.term;
    if (has.hard_state.term != term) return has.hard_state.term < term;
    return (had.hard_state.vote && !has.hard_state.vote) ||
           (end_of(had).term == term && (end_of(has).term != term || is_before(end_of(has), end_of(had))));
  });
}

// Returns the size of all rows if the writes deleted none.
std::uint64_t bytes_with(const PersistedState& kept, const std::vector<raft::Write>& writes) {
  constexpr std::uint64_t kChunkOverhead = 32;
  auto bytes = kept.bytes() + kChunkOverhead * kept.chunks();
  for (const auto& write : writes) {
    for (const auto& part : write.parts) bytes += kChunkOverhead + part.bytes.size();
    for (const auto& entry : write.entries) bytes += bytes_of(entry);
  }
  return bytes;
}

// Returns true after the one torn write that the store cannot tell from corruption (core/store/README.md): a
// frame header has its salts, but the page number and commit size of an earlier WAL.
bool has_torn_frame_header(Files& files) {
  constexpr std::size_t kWalHeaderBytes = 32, kFrameBytes = 1024 + 24, kFirstPart = 8, kSecondPart = 16;
  files.spare(true);
  const auto wal = files.open(store::wal_path(kFolder), false);
  files.spare(false);
  if (!wal) return false;
  const std::string_view kept = wal->content, written = wal->before_power_loss;
  for (auto at = kWalHeaderBytes; at + kFrameBytes <= std::min(kept.size(), written.size());
       at += kFrameBytes) {
    const auto first = kept.substr(at, kFirstPart);
    if ((at + kFirstPart) % kSectorBytes == 0 && first != written.substr(at, kFirstPart) &&
        first.find_first_not_of('\0') != std::string_view::npos &&
        kept.substr(at + kFirstPart, kSecondPart) == written.substr(at + kFirstPart, kSecondPart))
      return true;
  }
  return false;
}

// A data directory of a version before 0.5.0 lacks this file, so the next start has to create it.
void remove_empty_wal(Files& files) {
  const auto path = store::wal_path(kFolder);
  files.spare(true);
  const auto found = files.status(path);
  const auto* status = base::get_if<store::Files::Status>(&found);
  if (status != nullptr && status->size == 0 && files.remove(path) == 0) (void)files.sync_folder(kFolder);
  files.spare(false);
}

}  // namespace

SqliteDisk::SqliteDisk(Made made)
    : Disk(std::move(made)),
      files_(std::make_shared<Files>(made_.faults, troubles_, made_.coverage, made_.draws)),
      vfs_(*files_) {
  files_->may_rot(made_.may_rot);
  files_->on_rot(made_.rotted);
}

// As a process that is gone writes nothing more.
SqliteDisk::~SqliteDisk() {
  files_->end_process();
}

store::Options SqliteDisk::options() const {
  return {.reserve_bytes = kReserveBytes,
          .files = files_,
          .newest = newest_,
          .checkpoint_pages = kCheckpointPages,
          .sweep = made_.sweep};
}

// The sync under way is carried out only now, so that the end can fall between any two of its calls.
void SqliteDisk::end(End how) {
  if (how == End::stopped && store_ && !syncing_.empty()) (void)commit(syncing_);
  if (how == End::power_lost || how == End::killed) {
    if (store_ && !syncing_.empty() && files_->is_on()) {
      const auto bound = made_.draws.below(2) == 0 ? kFewCalls : kManyCalls;
      files_->end_process_at(1 + made_.draws.below(bound));
      if (!commit(syncing_)) (void)store_->checkpoint();
    }
    files_->end_process();
  }
  store_.reset();
  if (how == End::stopped && made_.draws.below(4) != 0) remove_empty_wal(*files_);
  maybe_.insert(maybe_.end(), syncing_.begin(), syncing_.end());
  syncing_.clear();
  waiting_.clear();
  if (how == End::power_lost || how == End::stopped) return power_cycle();
  files_->start_process();
}

void SqliteDisk::power_cycle() {
  CHECK(!store_);
  files_->lose_power();
  files_->boot();
}

// Without faults: a server whose making fails isn't there.
void SqliteDisk::format(const store::Identity& identity, const raft::Configuration& initial,
                        const std::vector<raft::Write>& writes) {
  clear();
  raft::Recovered found;
  found.snapshot.configuration = initial;
  kept_ = PersistedState({{base::GroupId(0), std::move(found)}});
  // The version that last opened this disk may have been replaced since.
  newest_ = base::kLevelNewest;
  files_->spare(true);
  const auto created = store::Store::create(kFolder, identity, initial, options(), writes);
  CHECK(base::holds_alternative<std::unique_ptr<store::Store>>(created));
  for (const auto& write : writes) kept_.carry_out(write);
  files_->spare(false);
}

void SqliteDisk::clear() {
  store_.reset();
  syncing_.clear();
  waiting_.clear();
  maybe_.clear();
  kept_ = PersistedState();
  files_->clear();
  peak_bytes_ = 0;
  is_cut_ = false;
}

// The kernel has written the mark of the last commit back by then, so a later power loss keeps it.
bool SqliteDisk::cut_log() {
  CHECK(!store_);
  files_->spare(true);
  const auto path = store::wal_path(kFolder);
  const auto wal = files_->open(path, false);
  is_cut_ = wal != nullptr;
  if (wal && made_.draws.below(4) == 0) {
    CHECK(files_->remove(path) == 0 && files_->sync_folder(kFolder) == 0);
  } else if (wal) {
    const auto used = wal->content.find_last_not_of('\0') + 1;
    CHECK(files_->truncate(wal, made_.draws.below(used + 1)) && files_->sync(wal));
  }
  (void)files_->sync_file(store::kCommitMarkName);
  files_->spare(false);
  return is_cut_;
}

void SqliteDisk::remove_mark() {
  (void)files_->remove(store::mark_path(kFolder));
}

std::optional<store::Failure> SqliteDisk::commit(const std::vector<raft::Write>& writes) {
  peak_bytes_ = std::max(peak_bytes_, bytes_with(kept_, writes));
  return store_->write(writes);
}

// A small database does not shrink, and it deletes old rows only while it adds new ones. The write-ahead log
// is checkpointed at four times its usual length at the latest, and one transaction may change every page.
std::optional<std::string> SqliteDisk::oversized_file() const {
  constexpr std::uint64_t kEmptyBytes = 16 << 10, kFrameBytes = 1024 + 24;
  const auto database_max = kEmptyBytes + 3 * peak_bytes_;
  const auto wal_max = 4 * kFrameBytes * kCheckpointPages + 2 * database_max;
  for (const auto& [path, limit] : {std::pair(store::database_path(kFolder), database_max),
                                    std::pair(store::wal_path(kFolder), wal_max)}) {
    const auto found = files_->status(path);
    const auto* status = base::get_if<store::Files::Status>(&found);
    if (status == nullptr || status->size <= limit) continue;
    return path + " has " + std::to_string(status->size) +
           " bytes, but the logs and snapshots never had more than " + std::to_string(peak_bytes_);
  }
  return std::nullopt;
}

std::optional<store::Failure> SqliteDisk::checkpoint() {
  return store_->checkpoint();
}

base::Variant<Recovered, store::Failure> SqliteDisk::open() {
  // What a start has read can't be taken for sound if it rots meanwhile.
  files_->let_rot(false);
  auto opened = store::Store::open(kFolder, options());
  files_->let_rot(true);
  if (auto* failure = base::get_if<store::Failure>(&opened)) {
    // The process is gone with the power, whatever it would have said.
    if (!files_->is_on()) return store::Failure{store::Fault::disk, "power failure"};
    // Nothing but rot makes a store what it must not be.
    const bool too_new = failure->fault == store::Fault::identity && newest_ < base::kLevelNewest;
    if (failure->fault != store::Fault::disk && !too_new && !is_rotten() && !has_torn_frame_header(*files_))
      flaw_ = failure->message;
    return std::move(*failure);
  }
  store_ = base::get<std::unique_ptr<store::Store>>(std::move(opened));
  Recovered found;
  for (const auto group : store_->groups()) found.emplace(group, store_->recover(group));
  if (is_cut_ && !is_same(found, kept_.all()) && !lacks_promise(found, kept_.all())) {
    // The checks of Raft would not accept even a harmless loss, so the operator replaces the server.
    store_.reset();
    return store::Failure{store::Fault::damaged, "the cut has lost no promise"};
  }
  is_cut_ = false;
  judge(found);
  // Every page has been looked at: what rotted lies where nothing is.
  files_->forget_rot();
  return found;
}

// Everything acknowledged, and of what was under way all or nothing: it was one transaction.
void SqliteDisk::judge(const Recovered& found) {
  if (!maybe_.empty()) {
    auto with = kept_;
    for (const auto& write : maybe_) with.carry_out(write);
    if (is_same(found, with.all())) return settle(maybe_.size());
  }
  settle(0);
  if (const auto expected = kept_.all(); !is_same(found, expected)) {
    flaw_ = "found different groups than were written";
    for (const auto& [group, log] : expected) {
      if (const auto at = found.find(group); at != found.end() && !is_same(at->second, log))
        flaw_ = "found " + difference(at->second, log);
    }
  }
  kept_ = PersistedState(found);
}

}  // namespace sim
