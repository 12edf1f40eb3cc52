// A job's wait queue moves to a group that already knows that its first waiter has given up.
#include "core/state/snapshot/image.hpp"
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
    deliver_messages(source_.machine, target.machine);
    source_.take_detached(source_.open(), "job", kHeldFor);
    const SessionId first = source_.open();
    second_ = source_.open();
    Once job;
    job.name = "job";
    job.keep = kKeep;
    for (const SessionId waiter : {first, second_}) EXPECT_THAT(source_.ask(waiter, job), is<Queued>());
    source_.apply(RegisterSession{first, target.machine.group()});
    deliver_messages(source_.machine, target.machine);
    target.apply(KeepAlive{.session = first, .acknowledged = Sequence(1)});
    source_.apply(MoveNames{only("job"), target.machine.group()});
    deliver_messages(source_.machine, target.machine);
  }

  std::optional<Reply> reply_when_the_name_is_free() {
    target.pass(kHeldFor);
    return target.late(second_, Sequence(1));
  }
  // Returns the error of loading a snapshot, or an empty string.
  std::string error_of_snapshot() const {
    ImageReader reader{Limits{}};
    const auto fed = reader.feed(Image(target.machine).piece({}, 1u << 20).bytes);
    if (!fed) return fed.error();
    const auto read = reader.finish();
    return read.ok() ? "" : read.error();
  }

  World target;

 private:
  World source_;
  SessionId second_;
};

TEST(MovedWaiters, KeepTheRecordOfTheirJobFromExpiring) {
  MovedJobQueue moved(base::kLevelFourth);
  EXPECT_FALSE(moved.target.machine.records().at("job").end);
  EXPECT_EQ(moved.error_of_snapshot(), "");
  EXPECT_THAT(moved.reply_when_the_name_is_free(), testing::Optional(is<Granted>()));
}

TEST(MovedWaiters, AreCanceledIfTheRecordOfTheirJobHasExpiredBelowLevel4) {
  for (const auto level : {base::Level(2), base::kLevelThird}) {
    MovedJobQueue moved(level);
    EXPECT_TRUE(moved.target.machine.records().at("job").end);
    EXPECT_EQ(moved.error_of_snapshot(), "");
    moved.target.pass(2 * MovedJobQueue::kKeep);
    EXPECT_FALSE(moved.target.machine.records().contains("job"));
    EXPECT_EQ(moved.error_of_snapshot(), "");
    EXPECT_THAT(moved.reply_when_the_name_is_free(), testing::Optional(is<Cancelled>()));
  }
}

TEST(MovedWaiters, WithoutARecordSurviveTheRiseToLevel4) {
  for (const Millis waited : {Millis(0), 2 * MovedJobQueue::kKeep}) {
    MovedJobQueue moved(base::kLevelThird);
    moved.target.pass(waited);
    moved.target.machine.raise(base::kLevelFourth);
    EXPECT_EQ(moved.error_of_snapshot(), "");
    EXPECT_THAT(moved.reply_when_the_name_is_free(), testing::Optional(is<Cancelled>()));
  }
}

}  // namespace
}  // namespace lock
