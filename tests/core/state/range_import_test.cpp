// Ranges that arrive while other messages between the groups are delayed.
#include <gtest/gtest.h>

#include "core/state/snapshot/image.hpp"
#include "founding.hpp"

namespace lock {
namespace {

Reply reply_to(Machine& machine, const Command& command) {
  return machine.apply(machine.stamp(), {command}).answers.back().reply;
}

TEST(RangeImport, LeavesAStateThatASnapshotRestoresWhenADetachedHoldOvertakesTheEndOfItsSession) {
  // From level 4, the end of the session travels ahead of the hold.
  Machine owner(Limits{}, base::kLevelThird);
  Machine importer = add_group(owner), exporter = add_group(owner);
  OpenSession open;
  open.ttl = Millis(10'000);
  const SessionId id = base::get<SessionOpened>(reply_to(owner, open)).session;
  reply_to(owner, MoveNames{only("n"), exporter.group()});
  reply_to(owner, RegisterSession{id, importer.group()});
  reply_to(owner, RegisterSession{id, exporter.group()});
  deliver_messages(owner, importer);
  deliver_messages(owner, exporter);
  const Acquire detached{{{"n", Exclusive{}}}, true, Millis(10'000), ""};
  const Token token = base::get<Granted>(reply_to(exporter, Sequenced{id, Sequence(1), {}, detached})).token;

  // Only the exporter learns that the session has ended, so the hold moves without its reply.
  reply_to(owner, CloseSession{id});
  deliver_messages(owner, exporter);
  reply_to(exporter, MoveNames{only("n"), importer.group()});
  deliver_messages(exporter, importer);
  ASSERT_TRUE(importer.sessions().contains(id));
  ASSERT_TRUE(importer.holds().contains(token));

  ImageReader reader{Limits{}};
  const auto fed = reader.feed(Image(importer).piece({}, 1u << 20).bytes);
  ASSERT_TRUE(fed.ok()) << fed.error();
  EXPECT_EQ(reader.finish()->digest(), importer.digest());
  importer.check();
  deliver_messages(owner, importer);
  EXPECT_TRUE(importer.holds().contains(token));
  importer.check();
}

// Level 3 lets the hold overtake the report of the expiry.
TEST(RangeImport, LeavesAValidStateWhenADetachedHoldOfAnExpiredSessionReachesItsOwningGroup) {
  Machine owner(Limits{}, base::kLevelThird);
  Machine holder = add_group(owner), between = add_group(owner);
  const SessionId id = base::get<SessionOpened>(reply_to(owner, OpenSession{Millis(1'000), "", {}})).session;
  reply_to(owner, MoveNames{only("n"), holder.group()});
  reply_to(owner, RegisterSession{id, holder.group()});
  for (Machine* group : {&holder, &between}) deliver_messages(owner, *group);
  reply_to(holder, Sequenced{id, Sequence(1), {}, Acquire{{{"n", Exclusive{}}}, true, Millis(10'000), ""}});
  holder.apply(holder.stamp() + Millis(1'000), {MoveNames{only("n"), between.group()}});
  deliver_messages(holder, between);
  reply_to(between, MoveNames{only("n"), owner.group()});
  deliver_messages(between, owner);
  ASSERT_TRUE(owner.sessions().contains(id));
  ASSERT_FALSE(owner.holds().empty());

  ImageReader reader{Limits{}};
  const auto fed = reader.feed(Image(owner).piece({}, 1u << 20).bytes);
  EXPECT_TRUE(fed.ok()) << fed.error();
}

SessionId open_session(Machine& machine) {
  return base::get<SessionOpened>(reply_to(machine, OpenSession{Millis(10'000), "", {}})).session;
}

TEST(RangeImport, GivesAStoredGrantNoMoreTimeThanItsHold) {
  Machine first;
  Machine second = add_group(first);
  const SessionId id = open_session(first);
  // The reply is filed under "a", and the hold is of "b".
  reply_to(first,
           Sequenced{open_session(first), Sequence(1), {}, Acquire{{{"a", Exclusive{}}}, true, {}, ""}});
  Acquire any{{{"a", Exclusive{}}, {"b", Exclusive{}}}, true, Millis(1'000), ""};
  any.any = 1;
  const Sequenced request{id, Sequence(1), {}, any};
  const Token token = base::get<Granted>(reply_to(first, request)).token;
  reply_to(first, MoveNames{only("b"), second.group()});
  deliver_messages(first, second);
  reply_to(first, MoveNames{only("a"), second.group()});
  second.apply(second.stamp() + Millis(300), {});
  deliver_messages(first, second);
  EXPECT_EQ(base::get<Granted>(reply_to(second, request)).lease.end, second.holds().at(token).detached_end);
}

TEST(RangeImport, BringsTheSessionThatMustConfirmABreak) {
  Machine first;
  Machine second = add_group(first);
  const SessionId id = open_session(first), other = open_session(first);
  reply_to(first, Sequenced{other, Sequence(1), {}, Acquire{{{"a", Exclusive{}}}, true, {}, ""}});
  Acquire any{{{"a", Exclusive{}}, {"b", Exclusive{}}}, true, {}, ""};
  any.any = 1;
  const Token token = base::get<Granted>(reply_to(first, Sequenced{id, Sequence(1), {}, any})).token;
  reply_to(first, Sequenced{other, Sequence(2), {}, Break{"b", token, "a test"}});
  reply_to(first, MoveNames{only("b"), second.group()});
  deliver_messages(first, second);
  ASSERT_TRUE(second.blocks().contains(token));
  reply_to(first, CloseSession{id});
  deliver_messages(first, second);
  EXPECT_FALSE(second.blocks().contains(token));
}

TEST(RangeImport, RefusesAWaiterThatLostItsPermissionInTransit) {
  Machine first;
  Machine second = add_group(first);
  const Identity root{"root"}, ci{"ci"};
  const Allow may_lock{"ci", "n", {Right::lock}};
  reply_to(first, ChangePolicy{{Allow{"root", "*", {Right::administer}}, may_lock}, root});
  const auto open = [&](const Identity& by) {
    return base::get<SessionOpened>(reply_to(first, OpenSession{Millis(10'000), "", {}, {}, {}, by})).session;
  };
  const SessionId holder = open(root), waiter = open(ci);
  const Acquire acquire{{{"n", Exclusive{}}}, true, std::nullopt, ""};
  reply_to(first, Sequenced{holder, Sequence(1), {}, acquire, root});
  reply_to(first, Sequenced{waiter, Sequence(1), {}, acquire, ci});
  reply_to(first, MoveNames{only("n"), second.group(), root});
  deliver_messages(first, second);

  reply_to(second, MoveNames{only("n"), first.group(), root});
  reply_to(first, ChangePolicy{{Disallow{may_lock.who, may_lock.names, may_lock.rights}}, root});
  deliver_messages(second, first);

  const auto reply = reply_to(first, Sequenced{waiter, Sequence(1), {}, acquire, ci});
  ASSERT_TRUE(base::holds_alternative<Refused>(reply)) << name_of(reply);
  EXPECT_EQ(base::get<Refused>(reply).code, Code::lacks_right);
  first.check();
}

}  // namespace
}  // namespace lock
