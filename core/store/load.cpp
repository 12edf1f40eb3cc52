#include "core/store/load.hpp"

#include <algorithm>
#include <charconv>
#include <sqlite3.h>

#include "core/store/folder.hpp"
#include "core/store/making.hpp"
#include "core/wire/peer/codec.hpp"

namespace store {
namespace {

template <class T>
base::Result<T> load_one(Database& database, const char* sql, const std::string& what,
                         base::Result<T> (*decode)(std::string_view)) {
  Statement row = database.prepare(sql);
  if (!row.step()) return base::Error{what + " is missing"};
  const auto bytes = row.bytes(0);
  if (base::crc32c(bytes) != row.integer(1)) return base::Error{"the checksum of " + what + " is wrong"};
  return decode(bytes);
}

base::Error missing(const std::string& kind, std::uint64_t number, const std::string& before) {
  return base::Error{kind + " " + std::to_string(number) + " is missing before " + before};
}

base::Status check_snapshot(const Snapshot& snapshot, const State& state) {
  const auto& meta = snapshot.meta;
  const bool none = snapshot.generation == 0;
  if (none != !meta.at.index || none != (snapshot.pieces == 0)) {
    return base::Error{"the snapshot metadata is inconsistent"};
  }
  const bool may_be_empty = none && meta.configuration.members.empty();
  if (!may_be_empty && !is_sound(meta.configuration)) {
    return base::Error{"the snapshot's member list is invalid"};
  }
  if (meta.at.term > state.hard_state.term) return base::Error{"the term of the snapshot is out of order"};
  if (state.first_index > meta.at.index.next()) {
    return base::Error{"the log begins at " + std::to_string(state.first_index.value) +
                       ", leaving a gap after the snapshot at " + std::to_string(meta.at.index.value)};
  }
  if (state.last_index >= meta.at.index) return base::Done{};
  return base::Error{"the log ends at " + std::to_string(state.last_index.value) +
                     ", before the snapshot at " + std::to_string(meta.at.index.value)};
}

// Reads the log's rows one by one, each against what came before it.
class EntryReader {
 public:
  EntryReader(const State& state, const Snapshot& snapshot) : state_(state), snapshot_(snapshot.meta) {
    last_.index = state.first_index.previous();
    // Behind what is kept, only the snapshot's own place is known.
    if (last_.index != snapshot_.at.index) return;
    last_.term = snapshot_.at.term;
    stamp_ = snapshot_.stamp;
  }

  base::Result<raft::Entry> read(Statement& row) {
    const auto index = raft::Index(static_cast<std::uint64_t>(row.integer(0)));
    const auto what = "log entry " + std::to_string(index.value);
    const auto bytes = row.bytes(1);
    if (base::crc32c(bytes) != row.integer(2)) return base::Error{"the checksum of " + what + " is wrong"};
    auto entry = wire::decode_entry(bytes);
    if (!entry.ok()) return base::Error{what + ": " + entry.error()};
    const auto status = take(entry.value(), index);
    if (!status) return status.failure();
    return entry;
  }

  // It is kept as the entry of that index.
  base::Status take(const raft::Entry& entry, raft::Index index) {
    const auto what = "log entry " + std::to_string(index.value);
    if (index != last_.index.next()) return missing("log entry", last_.index.next().value, what);
    const auto status = check(entry, index, what);
    if (!status) return status;
    last_ = entry.at;
    stamp_ = entry.stamp;
    return base::Done{};
  }

 private:
  base::Status check(const raft::Entry& entry, raft::Index index, const std::string& what) const {
    if (entry.at.index != index) return base::Error{what + " is stored under the wrong index"};
    if (entry.at.term < last_.term || entry.at.term > state_.hard_state.term) {
      return base::Error{"the term of " + what + " is out of order"};
    }
    if (entry.stamp < stamp_) return base::Error{"the timestamp of " + what + " is out of order"};
    const auto* configuration = base::get_if<raft::Configuration>(&entry.payload);
    if (configuration && !is_sound(*configuration)) {
      return base::Error{"the member list in " + what + " is invalid"};
    }
    if (index != snapshot_.at.index) return base::Done{};
    if (entry.at.term == snapshot_.at.term && entry.stamp == snapshot_.stamp) return base::Done{};
    return base::Error{what + " does not match the last entry of the snapshot"};
  }

  const State& state_;
  const raft::SnapshotMeta& snapshot_;
  raft::Position last_;
  base::LogTime stamp_;
};

base::Result<std::vector<raft::Entry>> load_entries(Database& database, const State& state,
                                                    const Snapshot& snapshot) {
  std::vector<raft::Entry> entries;
  EntryReader reader(state, snapshot);
  Statement row =
      database.prepare("SELECT idx, entry, crc FROM entries WHERE idx >= ? AND idx < ? ORDER BY idx");
  row.bind(1, entry_key(state.first_index)).bind(2, kSharedFrom);
  while (row.step()) {
    auto entry = reader.read(row);
    if (!entry.ok()) return entry.failure();
    entries.push_back(std::move(entry).value());
  }
  const auto end = state.first_index.value - 1 + entries.size();
  if (end == state.last_index.value) return entries;
  return base::Error{"the log ends at " + std::to_string(end) + " instead of " +
                     std::to_string(state.last_index.value)};
}

base::Result<std::string> checked(Statement& row, const std::string& what) {
  const auto bytes = row.bytes(1);
  if (base::crc32c(bytes) != row.integer(2)) return base::Error{"the checksum of " + what + " is wrong"};
  return std::string(bytes);
}

base::Result<SharedEntry> read_shared(Statement& row) {
  const auto what = "row " + std::to_string(row.integer(0)) + " of the log";
  const auto bytes = checked(row, what);
  if (!bytes.ok()) return bytes.failure();
  auto shared = decode_shared_entry(bytes.value());
  if (!shared.ok()) return base::Error{what + ": " + shared.error()};
  return shared;
}

// Of all groups but the first, whose shelves are known. Answers how many rows there are.
base::Result<std::uint64_t> load_shared_entries(Database& database, Contents& contents) {
  std::map<base::GroupId, EntryReader> readers;
  for (const auto& [group, log] : contents.logs)
    readers.try_emplace(group, log.shelf.state, log.shelf.snapshot);
  Statement row = database.prepare("SELECT idx, entry, crc FROM entries WHERE idx >= ? ORDER BY idx");
  row.bind(1, kSharedFrom);
  std::uint64_t count = 0;
  for (; row.step(); ++count) {
    auto shared = read_shared(row);
    if (!shared.ok()) return shared.failure();
    const auto name = "group " + std::to_string(shared->group.value);
    const auto log = contents.logs.find(shared->group);
    if (!shared->group || log == contents.logs.end())
      return base::Error{"a log entry belongs to " + name + ", which does not exist"};
    const auto index = shared->entry.at.index;
    if (index < log->second.shelf.state.first_index) {
      contents.shared.left_over.push_back(row.integer(0));
      continue;
    }
    const auto taken = readers.at(shared->group).take(shared->entry, index);
    if (!taken) return base::Error{name + ": " + taken.error()};
    contents.shared.logs[shared->group].push_back(row.integer(0));
    log->second.entries.push_back(std::move(shared->entry));
  }
  return count;
}

base::Result<std::vector<base::Bytes>> load_pieces(Database& database, const Snapshot& snapshot) {
  std::vector<base::Bytes> pieces;
  std::uint64_t bytes = 0;
  Statement row =
      database.prepare("SELECT key, piece, crc FROM pieces WHERE key >= ? AND key < ? ORDER BY key");
  row.bind(1, piece_key(snapshot.generation, 0)).bind(2, piece_key(snapshot.generation + 1, 0));
  while (row.step()) {
    const auto key = row.integer(0);
    const auto number = static_cast<std::uint64_t>(key - piece_key(snapshot.generation, 0));
    const auto what = "chunk " + std::to_string(number) + " of the snapshot";
    if (number != pieces.size()) return missing("chunk", pieces.size(), what);
    const auto piece = row.bytes(1);
    if (piece_checksum(key, piece) != row.integer(2)) {
      return base::Error{"the checksum of " + what + " is wrong"};
    }
    bytes += piece.size();
    pieces.push_back(base::Bytes(std::string(piece)));
  }
  if (pieces.size() == snapshot.pieces && bytes == snapshot.bytes) return pieces;
  return base::Error{"the snapshot has " + std::to_string(pieces.size()) + " chunks of " +
                     std::to_string(bytes) + " bytes instead of " + std::to_string(snapshot.pieces) + " of " +
                     std::to_string(snapshot.bytes)};
}

// Of a line of quick_check about a page that it could not read: why not. 0 where the line says something
// else.
int read_error_in(std::string_view flaw) {
  constexpr std::string_view kBefore = "error code=", kUnread = "failed to get page";
  const auto at = flaw.find(kBefore);
  if (at == std::string_view::npos) return flaw.find(kUnread) == std::string_view::npos ? 0 : SQLITE_IOERR;
  int code = 0;
  const auto digits = flaw.substr(at + kBefore.size());
  (void)std::from_chars(digits.data(), digits.data() + digits.size(), code);
  return code;
}

// What can't be read for now is no damage.
std::optional<std::string> flaw_in_structures(Database& database) {
  auto flaw = database.ask("PRAGMA quick_check(1)");
  if (flaw == "ok") return std::nullopt;
  const SqliteError error(read_error_in(flaw), "cannot read a page");
  if (error.is_of_the_disk()) throw error;
  std::replace(flaw.begin(), flaw.end(), '\n', ' ');
  return flaw;
}

// Answers the level of the log.
base::Variant<base::Level, Failure> check_format(Database& database, const std::string& folder,
                                                 base::Level newest) {
  if (database.ask("PRAGMA application_id") != std::to_string(kApplicationId)) {
    return Failure{Fault::identity, database_path(folder) + " is not a lockd database"};
  }
  const auto format = database.ask("PRAGMA user_version");
  for (auto level = base::kLevelFirst; level <= newest; level = level.next()) {
    if (format == std::to_string(format_of(level))) return level;
  }
  const auto first = std::to_string(format_of(base::kLevelFirst)), last = std::to_string(format_of(newest));
  return Failure{Fault::identity, folder + " has storage format " + format +
                                      ", but this version reads only " +
                                      (first == last ? first : first + " to " + last) +
                                      "; use the version of lockd that wrote it, or create a new cluster"};
}

base::Result<Shelf> load_first_shelf(Database& database) {
  const auto state = load_one(database, "SELECT state, crc FROM state", "the term and vote", decode_state);
  if (!state.ok()) return state.failure();
  auto snapshot =
      load_one(database, "SELECT snapshot, crc FROM snapshot", "the snapshot metadata", decode_snapshot);
  if (!snapshot.ok()) return snapshot.failure();
  return Shelf{state.value(), std::move(snapshot).value()};
}

// Answers how many entries the groups but the first have.
base::Result<std::uint64_t> load_shelves(Database& database, Contents& contents) {
  auto first = load_first_shelf(database);
  if (!first.ok()) return first.failure();
  contents.logs[base::GroupId(0)].shelf = std::move(first).value();
  std::uint64_t count = 0;
  if (!has_table_of_groups(database)) return count;
  Statement row = database.prepare("SELECT id, shelf, crc FROM groups ORDER BY id");
  while (row.step()) {
    const base::GroupId group(static_cast<std::uint64_t>(row.integer(0)));
    const auto what = "the row of group " + std::to_string(group.value);
    const auto bytes = checked(row, what);
    if (!bytes.ok()) return bytes.failure();
    if (!group) {
      const auto counted = decode_count(bytes.value());
      if (!counted.ok()) return counted.failure();
      count = counted.value();
      continue;
    }
    auto shelf = decode_shelf(bytes.value());
    if (!shelf.ok()) return base::Error{what + ": " + shelf.error()};
    contents.logs[group].shelf = std::move(shelf).value();
  }
  return count;
}

enum class Chunks { read, skip };

// Once its entries are there, or their number is known.
base::Status load_snapshot(Database& database, Contents::Log& log, Chunks chunks) {
  auto status = check_snapshot(log.shelf.snapshot, log.shelf.state);
  if (!status || chunks == Chunks::skip) return status;
  auto pieces = load_pieces(database, log.shelf.snapshot);
  if (!pieces.ok()) return pieces.failure();
  log.pieces = std::move(pieces).value();
  return base::Done{};
}

base::Status load_first_log(Database& database, Contents::Log& log, Chunks chunks) {
  const auto status = load_snapshot(database, log, chunks);
  if (!status) return status;
  auto entries = load_entries(database, log.shelf.state, log.shelf.snapshot);
  if (!entries.ok()) return entries.failure();
  log.entries = std::move(entries).value();
  return base::Done{};
}

// `expected`: how many entries they have.
base::Status load_other_logs(Database& database, Contents& contents, std::uint64_t expected, Chunks chunks) {
  const auto found = load_shared_entries(database, contents);
  if (!found.ok()) return found.failure();
  if (found.value() != expected) {
    return base::Error{"the groups have " + std::to_string(found.value()) + " log entries instead of " +
                       std::to_string(expected)};
  }
  for (auto& [group, log] : contents.logs) {
    if (!group) continue;
    auto& state = log.shelf.state;
    state.last_index = raft::Index(state.first_index.value - 1 + log.entries.size());
    const auto status = load_snapshot(database, log, chunks);
    if (!status) return base::Error{"group " + std::to_string(group.value) + ": " + status.error()};
  }
  return base::Done{};
}

base::Result<Contents> load_contents(Database& database, Chunks chunks) {
  auto meta = load_one(database, "SELECT identity, crc FROM meta", "the identity", decode_meta);
  if (!meta.ok()) return meta.failure();
  Contents contents{std::move(meta).value(), {}, {}};
  const auto shared = load_shelves(database, contents);
  if (!shared.ok()) return shared.failure();
  const auto first = load_first_log(database, contents.logs.at(base::GroupId(0)), chunks);
  if (!first) return first.failure();
  const auto others = load_other_logs(database, contents, shared.value(), chunks);
  if (!others) return others.failure();
  return contents;
}

}  // namespace

base::Result<Contents> load_logs(Database& database) {
  return load_contents(database, Chunks::skip);
}

base::Variant<Contents, Failure> load(Database& database, const std::string& folder, base::Level newest) {
  const auto level = check_format(database, folder, newest);
  if (const auto* failure = base::get_if<Failure>(&level)) return *failure;
  const auto damaged = [&](const std::string& what) { return damage_failure(database_path(folder), what); };
  if (const auto flaw = flaw_in_structures(database)) return damaged(*flaw);
  if (const auto flaw = flaw_in_tables(database)) return damaged(*flaw);
  auto contents = load_contents(database, Chunks::read);
  if (!contents.ok()) return damaged(contents.error());
  const auto& first = contents->logs.at(base::GroupId(0));
  if (raft::level_of(first.shelf.snapshot.meta, first.entries) != base::get<base::Level>(level))
    return damaged("its storage format does not match the feature level of its log");
  return std::move(contents).value();
}

}  // namespace store
