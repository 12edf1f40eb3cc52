#include "core/wire/archive.hpp"
#include "core/wire/codec.hpp"
#include "core/wire/level_finder.hpp"
#include "core/wire/outcome.hpp"

namespace wire {

template <>
inline constexpr std::uint8_t kTag<lock::SessionOpened> = 1;
template <>
inline constexpr std::uint8_t kTag<lock::KeptAlive> = 2;
template <>
inline constexpr std::uint8_t kTag<lock::SessionClosed> = 3;
template <>
inline constexpr std::uint8_t kTag<lock::SessionExpired> = 4;
template <>
inline constexpr std::uint8_t kTag<lock::Queued> = 6;
template <>
inline constexpr std::uint8_t kTag<lock::NameView> = 18;
template <>
inline constexpr std::uint8_t kTag<lock::Listing> = 19;
template <>
inline constexpr std::uint8_t kTag<lock::HoldStands> = 20;
template <>
inline constexpr std::uint8_t kTag<lock::Health> = 21;
template <>
inline constexpr std::uint8_t kTag<lock::NotLeader> = 22;
template <>
inline constexpr std::uint8_t kTag<lock::LeadershipLost> = 23;
template <>
inline constexpr std::uint8_t kTag<lock::MemberAdded> = 24;
template <>
inline constexpr std::uint8_t kTag<lock::MembersChanged> = 25;
template <>
inline constexpr std::uint8_t kTag<lock::Transferred> = 26;
template <>
inline constexpr std::uint8_t kTag<lock::SnapshotTaken> = 27;
template <>
inline constexpr std::uint8_t kTag<lock::Members> = 28;
template <>
inline constexpr std::uint8_t kTag<lock::Metrics> = 29;
template <>
inline constexpr std::uint8_t kTag<lock::LevelRaised> = 40;
template <>
inline constexpr base::Level kSince<lock::LevelRaised> = base::Level(2);
// 30 to 35: outcome.hpp.
template <>
inline constexpr std::uint8_t kTag<lock::AuditTrail> = 36;
template <>
inline constexpr std::uint8_t kTag<lock::Settings> = 37;
template <>
inline constexpr std::uint8_t kTag<lock::Changes> = 38;
template <>
inline constexpr std::uint8_t kTag<lock::Reset> = 39;
template <>
inline constexpr std::uint8_t kTag<lock::PolicyView> = 41;
template <>
inline constexpr base::Level kSince<lock::PolicyView> = base::Level(2);
template <>
inline constexpr std::uint8_t kTag<lock::PolicyChanged> = 42;
template <>
inline constexpr base::Level kSince<lock::PolicyChanged> = base::Level(2);
template <>
inline constexpr std::uint8_t kTag<lock::Busy> = 43;
template <>
inline constexpr base::Level kSince<lock::Busy> = base::Level(2);
template <>
inline constexpr std::uint8_t kTag<lock::BackupPiece> = 44;
template <>
inline constexpr base::Level kSince<lock::BackupPiece> = base::Level(2);

template <>
inline constexpr std::uint8_t kTag<lock::Keys> = 47;
template <>
inline constexpr base::Level kSince<lock::Keys> = base::Level(2);

template <>
inline constexpr std::uint8_t kTag<lock::GroupAdded> = 48;
template <>
inline constexpr base::Level kSince<lock::GroupAdded> = base::Level(2);
template <>
inline constexpr std::uint8_t kTag<lock::NamesMoved> = 49;
template <>
inline constexpr base::Level kSince<lock::NamesMoved> = base::Level(2);
template <>
inline constexpr std::uint8_t kTag<lock::Elsewhere> = 50;
template <>
inline constexpr base::Level kSince<lock::Elsewhere> = base::Level(2);
template <>
inline constexpr std::uint8_t kTag<lock::SessionRegistered> = 51;
template <>
inline constexpr base::Level kSince<lock::SessionRegistered> = base::Level(2);
template <>
inline constexpr std::uint8_t kTag<lock::MessagesReceived> = 52;
template <>
inline constexpr base::Level kSince<lock::MessagesReceived> = base::Level(2);

template <>
inline constexpr std::uint8_t kTag<lock::Groups> = 53;
template <>
inline constexpr base::Level kSince<lock::Groups> = base::Level(2);
template <>
inline constexpr std::uint8_t kTag<lock::MapChanged> = 54;
template <>
inline constexpr base::Level kSince<lock::MapChanged> = base::Level(2);
template <>
inline constexpr std::uint8_t kTag<lock::RequestFound> = 55;
template <>
inline constexpr base::Level kSince<lock::RequestFound> = base::Level(2);

void fields(auto& archive, Is<lock::GroupView> auto& v) {
  archive(v.id, v.leader, v.names, v.sessions, v.locks, v.records, v.servers);
}
void fields(auto& archive, Is<lock::Groups> auto& v) {
  archive(v.groups, v.version, v.placement_policy, v.moving);
}
void fields(auto& archive, Is<lock::RequestFound> auto& v) {
  archive(v.name, v.visited, v.is_in_transit);
}
void fields(auto& archive, Is<lock::GroupAdded> auto& v) {
  archive(v.group);
}
void fields(auto& archive, Is<lock::NamesMoved> auto& v) {
  archive(v.all, v.elsewhere);
}
void fields(auto& archive, Is<lock::Elsewhere> auto& v) {
  archive(v.group, v.name);
}
void fields(auto& archive, Is<lock::MessagesReceived> auto& v) {
  archive(v.through);
}
void fields(auto& archive, Is<lock::KeyView> auto& v) {
  archive(v.key, v.value, v.revision, v.created, v.writes, v.left, v.session);
}
void fields(auto& archive, Is<lock::Keys> auto& v) {
  archive(v.keys, v.more);
}
void fields(auto& archive, Is<lock::SessionOpened> auto& v) {
  archive(v.session, v.lease);
}
void fields(auto& archive, Is<lock::KeptAlive> auto& v) {
  archive(v.lease, v.taken);
  archive.known_since(base::Level(2), v.visited, v.acknowledged);
}
void fields(auto& archive, Is<lock::Queued> auto& v) {
  archive(v.holder, v.held_for, v.ahead);
}
void fields(auto& archive, Is<lock::OnceView> auto& v) {
  archive(v.attempts, v.on_fail, v.input);
  archive.known_since(base::Level(2), v.period, v.begun);
}
void fields(auto& archive, Is<lock::LateResult> auto& v) {
  archive(v.token, v.code, v.who, v.age);
}
void fields(auto& archive, Is<lock::Record> auto& v) {
  archive(v.state, v.code, v.value, v.writer, v.token, v.attempt, v.revision, v.age, v.left, v.cut, v.once,
          v.late);
}
void fields(auto& archive, Is<lock::Holder> auto& v) {
  archive(v.token, v.who, v.note, v.mode, v.detached, v.entries, v.held_for, v.left, v.with);
  archive.known_since(base::Level(2), v.slot, v.by);
}
void fields(auto& archive, Is<lock::Waiter> auto& v) {
  archive(v.who, v.note, v.mode);
}
void fields(auto& archive, Is<lock::NameView> auto& v) {
  archive(v.name, v.holders, v.holder_count, v.waiters, v.blocked_for, v.record);
  archive.known_since(base::Level(2), v.ahead, v.line);
}
void fields(auto& archive, Is<lock::Listing> auto& v) {
  archive(v.names, v.more);
  archive.known_since(base::Level(2), v.covers);
}
void fields(auto& archive, Is<lock::AuditEntry> auto& v) {
  archive(v.number, v.what, v.token, v.who, v.why, v.age);
  archive.known_since(base::Level(2), v.name, v.by);
}
void fields(auto& archive, Is<lock::AuditTrail> auto& v) {
  archive(v.entries, v.more);
  archive.known_since(base::Level(2), v.positions);
}
void fields(auto& archive, Is<lock::Settings> auto& v) {
  archive(v.settings);
}
void fields(auto& archive, Is<lock::Usage> auto& v) {
  archive(v.locks, v.waiters, v.records, v.bytes);
}
void fields(auto& archive, Is<lock::PolicyView::Key> auto& v) {
  archive(v.number, v.account, v.note, v.age, v.left);
}
void fields(auto& archive, Is<lock::PolicyView::Used> auto& v) {
  archive(v.quota, v.usage);
}
void fields(auto& archive, Is<lock::PolicyView> auto& v) {
  archive(v.account, v.is_open, v.is_whole, v.rules, v.groups, v.keys, v.quotas);
}
void fields(auto& archive, Is<lock::Busy> auto& v) {
  archive(v.again, v.why);
}
void fields(auto& archive, Is<lock::PolicyChanged> auto& v) {
  archive(v.last_key);
}
void fields(auto& archive, Is<lock::Change> auto& v) {
  archive(v.index, v.name, v.what, v.token, v.who, v.detail, v.code, v.revision);
}
void fields(auto& archive, Is<lock::Changes> auto& v) {
  archive(v.through, v.changes);
  archive.known_since(base::Level(2), v.positions);
}
void fields(auto& archive, Is<lock::Reset> auto& v) {
  archive(v.through, v.names, v.more);
  archive.known_since(base::Level(2), v.keys, v.covers, v.positions);
}
void fields(auto& archive, Is<lock::BackupSource> auto& v) {
  archive(v.cluster, v.index, v.term, v.members, v.version);
}
void fields(auto& archive, Is<lock::BackupPiece> auto& v) {
  archive(v.source, v.bytes, v.next, v.covers, v.others);
}
void fields(auto& archive, Is<lock::HoldStands> auto& v) {
  archive(v.left);
}
void fields(auto& archive, Is<lock::CertificateExpiry> auto& v) {
  archive(v.is_authority, v.name, v.left);
}
void fields(auto& archive, Is<lock::Health> auto& v) {
  archive(v.node, v.cluster, v.version, v.role, v.term, v.leader, v.commit, v.last_index, v.members);
  archive.known_since(base::Level(2), v.level, v.certificates, v.other_groups);
}
void fields(auto& archive, Is<lock::NotLeader> auto& v) {
  archive(v.leader);
}

void fields(auto& archive, Is<lock::MemberAdded> auto& v) {
  archive(v.id, v.cluster);
}
void fields(auto& archive, Is<lock::LevelRaised> auto& v) {
  archive(v.level);
}
void fields(auto& archive, Is<lock::Transferred> auto& v) {
  archive(v.leader);
}
void fields(auto& archive, Is<lock::SnapshotTaken> auto& v) {
  archive(v.index, v.bytes);
}
void fields(auto& archive, Is<lock::MemberView> auto& v) {
  archive(v.id, v.address, v.role, v.promote, v.priority, v.match, v.silent_for, v.installing);
  archive.known_since(base::Level(2), v.newest, v.version, v.is_unheard);
}
void fields(auto& archive, Is<lock::Members> auto& v) {
  archive(v.term, v.commit, v.changing, v.members);
  archive.known_since(base::Level(2), v.level, v.level_held_by);
}
void fields(auto& archive, Is<lock::Metric> auto& v) {
  archive(v.name, v.help, v.kind, v.value, v.buckets);
}
void fields(auto& archive, Is<lock::Metrics> auto& v) {
  archive(v.metrics);
}

void fields(auto& archive, Is<lock::Location> auto& v) {
  archive(v.names, v.server, v.version);
}
void fields(auto& archive, Is<ServerReply> auto& v) {
  archive(v.call, v.reply);
  archive.known_since(base::Level(2), v.location);
}

std::string encode(const ServerReply& m, base::Level level) {
  return write(m, level);
}

base::Level level_needed(const lock::Reply& reply) {
  return LevelFinder::of(reply);
}

base::Result<ServerReply> decode_reply(std::string_view bytes, base::Level level) {
  return read<ServerReply>(bytes, "a reply", level);
}

}  // namespace wire
