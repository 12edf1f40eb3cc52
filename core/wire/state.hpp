// The elements of a machine's state, as its image has them and as groups hand them to each other.
#pragma once

#include <memory>
#include <type_traits>
#include <utility>

#include "core/state/types/group_message.hpp"
#include "core/wire/archive.hpp"
#include "core/wire/outcome.hpp"

namespace wire {

template <>
inline constexpr std::uint8_t kTag<lock::OnceOutcome> = 128;

void fields(auto& archive, Is<lock::AccessKey> auto& v) {
  archive(v.number, v.account, v.note, v.made, v.ends);
}
void fields(auto& archive, Is<lock::Policy::State> auto& v) {
  archive(v.rules, v.groups, v.keys, v.quotas, v.last_key);
}
void fields(auto& archive, Is<lock::OnceOutcome> auto& v) {
  archive(v.name, v.ended.state, v.ended.code, v.ended.attempt, v.ended.runner, v.ended.revision);
}
void fields(auto& archive, Is<lock::WaitQueue::Place> auto& v) {
  archive(v.level, v.arrival);
}
void fields(auto& archive, Is<lock::Waiting> auto& v) {
  archive(v.locks, v.place, v.detached, v.note, v.max_hold, v.lock_delay, v.newest, v.once);
  archive.since(base::Level(2), v.terms, v.any);
}
void fields(auto& archive, Is<lock::SessionRegistration> auto& v) {
  archive(v.to, v.acknowledged, v.is_inactive);
}
void fields(auto& archive, Is<lock::TakenEntry> auto& v) {
  archive(v.token, v.acquire, v.why);
}
// Its holds are left out: they say whose they are.
void fields(auto& archive, Is<lock::Session> auto& v) {
  archive(v.ttl, v.who, v.owner, v.end, v.acknowledged, v.overflowed, v.outcomes, v.waiting, v.taken);
  archive.since(base::Level(2), v.ancestors, v.shown, v.by, v.registrations, v.about, v.is_inactive);
}
void fields(auto& archive, Is<lock::HoldEntry> auto& v) {
  archive(v.session, v.acquire, v.detached);
  archive.since(base::Level(2), v.locks, v.max_end);
}
void fields(auto& archive, Is<lock::Hold> auto& v) {
  archive(v.owner, v.acquirer, v.who, v.note, v.since, v.locks, v.entries, v.detached_end, v.max_end,
          v.lock_delay, v.once);
  archive.since(base::Level(2), v.owed_until, v.slots, v.by);
}
void fields(auto& archive, Is<lock::Block> auto& v) {
  archive(v.until, v.names, v.confirmable);
  archive.since(base::Level(2), v.entries, v.modes, v.lock_delay, v.owed_until, v.slots, v.by);
}
void fields(auto& archive, Is<lock::OnceTerms> auto& v) {
  archive(v.keep, v.attempts, v.on_fail, v.input);
  archive.since(base::Level(2), v.period);
}
void fields(auto& archive, Is<lock::LateState> auto& v) {
  archive(v.token, v.code, v.who, v.at);
}
void fields(auto& archive, Is<lock::RecordState> auto& v) {
  archive(v.state, v.code, v.value, v.writer, v.token, v.attempt_token, v.attempt, v.revision, v.written,
          v.end, v.cut, v.once, v.late, v.touched);
  archive.since(base::Level(2), v.begun);
}
void fields(auto& archive, Is<lock::KeyState> auto& v) {
  archive(v.value, v.revision, v.created, v.writes, v.end, v.session);
}

// What groups write to each other.
template <>
inline constexpr std::uint8_t kTag<lock::RangeExported> = 1;
template <>
inline constexpr std::uint8_t kTag<lock::RemoteSessionEnded> = 2;
template <>
inline constexpr std::uint8_t kTag<lock::RemoteSessionMoved> = 3;
template <>
inline constexpr std::uint8_t kTag<lock::RulesChanged> = 4;
template <>
inline constexpr std::uint8_t kTag<lock::RangeImported> = 5;

void fields(auto& archive, Is<lock::Part> auto& v) {
  archive(v.stamp, v.token, v.revision, v.sessions, v.holds, v.blocks, v.records, v.keys, v.audit);
}
void fields(auto& archive, Is<lock::RangeExported> auto& v) {
  archive(v.names, v.part, v.moves);
}
void fields(auto& archive, Is<lock::RangeImported> auto& v) {
  archive(v.names, v.at, v.moves);
}
void fields(auto& archive, Is<lock::RemoteSessionEnded> auto& v) {
  archive(v.session, v.expired);
}
void fields(auto& archive, Is<lock::RemoteSessionMoved> auto& v) {
  archive(v.session, v.to);
}
void fields(auto& archive, Is<lock::RulesChanged> auto& v) {
  archive(v.stamp, v.settings, v.policy, v.last);
}
void fields(auto& archive, Is<std::shared_ptr<const lock::GroupMessage>> auto& v) {
  if constexpr (std::is_const_v<std::remove_reference_t<decltype(v)>>) {
    archive(v->what);
  } else {
    lock::GroupMessage letter;
    archive(letter.what);
    v = std::make_shared<const lock::GroupMessage>(std::move(letter));
  }
}
void fields(auto& archive, Is<lock::Outbox> auto& v) {
  archive(v.last, v.waiting);
}
void fields(auto& archive, Is<lock::Placement> auto& v) {
  archive(v.self, v.last, v.places, v.received, v.outboxes, v.gone, v.moves, v.knows_rules, v.map);
  archive.known_since(base::kLevelThird, v.has_dense_lanes, v.has_torn_keys);
}
void fields(auto& archive, Is<lock::GroupMap> auto& v) {
  archive(v.version, v.replicas_version, v.groups, v.directory, v.placement_policy);
}
void fields(auto& archive, Is<lock::Replicas> auto& v) {
  archive(v.wanted, v.leaving, v.last_id, v.version, v.is_placed, v.founding);
}
void fields(auto& archive, Is<lock::Founding> auto& v) {
  archive(v.founders, v.stamp, v.level, v.rests_until);
}
void fields(auto& archive, Is<lock::Directory::Arrival> auto& v) {
  archive(v.group, v.moves);
}
template <class V>
requires Is<V, lock::Places> || Is<V, lock::Directory>
void fields(auto& archive, V& v) {
  if constexpr (std::is_const_v<V>) {
    archive(v.pieces());
  } else {
    typename V::Pieces pieces;
    archive(pieces);
    v = V(std::move(pieces));
  }
}

}  // namespace wire
