#include "core/store/shared_entries.hpp"

#include <algorithm>
#include <sqlite3.h>
#include <utility>

#include "core/base/bytes.hpp"
#include "core/base/check.hpp"
#include "core/store/rows.hpp"

namespace store {

SharedEntries::SharedEntries(Database& database, Found found)
    : database_(database),
      found_(std::move(found)),
      last_(kSharedFrom),
      count_(found_.left_over.size()),
      put_(database.prepare("INSERT INTO entries VALUES(?, ?, ?)")),
      get_(database.prepare("SELECT entry FROM entries WHERE idx = ?")),
      remove_(database.prepare("DELETE FROM entries WHERE idx = ?")) {
  const auto note_highest = [&](const Keys& keys) {
    for (const auto key : keys) last_ = std::max(last_, key);
  };
  note_highest(found_.left_over);
  for (const auto& [group, keys] : found_.logs) {
    note_highest(keys);
    count_ += keys.size();
  }
}

void SharedEntries::append(base::GroupId group, const raft::Entry& entry) {
  const auto bytes = encode(SharedEntry{group, entry});
  put_.bind(1, ++last_).bind(2, bytes).bind(3, std::int64_t{base::crc32c(bytes)}).run();
  found_.logs[group].push_back(last_);
  ++added_;
  ++count_;
  is_changed_ = true;
}

void SharedEntries::cut(base::GroupId group, std::uint64_t kept) {
  auto& keys = found_.logs[group];
  for (; keys.size() > kept; keys.pop_back()) remove(keys.back());
}

void SharedEntries::forget(base::GroupId group, std::uint64_t count) {
  auto& keys = found_.logs[group];
  const auto end = keys.begin() + static_cast<std::ptrdiff_t>(std::min<std::uint64_t>(count, keys.size()));
  found_.left_over.insert(found_.left_over.end(), keys.begin(), end);
  keys.erase(keys.begin(), end);
}

std::optional<raft::Entry> SharedEntries::at(base::GroupId group, std::uint64_t position) {
  const auto& keys = found_.logs[group];
  if (position >= keys.size() || !get_.bind(1, keys[position]).step()) return std::nullopt;
  auto shared = decode_shared_entry(get_.bytes(0));
  get_.reset();
  return shared.ok() ? std::optional(std::move(shared->entry)) : std::nullopt;
}

void SharedEntries::sweep(std::uint64_t rows_min) {
  auto rows = std::max(rows_min, 2 * std::exchange(added_, 0));
  for (; rows > 0 && !found_.left_over.empty(); --rows) {
    remove(found_.left_over.front());
    found_.left_over.pop_front();
  }
}

void SharedEntries::erase(base::GroupId group) {
  cut(group, 0);
  found_.logs.erase(group);
  sweep(found_.left_over.size());
}

void SharedEntries::remove(std::int64_t key) {
  remove_.bind(1, key).run();
  if (database_.changes() != 1) throw SqliteError(SQLITE_CORRUPT, "a row is missing");
  --count_;
  is_changed_ = true;
}

void SharedEntries::put_count() {
  if (!std::exchange(is_changed_, false)) return;
  if (!put_count_) put_count_ = database_.prepare("INSERT OR REPLACE INTO groups VALUES(0, ?, ?)");
  const auto bytes = encode_count(count_);
  put_count_->bind(1, bytes).bind(2, std::int64_t{base::crc32c(bytes)}).run();
}

}  // namespace store
