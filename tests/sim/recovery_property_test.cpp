// Stops the replicas of a cluster under constant moves at independent moments, and recovers from some of
// them.
#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include "core/base/random.hpp"
#include "core/node/beginning.hpp"
#include "core/recovery/recovery.hpp"
#include "sim/invariants/merged_state.hpp"

namespace node {
namespace {

using base::GroupId;
using base::NodeId;

constexpr std::uint64_t kGroupCount = 3, kServerCount = 4, kNameCount = 8;

lock::Limits tiny_steps() {
  lock::Limits limits;
  limits.tuning.move_names = 2;
  limits.tuning.switch_names = 3;
  return limits;
}

// Three groups whose messages are delivered and acknowledged at random. It keeps every state of each.
class MovingGroups {
 public:
  MovingGroups(std::uint64_t seed, base::Level level) : random_(seed) {
    past_[GroupId(0)].emplace_back(tiny_steps(), level);
    apply(GroupId(0), lock::AddGroup{.count = kGroupCount - 1, .servers = {NodeId(1)}});
    for (GroupId group(1); group.value < kGroupCount; group = group.next())
      past_[group].push_back(lock::Machine::founded(group, *now(GroupId(0)).placement(), tiny_steps()));
  }

  void step() {
    const auto choice = random_.below(20);
    if (choice < 8) return request();
    if (choice < 15) return deliver();
    if (choice < 19) return move();
    const GroupId group = any_group();
    const auto& sessions = now(group).sessions();
    if (!sessions.empty()) apply(group, lock::CloseSession{sessions.begin()->first});
  }
  const std::map<GroupId, std::vector<lock::Machine>>& past() const { return past_; }

 private:
  const lock::Machine& now(GroupId group) const { return past_.at(group).back(); }
  GroupId any_group() { return GroupId(random_.below(kGroupCount)); }
  std::string any_name() { return "n" + std::to_string(random_.below(kNameCount)); }

  lock::Reply apply(GroupId group, const lock::Command& command) {
    lock::Machine next = now(group);
    const auto applied =
        next.apply(next.stamp() + lock::Millis(random_.below(20 * (group.value + 1))), {command});
    past_.at(group).push_back(std::move(next));
    return applied.answers.back().reply;
  }

  lock::Operation any_operation() {
    lock::SetStatus status;
    status.name = any_name();
    status.state = "done";
    lock::Once once;
    once.name = any_name();
    lock::Acquire acquire{
        {{"n" + std::to_string(random_.below(3))}, {"n" + std::to_string(3 + random_.below(5))}},
        true,
        std::nullopt,
        ""};
    if (random_.below(3) == 0) acquire.any = 1;
    if (random_.below(3) == 0) acquire.detached = lock::Millis(2'000);
    const lock::Transaction put{{}, {}, {lock::PutKey{any_name(), base::Bytes("value"), {}, {}}}};
    const lock::Operation all[] = {status,
                                   once,
                                   acquire,
                                   put,
                                   put,
                                   lock::ClearStatus{any_name(), {}},
                                   lock::Transaction{{}, {}, {lock::EraseKey{any_name()}}}};
    return all[random_.below(std::size(all))];
  }

  void request() {
    const auto operation = any_operation();
    for (const auto& [group, states] : past_) {
      if (states.back().shards().other_owner(lock::name_in(operation))) continue;
      const auto opened = apply(group, lock::OpenSession{lock::Millis(3'000), "test"});
      apply(group, lock::Sequenced{
                       base::get<lock::SessionOpened>(opened).session, lock::Sequence(1), {}, operation});
    }
  }

  void deliver() {
    const GroupId from = any_group();
    const auto outboxes = now(from).placement()->outboxes;
    for (const auto& [to, outbox] : outboxes) {
      if (outbox.waiting.empty() || random_.below(4) == 0) continue;
      const auto reply =
          apply(to, lock::ReceiveMessages{from, outbox.last - outbox.waiting.size() + 1, outbox.waiting});
      if (random_.below(3) > 0)
        apply(from, lock::AcknowledgeMessages{to, base::get<lock::MessagesReceived>(reply).through});
    }
  }

  void move() {
    const GroupId group = any_group();
    if (const auto due = now(group).shards().due_move()) return void(apply(group, lock::ContinueMove{*due}));
    const lock::KeyRange ranges[] = {{}, lock::key_scope(), {any_name(), ""}, lock::only(any_name())};
    const auto& names = ranges[random_.below(std::size(ranges))];
    if (now(group).level() >= base::kLevelThird && random_.below(2) == 0)
      return void(apply(GroupId(0), lock::ChangeMap{lock::StartMove{names, group}}));
    apply(group, lock::MoveNames{names, any_group()});
  }

  base::Random random_;
  std::map<GroupId, std::vector<lock::Machine>> past_;
};

// The first group is on all servers, and each other group on all but the server with its number.
raft::Configuration members_of(GroupId group, base::Level level) {
  auto members = raft::bootstrap(kServerCount);
  std::erase_if(members.members, [&](const raft::Member& member) { return member.id.value == group.value; });
  members.level = level;
  return members;
}

raft::Recovered log_of(const std::vector<lock::Machine>& states, std::size_t moment) {
  const lock::Machine& machine = states[moment];
  raft::Recovered log;
  log.hard_state.term = raft::Term(1);
  log.snapshot = {{raft::Index(moment + 1), raft::Term(1)},
                  machine.stamp(),
                  members_of(machine.group(), machine.level())};
  for (const auto& part : beginning(machine, log.snapshot).parts) log.pieces.push_back(part.bytes);
  return log;
}

RC_GTEST_PROP(RecoveryOfGroups, KeepsTheNewestGivenStateAndNamesEveryOtherRange, ()) {
  const auto seed = *rc::gen::noShrink(rc::gen::resize(100, rc::gen::arbitrary<std::uint64_t>()));
  const base::Level level(*rc::gen::resize(100, rc::gen::inRange<std::uint8_t>(2, 5)));
  MovingGroups cluster(seed, level);
  for (int i = 0; i < 300; ++i) cluster.step();
  base::Random random(seed);
  for (int trial = 0; trial < 10; ++trial) {
    std::vector<DataDirectory> directories;
    for (NodeId server(1); server.value <= kServerCount; server = server.next()) {
      if (random.below(2) == 0 || (server.value == kServerCount && directories.empty()))
        directories.push_back({server, "here:1", {}});
    }
    std::vector<lock::Machine> given, newest;
    for (const auto& [group, states] : cluster.past()) {
      newest.push_back(states.back());
      // A majority has the last state. That is all but one, for three servers and for four.
      const auto members = members_of(group, level).members;
      const NodeId lagging = members[random.below(members.size())].id;
      for (auto& [server, address, logs] : directories) {
        if (server.value == group.value) continue;
        const std::size_t moment = server == lagging ? random.below(states.size()) : states.size() - 1;
        logs[group] = log_of(states, moment);
        given.push_back(states[moment]);
      }
    }
    const auto remains = look_at(directories, tiny_steps());
    if (!remains.ok()) RC_FAIL(remains.error());
    remains->state->check();
    if (const auto lost = check::find_lost_row(given, given, *remains->state)) RC_FAIL("given: " + *lost);
    std::vector<lock::KeyRange> named;
    for (const auto& range : remains->at_risk) named.push_back(range.names);
    if (const auto lost = check::find_lost_row(newest, {}, *remains->state, named))
      RC_FAIL("not named: " + *lost);
    if (directories.size() >= kServerCount - 1) RC_ASSERT(named.empty());
  }
}

// Every directory may be an old copy, so nothing follows from majorities.
RC_GTEST_PROP(RecoveryOfGroups, KeepsTheNewestOfReplicasFromAnyMoments, ()) {
  const auto seed = *rc::gen::noShrink(rc::gen::resize(100, rc::gen::arbitrary<std::uint64_t>()));
  const base::Level level(*rc::gen::resize(100, rc::gen::inRange<std::uint8_t>(2, 5)));
  MovingGroups cluster(seed, level);
  for (int i = 0; i < 300; ++i) cluster.step();
  base::Random random(seed);
  for (int trial = 0; trial < 10; ++trial) {
    std::vector<DataDirectory> directories;
    std::vector<lock::Machine> given;
    for (std::uint64_t server = 1 + random.below(kServerCount); server > 0; --server) {
      directories.push_back({NodeId(server), "here:1", {}});
      for (const auto& [group, states] : cluster.past()) {
        if (server == group.value) continue;
        const std::size_t moment = random.below(states.size());
        directories.back().logs[group] = log_of(states, moment);
        given.push_back(states[moment]);
      }
    }
    const auto remains = look_at(directories, tiny_steps());
    if (!remains.ok()) RC_FAIL(remains.error());
    lock::Machine merged = *remains->state;
    merged.check();
    if (const auto lost = check::find_lost_row(given, given, merged)) RC_FAIL(*lost);
    // All holds and waiters end without a failed check.
    for (int second = 0; second < 8; ++second) merged.apply(merged.stamp() + lock::Millis(1'000), {});
    merged.check();
    RC_ASSERT(merged.locks().empty());
  }
}

}  // namespace
}  // namespace node
