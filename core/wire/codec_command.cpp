#include "core/base/overload.hpp"
#include "core/wire/archive.hpp"
#include "core/wire/codec.hpp"
#include "core/wire/level_finder.hpp"
#include "core/wire/state.hpp"

namespace wire {

template <>
inline constexpr std::uint8_t kTag<lock::Command> = 1;
template <>
inline constexpr std::uint8_t kTag<lock::Query> = 2;
template <>
inline constexpr std::uint8_t kTag<lock::Admin> = 3;

template <>
inline constexpr std::uint8_t kTag<lock::AddMember> = 1;
template <>
inline constexpr std::uint8_t kTag<lock::ChangeMembers> = 2;
template <>
inline constexpr std::uint8_t kTag<lock::TransferLeadership> = 3;
template <>
inline constexpr std::uint8_t kTag<lock::TakeSnapshot> = 4;
template <>
inline constexpr std::uint8_t kTag<lock::GetMembers> = 5;
template <>
inline constexpr std::uint8_t kTag<lock::GetMetrics> = 6;

template <>
inline constexpr std::uint8_t kTag<lock::RaiseLevel> = 8;
template <>
inline constexpr base::Level kSince<lock::RaiseLevel> = base::Level(2);

template <>
inline constexpr std::uint8_t kTag<lock::OpenSession> = 1;
template <>
inline constexpr std::uint8_t kTag<lock::KeepAlive> = 2;
template <>
inline constexpr std::uint8_t kTag<lock::CloseSession> = 3;
template <>
inline constexpr std::uint8_t kTag<lock::Sequenced> = 4;
template <>
inline constexpr std::uint8_t kTag<lock::Recover> = 5;
// Also among the operators' requests, where 6 and 8 are taken.
template <>
inline constexpr std::uint8_t kTag<lock::Configure> = 7;
template <>
inline constexpr std::uint8_t kTag<lock::ChangePolicy> = 9;
template <>
inline constexpr base::Level kSince<lock::ChangePolicy> = base::Level(2);

template <>
inline constexpr std::uint8_t kTag<lock::FullDisks> = 10;
template <>
inline constexpr base::Level kSince<lock::FullDisks> = base::Level(2);

template <>
inline constexpr std::uint8_t kTag<lock::AddGroup> = 11;
template <>
inline constexpr base::Level kSince<lock::AddGroup> = base::Level(2);
template <>
inline constexpr std::uint8_t kTag<lock::MoveNames> = 12;
template <>
inline constexpr base::Level kSince<lock::MoveNames> = base::Level(2);
template <>
inline constexpr std::uint8_t kTag<lock::RegisterSession> = 13;
template <>
inline constexpr base::Level kSince<lock::RegisterSession> = base::Level(2);
template <>
inline constexpr std::uint8_t kTag<lock::ReceiveMessages> = 14;
template <>
inline constexpr base::Level kSince<lock::ReceiveMessages> = base::Level(2);
template <>
inline constexpr std::uint8_t kTag<lock::AcknowledgeMessages> = 15;
template <>
inline constexpr base::Level kSince<lock::AcknowledgeMessages> = base::Level(2);
template <>
inline constexpr std::uint8_t kTag<lock::ChangeMap> = 16;
template <>
inline constexpr base::Level kSince<lock::ChangeMap> = base::Level(2);

template <>
inline constexpr std::uint8_t kTag<lock::PlaceReplicas> = 1;
template <>
inline constexpr std::uint8_t kTag<lock::ReplicasPlaced> = 2;
template <>
inline constexpr std::uint8_t kTag<lock::SetPlacementPolicy> = 3;
template <>
inline constexpr std::uint8_t kTag<lock::Announce> = 4;

template <>
inline constexpr std::uint8_t kTag<lock::Allow> = 1;
template <>
inline constexpr std::uint8_t kTag<lock::Disallow> = 2;
template <>
inline constexpr std::uint8_t kTag<lock::JoinGroup> = 3;
template <>
inline constexpr std::uint8_t kTag<lock::LeaveGroup> = 4;
template <>
inline constexpr std::uint8_t kTag<lock::AddKey> = 5;
template <>
inline constexpr std::uint8_t kTag<lock::RevokeKey> = 6;
template <>
inline constexpr std::uint8_t kTag<lock::SetQuota> = 7;

template <>
inline constexpr std::uint8_t kTag<lock::Acquire> = 1;
template <>
inline constexpr std::uint8_t kTag<lock::Release> = 2;
template <>
inline constexpr std::uint8_t kTag<lock::Renew> = 3;
template <>
inline constexpr std::uint8_t kTag<lock::Cancel> = 4;
template <>
inline constexpr std::uint8_t kTag<lock::SetStatus> = 5;
template <>
inline constexpr std::uint8_t kTag<lock::ClearStatus> = 6;

template <>
inline constexpr std::uint8_t kTag<lock::Leave> = 7;
template <>
inline constexpr std::uint8_t kTag<lock::Downgrade> = 8;
template <>
inline constexpr std::uint8_t kTag<lock::Break> = 9;
template <>
inline constexpr std::uint8_t kTag<lock::Once> = 10;
template <>
inline constexpr std::uint8_t kTag<lock::FinishOnce> = 11;

template <>
inline constexpr std::uint8_t kTag<lock::Transaction> = 12;
template <>
inline constexpr base::Level kSince<lock::Transaction> = base::Level(2);
template <>
inline constexpr std::uint8_t kTag<lock::PutKey> = 1;
template <>
inline constexpr std::uint8_t kTag<lock::EraseKey> = 2;
template <>
inline constexpr std::uint8_t kTag<lock::AddToKey> = 3;

template <>
inline constexpr std::uint8_t kTag<lock::Fifo> = 1;
template <>
inline constexpr std::uint8_t kTag<lock::Barge> = 2;
template <>
inline constexpr std::uint8_t kTag<lock::Newest> = 3;
template <>
inline constexpr std::uint8_t kTag<lock::Priority> = 4;

template <>
inline constexpr std::uint8_t kTag<lock::GetStatus> = 1;
template <>
inline constexpr std::uint8_t kTag<lock::WaitStatus> = 2;
template <>
inline constexpr std::uint8_t kTag<lock::List> = 3;
template <>
inline constexpr std::uint8_t kTag<lock::CheckHold> = 4;
template <>
inline constexpr std::uint8_t kTag<lock::GetHealth> = 5;
template <>
inline constexpr std::uint8_t kTag<lock::GetAudit> = 6;
template <>
inline constexpr std::uint8_t kTag<lock::GetSettings> = 7;
template <>
inline constexpr std::uint8_t kTag<lock::Watch> = 8;
template <>
inline constexpr std::uint8_t kTag<lock::GetPolicy> = 9;
template <>
inline constexpr base::Level kSince<lock::GetPolicy> = base::Level(2);
template <>
inline constexpr std::uint8_t kTag<lock::GetBackup> = 10;
template <>
inline constexpr base::Level kSince<lock::GetBackup> = base::Level(2);
template <>
inline constexpr std::uint8_t kTag<lock::GetKeys> = 11;
template <>
inline constexpr base::Level kSince<lock::GetKeys> = base::Level(2);

template <>
inline constexpr std::uint8_t kTag<lock::GetGroups> = 12;
template <>
inline constexpr base::Level kSince<lock::GetGroups> = base::Level(2);
template <>
inline constexpr std::uint8_t kTag<lock::FindRequest> = 13;
template <>
inline constexpr base::Level kSince<lock::FindRequest> = base::Level(2);

// Whether its certificate is a server's matters only to the server that it stands before.
void fields(auto& archive, Is<lock::Identity> auto& v) {
  archive(v.name, v.key, v.is_stranger);
}

void fields(auto& archive, Is<lock::OpenSession> auto& v) {
  archive(v.ttl, v.who, v.parent);
  archive.known_since(base::Level(2), v.ancestors, v.shown, v.by, v.near);
}
void fields(auto& archive, Is<lock::KeepAlive> auto& v) {
  archive(v.session);
  archive.known_since(base::Level(2), v.by, v.acknowledged);
}
void fields(auto& archive, Is<lock::CloseSession> auto& v) {
  archive(v.session);
  archive.known_since(base::Level(2), v.by);
}
void fields(auto& archive, Is<lock::Sequenced> auto& v) {
  archive(v.session, v.sequence, v.acknowledged, v.operation);
  archive.known_since(base::Level(2), v.by);
  archive.known_since(base::kLevelThird, v.refuse_if_apart);
}

void fields(auto& archive, Is<lock::Recover> auto& v) {
  archive(v.epoch_floor, v.no_grants_for, v.note);
}

void fields(auto& archive, Is<lock::Acquire> auto& v) {
  archive(v.locks, v.wait, v.detached, v.note, v.max_hold, v.lock_delay, v.queueing);
  archive.since(base::Level(2), v.any);
}
void fields(auto& archive, Is<lock::Priority> auto& v) {
  archive(v.level);
}
void fields(auto& archive, Is<lock::Leave> auto& v) {
  archive(v.acquire);
  archive.known_since(base::Level(2), v.name);
}
void fields(auto& archive, Is<lock::Downgrade> auto& v) {
  archive(v.name, v.token);
}
void fields(auto& archive, Is<lock::Break> auto& v) {
  archive(v.name, v.token, v.reason, v.now);
}
void fields(auto& archive, Is<lock::Once> auto& v) {
  archive(v.name, v.keep, v.attempts, v.on_fail, v.input, v.wait, v.note);
  archive.since(base::Level(2), v.period);
  archive.known_since(base::Level(2), v.fresh);
}
void fields(auto& archive, Is<lock::FinishOnce> auto& v) {
  archive(v.name, v.token, v.code, v.output, v.cut);
}
void fields(auto& archive, Is<lock::KeyRead> auto& v) {
  archive(v.key, v.revision);
}
void fields(auto& archive, Is<lock::KeyIs> auto& v) {
  archive(v.key, v.value);
}
void fields(auto& archive, Is<lock::RangeRead> auto& v) {
  archive(v.range, v.keys, v.newest);
}
void fields(auto& archive, Is<lock::PutKey> auto& v) {
  archive(v.key, v.value, v.ttl, v.session, v.keeps_end);
}
void fields(auto& archive, Is<lock::EraseKey> auto& v) {
  archive(v.key);
}
void fields(auto& archive, Is<lock::AddToKey> auto& v) {
  archive(v.key, v.by);
}
void fields(auto& archive, Is<lock::Transaction> auto& v) {
  archive(v.keys, v.ranges, v.writes, v.values);
}
void fields(auto& archive, Is<lock::GetKeys> auto& v) {
  archive(v.range, v.limit, v.without_values);
}
void fields(auto& archive, Is<lock::Configure> auto& v) {
  archive(v.settings);
  archive.known_since(base::Level(2), v.by);
}
void fields(auto& archive, Is<lock::ChangePolicy> auto& v) {
  archive(v.changes, v.by);
}
void fields(auto& archive, Is<lock::FullDisks> auto& v) {
  archive(v.members);
}
void fields(auto& archive, Is<lock::AddGroup> auto& v) {
  archive(v.by, v.count, v.servers, v.why);
}
void fields(auto& archive, Is<lock::PlaceReplicas> auto& v) {
  archive(v.group, v.servers, v.version);
}
void fields(auto& archive, Is<lock::ReplicasPlaced> auto& v) {
  archive(v.group, v.version);
}
void fields(auto& archive, Is<lock::SetPlacementPolicy> auto& v) {
  archive(v.is_manual, v.replicas, v.groups_max, v.split_above, v.merge_below, v.split_after, v.merge_after,
          v.replace_after);
}
void fields(auto& archive, Is<lock::Announce> auto& v) {
  archive(v.group, v.what);
}
void fields(auto& archive, Is<lock::ChangeMap> auto& v) {
  archive(v.change, v.why, v.by);
}
void fields(auto& archive, Is<lock::MoveNames> auto& v) {
  archive(v.names, v.to, v.by);
}
void fields(auto& archive, Is<lock::RegisterSession> auto& v) {
  archive(v.session, v.to);
}
void fields(auto& archive, Is<lock::ReceiveMessages> auto& v) {
  archive(v.from, v.first, v.messages);
}
void fields(auto& archive, Is<lock::AcknowledgeMessages> auto& v) {
  archive(v.to, v.through);
}
void fields(auto& archive, Is<lock::Allow> auto& v) {
  archive(v.who, v.names, v.rights);
}
void fields(auto& archive, Is<lock::Disallow> auto& v) {
  archive(v.who, v.names, v.rights);
}
void fields(auto& archive, Is<lock::JoinGroup> auto& v) {
  archive(v.group, v.account);
}
void fields(auto& archive, Is<lock::LeaveGroup> auto& v) {
  archive(v.group, v.account);
}
void fields(auto& archive, Is<lock::AddKey> auto& v) {
  archive(v.account, v.digest, v.lasts, v.note);
}
void fields(auto& archive, Is<lock::RevokeKey> auto& v) {
  archive(v.number);
}
void fields(auto& archive, Is<lock::SetQuota> auto& v) {
  archive(v.names, v.quota);
}
void fields(auto& archive, Is<lock::DetachedEntry> auto& v) {
  archive(v.session, v.acquire);
}
void fields(auto& archive, Is<lock::Release> auto& v) {
  archive(v.name, v.token);
  archive.since(base::Level(2), v.entry);
}
void fields(auto& archive, Is<lock::Renew> auto& v) {
  archive(v.name, v.token, v.ttl);
}
void fields(auto& archive, Is<lock::Cancel> auto& v) {
  archive(v.acquire);
  archive.known_since(base::Level(2), v.name);
}
void fields(auto& archive, Is<lock::SetStatus> auto& v) {
  archive(v.name, v.state, v.code, v.value, v.token, v.if_revision, v.ttl);
}
void fields(auto& archive, Is<lock::ClearStatus> auto& v) {
  archive(v.name, v.if_revision);
}

void fields(auto& archive, Is<lock::GetStatus> auto& v) {
  archive(v.name);
  archive.known_since(base::Level(2), v.waiter);
}
void fields(auto& archive, Is<lock::WaitStatus> auto& v) {
  archive(v.name, v.after);
}
void fields(auto& archive, Is<lock::List> auto& v) {
  archive(v.prefix, v.after);
}
void fields(auto& archive, Is<lock::CheckHold> auto& v) {
  archive(v.name, v.token);
}

void fields(auto& archive, Is<lock::GetAudit> auto& v) {
  archive(v.name, v.before);
  archive.since(base::Level(2), v.after);
  archive.known_since(base::Level(2), v.positions);
}
void fields(auto& archive, Is<lock::Watch> auto& v) {
  archive(v.name, v.since);
  archive.known_since(base::Level(2), v.positions);
}
void fields(auto& archive, Is<lock::GetBackup> auto& v) {
  archive(v.index, v.cursor, v.group);
}
void fields(auto& archive, Is<lock::FindRequest> auto& v) {
  archive(v.session, v.sequence);
}

void fields(auto& archive, Is<lock::AddMember> auto& v) {
  archive(v.address, v.incarnation, v.promote, v.priority);
  archive.known_since(base::Level(2), v.newest);
}
void fields(auto& archive, Is<lock::SetPriority> auto& v) {
  archive(v.member, v.priority);
}
void fields(auto& archive, Is<lock::SetAddress> auto& v) {
  archive(v.member, v.address);
}
void fields(auto& archive, Is<lock::ChangeMembers> auto& v) {
  archive(v.promote, v.remove, v.priorities);
  archive.known_since(base::Level(2), v.patience);
  archive.since(base::Level(2), v.addresses, v.demote);
}
void fields(auto& archive, Is<lock::TransferLeadership> auto& v) {
  archive(v.to);
  archive.since(base::Level(2), v.group);
}

void fields(auto& archive, Is<ClientRequest> auto& v) {
  archive(v.call, v.consistency, v.request);
  archive.known_since(base::Level(2), v.pass_on);
}

namespace {

// What the log and other groups may say, and no client.
const char* flaw_of_clients(const lock::Command& command) {
  using Flaw = const char*;
  return base::visit(
      base::Overload{
          [](const lock::Recover&) -> Flaw { return "a recovery is no client's to ask for"; },
          [](const lock::FullDisks&) -> Flaw { return "what disks have room for is no client's to say"; },
          [](const lock::Configure&) -> Flaw { return "settings are an operator's request, not a command"; },
          [](const lock::ChangePolicy&) -> Flaw { return "rules are an operator's request, not a command"; },
          [](const lock::AddGroup&) -> Flaw { return "groups are an operator's request, not a command"; },
          [](const lock::MoveNames&) -> Flaw { return "groups are an operator's request, not a command"; },
          [](const lock::ChangeMap&) -> Flaw { return "groups are an operator's request, not a command"; },
          [](const lock::RegisterSession&) -> Flaw { return "groups ask that of each other"; },
          [](const lock::ReceiveMessages&) -> Flaw { return "groups ask that of each other"; },
          [](const lock::AcknowledgeMessages&) -> Flaw { return "groups ask that of each other"; },
          [](const auto&) -> Flaw { return nullptr; },
      },
      command);
}

const char* flaw_of_clients(const lock::Request& request) {
  if (const auto* command = base::get_if<lock::Command>(&request)) return flaw_of_clients(*command);
  const auto* change = base::get_if<lock::ChangeMap>(base::get_if<lock::Admin>(&request));
  const bool is_a_groups = change != nullptr && base::holds_alternative<lock::ReplicasPlaced>(change->change);
  return is_a_groups ? "a group says itself where it is" : nullptr;
}

}  // namespace

std::string encode(const ClientRequest& m, base::Level level) {
  return write(m, level);
}
std::string encode(const std::vector<lock::Command>& commands, base::Level level) {
  return write(commands, level);
}
std::size_t encoded_size(const std::shared_ptr<const lock::GroupMessage>& letter) {
  return write(letter).size();
}
base::Level level_needed(const lock::Request& request) {
  return LevelFinder::of(request);
}
base::Level level_needed(const lock::Command& command) {
  return LevelFinder::of(command);
}

base::Result<ClientRequest> decode_request(std::string_view bytes, base::Level level) {
  auto request = decode_relayed_request(bytes, level);
  const char* flaw = request ? flaw_of_clients(request->request) : nullptr;
  if (flaw != nullptr) return base::Error{std::string("a request can't be read: ") + flaw};
  return request;
}
base::Result<ClientRequest> decode_relayed_request(std::string_view bytes, base::Level level) {
  return read<ClientRequest>(bytes, "a request", level);
}
base::Result<std::vector<lock::Command>> decode_commands(std::string_view bytes, base::Level level) {
  return read<std::vector<lock::Command>>(bytes, "a log entry's commands", level);
}

}  // namespace wire
