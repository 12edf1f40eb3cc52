#include "core/recovery/recovery.hpp"

#include <algorithm>
#include <utility>

#include "core/base/check.hpp"
#include "core/node/beginning.hpp"
#include "core/node/node.hpp"
#include "core/state/snapshot/merge.hpp"
#include "core/wire/peer/codec.hpp"

namespace node {
namespace {

base::Status apply(lock::Machine& machine, const raft::Entry& entry) {
  std::vector<lock::Command> commands;
  if (const auto* command = base::get_if<raft::Command>(&entry.payload)) {
    auto decoded = wire::decode_commands(command->bytes.view(), machine.level());
    if (!decoded)
      return base::Error{"log entry " + std::to_string(entry.at.index.value) + ": " + decoded.error()};
    commands = std::move(decoded).value();
  }
  machine.apply(entry.stamp, commands);
  const auto* members = base::get_if<raft::Configuration>(&entry.payload);
  if (members && members->level > machine.level()) machine.raise(members->level);
  return base::Done{};
}

void count_state(const lock::Machine& machine, Remains& remains) {
  remains.sessions = machine.sessions().size();
  remains.locks = machine.locks().size();
  remains.records = machine.records().size();
  remains.keys = machine.keys().size();
  remains.token = machine.counters().token;
  remains.highest = std::max(remains.token, lock::Token(machine.counters().revision.value));
  remains.longest_lease = std::max(lock::Limits{}.ttl_max, machine.limits().ttl_max);
}

raft::Entry entry_behind(const raft::Position& last, raft::Term term, base::LogTime stamp,
                         raft::Payload payload) {
  return {{last.index.next(), term}, stamp, std::move(payload)};
}

}  // namespace

namespace {

struct Replayed {
  raft::Recovered raft;
  lock::Machine machine;
};

base::Result<Replayed> replay(raft::Recovered recovered, const lock::Limits& limits) {
  auto found = node::recovered(std::move(recovered), limits);
  if (!found) return found.failure();
  for (const auto& entry : found->raft.entries) {
    if (entry.at.index <= found->raft.snapshot.at.index) continue;
    const auto status = apply(found->machine, entry);
    if (!status) return status.failure();
  }
  return Replayed{std::move(found->raft), std::move(found->machine)};
}

base::Result<std::map<base::GroupId, lock::Machine>> replay_others(
    std::map<base::GroupId, raft::Recovered> recovered, const lock::Limits& limits) {
  std::map<base::GroupId, lock::Machine> machines;
  for (auto& [group, its] : recovered) {
    auto replayed = replay(std::move(its), limits);
    if (!replayed.ok()) return base::Error{"group " + std::to_string(group.value) + ": " + replayed.error()};
    // One that this server was about to be sent has nothing yet.
    if (replayed->machine.placement() != nullptr) machines.emplace(group, std::move(replayed->machine));
  }
  return machines;
}

}  // namespace

// By the last term, then by length (Raft §5.4.1).
void take_newer(std::map<base::GroupId, raft::Recovered>& mine, base::GroupId group, raft::Recovered other) {
  const auto end_of = [](const raft::Recovered& log) {
    const auto end = log.entries.empty() ? log.snapshot.at : log.entries.back().at;
    return std::pair(end.term, end.index);
  };
  if (group && end_of(other) >= end_of(mine[group])) mine[group] = std::move(other);
}

base::Result<Remains> look_at(base::NodeId self, const std::string& address,
                              std::map<base::GroupId, raft::Recovered> recovered,
                              const lock::Limits& limits) {
  const auto first = recovered.extract(base::GroupId(0));
  CHECK(first);
  auto replayed = replay(std::move(first.mapped()), limits);
  if (!replayed.ok()) return replayed.failure();
  auto& [raft, machine] = replayed.value();
  auto remains = remains_of(self, address, raft.snapshot, machine);
  remains.hard_state = raft.hard_state;
  for (const auto& entry : raft.entries) {
    if (entry.at.index <= raft.snapshot.at.index) continue;
    remains.last = entry.at;
    remains.stamp = entry.stamp;
    if (const auto* members = base::get_if<raft::Configuration>(&entry.payload)) remains.members = *members;
  }
  if (remains.members.members.empty() && !remains.last.index)
    return base::Error{"nothing to recover: this server joined a cluster but never received any of its data"};
  if (machine.placement() != nullptr) {
    auto machines = replay_others(std::move(recovered), limits);
    if (!machines.ok()) return machines.failure();
    for (const auto group : machine.map().directory.groups_of({})) {
      const auto its = machine.map().groups.find(group);
      if (its != machine.map().groups.end() && !machines->contains(group))
        remains.missing[group] = its->second.servers();
    }
    machines->emplace(base::GroupId(0), std::move(machine));
    auto united = lock::merge_groups(std::move(machines).value());
    if (!united.ok()) return united.failure();
    machine = std::move(united).value();
  }
  count_state(machine, remains);
  remains.state = std::make_shared<const lock::Machine>(std::move(machine));
  return remains;
}

Remains remains_of(base::NodeId self, const std::string& address, const raft::SnapshotMeta& snapshot,
                   const lock::Machine& machine) {
  Remains remains{.self = self,
                  .address = address,
                  .hard_state = {snapshot.at.term, {}},
                  .snapshot = snapshot.at.index,
                  .last = snapshot.at,
                  .stamp = snapshot.stamp,
                  .members = snapshot.configuration};
  count_state(machine, remains);
  return remains;
}

raft::SnapshotMeta first_snapshot(const Remains& remains, lock::Token epoch) {
  const raft::Index index(first_index_of(epoch.value, remains.last.index.value));
  return {{index, remains.hard_state.term.next()}, remains.stamp, remains.members};
}

raft::Write refounding(const Remains& remains, lock::Token epoch, lock::Millis grant_after,
                       std::string note) {
  CHECK(remains.last.term <= remains.hard_state.term);
  const auto self = remains.self;
  raft::Member member;
  if (const auto* known = remains.members.find(self)) member.incarnation = known->incarnation;
  member.id = self;
  member.address = remains.address;
  // It is alone, and knows this level. So the Recover behind it begins every number anew
  // (state/administration.cpp).
  const auto level = base::kLevelNewest;
  const raft::Configuration alone{{member}, std::max(remains.members.last_id, self), level};
  const std::vector<lock::Command> commands{lock::Recover{epoch.value, grant_after, std::move(note)}};

  const auto snapshot = first_snapshot(remains, epoch);
  const auto term = snapshot.at.term;
  auto write = remains.state ? beginning(*remains.state, snapshot) : raft::Write();
  write.hard_state = raft::HardState{term, {}};
  write.entries.push_back(entry_behind(snapshot.at, term, remains.stamp, alone));
  write.entries.push_back(entry_behind(write.entries.back().at, term, remains.stamp,
                                       raft::Command{base::Bytes(wire::encode(commands, level))}));
  if (level != remains.members.level) write.level = level;
  return write;
}

}  // namespace node
