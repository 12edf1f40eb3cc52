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
  Machine owner;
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

}  // namespace
}  // namespace lock
