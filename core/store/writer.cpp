#include "core/store/writer.hpp"

#include <algorithm>
#include <limits>
#include <sqlite3.h>
#include <utility>

#include "core/base/bytes.hpp"
#include "core/base/check.hpp"
#include "core/store/making.hpp"
#include "core/wire/peer/codec.hpp"

namespace store {
namespace {

constexpr auto kAll = static_cast<std::uint64_t>(std::numeric_limits<std::int64_t>::max());

}  // namespace

Writer::Writer(Database& database, const std::map<base::GroupId, Shelf>& shelves, SharedEntries::Found shared,
               Sweep slice)
    : database_(database),
      sweep_(slice),
      shared_(database, std::move(shared)),
      begin_(database.prepare("BEGIN IMMEDIATE")),
      commit_(database.prepare("COMMIT")),
      put_state_(database.prepare("UPDATE state SET state = ?, crc = ? WHERE id = 1")),
      put_snapshot_(database.prepare("UPDATE snapshot SET snapshot = ?, crc = ? WHERE id = 1")),
      put_entry_(database.prepare("INSERT INTO entries VALUES(?, ?, ?)")),
      get_entry_(database.prepare("SELECT entry FROM entries WHERE idx = ?")),
      truncate_(
          database.prepare("DELETE FROM entries WHERE idx >= ?1 AND idx < " + std::to_string(kSharedFrom))),
      sweep_entries_(
          database.prepare("DELETE FROM entries WHERE idx >= ?1 AND idx <= (SELECT max(idx) FROM "
                           "(SELECT idx FROM entries WHERE idx >= ?1 AND idx < ?2 ORDER BY idx LIMIT ?3))")),
      put_piece_(database.prepare("INSERT INTO pieces VALUES(?, ?, ?)")),
      sweep_pieces_(
          database.prepare("DELETE FROM pieces WHERE key >= ?1 AND key <= (SELECT max(key) FROM "
                           "(SELECT key FROM pieces WHERE key >= ?1 AND key < ?2 ORDER BY key LIMIT ?3))")) {
  for (const auto& [group, shelf] : shelves) {
    logs_.emplace(group, Log{group, shelf, {}});
    generation_ = std::max(generation_, shelf.snapshot.generation);
  }
}

// Between the snapshots that count.
void Writer::tidy() {
  std::set<std::uint64_t> kept;
  begin_.run();
  sweep_entries(kAll);
  shared_.sweep(kAll);
  shared_.put_count();
  for (const auto& [group, log] : logs_) kept.insert(log.shelf.snapshot.generation);
  std::uint64_t from = 0;
  for (const auto generation : kept) {
    sweep_pieces(piece_key(from, 0), piece_key(generation, 0), kAll);
    from = generation + 1;
  }
  sweep_pieces(piece_key(from, 0), std::numeric_limits<std::int64_t>::max(), kAll);
  commit_.run();
}

void Writer::carry_out(std::span<const raft::Write> writes) {
  begin_.run();
  entries_put_ = pieces_put_ = 0;
  for (const auto& write : writes) apply(write);
  sweep();
  finish();
}

void Writer::finish() {
  for (const auto group : std::exchange(written_, {})) put(logs_.at(group));
  shared_.put_count();
  commit_.run();
}

// A group that isn't known begins with its first write.
Writer::Log& Writer::log_of(const raft::Write& write) {
  auto [at, is_new] = logs_.try_emplace(write.group);
  if (is_new) {
    at->second.group = write.group;
    at->second.shelf.replica = write.replica;
    at->second.is_new = at->second.is_changed = true;
  }
  CHECK(at->second.shelf.replica == write.replica);
  written_.insert(write.group);
  return at->second;
}

// Its pieces are swept away in time.
void Writer::erase(base::GroupId group) {
  CHECK(group);
  const auto erased = logs_.extract(group);
  if (!erased) return;
  const Log& log = erased.mapped();
  written_.erase(group);
  shared_.erase(group);
  for (const auto generation : {log.shelf.snapshot.generation, log.staged.generation}) {
    if (generation != 0) swept_.insert(generation);
  }
  // The table has the count of the entries, too.
  if (log.is_new) return make_table_of_groups(database_);
  database_.prepare("DELETE FROM groups WHERE id = ?").bind(1, static_cast<std::int64_t>(group.value)).run();
}

// In the order that raft::Write promises.
void Writer::apply(const raft::Write& write) {
  if (write.erases) return erase(write.group);
  Log& log = log_of(write);
  bool completed = false;
  for (const auto& part : write.parts) {
    stage(log, part);
    completed |= part.completes.has_value();
  }
  if (write.truncate_from) truncate(log, *write.truncate_from);
  if (write.compact_to) compact(log, *write.compact_to);
  for (const auto& entry : write.entries) append(log, entry);
  if (write.hard_state) log.shelf.state.hard_state = *write.hard_state;
  if (write.level && !write.group)
    database_.run("PRAGMA user_version=" + std::to_string(format_of(*write.level)));
  if (completed) check_snapshot_and_log_agree(log);
  log.is_changed |= completed || write.compact_to || write.hard_state;
}

void Writer::stage(Log& log, const raft::SnapshotPart& part) {
  Staged& staged = log.staged;
  Snapshot& snapshot = log.shelf.snapshot;
  if (part.number == 0) {
    if (staged.pieces > 0) swept_.insert(staged.generation);
    staged = {++generation_, 0, 0};
  }
  CHECK(staged.generation > snapshot.generation && staged.generation < kGenerationsMax);
  CHECK(part.number == staged.pieces && part.number < kPiecesMax);
  const auto key = piece_key(staged.generation, part.number);
  put_piece_.bind(1, key).bind(2, part.bytes.view()).bind(3, piece_checksum(key, part.bytes.view())).run();
  ++pieces_put_;
  ++staged.pieces;
  staged.bytes += part.bytes.size();
  if (!part.completes) return;
  CHECK(part.completes->at.index && part.completes->at.index >= snapshot.meta.at.index);
  if (snapshot.generation != 0) swept_.insert(snapshot.generation);
  snapshot = {staged.generation, staged.pieces, staged.bytes, *part.completes};
  if (!log.group) put(put_snapshot_, encode(snapshot));
  staged = {};
}

// What lies at and behind `from` is gone at once: its places are wanted.
void Writer::truncate(Log& log, raft::Index from) {
  State& state = log.shelf.state;
  CHECK(from >= state.first_index);
  if (from > state.last_index) return;
  if (log.group) {
    shared_.cut(log.group, from.value - state.first_index.value);
  } else {
    truncate_.bind(1, entry_key(from)).run();
  }
  state.last_index = from.previous();
}

// Only where the log begins is moved; the entries before it are swept away in time.
void Writer::compact(Log& log, raft::Index to) {
  State& state = log.shelf.state;
  CHECK(to.next() >= state.first_index && to <= log.shelf.snapshot.meta.at.index);
  if (log.group) {
    shared_.forget(log.group, to.next().value - state.first_index.value);
  } else {
    swept_entries_ = swept_entries_ && to < state.first_index;
  }
  state.first_index = to.next();
  state.last_index = std::max(state.last_index, to);
}

void Writer::append(Log& log, const raft::Entry& entry) {
  State& state = log.shelf.state;
  CHECK(entry.at.index == state.last_index.next() && entry.at.index.value < kEntriesMax);
  state.last_index = entry.at.index;
  if (log.group) return shared_.append(log.group, entry);
  const auto bytes = wire::encode(entry);
  put_entry_.bind(1, entry_key(entry.at.index))
      .bind(2, bytes)
      .bind(3, std::int64_t{base::crc32c(bytes)})
      .run();
  ++entries_put_;
}

std::optional<raft::Entry> Writer::entry_at(const Log& log, raft::Index index) {
  if (log.group) return shared_.at(log.group, index.value - log.shelf.state.first_index.value);
  if (!get_entry_.bind(1, entry_key(index)).step()) return std::nullopt;
  auto entry = wire::decode_entry(get_entry_.bytes(0));
  get_entry_.reset();
  return entry.ok() ? std::optional(std::move(entry).value()) : std::nullopt;
}

// Once a snapshot: what this lets pass would be taken for damage when the store is opened.
void Writer::check_snapshot_and_log_agree(const Log& log) {
  const auto& [state, snapshot, replica] = log.shelf;
  const auto& at = snapshot.meta.at;
  CHECK(at.index.next() >= state.first_index && at.index <= state.last_index);
  if (at.index < state.first_index) return;
  const auto entry = entry_at(log, at.index);
  CHECK(entry && entry->at == at);
}

void Writer::put(Log& log) {
  if (!log.group) return put(put_state_, encode(log.shelf.state));
  if (!std::exchange(log.is_changed, false)) return;
  const auto id = static_cast<std::int64_t>(log.group.value);
  if (std::exchange(log.is_new, false)) {
    make_table_of_groups(database_);
    database_.prepare("INSERT INTO groups VALUES(?, x'', 0)").bind(1, id).run();
  }
  if (!put_shelf_) put_shelf_ = database_.prepare("UPDATE groups SET shelf = ?, crc = ? WHERE id = ?3");
  put(put_shelf_->bind(3, id), encode(log.shelf));
}

void Writer::sweep() {
  if (!swept_entries_) swept_entries_ = sweep_entries(std::max(sweep_.entries, 2 * entries_put_));
  shared_.sweep(sweep_.shared_rows);
  const auto pieces = std::max(sweep_.chunks, 2 * pieces_put_);
  while (!swept_.empty()) {
    const auto generation = *swept_.begin();
    if (!sweep_pieces(piece_key(generation, 0), piece_key(generation + 1, 0), pieces)) return;
    swept_.erase(generation);
  }
}

void Writer::put(Statement& statement, std::string_view bytes) {
  statement.bind(1, bytes).bind(2, std::int64_t{base::crc32c(bytes)}).run();
  // The row was there.
  if (database_.changes() != 1) throw SqliteError(SQLITE_CORRUPT, "a row is missing");
}

bool Writer::sweep_entries(std::uint64_t rows) {
  sweep_entries_.bind(1, entry_key(raft::Index(0)))
      .bind(2, entry_key(logs_.at(base::GroupId(0)).shelf.state.first_index))
      .bind(3, static_cast<std::int64_t>(rows))
      .run();
  return static_cast<std::uint64_t>(database_.changes()) < rows;
}

bool Writer::sweep_pieces(std::int64_t from, std::int64_t before, std::uint64_t rows) {
  sweep_pieces_.bind(1, from).bind(2, before).bind(3, static_cast<std::int64_t>(rows)).run();
  return static_cast<std::uint64_t>(database_.changes()) < rows;
}

}  // namespace store
