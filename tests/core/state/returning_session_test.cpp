// A session has been closed at level 3, and a move from a group that does not know this yet brings it back.
#include "core/state/snapshot/image.hpp"
#include "founding.hpp"
#include "world.hpp"

namespace lock {
namespace {

Machine loaded_from_snapshot(const Machine& machine) {
  ImageReader reader{Limits{}};
  EXPECT_TRUE(reader.feed(Image(machine).piece({}, 1u << 20).bytes));
  return std::move(reader.finish().value());
}

enum class Arrival { before_the_close, after_the_close };

// The session has detached holds of "early" in the target group and of "late" in the uninformed group.
class ClosedSession {
 public:
  // The groups reach `level` after the close.
  ClosedSession(base::Level level, Arrival of_early) : owner_({}, base::kLevelThird) {
    for (World* group : {&target, &uninformed_}) group->machine = add_group(owner_.machine);
    session_ = owner_.open();
    child_ = owner_.open(kLease, "child", session_);
    early_ = owner_.take_detached(session_, "early", kLease);
    owner_.take_detached(session_, "late", kLease);
    owner_.apply(RegisterSession{child_, target.machine.group()});
    deliver_messages(owner_.machine, target.machine);
    move("late", owner_, uninformed_);
    if (of_early == Arrival::before_the_close) move("early", owner_, target);
    owner_.apply(CloseSession{session_});
    if (of_early == Arrival::after_the_close) move("early", owner_, target);
    deliver_messages(owner_.machine, target.machine);
    EXPECT_FALSE(target.machine.sessions().contains(session_));
    for (World* group : {&owner_, &target, &uninformed_}) {
      if (level > base::kLevelThird) group->machine.raise(level);
    }
  }

  void bring_back() { move("late", uninformed_, target); }

  // The uninformed group gets the hold without the session, and so without the stored reply.
  World& move_early_to_uninformed_group() {
    move("early", target, uninformed_);
    return uninformed_;
  }

  Reply repeat_first_request(World& group) const {
    return group.ask_as(session_, 1, detached("early", kLease));
  }

  void close_again() {
    deliver_messages(owner_.machine, uninformed_.machine);
    deliver_messages(uninformed_.machine, target.machine);
  }

  void expect_same_result_as_from_a_snapshot(const testing::Matcher<const Reply&>& reply) {
    World loaded;
    loaded.machine = loaded_from_snapshot(target.machine);
    for (World* replica : {&target, &loaded})
      EXPECT_THAT(replica->ask_as(child_, 1, try_for("early")), reply);
    EXPECT_EQ(target.machine.digest(), loaded.machine.digest());
  }

  Reply reply_to_child() { return target.ask_as(child_, 1, try_for("early")); }
  bool is_early_held() const { return target.holder("early").value_or(Holder()).token == early_; }

  World target;

 private:
  static constexpr Millis kLease{9'000};

  static void move(const std::string& name, World& from, World& to) {
    from.apply(MoveNames{only(name), to.machine.group()});
    deliver_messages(from.machine, to.machine);
  }

  World owner_;
  World uninformed_;
  SessionId session_;
  SessionId child_;
  Token early_;
};

TEST(ReturningSession, HasTheSameEntriesAsInASnapshot) {
  for (const auto arrival : {Arrival::before_the_close, Arrival::after_the_close}) {
    for (const bool has_restarted : {false, true}) {
      ClosedSession closed(base::kLevelFourth, arrival);
      if (has_restarted) closed.target.machine = loaded_from_snapshot(closed.target.machine);
      closed.bring_back();
      closed.expect_same_result_as_from_a_snapshot(is<Granted>());
    }
  }
}

// The check after each command would find a request that was granted twice.
TEST(ReturningSession, IsNotGrantedARequestAgain) {
  ClosedSession closed(base::kLevelFourth, Arrival::before_the_close);
  closed.bring_back();
  EXPECT_THAT(closed.repeat_first_request(closed.target), is<SessionExpired>());
}

TEST(ReturningSession, IsNotGrantedARequestAgainInTheUninformedGroup) {
  ClosedSession closed(base::kLevelFourth, Arrival::before_the_close);
  EXPECT_THAT(closed.repeat_first_request(closed.move_early_to_uninformed_group()), is<SessionExpired>());
}

TEST(ReturningSession, LeavesItsDetachedHoldsWhenItEndsAgain) {
  ClosedSession closed(base::kLevelFourth, Arrival::before_the_close);
  closed.bring_back();
  closed.close_again();
  EXPECT_TRUE(closed.is_early_held());
  closed.expect_same_result_as_from_a_snapshot(is<Held>());
}

TEST(ReturningSession, ListsNoEarlierEntriesBelowLevel4) {
  ClosedSession closed(base::kLevelThird, Arrival::before_the_close);
  closed.bring_back();
  closed.target.checks_each_command = false;  // The check reports the missing entry.
  EXPECT_THAT(closed.reply_to_child(), is<Held>());
}

TEST(ReturningSession, GetsItsEntriesWhenTheLevelRises) {
  ClosedSession closed(base::kLevelThird, Arrival::before_the_close);
  closed.bring_back();
  closed.target.machine.raise(base::kLevelFourth);
  closed.expect_same_result_as_from_a_snapshot(is<Granted>());
}

}  // namespace
}  // namespace lock
