#include "core/wire/archive.hpp"
#include "core/wire/peer/codec.hpp"

namespace wire {

template <>
inline constexpr IdLimits kIdLimits<raft::TermKind> = kSignedIdLimits;
template <>
inline constexpr IdLimits kIdLimits<raft::IndexKind> = kSignedIdLimits;
template <>
inline constexpr IdLimits kIdLimits<raft::RoundKind> = kSignedIdLimits;

// A configuration's level and last id share one number. The upper half counts the level from 0, so at the
// first level the number is the id alone.
void irregular_fields(Writer& writer, const raft::Configuration& v) {
  CHECK(v.level && v.level <= writer.level() && v.last_id.value <= kIdLimits<base::NodeKind>.written);
  writer(v.members, v.level.previous().value << 32 | v.last_id.value);
  if (v.level >= base::kLevelFourth) writer(v.name);
}
void irregular_fields(Reader& reader, raft::Configuration& v) {
  std::uint64_t number = 0;
  reader(v.members, number);
  v.level = base::Level((number >> 32) + 1);
  v.last_id = base::NodeId(number & 0xFFFF'FFFFu);
  if (v.level > reader.level()) return reader.refuse("it requires a newer feature level");
  if (v.last_id.value > kIdLimits<base::NodeKind>.read) reader.refuse("number out of range");
  if (v.level >= base::kLevelFourth) reader(v.name);
}

std::string encode(const PeerHello& m) {
  return write(m, m.incarnation == 0 ? base::kLevelFirst : base::Level(2));
}
base::Result<PeerHello> decode_peer_hello(std::string_view bytes) {
  auto hello = read<PeerHello>(bytes, "a peer hello", base::kLevelFirst);
  if (hello.ok()) return hello;
  auto longer = read<PeerHello>(bytes, "a peer hello", base::Level(2));
  return longer.ok() && longer->incarnation != 0 ? longer : hello;
}

std::string encode(const raft::Message& m, base::Level level) {
  return write(m, level);
}
std::string encode(const raft::Entry& entry) {
  return write(entry);
}

base::Result<raft::Message> decode_message(std::string_view bytes, base::Level level) {
  return read<raft::Message>(bytes, "a Raft message", level);
}
std::string encode(const raft::SnapshotMeta& meta) {
  return write(meta);
}
base::Result<raft::SnapshotMeta> decode_snapshot_meta(std::string_view bytes) {
  return read<raft::SnapshotMeta>(bytes, "snapshot metadata");
}
base::Result<raft::Entry> decode_entry(std::string_view bytes) {
  return read<raft::Entry>(bytes, "a log entry");
}

}  // namespace wire
