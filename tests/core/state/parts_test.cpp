// The tables of the state machine, without a Machine.
#include <gtest/gtest.h>

#include "core/state/parts/state.hpp"

namespace lock {
namespace {

class Parts : public testing::Test {
 protected:
  Parts() {
    state.head.last = {SessionId(9), Token(9), Revision(9), 9, 9, 9};
    Session session;
    session.ttl = Millis(5'000);
    session.owner = kId;
    session.end = LogTime{6'000};
    session.acknowledged = Sequence(9);
    state.sessions.add(kId, session, true);
    Policy::State rules;
    rules.quotas["*"].locks = 10;
    rules.quotas["b*"].locks = 10;
    state.set_policy(Policy(rules));
  }

  static Hold hold_of(const std::vector<std::string>& names) {
    Hold hold;
    hold.owner = hold.acquirer = kId;
    for (const auto& name : names) hold.locks.push_back({name, Exclusive{}});
    hold.entries = {{kId, Sequence(1), true}};
    hold.detached_end = LogTime{3'000};
    return hold;
  }
  static RecordState finished_record() {
    RecordState record;
    record.state = "done";
    record.value = base::Bytes(std::string("four"));
    record.revision = Revision(1);
    record.touched = 1;
    record.end = LogTime{4'000};
    return record;
  }
  static KeyState bound_key() {
    return {base::Bytes(std::string("v")), Revision(2), Revision(2), 1, LogTime{2'000}, kId};
  }
  void add_one_of_each() {
    state.locks.add_hold(Token(1), hold_of({"a", "b"}), state.sessions);
    state.records.put("b", finished_record());
    state.keys.put("k", bound_key());
  }

  static constexpr SessionId kId{1};
  State state{{base::kLevelNewest, Limits(), LogTime{1'000}}};
};

TEST_F(Parts, IndexAHoldByNameSessionExpiryAndQuota) {
  state.locks.add_hold(Token(1), hold_of({"a", "b"}), state.sessions);
  EXPECT_EQ(state.locks.find("b")->holders.at(0).token, Token(1));
  EXPECT_EQ(state.sessions.at(kId).entries.at(Sequence(1)), Token(1));
  EXPECT_EQ(state.next_expiry()->first, (Expiry{LogTime{3'000}, Expiry::Kind::hold, 1}));
  EXPECT_EQ(state.usage(0).locks, 2u);
  EXPECT_EQ(state.usage(1).locks, 1u);
  state.check();
}

TEST_F(Parts, EndALeaseWithTheLastDetachedEntry) {
  state.locks.add_hold(Token(1), hold_of({"a"}), state.sessions);
  state.locks.add_entry(Token(1), {kId, Sequence(2), false}, state.sessions);
  state.locks.remove_entries(Token(1), state.sessions, [](const HoldEntry& entry) { return entry.detached; });
  EXPECT_EQ(state.locks.holds().at(Token(1)).detached_end, std::nullopt);
  EXPECT_EQ(state.next_expiry()->first.kind, Expiry::Kind::session);
  state.check();
}

TEST_F(Parts, ExpireInOneOrder) {
  add_one_of_each();
  EXPECT_EQ(state.next_expiry()->second.view(), "k");
  state.keys.take("k");
  EXPECT_EQ(state.next_expiry()->first.kind, Expiry::Kind::hold);
  state.locks.extend_lease(Token(1), LogTime{4'001});
  EXPECT_EQ(state.next_expiry()->second.view(), "b");
}

TEST_F(Parts, CountTheSameUsageWhetherRowsOrQuotasCameFirst) {
  add_one_of_each();
  const Policy policy = state.access.policy();
  const Usage all = state.usage(0), of_b = state.usage(1);
  EXPECT_EQ(all, (Usage{2, 0, 2, 7}));
  EXPECT_EQ(of_b, (Usage{1, 0, 1, 5}));
  state.set_policy(Policy());
  state.set_policy(policy);
  EXPECT_EQ(state.usage(0), all);
  EXPECT_EQ(state.usage(1), of_b);
}

TEST_F(Parts, LeaveNoIndexEntryAfterAnExportAndShiftTimesOnImport) {
  State other = state;
  add_one_of_each();
  Selection selection{only("b")};
  state.locks.select_tied(selection, state.sessions, {}, 10);
  EXPECT_TRUE(selection.has("a"));
  ExportedState exported;
  state.records.export_names(selection, state.locks, exported);
  state.locks.export_names(selection, state.sessions, exported);
  state.keys.export_names({key_scope()}, state.sessions, exported);
  EXPECT_EQ(state.digest(), other.digest());
  EXPECT_EQ(state.usage(0), Usage());
  state.check();

  const ClockShift shift{LogTime{500}, LogTime{1'000}};
  other.locks.import_names(exported, shift, other.sessions);
  other.records.import_names(exported, shift, other.head.last.touch);
  other.keys.import_range(exported, shift);
  EXPECT_EQ(other.locks.holds().at(Token(1)).detached_end, LogTime{3'500});
  EXPECT_EQ(other.records.find("b")->end, LogTime{4'500});
  EXPECT_EQ(other.keys.find("k")->end, LogTime{2'500});
  EXPECT_EQ(other.keys.first_bound_to(kId), "k");
  other.check();
}

TEST_F(Parts, RejectInASnapshotWhatTheirInvariantsReject) {
  KeyState key = bound_key();
  key.session = SessionId(2);
  Validator validator(state.head, state.shards);
  EXPECT_STREQ(state.keys.restore("k", key, state.sessions, validator), "a key's session is missing");
  state.keys.put("k", key);
  EXPECT_THROW(state.check(), base::CheckFailed);
}

TEST_F(Parts, KeepAMessageUntilItIsAcknowledged) {
  const auto message = std::make_shared<const GroupMessage>(GroupMessage{RemoteSessionEnded{kId}});
  ShardState shards{Placement()};
  shards.send(GroupId(1), message);
  const ShardState copy = shards;
  EXPECT_EQ(shards.send(GroupId(1), message).number, 2u);
  shards.acknowledge(GroupId(1), 1);
  EXPECT_EQ(shards.in_transit(GroupId(1)), (SentMessage{GroupId(1), 2}));
  shards.acknowledge(GroupId(1), 2);
  EXPECT_EQ(shards.in_transit(GroupId(1)), std::nullopt);
  EXPECT_EQ(copy.in_transit(GroupId(1)), (SentMessage{GroupId(1), 1}));
}

}  // namespace
}  // namespace lock
