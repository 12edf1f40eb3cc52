// What a row holds beside its key: bytes, and their checksum in a column of its own.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "core/base/result.hpp"
#include "core/store/store.hpp"

namespace store {

// Who the server is, and what its store was made with.
struct Meta {
  Identity identity;
  Origin origin;
};
std::string encode(const Meta& meta);
base::Result<Meta> decode_meta(std::string_view bytes);

// Where the first group's log begins and ends is written with every transaction: entries that are missing at
// either end are missed, and what lies before the beginning is known to be left over. Another group's log
// ends where its entries do.
struct State {
  raft::HardState hard_state;
  raft::Index first_index{1};
  raft::Index last_index;  // first_index - 1 where the log is empty
};
std::string encode(const State& state);
base::Result<State> decode_state(std::string_view bytes);

// The one snapshot that counts, among the pieces of several generations.
struct Snapshot {
  std::uint64_t generation = 0;  // 0: there is none, and `meta` says what the cluster began with
  std::uint64_t pieces = 0;
  std::uint64_t bytes = 0;
  raft::SnapshotMeta meta;
};
std::string encode(const Snapshot& snapshot);
base::Result<Snapshot> decode_snapshot(std::string_view bytes);

// A group's log and snapshot. The first group has a row for each, as 83c91c0 has them; any other one for
// both.
struct Shelf {
  State state;
  Snapshot snapshot;
  base::NodeId replica = {};  // as raft::Write has it
};
std::string encode(const Shelf& shelf);
base::Result<Shelf> decode_shelf(std::string_view bytes);

// Where an entry of the first group is kept: under its index. Behind those come the entries of all others, as
// they were written, and each says whose it is.
constexpr std::uint64_t kEntriesMax = std::uint64_t{1} << 47;
constexpr std::int64_t kSharedFrom = kEntriesMax;
constexpr std::int64_t entry_key(raft::Index index) {
  return static_cast<std::int64_t>(index.value);
}
struct SharedEntry {
  base::GroupId group;
  raft::Entry entry;
};
std::string encode(const SharedEntry& shared);
base::Result<SharedEntry> decode_shared_entry(std::string_view bytes);
// How many of them there are, in the first row of the table of groups.
std::string encode_count(std::uint64_t count);
base::Result<std::uint64_t> decode_count(std::string_view bytes);

// A piece's key: its generation, then its number in it. No two snapshots of a store have one generation,
// whatever their groups.
constexpr std::uint64_t kPiecesMax = std::uint64_t{1} << 24, kGenerationsMax = std::uint64_t{1} << 38;
constexpr std::int64_t piece_key(std::uint64_t generation, std::uint64_t number) {
  return static_cast<std::int64_t>(generation * kPiecesMax + number);
}
// Covers the key as well: a piece says nothing of its own place.
std::int64_t piece_checksum(std::int64_t key, std::string_view piece);

}  // namespace store
