// At level 2 a transaction could write a key in a group that didn't own it.
#include "core/state/snapshot/merge.hpp"
#include "founding.hpp"
#include "world.hpp"

namespace lock {
namespace {

// 600 keys of level 2, of which the first 512 have moved to the second group.
class StrayKeys : public testing::Test {
 protected:
  StrayKeys() {
    deliver_messages(source_.machine, target_.machine);
    for (int first = 0; first < 600; first += 200) {
      Transaction puts;
      for (int i = first; i < first + 200; ++i) puts.writes.push_back(put_of(i, "old"));
      source_.ask(in_source_, puts);
    }
    step(source_, target_);
  }

  static std::string key_at(int number) { return "k" + std::to_string(1'000 + number); }
  static KeyWrite put_of(int number, const char* value) {
    return PutKey{key_at(number), base::Bytes(value), {}, {}};
  }
  static World group_beside(World& first) {
    World world;
    world.machine = add_group(first.machine);
    return world;
  }
  static void step(World& from, World& to) {
    from.apply(MoveNames{beginning_with("kv:"), to.machine.group()});
    deliver_messages(from.machine, to.machine);
    to.machine.check();
  }
  static std::string value_in(const Machine& machine, int number) {
    return std::string(machine.keys().at(key_at(number)).value.view());
  }

  World source_{{}, base::Level(2)};
  World target_ = group_beside(source_);
  SessionId in_source_ = source_.open(), in_target_ = target_.open();
};

TEST_F(StrayKeys, ThatWereWrittenAheadOfTheMoveKeepTheirValue) {
  target_.ask(in_target_, Transaction{{}, {}, {put_of(0, "new"), put_of(599, "new")}});
  const auto united = merge_groups({source_.machine, target_.machine});
  ASSERT_TRUE(united.ok()) << united.error();
  EXPECT_EQ(value_in(united->machine, 599), "new");
  step(source_, target_);
  EXPECT_EQ(target_.machine.keys().size(), 600u);
  EXPECT_EQ(value_in(target_.machine, 599), "new");
}

TEST_F(StrayKeys, GiveWayToALaterWriteOfTheOwner) {
  target_.ask(in_target_, Transaction{{}, {}, {put_of(0, "new"), put_of(599, "new")}});
  source_.ask(in_source_, Transaction{{}, {}, {put_of(598, "newer"), put_of(599, "newer")}});
  step(source_, target_);
  EXPECT_EQ(value_in(target_.machine, 599), "newer");
}

TEST_F(StrayKeys, ThatWereWrittenAfterTheyMovedFollowTheLastStepAtLevel3) {
  source_.ask(in_source_, Transaction{{}, {}, {put_of(599, "new"), put_of(0, "new")}});
  source_.machine.raise(base::Level(3));
  step(source_, target_);
  EXPECT_TRUE(source_.machine.keys().empty());
  EXPECT_EQ(value_in(target_.machine, 0), "new");
}

TEST_F(StrayKeys, KeepEveryWriteWaitingAtLevel3UntilTheMoveIsComplete) {
  target_.ask(in_target_, Transaction{{}, {}, {put_of(0, "new"), put_of(599, "new")}});
  for (World* group : {&source_, &target_}) group->machine.raise(base::Level(3));
  EXPECT_THAT(source_.ask(in_source_, Transaction{{}, {}, {EraseKey{key_at(599)}}}), is<Elsewhere>());
  EXPECT_THAT(target_.ask(in_target_, Transaction{{}, {}, {put_of(0, "newer")}}), is<Elsewhere>());
  step(source_, target_);
  // The next move is an ordinary one.
  step(target_, source_);
  EXPECT_THAT(source_.ask(in_source_, Transaction{{}, {}, {put_of(0, "newer")}}), is<Committed>());
  EXPECT_THAT(target_.ask(in_target_, Transaction{{}, {}, {EraseKey{key_at(599)}}}), is<Committed>());
}

TEST_F(StrayKeys, OfAMoveThatEndedAtLevel2DoNotReviveAnErasedKey) {
  source_.ask(in_source_, Transaction{{}, {}, {put_of(599, "new"), put_of(0, "new")}});
  step(source_, target_);
  target_.ask(in_target_, Transaction{{}, {}, {EraseKey{key_at(0)}}});
  source_.machine.raise(base::Level(3));
  step(target_, source_);
  step(target_, source_);
  EXPECT_EQ(source_.machine.keys().size(), 599u);
}

}  // namespace
}  // namespace lock
