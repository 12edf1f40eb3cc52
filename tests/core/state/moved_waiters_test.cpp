// A job's wait queue moves to a group that already knows that its first waiter has given up.
#include "founding.hpp"
#include "world.hpp"

namespace lock {
namespace {

class MovedJobQueue {
 public:
  static constexpr Millis kKeep{500};
  static constexpr Millis kHeldFor{2'000};

  explicit MovedJobQueue(base::Level level) : source_({}, level) {
    target.machine = add_group(source_.machine);
    target.checks_each_command = false;
    deliver_messages(source_.machine, target.machine);
    source_.take_detached(source_.open(), "job", kHeldFor);
    const SessionId first = source_.open();
    second = source_.open();
    Once job;
    job.name = "job";
    job.keep = kKeep;
    for (const SessionId waiter : {first, second}) EXPECT_THAT(source_.ask(waiter, job), is<Queued>());
    source_.apply(RegisterSession{first, target.machine.group()});
    deliver_messages(source_.machine, target.machine);
    target.apply(KeepAlive{.session = first, .acknowledged = Sequence(1)});
    source_.apply(MoveNames{only("job"), target.machine.group()});
    deliver_messages(source_.machine, target.machine);
  }

  // World::pass() would check the state.
  Reply reply_when_the_name_is_free() {
    const auto applied = target.machine.apply(target.now + kHeldFor, {});
    EXPECT_EQ(applied.answers.size(), 1u);
    EXPECT_EQ(applied.answers.at(0).session, second);
    return applied.answers.at(0).reply;
  }

  World target;
  SessionId second;

 private:
  World source_;
};

TEST(MovedWaiters, KeepTheRecordOfTheirJobFromExpiring) {
  MovedJobQueue moved(base::kLevelFourth);
  EXPECT_FALSE(moved.target.machine.records().at("job").end);
  moved.target.machine.check();
  EXPECT_THAT(moved.reply_when_the_name_is_free(), is<Granted>());
}

TEST(MovedWaiters, AreCanceledIfTheRecordOfTheirJobHasExpiredBelowLevel4) {
  for (const auto level : {base::Level(2), base::kLevelThird}) {
    MovedJobQueue moved(level);
    EXPECT_TRUE(moved.target.machine.records().at("job").end);
    EXPECT_THAT(moved.reply_when_the_name_is_free(), is<Cancelled>());
    moved.target.machine.check();
  }
}

}  // namespace
}  // namespace lock
