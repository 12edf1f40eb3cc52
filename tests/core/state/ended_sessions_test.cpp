// The end of a session reaches its copies in other groups at different times, while names move between them.
#include <array>

#include "core/base/random.hpp"
#include "core/state/snapshot/image.hpp"
#include "founding.hpp"
#include "world.hpp"

namespace lock {
namespace {

using testing::IsEmpty;

constexpr Millis kTtl{10'000};
constexpr std::size_t kGroupCount = 4;

// A message arrives only when the test delivers it.
class StagedGroups {
 public:
  explicit StagedGroups(Limits limits = {}) {
    groups_[0] = World(limits);
    for (std::size_t i = 1; i < kGroupCount; ++i) groups_[i].machine = add_group(groups_[0].machine);
    deliver_all();
  }

  World& operator[](std::size_t group) { return groups_.at(group); }

  std::size_t in_transit(std::size_t from, std::size_t to) const {
    const auto& outboxes = groups_.at(from).machine.placement()->outboxes;
    const auto outbox = outboxes.find(GroupId(to));
    return outbox == outboxes.end() ? 0 : outbox->second.waiting.size();
  }

  bool deliver_one(std::size_t from, std::size_t to) {
    if (in_transit(from, to) == 0) return false;
    const Outbox outbox = groups_.at(from).machine.placement()->outboxes.at(GroupId(to));
    const auto number = outbox.last - outbox.waiting.size() + 1;
    groups_.at(to).apply(ReceiveMessages{GroupId(from), number, {outbox.waiting.front()}});
    groups_.at(from).apply(AcknowledgeMessages{GroupId(to), number});
    return true;
  }

  void deliver(std::size_t from, std::size_t to) {
    while (deliver_one(from, to)) continue;
  }

  // The group that is down neither sends nor receives.
  void deliver_all(std::optional<std::size_t> down = {}) {
    for (bool has_delivered = true; std::exchange(has_delivered, false);) {
      for (std::size_t link = 0; link < kGroupCount * kGroupCount; ++link) {
        const std::size_t from = link / kGroupCount, to = link % kGroupCount;
        if (from != down && to != down && deliver_one(from, to)) has_delivered = true;
      }
    }
  }

  void move(const std::string& name, std::size_t from, std::size_t to) {
    groups_.at(from).apply(MoveNames{only(name), GroupId(to)});
    deliver(from, to);
  }

  // Returns nullopt while the name is in transit.
  std::optional<std::size_t> owner_of(const std::string& name) const {
    for (std::size_t i = 0; i < kGroupCount; ++i) {
      if (!groups_.at(i).machine.shards().other_owner(name)) return i;
    }
    return std::nullopt;
  }

  void restart(std::size_t group) {
    Machine& machine = groups_.at(group).machine;
    ImageReader reader{machine.limits()};
    ASSERT_TRUE(reader.feed(Image(machine).piece({}, 1u << 20).bytes));
    const auto digest = machine.digest();
    machine = std::move(reader.finish().value());
    EXPECT_EQ(machine.digest(), digest);
  }

  void remove_groups() {
    for (std::size_t i = 1; i < kGroupCount; ++i) {
      for (const KeyRange& names : groups_.at(i).machine.shards().owned({}))
        groups_.at(i).apply(MoveNames{names, GroupId(0)});
      deliver(i, 0);
    }
    groups_[0].apply(ChangeMap{RemoveGroups{}});
  }

  std::size_t remembered_ends() const {
    std::size_t count = 0;
    for (const World& group : groups_) count += group.machine.placement()->ended_sessions.size();
    return count;
  }

 private:
  std::array<World, kGroupCount> groups_;
};

// The first group owns the session. It has written "x" in group 1, and holds "y" in group 2.
struct EndedSessions : testing::Test {
  EndedSessions() : session(groups[0].open(kTtl)) {
    groups.move("x", 0, 1);
    groups[0].take_detached(session, "y", 3 * kTtl);
    groups.move("y", 0, 2);
    groups[0].apply(RegisterSession{session, GroupId(1)});
    groups.deliver_all();
    EXPECT_THAT(write_in(1), is<StatusSet>());
  }

  Reply write_in(std::size_t group) { return groups[group].ask_as(session, 2, write("x", "running"), 1); }
  void close() { groups[0].apply(CloseSession{session}); }

  StagedGroups groups;
  SessionId session;
};

TEST_F(EndedSessions, AreNotBroughtBackByAnUninformedGroup) {
  close();
  groups.deliver_all(2);
  groups.move("y", 2, 1);
  EXPECT_THAT(write_in(1), is<SessionExpired>());
  EXPECT_TRUE(groups[1].holder("y"));
}

TEST_F(EndedSessions, EndInAnUninformedGroupBeforeNamesArriveThere) {
  close();
  groups.deliver_all(2);
  groups.move("x", 1, 2);
  EXPECT_THAT(write_in(2), is<SessionExpired>());
}

TEST_F(EndedSessions, EndThereTooIfTheyHaveExpiredInOneGroupOnly) {
  groups[1].pass(kTtl);
  groups.move("x", 1, 2);
  EXPECT_THAT(write_in(2), is<SessionExpired>());
}

TEST_F(EndedSessions, FollowTheirNamesThroughAGroupThatNeverHadThem) {
  close();
  groups.deliver_all(2);
  groups.move("x", 1, 3);
  groups.restart(3);
  groups.move("x", 3, 2);
  EXPECT_THAT(write_in(2), is<SessionExpired>());
}

TEST_F(EndedSessions, AreRememberedWhileACopyIsInTransit) {
  groups[2].apply(MoveNames{only("y"), GroupId(1)});
  close();
  for (int round = 0; round < 2; ++round) {
    for (const std::size_t group : {1u, 2u}) {
      groups.deliver(0, group);
      groups.deliver(group, 0);
    }
  }
  ASSERT_TRUE(groups.deliver_one(2, 1));
  EXPECT_THAT(write_in(1), is<SessionExpired>());
}

TEST_F(EndedSessions, AreForgottenOnceEveryGroupHasConfirmed) {
  close();
  groups.deliver_all(2);
  groups.move("x", 1, 3);
  EXPECT_EQ(groups.remembered_ends(), 3u);
  groups.deliver_all();
  EXPECT_EQ(groups.remembered_ends(), 0u);
}

TEST_F(EndedSessions, AreNotForgottenForTheReportOfAnExpiry) {
  groups.move("x", 1, 0);
  groups[1].pass(kTtl);
  close();
  groups.deliver_all(2);
  groups.move("x", 0, 3);
  groups.move("y", 2, 3);
  EXPECT_THAT(write_in(3), is<SessionExpired>());
}

TEST_F(EndedSessions, ConfirmAProvisionalGrantThatArrivesAfterTheClose) {
  auto request = detached("z", kTtl);
  request.provisional = Provisional::always;
  groups.move("z", 0, 2);
  ASSERT_THAT(groups[2].ask_as(session, 3, request), is<Granted>());
  groups[2].apply(MoveNames{only("z"), GroupId(1)});
  close();
  groups.deliver(0, 1);
  groups.deliver_all();
  EXPECT_TRUE(groups[1].holder("z"));
}

TEST_F(EndedSessions, AreForgottenWithTheRemovalOfTheGroups) {
  groups.remove_groups();
  groups.deliver(0, 1);
  close();
  groups.deliver_all();
  ASSERT_FALSE(groups[0].machine.shards().has_other_groups());
  EXPECT_THAT(groups[0].machine.placement()->ended_sessions, IsEmpty());
}

TEST_F(EndedSessions, AreNotReportedWithOtherNames) {
  close();
  groups.deliver_all(2);
  groups.move("a", 0, 1);
  groups.move("a", 1, 3);
  EXPECT_FALSE(groups[3].machine.shards().has_ended(session));
}

TEST_F(EndedSessions, AreReportedAgainWithNamesThatArriveLater) {
  groups.move("z", 0, 2);
  const auto write_z_in = [&](std::size_t group) {
    return groups[group].ask_as(session, 3, write("z", "done"));
  };
  ASSERT_THAT(write_z_in(2), is<StatusSet>());
  close();
  groups.deliver_all(2);
  groups.move("x", 1, 3);
  groups.move("z", 2, 1);
  groups.move("z", 1, 3);
  groups.move("z", 3, 2);
  EXPECT_THAT(write_z_in(2), is<SessionExpired>());
}

TEST_F(EndedSessions, AreNotReportedWithNamesBetweenAFewOfTheirOwn) {
  groups.move("xa", 0, 1);
  close();
  groups.deliver_all(2);
  groups.move("xa", 1, 3);
  EXPECT_FALSE(groups[3].machine.shards().has_ended(session));
}

TEST_F(EndedSessions, AreReportedWithANameThatTheyWereRefused) {
  groups.move("z", 0, 1);
  close();
  groups.deliver_all(2);
  ASSERT_THAT(groups[1].ask_as(session, 3, write("z", "done")), is<SessionExpired>());
  groups.move("z", 1, 2);
  EXPECT_THAT(groups[2].ask_as(session, 3, write("z", "done")), is<SessionExpired>());
}

TEST_F(EndedSessions, AreNotRememberedAgainForALateReport) {
  close();
  groups.deliver(0, 1);
  groups[1].apply(MoveNames{only("x"), GroupId(2)});
  groups.deliver(0, 2);
  for (const std::size_t group : {1u, 2u}) groups.deliver(group, 0);
  groups.deliver(0, 2);
  ASSERT_TRUE(groups.deliver_one(1, 2));
  EXPECT_FALSE(groups[2].machine.shards().has_ended(session));
}

TEST(EndsOfSessions, AreReportedInStepsBeforeTheNamesMove) {
  Limits limits;
  limits.tuning.move_sessions = 2;
  StagedGroups groups(limits);
  for (int i = 0; i < 5; ++i) {
    const auto session = groups[0].open();
    groups[0].ask(session, write("x", "done"));
    groups[0].apply(RegisterSession{session, GroupId(1)});
    groups[0].apply(CloseSession{session});
  }
  for (const std::size_t sent : {2u, 4u, 6u}) {
    EXPECT_EQ(groups.owner_of("x"), 0u);
    groups[0].apply(MoveNames{only("x"), GroupId(2)});
    EXPECT_EQ(groups.in_transit(0, 2), sent);
  }
  EXPECT_EQ(groups.owner_of("x"), std::nullopt);
}

TEST(EndsOfSessions, AreNotRememberedIfTheyWereActiveInNoOtherGroup) {
  StagedGroups groups;
  const auto session = groups[0].open();
  groups[0].ask(session, write("x", "done"));
  groups.move("x", 0, 1);
  ASSERT_TRUE(groups[1].machine.sessions().contains(session));
  groups[0].apply(CloseSession{session});
  EXPECT_EQ(groups.remembered_ends(), 0u);
  groups.deliver(0, 1);
  EXPECT_FALSE(groups[1].machine.sessions().contains(session));
}

// The hold has left without the session, and passes through a group that has an inactive copy.
TEST(EndsOfSessions, AreNotUndoneByADetachedHold) {
  StagedGroups groups;
  const auto session = groups[0].open(kTtl);
  groups[0].ask(session, write("x", "done"));
  groups.move("x", 0, 1);
  groups[0].take_detached(session, "y", kTtl);
  groups[0].ask(session, write("w", "running"));
  groups[0].apply(CloseSession{session});
  groups.move("y", 0, 2);
  groups.move("y", 2, 1);
  groups.move("y", 1, 2);
  groups.move("w", 0, 2);
  EXPECT_THAT(groups[2].ask_as(session, 3, write("w", "running")), is<Elsewhere>());
  groups.deliver_all();
  EXPECT_TRUE(groups[2].holder("y"));
}

// Otherwise the copies could move on for ever, each ahead of the message that ends it.
TEST(EndsOfSessions, KeepALateInactiveCopyOut) {
  StagedGroups groups;
  const auto session = groups[0].open();
  for (const auto* name : {"x", "y"}) groups[0].ask(session, write(name, "done"));
  groups.move("x", 0, 1);
  groups.move("y", 0, 2);
  groups[0].apply(CloseSession{session});
  groups.deliver(0, 1);
  groups.move("y", 2, 1);
  EXPECT_FALSE(groups[1].machine.sessions().contains(session));
}

// The first group has its copy from group 1, which is removed before it has passed the end on.
TEST(EndsOfSessions, AreNotUndoneByTheRemovalOfTheirGroup) {
  StagedGroups groups;
  const auto session = groups[2].open();
  for (const auto* name : {"x", "y"}) groups.move(name, 0, 2);
  for (const auto* name : {"x", "y"}) groups[2].ask(session, write(name, "done"));
  groups.move("y", 2, 1);
  groups.move("y", 1, 0);
  groups[2].apply(CloseSession{session});
  groups.remove_groups();
  for (const std::size_t group : {1u, 2u}) {
    groups.deliver(0, group);
    groups.deliver(group, 0);
  }
  EXPECT_THAT(groups[0].ask_as(session, 1, write("x", "done")), is<SessionExpired>());
}

// The request's first name is taken, so the hold has only the second.
struct HoldOfASecondName : testing::Test {
  static Acquire any_of_two(Acquire request) {
    request.locks.push_back({"b"});
    request.any = 1;
    return request;
  }

  // The session expires in group 1 while its owning group has renewed it.
  SessionId expire_holder(std::size_t owner, const Acquire& request) {
    for (const auto* name : {"a", "b"}) groups.move(name, 0, 1);
    groups[1].take_detached(groups[1].open(), "a", 3 * kTtl);
    const auto session = groups[owner].open(kTtl);
    groups[owner].apply(RegisterSession{session, GroupId(1)});
    groups.deliver_all();
    EXPECT_THAT(groups[1].ask_as(session, 1, any_of_two(request)), is<Granted>());
    groups.move("a", 1, 3);
    groups[1].pass(kTtl);
    return session;
  }

  StagedGroups groups;
};

TEST_F(HoldOfASecondName, LeavesAValidSnapshotInTheOwningGroup) {
  expire_holder(0, detached("a", 3 * kTtl));
  groups.move("b", 1, 2);
  groups.move("b", 2, 0);
  groups.restart(0);
  EXPECT_TRUE(groups[0].holder("b"));
}

TEST_F(HoldOfASecondName, IsNotRenewedAfterTheRemovalOfTheGroupInWhichItHasExpired) {
  const auto session = expire_holder(2, try_for("a"));
  groups.remove_groups();
  for (const std::size_t group : {1u, 2u, 3u}) {
    groups.deliver(0, group);
    groups.deliver(group, 0);
  }
  ASSERT_FALSE(groups[0].machine.shards().has_other_groups());
  EXPECT_THAT(groups[0].apply(KeepAlive{session}), is<SessionExpired>());
}

TEST(AdoptedSession, IsStillRenewedInTheGroupsThatAreRemovedLater) {
  StagedGroups groups;
  const auto session = groups[1].open(kTtl);
  groups[1].apply(RegisterSession{session, GroupId(2)});
  groups.deliver_all();
  groups.remove_groups();
  groups.deliver_all(2);
  EXPECT_THAT(base::get<KeptAlive>(groups[0].apply(KeepAlive{session})).visited,
              testing::Contains(GroupId(2)));
}

TEST(AdoptedSession, GetsAGrantOnItsOwnClockFromTheEntryThatClosesIt) {
  StagedGroups groups;
  const auto session = groups[1].open(kTtl);
  groups[0].pass(kTtl / 2);
  groups.remove_groups();
  groups.deliver_all();
  const auto renewed = base::get<KeptAlive>(groups[0].apply(KeepAlive{session})).lease.stamp;
  ASSERT_LT(renewed, groups[0].now);
  const Sequenced request{session, Sequence(1), Sequence(), detached("a", kTtl)};
  const auto applied = groups[0].machine.apply(groups[0].now, {request, CloseSession{session}});
  const auto& lease = base::get<Granted>(applied.answers.at(0).reply).lease;
  EXPECT_EQ(lease.stamp, renewed);
  EXPECT_EQ(lease.end, renewed + kTtl);
}

TEST(UsedNames, AreListedOnlyWhileTheyAreFew) {
  for (const auto& [count, padding] : {std::pair(16, 0u), {2, 252u}}) {
    const auto name_of = [size = padding](int number) {
      return std::to_string(1000 + number) + std::string(size, 'x');
    };
    UsedNames used = no_names();
    for (int i = 0; i < count; ++i) used.add({true, only(name_of(2 * i))}, base::kLevelFourth);
    EXPECT_TRUE(used.overlaps(only(name_of(2))));
    EXPECT_FALSE(used.overlaps(only(name_of(1))));
    used.add({true, only(name_of(99))}, base::kLevelFourth);
    EXPECT_TRUE(used.overlaps(only(name_of(1))));
  }
}

// Group 2 has acknowledged request 1, and has sent that mark to group 3 before it gets the request's name.
TEST(LateCopyOfARequest, IsRecognizedIfItsNameFollowsItsMark) {
  for (const bool has_used_names_around : {false, true}) {
    StagedGroups groups;
    const auto session = groups[0].open(kTtl);
    for (const auto& [name, group] : {std::pair("x", 1u), {"y", 2u}, {"w", 2u}}) {
      groups.move(name, 0, group);
      groups[0].apply(RegisterSession{session, GroupId(group)});
    }
    groups.deliver_all();
    ASSERT_THAT(groups[1].ask_as(session, 1, write("x", "running")), is<StatusSet>());
    ASSERT_THAT(groups[2].ask_as(session, 2, write("y", "running"), 1), is<StatusSet>());
    groups.move("y", 2, 3);
    if (has_used_names_around) groups[2].ask_as(session, 3, write("w", "running"), 1);
    for (const std::size_t from : {1u, 2u, 3u}) groups.move("x", from, (from + 1) % kGroupCount);
    EXPECT_THAT(groups[0].ask_as(session, 1, write("x", "running")), is<StaleSequence>());
  }
}

TEST(LateCopyOfARequest, StaysRefusedForLackOfRoomAfterItsNameHasMoved) {
  Limits limits;
  limits.replies_per_session = 2;
  StagedGroups groups(limits);
  const auto session = groups[0].open(kTtl);
  groups[0].apply(RegisterSession{session, GroupId(1)});
  for (const auto* name : {"a", "b"}) groups[0].ask(session, write(name, "done"));
  ASSERT_THAT(groups[0].ask(session, write("x", "done")), is<Refused>());
  groups.move("x", 0, 1);
  EXPECT_THAT(groups[1].ask_as(session, 3, write("x", "done")), is<Refused>());
}

// Sends writes and late copies of them, while sessions end, names move and messages are delayed.
class LateCopies {
 public:
  // A session does not list three names with the padding, and knows only their range.
  explicit LateCopies(std::uint64_t seed) : random_(seed), padding_(seed % 2 * 200, 'x') {
    for (std::size_t i = 0; i < kGroupCount; ++i) groups[i].checks_each_command = false;
  }

  void step() {
    const auto kind = random_.below(40);
    if (sent_.empty() || kind == 0) return send(groups[any_group()].open(kTtl));
    const SessionId session = sent_[random_.below(sent_.size())].session;
    if (kind < 7) return send(session);
    if (kind == 7) return void(groups[owning_group_of(session).value].apply(CloseSession{session}));
    if (kind == 8) return groups[any_group()].pass(kTtl / 2);
    if (kind == 9) return groups.restart(any_group());
    if (kind < 18) return move();
    deliver_some();
  }

  void deliver_some() {
    const auto from = any_group(), to = any_group();
    for (auto count = 1 + random_.below(4); count > 0; --count) groups.deliver_one(from, to);
  }

  // Returns false if one would be executed again, which gives it another revision. No group changes.
  bool repeat_all() {
    return std::ranges::all_of(sent_, [&](const Sequenced& request) {
      const auto owner = groups.owner_of(name_in(request.operation));
      const auto first = revisions_.find(request.sequence);
      if (!owner || first == revisions_.end()) return true;
      const Reply reply =
          Machine(groups[*owner].machine).apply(groups[*owner].now, {request}).answers.back().reply;
      return !base::holds_alternative<StatusSet>(reply) ||
             base::get<StatusSet>(reply).revision == first->second;
    });
  }

  StagedGroups groups;

 private:
  std::size_t any_group() { return random_.below(kGroupCount); }
  std::string any_name() { return "n" + std::to_string(random_.below(4)) + padding_; }

  void move() {
    const auto name = any_name();
    if (const auto owner = groups.owner_of(name))
      groups[*owner].apply(MoveNames{only(name), GroupId(any_group())});
  }

  // A hold makes the session active in every group to which its name moves.
  void send(SessionId session) {
    const auto name = any_name();
    const std::array<Operation, 4> operations{try_for(name), detached(name, kTtl), write(name, "done"),
                                              write(name, "done")};
    const Operation& operation = operations.at(random_.below(operations.size()));
    const Sequence acknowledged(random_.below(2) * sent_.size());
    sent_.push_back({session, Sequence(sent_.size() + 1), acknowledged, operation});
    const auto owner = groups.owner_of(name_in(operation));
    if (!owner) return;
    const auto home = owning_group_of(session).value;
    groups[home].apply(RegisterSession{session, GroupId(*owner)});
    groups.deliver(home, *owner);
    const Reply reply = groups[*owner].apply(sent_.back());
    if (const auto* written = base::get_if<StatusSet>(&reply))
      revisions_[sent_.back().sequence] = written->revision;
  }

  base::Random random_;
  std::string padding_;
  std::vector<Sequenced> sent_;
  std::map<Sequence, Revision> revisions_;
};

TEST(EndsOfSessions, LetNoLateCopyRunAgainAndLeaveNothingBehind) {
  for (std::uint64_t seed = 1; seed <= 1000; ++seed) {
    SCOPED_TRACE(seed);
    LateCopies run(seed);
    for (int step = 0; step < 150; ++step) {
      run.step();
      ASSERT_TRUE(run.repeat_all());
    }
    run.groups.deliver_all();
    ASSERT_TRUE(run.repeat_all());
    ASSERT_EQ(run.groups.remembered_ends(), 0u);
  }
}

}  // namespace
}  // namespace lock
