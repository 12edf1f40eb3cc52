// What looks the same in a reply and in a machine's image: the answers that are kept for retries, and quotas.
// The other replies' tags are in codec_reply.cpp.
#pragma once

#include "core/api/reply.hpp"
#include "core/wire/archive.hpp"

namespace wire {

template <>
inline constexpr std::uint8_t kTag<lock::Granted> = 5;
template <>
inline constexpr std::uint8_t kTag<lock::Held> = 7;
template <>
inline constexpr std::uint8_t kTag<lock::Released> = 8;
template <>
inline constexpr std::uint8_t kTag<lock::Renewed> = 9;
template <>
inline constexpr std::uint8_t kTag<lock::NotHeld> = 10;
template <>
inline constexpr std::uint8_t kTag<lock::Cancelled> = 11;
template <>
inline constexpr std::uint8_t kTag<lock::StatusSet> = 12;
template <>
inline constexpr std::uint8_t kTag<lock::StatusCleared> = 13;
template <>
inline constexpr std::uint8_t kTag<lock::RevisionMismatch> = 14;
template <>
inline constexpr std::uint8_t kTag<lock::StaleToken> = 15;
template <>
inline constexpr std::uint8_t kTag<lock::Refused> = 16;
template <>
inline constexpr std::uint8_t kTag<lock::StaleSequence> = 17;

template <>
inline constexpr std::uint8_t kTag<lock::Superseded> = 30;
template <>
inline constexpr std::uint8_t kTag<lock::Deadlock> = 31;
template <>
inline constexpr std::uint8_t kTag<lock::Downgraded> = 32;
template <>
inline constexpr std::uint8_t kTag<lock::Broken> = 33;
template <>
inline constexpr std::uint8_t kTag<lock::OnceEnded> = 34;
template <>
inline constexpr std::uint8_t kTag<lock::OnceFinished> = 35;

template <>
inline constexpr std::uint8_t kTag<lock::Committed> = 45;
template <>
inline constexpr base::Level kSince<lock::Committed> = base::Level(2);
template <>
inline constexpr std::uint8_t kTag<lock::Conflict> = 46;
template <>
inline constexpr base::Level kSince<lock::Conflict> = base::Level(2);

// Of names, in requests, answers and images.
template <>
inline constexpr std::uint8_t kTag<lock::Exclusive> = 1;
template <>
inline constexpr std::uint8_t kTag<lock::Shared> = 2;
template <>
inline constexpr std::uint8_t kTag<lock::Counted> = 3;

void fields(auto& archive, Is<lock::Quota> auto& v) {
  archive(v.locks, v.waiters, v.records, v.bytes, v.requests);
}
void fields(auto& archive, Is<lock::Counted> auto& v) {
  archive(v.limit);
}
void fields(auto& archive, Is<lock::Period> auto& v) {
  archive(v.begins, v.ends, v.latest, v.schedule);
}
void fields(auto& archive, Is<lock::Wanted> auto& v) {
  archive(v.name, v.mode);
}
void fields(auto& archive, Is<lock::KeyRange> auto& v) {
  archive(v.first, v.end);
}
void fields(auto& archive, Is<lock::Setting> auto& v) {
  archive(v.name, v.value);
}
void fields(auto& archive, Is<lock::Taken> auto& v) {
  archive(v.token, v.why);
}
void fields(auto& archive, Is<lock::Superseded> auto& v) {
  archive(v.by);
}
void fields(auto& archive, Is<lock::Deadlock::Link> auto& v) {
  archive(v.who, v.waits_for);
}
void fields(auto& archive, Is<lock::Deadlock> auto& v) {
  archive(v.cycle);
}
void fields(auto& archive, Is<lock::Broken> auto& v) {
  archive(v.blocked_for);
}
void fields(auto& archive, Is<lock::OnceEnded> auto& v) {
  archive(v.state, v.code, v.output, v.cut, v.attempt, v.runner, v.revision);
}
void fields(auto& archive, Is<lock::OnceFinished> auto& v) {
  archive(v.state, v.revision);
}
void fields(auto& archive, Is<lock::Lease> auto& v) {
  archive(v.stamp, v.end);
}
void fields(auto& archive, Is<lock::Granted> auto& v) {
  archive(v.token, v.lease, v.waited, v.ends_by, v.entries, v.attempt);
  archive.known_since(base::Level(2), v.names, v.slots);
}
void fields(auto& archive, Is<lock::Held> auto& v) {
  archive(v.holder, v.held_for);
}
void fields(auto& archive, Is<lock::Renewed> auto& v) {
  archive(v.lease);
}
void fields(auto& archive, Is<lock::StatusSet> auto& v) {
  archive(v.revision);
}
void fields(auto& archive, Is<lock::StatusCleared> auto& v) {
  archive(v.existed);
}
void fields(auto& archive, Is<lock::RevisionMismatch> auto& v) {
  archive(v.actual);
}
void fields(auto& archive, Is<lock::Committed> auto& v) {
  archive(v.revision, v.erased, v.sums);
}
void fields(auto& archive, Is<lock::Conflict> auto& v) {
  archive(v.key, v.actual);
}
void fields(auto& archive, Is<lock::Refused> auto& v) {
  archive(v.why);
}

void fields(auto& archive, Is<lock::PlacementPolicy> auto& v) {
  archive(v.is_manual, v.replicas, v.groups_max, v.split_above, v.merge_below, v.split_after, v.merge_after,
          v.replace_after);
}

}  // namespace wire
