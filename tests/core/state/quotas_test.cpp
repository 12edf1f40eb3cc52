// Quotas on patterns of names. World compares the counted usage with a recount after every
// command.
#include "world.hpp"

namespace lock {
namespace {

class Quotas : public testing::Test {
 protected:
  explicit Quotas(base::Level level = base::kLevelNewest) : world({}, level) {}

  void bound(const std::string& names, Quota quota) {
    ASSERT_THAT(world.apply(ChangePolicy{{SetQuota{names, quota}}, {}}), is<PolicyChanged>());
  }
  Usage used(const std::string& names) { return world.machine.policy({}, world.now).quotas.at(names).usage; }

  World world;
  SessionId a = world.open(), b = world.open(), c = world.open();
};

TEST_F(Quotas, LimitHeldNames) {
  bound("team/*", {.locks = 2});
  world.take(a, "team/1");
  const auto token = world.take(a, "team/2");
  EXPECT_THAT(world.ask(a, try_for("team/3")), refused_because("for team/* (locks in use: at most 2)"));
  EXPECT_THAT(world.ask(a, try_for("other")), is<Granted>());
  // A request that waits for a counted name adds nothing to the usage.
  EXPECT_THAT(world.ask(b, wait_for("team/2")), is<Queued>());
  world.ask(a, Release{"team/2", token});
  EXPECT_TRUE(world.has(b));
  EXPECT_EQ(used("team/*").locks, 2u);
}

TEST_F(Quotas, DoNotCountTheHoldersOfASemaphoreAsWaiters) {
  bound("team/*", {.locks = 1, .waiters = 0});
  for (const auto holder : {a, b, c})
    EXPECT_THAT(world.ask(holder, acquire({{"team/1", Counted{3}}})), is<Granted>());
  EXPECT_EQ(used("team/*").holders, 2u);
}

TEST_F(Quotas, LeaveATenthOfTheFurtherHoldersToOtherNames) {
  bound("team/*", {.waiters = 1});
  ASSERT_THAT(world.apply(Configure{{{"names_per_request", 250}}}), is<Settings>());
  world.checks_each_command = false;
  std::vector<Wanted> names;
  for (int i = 100; i < 350; ++i) names.push_back({"team/" + std::to_string(i), Shared{}});
  for (int i = 0; i <= 180'000 / 250; ++i)
    ASSERT_THAT(world.ask(world.open(), acquire(names)), is<Granted>());
  EXPECT_THAT(world.ask(a, acquire({names.front()})), refused_because("too many holders"));
  for (const auto holder : {a, b})
    EXPECT_THAT(world.ask(holder, acquire({{"other", Shared{}}})), is<Granted>());
}

class QuotasAtLevelFour : public Quotas {
 protected:
  QuotasAtLevelFour() : Quotas(base::kLevelFourth) {}
};

TEST_F(QuotasAtLevelFour, LimitTheFurtherHoldersOfSharedLocks) {
  bound("team/*", {.locks = 1, .waiters = 1});
  const auto reader = acquire({{"team/1", Shared{}}});
  const auto first = base::get<Granted>(world.ask(a, reader)).token;
  EXPECT_THAT(world.ask(b, reader), is<Granted>());
  EXPECT_THAT(world.ask(c, reader), refused_because("further holders"));
  EXPECT_EQ(used("team/*").holders, 1u);
  EXPECT_THAT(world.ask(b, reader), is<Granted>());
  world.ask(a, Release{"team/1", first});
  EXPECT_THAT(world.ask(c, reader), is<Granted>());
}

TEST_F(QuotasAtLevelFour, LetTheFirstReaderWaitForAWriter) {
  bound("team/*", {.waiters = 1});
  const auto reader = [](const char* name) { return Acquire{{{name, Shared{}}}, true, std::nullopt, ""}; };
  for (const auto holder : {a, b}) EXPECT_THAT(world.ask(holder, reader("team/1")), is<Granted>());
  EXPECT_THAT(world.ask(a, Acquire{{{"team/2", Exclusive{}}}, true, std::nullopt, ""}), is<Granted>());
  EXPECT_THAT(world.ask(c, reader("team/2")), is<Queued>());
}

TEST_F(QuotasAtLevelFour, LetAClientWaitForAFullSemaphore) {
  bound("team/*", {.waiters = 1});
  const Acquire permit{{{"team/1", Counted{2}}}, true, std::nullopt, ""};
  for (const auto holder : {a, b}) EXPECT_THAT(world.ask(holder, permit), is<Granted>());
  EXPECT_THAT(world.ask(c, permit), is<Queued>());
}

// A waiter is granted all its names, whatever has been acquired in the meantime.
TEST_F(Quotas, CountNamesThatAreWaitedForOrKeptClosed) {
  bound("team/*", {.locks = 2});
  const auto token = world.take(a, "team/1");
  ASSERT_THAT(world.ask(b, acquire({{"team/1"}, {"team/2"}})), is<Queued>());
  EXPECT_THAT(world.ask(c, try_for("team/3")), refused_because("locks in use: at most 2)"));
  world.ask(b, Cancel{world.last(b)});
  ASSERT_THAT(world.ask(c, Break{"team/1", token, "a test"}), is<Broken>());
  world.take(c, "team/2");
  EXPECT_THAT(world.ask(c, try_for("team/3")), refused_because("locks in use: at most 2)"));
  world.ask(a, Release{"team/1", token});
  EXPECT_THAT(world.ask(c, try_for("team/3")), is<Granted>());
}

TEST_F(Quotas, CountASemaphoreOnce) {
  bound("*", {.locks = 1});
  ASSERT_THAT(world.ask(a, acquire({{"x", Counted{2}}})), is<Granted>());
  EXPECT_THAT(world.ask(b, acquire({{"x", Counted{2}}})), is<Granted>());
}

TEST_F(Quotas, LimitQueueEntries) {
  bound("team/*", {.waiters = 1});
  world.take(a, "team/1");
  ASSERT_THAT(world.ask(b, wait_for("team/1")), is<Queued>());
  EXPECT_THAT(world.ask(c, wait_for("team/1")), refused_because("for team/* (waiters: at most 1)"));
  world.ask(b, Cancel{world.last(b)});
  EXPECT_THAT(world.ask(c, wait_for("team/1")), is<Queued>());
}

TEST_F(Quotas, LimitRecordsAndTheirBytes) {
  bound("team/*", {.records = 2, .bytes = 30});
  ASSERT_THAT(world.ask(a, write("team/1", "done")), is<StatusSet>());
  ASSERT_THAT(world.ask(a, write("team/2", "done")), is<StatusSet>());
  EXPECT_THAT(world.ask(a, write("team/3", "done")), refused_because("(status records: at most 2)"));
  auto large = write("team/2", "done");
  large.value = std::string(19, 'x');
  EXPECT_THAT(world.ask(a, large), refused_because("bytes of status records: at most 30)"));
  large.value.pop_back();
  EXPECT_THAT(world.ask(a, large), is<StatusSet>());
  EXPECT_EQ(used("team/*"), (Usage{.records = 2, .bytes = 30}));
}

TEST_F(Quotas, AJobsOutcomeIsKeptWithoutOutputThatDoesNotFit) {
  bound("job", {.bytes = 10});
  Once job;
  job.name = "job";
  const auto token = base::get<Granted>(world.ask(a, job)).token;
  ASSERT_THAT(world.ask(a, FinishOnce{"job", token, 0, base::Bytes("more than ten")}), is<OnceFinished>());
  const auto record = world.machine.view("job", world.now).record;
  EXPECT_EQ(record->state, "done");
  EXPECT_TRUE(record->cut && record->value.size() == 0);
}

TEST_F(Quotas, CountWhatIsThereWhenTheyBegin) {
  world.take(a, "team/1");
  world.ask(a, write("team/1", "done"));
  world.ask(b, wait_for("team/1"));
  bound("team/*", {.locks = 1});
  EXPECT_EQ(used("team/*"), (Usage{1, 1, 1, 6}));
  EXPECT_THAT(world.ask(a, try_for("team/2")), refused_because("locks in use: at most 1)"));
  bound("team/*", {});
  EXPECT_THAT(world.ask(a, try_for("team/2")), is<Granted>());
}

TEST_F(Quotas, ALowerOneEndsNothing) {
  world.ask(a, write("x/1", "done"));
  world.ask(a, write("x/2", "done"));
  bound("x/*", {.records = 1, .bytes = 1});
  EXPECT_THAT(world.ask(a, write("x/1", "failed")), is<StatusSet>());
  EXPECT_THAT(world.ask(a, write("x/3", "done")), refused_because("(status records: at most 1)"));
}

}  // namespace
}  // namespace lock
