// When the state `running` of a status record becomes `lost`.
#include "core/state/snapshot/image.hpp"
#include "world.hpp"

namespace lock {
namespace {

struct Writer {
  explicit Writer(base::Level level = base::kLevelNewest, Mode mode = Exclusive{})
      : world({}, level), session(world.open(Millis(1'000))) {
    token = base::get<Granted>(world.ask(session, acquire({{"a", mode}}))).token;
    auto running = write("a", "running");
    running.token = token;
    running.value = "half";
    EXPECT_THAT(world.ask(session, running), is<StatusSet>());
  }
  const RecordState& record() const { return world.machine.records().at("a"); }
  SessionId add_waiter() {
    const SessionId waiter = world.open(Millis(60'000));
    EXPECT_THAT(world.ask(waiter, wait_for("a")), is<Queued>());
    return waiter;
  }

  World world;
  SessionId session;
  Token token;
};

TEST(OrphanedRecords, AreLostWhenTheHoldExpires) {
  Writer writer;
  const auto before = writer.record();
  writer.world.pass(Millis(1'000));
  EXPECT_EQ(writer.record().state, "lost");
  EXPECT_GT(writer.record().revision, before.revision);
  EXPECT_EQ(writer.record().value.view(), "half");
  EXPECT_EQ(writer.record().end, before.end);
}

TEST(OrphanedRecords, StayRunningBelowLevel4) {
  Writer writer(base::kLevelThird);
  writer.world.pass(Millis(1'000));
  EXPECT_EQ(writer.record().state, "running");
}

TEST(OrphanedRecords, AreLostAfterAReleaseOnlyIfTheCommandHasFailed) {
  for (const bool has_failed : {false, true}) {
    Writer writer;
    writer.world.ask(writer.session, Leave{Sequence(1), "a", has_failed});
    EXPECT_EQ(writer.record().state, has_failed ? "lost" : "running");
  }
}

TEST(OrphanedRecords, AreLostOnceAWaiterHasReleasedWithoutWriting) {
  Writer writer;
  const SessionId waiter = writer.add_waiter();
  writer.world.pass(Millis(1'000));
  ASSERT_TRUE(writer.world.has(waiter));
  EXPECT_EQ(writer.record().state, "running");
  ImageReader reader{Limits{}};
  ASSERT_TRUE(reader.feed(Image(writer.world.machine).piece({}, 1u << 20).bytes).ok());
  writer.world.machine = reader.finish().value();
  writer.world.ask(waiter, Leave{Sequence(1)});
  EXPECT_EQ(writer.record().state, "lost");
}

TEST(OrphanedRecords, BelongToAWaiterThatWrites) {
  Writer writer;
  const SessionId waiter = writer.add_waiter();
  writer.world.pass(Millis(1'000));
  auto running = write("a", "running");
  running.token = writer.world.holder("a")->token;
  writer.world.ask(waiter, running);
  writer.world.ask(waiter, Leave{Sequence(1)});
  EXPECT_EQ(writer.record().state, "running");
}

TEST(OrphanedRecords, AreLostWhenTheWaiterForABrokenLockGivesUp) {
  Writer writer;
  const SessionId waiter = writer.add_waiter();
  writer.world.ask(waiter, Break{"a", writer.token, "a test"});
  EXPECT_EQ(writer.record().state, "running");
  writer.world.ask(waiter, Cancel{Sequence(1)});
  EXPECT_EQ(writer.record().state, "lost");
}

TEST(OrphanedRecords, AreNotTakenOverByAClientThatAlreadySharedTheLock) {
  Writer writer(base::kLevelNewest, Shared{});
  ASSERT_THAT(writer.world.ask(writer.world.open(), acquire({{"a", Shared{}}})), is<Granted>());
  writer.world.pass(Millis(1'000));
  EXPECT_EQ(writer.record().state, "lost");
}

}  // namespace
}  // namespace lock
