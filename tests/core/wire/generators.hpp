// Every value the wire can carry, for properties: rc::check([] { const auto m =
// *generate::any<raft::Message>(); … }).
#pragma once

#include <cstdint>
#include <limits>
#include <map>
#include <optional>
#include <rapidcheck.h>
#include <string>
#include <vector>

#include "core/base/variant.hpp"
#include "core/wire/peer/codec.hpp"

namespace generate {

// Spells the fields of every struct once more, apart from the codec: a field that the codec forgets is
// missed.
class Filler {
 public:
  void operator()(auto&... values) { (fill(values), ...); }

 private:
  static std::uint64_t number(std::uint64_t max) {
    const auto drawn = *rc::gen::arbitrary<std::uint64_t>();
    switch (*rc::gen::inRange(0, 4)) {
      case 0:
        return drawn % 8;
      case 1:
        return max - drawn % 3;
      default:
        return max == std::numeric_limits<std::uint64_t>::max() ? drawn : drawn % (max + 1);
    }
  }

  void fill(bool& v) { v = *rc::gen::arbitrary<bool>(); }
  void fill(std::uint8_t& v) { v = *rc::gen::arbitrary<std::uint8_t>(); }
  void fill(std::uint32_t& v) { v = *rc::gen::arbitrary<std::uint32_t>(); }
  void fill(std::int32_t& v) { v = *rc::gen::arbitrary<std::int32_t>(); }
  template <class T>
  requires std::is_enum_v<T>
  void fill(T& v) { v = static_cast<T>(*rc::gen::inRange(1, 4)); }
  void fill(lock::OnFail& v) { v = *rc::gen::element(lock::OnFail::next, lock::OnFail::replay); }
  void fill(std::uint64_t& v) { v = number(std::numeric_limits<std::uint64_t>::max()); }
  void fill(std::int64_t& v) {
    v = static_cast<std::int64_t>(number(std::numeric_limits<std::uint64_t>::max()));
  }
  void fill(std::string& v) { v = *rc::gen::arbitrary<std::string>(); }
  void fill(base::Bytes& v) { v = base::Bytes(*rc::gen::arbitrary<std::string>()); }
  void fill(lock::Millis& v) {
    v = lock::Millis(static_cast<std::int64_t>(number(36'500LL * 24 * 3600 * 1000)));
  }
  void fill(base::LogTime& v) { v.ms = number(std::uint64_t{1} << 52); }
  template <class Kind>
  void fill(base::Id<Kind>& v) {
    v.value = number(std::numeric_limits<std::uint64_t>::max());
  }
  void fill(base::Level& v) { v.value = *rc::gen::inRange<std::uint64_t>(1, base::kLevelNewest.value + 1); }
  void fill(base::NodeId& v) { v.value = number(std::uint64_t{1} << 31); }
  void fill(raft::Term& v) { v.value = number(std::uint64_t{1} << 62); }
  void fill(raft::Index& v) { v.value = number(std::uint64_t{1} << 62); }
  void fill(raft::Round& v) { v.value = number(std::uint64_t{1} << 62); }
  template <class T>
  void fill(std::optional<T>& v) {
    if (*rc::gen::arbitrary<bool>()) fill(v.emplace());
  }
  template <class T>
  void fill(std::vector<T>& v) {
    v.resize(*rc::gen::inRange<std::size_t>(0, 5));
    for (T& element : v) fill(element);
  }
  template <class K, class V>
  void fill(std::map<K, V>& v) {
    for (auto left = *rc::gen::inRange(0, 4); left > 0; --left) {
      K key{};
      fill(key);
      fill(v[key]);
    }
  }
  template <class... Ts>
  void fill(base::Variant<Ts...>& v) {
    const auto chosen = *rc::gen::inRange<std::size_t>(0, sizeof...(Ts));
    std::size_t index = 0;
    ((index++ == chosen ? fill(v.template emplace<Ts>()) : void()), ...);
  }

  void fill(raft::Position& v) { (*this)(v.index, v.term); }
  void fill(raft::Noop&) {}
  void fill(raft::Command& v) { fill(v.bytes); }
  void fill(raft::Member& v) {
    (*this)(v.id, v.address, v.incarnation, v.suffrage, v.outgoing, v.promote, v.priority);
  }
  void fill(raft::Configuration& v) { (*this)(v.members, v.last_id, v.level); }
  void fill(raft::SnapshotMeta& v) { (*this)(v.at, v.stamp, v.configuration); }
  void fill(raft::Entry& v) { (*this)(v.at, v.stamp, v.payload); }
  void fill(raft::PreVote& v) { (*this)(v.term, v.last); }
  void fill(raft::PreVoteGranted& v) { fill(v.term); }
  void fill(raft::PreVoteRefused& v) { (*this)(v.term, v.removed); }
  void fill(raft::RequestVote& v) { (*this)(v.term, v.last, v.transfer); }
  void fill(raft::VoteGranted& v) { fill(v.term); }
  void fill(raft::VoteRefused& v) { fill(v.term); }
  void fill(raft::Append& v) { (*this)(v.term, v.previous, v.commit, v.entries); }
  void fill(raft::AppendAccepted& v) { (*this)(v.term, v.match); }
  void fill(raft::AppendRejected& v) { (*this)(v.term, v.previous, v.hint); }
  void fill(raft::Heartbeat& v) { (*this)(v.term, v.round, v.commit, v.wants_promise); }
  void fill(raft::HeartbeatReply& v) {
    (*this)(v.term, v.round, v.matched, v.durable, v.promise_ms, v.disk_is_full, v.is_catching_up);
  }
  void fill(raft::InstallSnapshot& v) { (*this)(v.term, v.meta, v.number, v.last, v.bytes); }
  void fill(raft::PieceAccepted& v) { (*this)(v.term, v.snapshot, v.next); }
  void fill(raft::TimeoutNow& v) { fill(v.term); }
  void fill(raft::ReadIndex& v) { (*this)(v.term, v.read); }
  void fill(raft::ReadIndexAnswer& v) { (*this)(v.term, v.read, v.index, v.time); }

  void fill(lock::OpenSession& v) {
    (*this)(v.ttl, v.who, v.parent, v.ancestors, v.shown, v.by, v.near, v.is_for_release, v.is_temporary);
  }
  void fill(lock::Identity& v) { (*this)(v.name, v.key, v.is_unauthenticated); }
  void fill(lock::Fingerprint& v) { (*this)(v.sequence, v.hash); }
  void fill(lock::KeepAlive& v) { (*this)(v.session, v.by, v.acknowledged, v.announced); }
  void fill(lock::CloseSession& v) { (*this)(v.session, v.by); }
  void fill(lock::Sequenced& v) {
    (*this)(v.session, v.sequence, v.acknowledged, v.operation, v.by, v.passed);
  }
  void fill(lock::SequenceRange& v) { (*this)(v.first, v.last); }
  void fill(lock::Passed& v) { (*this)(v.through, v.waiting); }
  void fill(lock::Recover& v) { (*this)(v.epoch_floor, v.no_grants_for, v.note); }
  void fill(lock::Setting& v) { (*this)(v.name, v.value); }
  void fill(lock::Configure& v) { (*this)(v.settings, v.by); }
  void fill(lock::Rights& v) { v = lock::Rights(*rc::gen::arbitrary<std::uint8_t>()); }
  void fill(lock::Allow& v) { (*this)(v.who, v.names, v.rights); }
  void fill(lock::Disallow& v) { (*this)(v.who, v.names, v.rights); }
  void fill(lock::JoinGroup& v) { (*this)(v.group, v.account); }
  void fill(lock::LeaveGroup& v) { (*this)(v.group, v.account); }
  void fill(lock::AddKey& v) { (*this)(v.account, v.digest, v.lasts, v.note); }
  void fill(lock::RevokeKey& v) { fill(v.number); }
  void fill(lock::Quota& v) { (*this)(v.locks, v.waiters, v.records, v.bytes, v.requests); }
  void fill(lock::SetQuota& v) { (*this)(v.names, v.quota); }
  void fill(lock::FullDisks& v) { fill(v.members); }
  void fill(lock::WithdrawWaiter& v) { (*this)(v.session, v.sequence); }
  void fill(lock::AddGroup& v) { (*this)(v.by, v.count, v.servers, v.why); }
  void fill(lock::PlaceReplicas& v) { (*this)(v.group, v.servers, v.version); }
  void fill(lock::ReplicasPlaced& v) { (*this)(v.group, v.version); }
  template <class T>
  requires std::same_as<T, lock::SetPlacementPolicy> || std::same_as<T, lock::PlacementPolicy>
  void fill(T& v) {
    (*this)(v.is_manual, v.replicas, v.groups_max, v.split_above, v.merge_below, v.split_after, v.merge_after,
            v.replace_after);
  }
  void fill(lock::Announce& v) { (*this)(v.group, v.what); }
  void fill(lock::StartMove& v) { (*this)(v.names, v.to, v.from); }
  void fill(lock::AbortMove& v) { fill(v.move); }
  void fill(lock::RemoveGroups&) {}
  void fill(lock::ContinueMove& v) { (*this)(v.move, v.failure); }
  void fill(lock::CountQuotas&) {}
  void fill(lock::SetWallClock& v) { (*this)(v.offset, v.epoch); }
  void fill(lock::RaiseAuditFloor& v) { fill(v.floor); }
  void fill(lock::SetUsageElsewhere& v) { fill(v.usage); }
  void fill(lock::EndGracePeriod& v) { fill(v.by); }
  void fill(lock::ChangeMap& v) { (*this)(v.change, v.why, v.by); }
  void fill(lock::MapChanged&) {}
  void fill(lock::GetEntries& v) { (*this)(v.name, v.token); }
  void fill(lock::ListedEntry& v) {
    (*this)(v.session, v.acquire, v.is_detached, v.is_provisional, v.origin);
  }
  void fill(lock::EndedEntry& v) { fill(v.origin); }
  void fill(lock::EntryList& v) { (*this)(v.entries, v.ended); }
  void fill(lock::MoveNames& v) { (*this)(v.names, v.to, v.by); }
  void fill(lock::RegisterSession& v) { (*this)(v.session, v.to); }
  void fill(lock::AcknowledgeMessages& v) { (*this)(v.to, v.through); }
  // Letters are compared by what becomes of them (tests/core/wire/group_message_test.cpp).
  void fill(lock::ReceiveMessages& v) { (*this)(v.from, v.first); }
  void fill(lock::GroupAdded& v) { fill(v.group); }
  void fill(lock::NamesMoved& v) { (*this)(v.all, v.elsewhere); }
  void fill(lock::Elsewhere& v) { (*this)(v.group, v.name); }
  void fill(lock::SessionRegistered&) {}
  void fill(lock::MessagesReceived& v) { fill(v.through); }
  void fill(lock::ChangePolicy& v) { (*this)(v.changes, v.by); }
  void fill(lock::Exclusive&) {}
  void fill(lock::Shared&) {}
  void fill(lock::Counted& v) { fill(v.limit); }
  void fill(lock::Wanted& v) { (*this)(v.name, v.mode); }
  void fill(lock::Fifo&) {}
  void fill(lock::Barge&) {}
  void fill(lock::Newest&) {}
  void fill(lock::Priority& v) { fill(v.level); }
  void fill(lock::Acquire& v) {
    (*this)(v.locks, v.wait, v.detached, v.note, v.max_hold, v.lock_delay, v.queueing);
  }
  void fill(lock::Leave& v) { (*this)(v.acquire, v.name); }
  void fill(lock::Downgrade& v) { (*this)(v.name, v.token); }
  void fill(lock::Break& v) { (*this)(v.name, v.token, v.reason, v.now); }
  void fill(lock::Once& v) { (*this)(v.name, v.keep, v.attempts, v.on_fail, v.input, v.wait, v.note); }
  void fill(lock::FinishOnce& v) { (*this)(v.name, v.token, v.code, v.output, v.cut); }
  void fill(lock::DetachedEntry& v) { (*this)(v.session, v.acquire); }
  void fill(lock::Release& v) { (*this)(v.name, v.token, v.entry); }
  void fill(lock::Renew& v) { (*this)(v.name, v.token, v.ttl); }
  void fill(lock::Cancel& v) { (*this)(v.acquire, v.name); }
  void fill(lock::SetStatus& v) { (*this)(v.name, v.state, v.code, v.value, v.token, v.if_revision, v.ttl); }
  void fill(lock::ClearStatus& v) { (*this)(v.name, v.if_revision); }
  void fill(lock::Period& v) { (*this)(v.begins, v.ends, v.latest, v.schedule); }
  void fill(lock::ChangePool& v) { (*this)(v.pool, v.action, v.members, v.labels, v.note); }
  void fill(lock::RemoveJob& v) { fill(v.name); }
  void fill(lock::ReportRun& v) { (*this)(v.name, v.token, v.period, v.started, v.code); }
  void fill(lock::JobPause& v) { (*this)(v.until, v.reason, v.who); }
  void fill(lock::PauseJob& v) { (*this)(v.name, v.pause, v.resumes); }
  void fill(lock::Updated& v) { fill(v.count); }
  void fill(lock::GetStatus& v) { (*this)(v.name, v.waiter); }
  void fill(lock::WaitStatus& v) { (*this)(v.name, v.after); }
  void fill(lock::List& v) { (*this)(v.prefix, v.after); }
  void fill(lock::CheckHold& v) { (*this)(v.name, v.token); }
  void fill(lock::GetHealth& v) { (*this)(v.probes_links, v.padding); }
  void fill(lock::GetAudit& v) { (*this)(v.name, v.before, v.after, v.positions); }
  void fill(lock::GetPolicy&) {}
  void fill(lock::GetGroups&) {}
  void fill(lock::GroupView& v) {
    (*this)(v.id, v.leader, v.names, v.sessions, v.locks, v.records, v.servers);
  }
  void fill(lock::Groups& v) { (*this)(v.groups, v.version, v.placement_policy, v.moving[base::GroupId(1)]); }
  void fill(lock::GetBackup& v) { (*this)(v.index, v.cursor, v.group); }
  void fill(lock::KeyRange& v) { (*this)(v.first, v.end); }
  void fill(lock::KeyRead& v) { (*this)(v.key, v.revision); }
  void fill(lock::RangeRead& v) { (*this)(v.range, v.keys, v.newest); }
  void fill(lock::PutKey& v) { (*this)(v.key, v.value, v.ttl, v.session, v.keeps_end); }
  void fill(lock::EraseKey& v) { fill(v.key); }
  void fill(lock::AddToKey& v) { (*this)(v.key, v.by); }
  void fill(lock::KeyIs& v) { (*this)(v.key, v.value); }
  void fill(lock::Transaction& v) { (*this)(v.keys, v.ranges, v.writes, v.values); }
  void fill(lock::GetKeys& v) { (*this)(v.range, v.limit, v.without_values); }
  void fill(lock::Committed& v) { (*this)(v.revision, v.erased, v.sums); }
  void fill(lock::Conflict& v) { (*this)(v.key, v.actual); }
  void fill(lock::KeyView& v) {
    (*this)(v.key, v.value, v.revision, v.created, v.writes, v.left, v.session);
  }
  void fill(lock::Keys& v) { (*this)(v.keys, v.more); }
  void fill(lock::GetSettings&) {}
  void fill(lock::Watch& v) { (*this)(v.name, v.since, v.positions); }
  void fill(lock::AddMember& v) { (*this)(v.address, v.incarnation, v.promote, v.priority, v.newest); }
  void fill(lock::SetPriority& v) { (*this)(v.member, v.priority); }
  void fill(lock::ChangeMembers& v) {
    (*this)(v.promote, v.remove, v.priorities, v.patience, v.addresses, v.demote);
  }
  void fill(lock::SetAddress& v) { (*this)(v.member, v.address); }
  void fill(lock::TransferLeadership& v) { (*this)(v.to, v.group); }
  void fill(lock::TakeSnapshot&) {}
  void fill(lock::GetMembers&) {}
  void fill(lock::GetMetrics&) {}
  void fill(lock::RaiseLevel&) {}

  void fill(lock::Lease& v) { (*this)(v.stamp, v.end); }
  void fill(lock::SessionOpened& v) { (*this)(v.session, v.lease, v.has_nonce, v.is_temporary); }
  void fill(lock::Taken& v) { (*this)(v.token, v.why); }
  void fill(lock::KeptAlive& v) { (*this)(v.lease, v.taken, v.visited, v.acknowledged); }
  void fill(lock::SessionClosed&) {}
  void fill(lock::SessionExpired&) {}
  void fill(lock::Granted& v) { (*this)(v.token, v.lease, v.waited, v.ends_by, v.entries, v.attempt); }
  void fill(lock::Queued& v) { (*this)(v.holder, v.held_for, v.ahead); }
  void fill(lock::Held& v) { (*this)(v.holder, v.held_for); }
  void fill(lock::Released& v) { fill(v.has_ended); }
  void fill(lock::Renewed& v) { fill(v.lease); }
  void fill(lock::NotHeld&) {}
  void fill(lock::Cancelled&) {}
  void fill(lock::StatusSet& v) { fill(v.revision); }
  void fill(lock::StatusCleared& v) { fill(v.existed); }
  void fill(lock::RevisionMismatch& v) { fill(v.actual); }
  void fill(lock::StaleToken&) {}
  void fill(lock::Refused& v) {
    std::string text;
    fill(text);
    v = refusal(lock::Code::foreign_token, text);
  }
  void fill(lock::StaleSequence&) {}
  void fill(lock::Superseded& v) { fill(v.by); }
  void fill(lock::Deadlock::Link& v) { (*this)(v.who, v.waits_for); }
  void fill(lock::Deadlock& v) { fill(v.cycle); }
  void fill(lock::Downgraded&) {}
  void fill(lock::Broken& v) { fill(v.blocked_for); }
  void fill(lock::OnceEnded& v) {
    (*this)(v.state, v.code, v.output, v.cut, v.attempt, v.runner, v.revision);
  }
  void fill(lock::OnceFinished& v) { (*this)(v.state, v.revision); }
  void fill(lock::OnceView& v) { (*this)(v.attempts, v.on_fail, v.input); }
  void fill(lock::LateResult& v) { (*this)(v.token, v.code, v.who, v.age); }
  void fill(lock::Record& v) {
    (*this)(v.state, v.code, v.value, v.writer, v.token, v.attempt, v.revision, v.age, v.left, v.cut, v.once,
            v.late);
  }
  void fill(lock::Holder& v) {
    (*this)(v.token, v.who, v.note, v.mode, v.detached, v.entries, v.held_for, v.left, v.with);
    (*this)(v.slot, v.by);
  }
  void fill(lock::NameView& v) {
    (*this)(v.name, v.holders, v.holder_count, v.waiters, v.blocked_for, v.record, v.ahead);
  }
  void fill(lock::AuditEntry& v) { (*this)(v.number, v.what, v.token, v.who, v.why, v.age, v.name, v.by); }
  void fill(lock::AuditTrail& v) { (*this)(v.entries, v.more, v.positions); }
  void fill(lock::Settings& v) { fill(v.settings); }
  void fill(lock::Usage& v) { (*this)(v.locks, v.waiters, v.records, v.bytes); }
  void fill(lock::PolicyView::Key& v) { (*this)(v.number, v.account, v.note, v.age, v.left); }
  void fill(lock::PolicyView::Used& v) { (*this)(v.quota, v.usage); }
  void fill(lock::PolicyView& v) {
    (*this)(v.account, v.is_open, v.is_whole, v.rules, v.groups, v.keys, v.quotas);
  }
  void fill(lock::PolicyChanged& v) { fill(v.last_key); }
  void fill(lock::Busy& v) { (*this)(v.again, v.why); }
  void fill(lock::Change& v) {
    (*this)(v.index, v.name, v.what, v.token, v.who, v.detail, v.code, v.revision);
  }
  void fill(lock::Changes& v) { (*this)(v.through, v.changes, v.positions); }
  void fill(lock::Reset& v) { (*this)(v.through, v.names, v.more, v.keys, v.covers, v.positions); }
  void fill(lock::Listing& v) { (*this)(v.names, v.more, v.covers); }
  void fill(lock::HoldStands& v) { fill(v.left); }
  void fill(lock::BackupSource& v) { (*this)(v.cluster, v.index, v.term, v.members, v.version); }
  void fill(lock::BackupPiece& v) { (*this)(v.source, v.bytes, v.next, v.covers, v.others); }
  void fill(lock::CertificateExpiry& v) { (*this)(v.is_authority, v.name, v.left); }
  void fill(lock::Health& v) {
    (*this)(v.node, v.cluster, v.version, v.role, v.term, v.leader, v.commit, v.last_index, v.members);
    (*this)(v.level, v.certificates, v.other_groups);
    (*this)(v.caught_up, v.waiting_for, v.grace_left, v.voters, v.changing, v.can_lose, v.wall_time_us);
  }
  void fill(lock::NotLeader& v) { fill(v.leader); }
  void fill(lock::LeadershipLost&) {}
  void fill(lock::MemberAdded& v) { (*this)(v.id, v.cluster); }
  void fill(lock::MembersChanged&) {}
  void fill(lock::LevelRaised& v) { fill(v.level); }
  void fill(lock::Transferred& v) { fill(v.leader); }
  void fill(lock::SnapshotTaken& v) { (*this)(v.index, v.bytes); }
  void fill(lock::MemberView& v) {
    (*this)(v.id, v.address, v.role, v.promote, v.priority, v.match, v.silent_for, v.installing);
    (*this)(v.newest, v.version, v.is_unheard, v.caught_up, v.lost_entries);
  }
  void fill(lock::Members& v) { (*this)(v.term, v.commit, v.changing, v.members, v.level, v.level_held_by); }
  void fill(lock::Metric& v) { (*this)(v.name, v.help, v.kind, v.value, v.buckets); }
  void fill(lock::AskRedisPort& v) {
    (*this)(v.account, v.channels, v.prefixes, v.selects_patterns, v.digests, v.flushes_own_scripts,
            v.flushes_all_scripts);
  }
  void fill(lock::RedisPortState& v) { (*this)(v.channels, v.patterns, v.scripts, v.is_cut); }
  void fill(lock::Metrics& v) { fill(v.metrics); }

  void fill(wire::PeerHello& v) { (*this)(v.cluster, v.from, v.to, v.address, v.incarnation); }
  void fill(wire::ClientRequest& v) {
    (*this)(v.call, v.consistency, v.request);
    // Clients ask for what concerns their sessions: the first four.
    auto* command = base::get_if<lock::Command>(&v.request);
    if (command != nullptr && command->index() > 3) {
      fill(command->emplace<lock::OpenSession>());
    }
    // Only a group reports its placement.
    auto* change = base::get_if<lock::ChangeMap>(base::get_if<lock::Admin>(&v.request));
    if (change != nullptr && base::holds_alternative<lock::ReplicasPlaced>(change->change))
      fill(change->change.emplace<lock::PlaceReplicas>());
  }
  void fill(lock::Location& v) { (*this)(v.names, v.server, v.version); }
  void fill(wire::ServerReply& v) { (*this)(v.call, v.reply, v.location); }
};

template <class T>
rc::Gen<T> any() {
  return rc::gen::exec([] {
    T value{};
    Filler()(value);
    return value;
  });
}

}  // namespace generate
