// Tests how the work of a user's program follows from the reports of lockctl.
#include "sim/real/copy_work.hpp"

#include <gmock/gmock.h>
#include <set>

namespace real::copy_work {
namespace {

using namespace std::chrono_literals;
using Kind = CallEvent::Kind;
using testing::ElementsAre;
using testing::IsEmpty;
using Times = std::pair<sim::Time, sim::Time>;

class CopyWorkTest : public testing::Test {
 protected:
  static constexpr sim::Place kCopy = 3;
  static constexpr pid_t kShell = 100;

  void report(Kind kind, sim::Time at, std::uint64_t token = 0, pid_t shell = kShell) {
    CallEvent event{.kind = kind, .pid = lockctl_, .at = at, .processes = {shell}};
    event.work = {.names = {"a"},
                  .token = lock::Token(token),
                  .slots = {{"a", 1}},
                  .is_guarded = false,
                  .is_detached = true,
                  .has_lease = has_lease_};
    work_.on_event(kCopy, event);
  }
  // Without a token, the call fails.
  void acquire(sim::Time at, std::uint64_t token, pid_t shell = kShell) {
    ++lockctl_;
    report(Kind::call, at);
    report(Kind::request, at, 0, shell);
    if (token != 0) report(Kind::work, at, token, shell);
    report(Kind::exit, at);
  }
  std::vector<Times> times() const {
    std::vector<Times> all;
    for (const auto& span : work_.spans()) all.emplace_back(span.started, span.ended);
    return all;
  }

  sim::ScriptTally scripts_;
  std::set<pid_t> alive_{kShell, kShell + 1};
  CopyWork work_{scripts_, [this](pid_t pid) { return alive_.contains(pid); }};
  pid_t lockctl_ = 1000;
  bool has_lease_ = true;
};

TEST_F(CopyWorkTest, AFailedAcquireIsWorkOnlyIfItsReleaseComesLater) {
  acquire(1s, 0);
  report(Kind::release, 1100ms);
  EXPECT_THAT(times(), IsEmpty());
  acquire(2s, 0);
  report(Kind::release, 3s);
  EXPECT_THAT(times(), ElementsAre(Times(2s, 3s)));
}

TEST_F(CopyWorkTest, APauseBeforeTheReleaseIsNoWork) {
  acquire(1s, 0);
  scripts_.on_pause(kCopy, 1010ms);
  scripts_.on_resume(kCopy, 5s);
  report(Kind::release, 5010ms);
  EXPECT_THAT(times(), IsEmpty());
}

TEST_F(CopyWorkTest, ASecondAttemptReplacesAFailedOne) {
  acquire(1s, 0);
  acquire(3s, 7);
  report(Kind::release, 4s);
  report(Kind::release, 5s);
  EXPECT_THAT(times(), ElementsAre(Times(3s, 4s)));
}

TEST_F(CopyWorkTest, TheReleaseOfAnotherJobShowsNoWork) {
  acquire(1s, 0, kShell + 1);
  report(Kind::release, 3s);
  EXPECT_THAT(times(), IsEmpty());
}

TEST_F(CopyWorkTest, WorkEndsWhenItsScriptWasLastSeen) {
  acquire(1s, 7);
  work_.look_at_processes(2s);
  alive_.clear();
  for (const auto now : {3s, 4s, 5s}) work_.look_at_processes(now);
  EXPECT_THAT(times(), ElementsAre(Times(1s, 2s)));
}

TEST_F(CopyWorkTest, WorkThatNeverResumesEndsWithItsPause) {
  acquire(1s, 7);
  work_.look_at_processes(2s);
  scripts_.on_pause(kCopy, 2s);
  work_.look_at_processes(8s);
  work_.on_copy_end(kCopy, "has crashed", 9s);
  EXPECT_THAT(times(), ElementsAre(Times(1s, 2s)));
}

TEST_F(CopyWorkTest, WorkThatEndsRightAfterAPauseHasLastedThroughIt) {
  acquire(1s, 7);
  scripts_.on_pause(kCopy, 2s);
  work_.look_at_processes(3s);
  scripts_.on_resume(kCopy, 8s);
  alive_.clear();
  work_.look_at_processes(8010ms);
  EXPECT_THAT(times(), ElementsAre(Times(1s, 8s)));
}

TEST_F(CopyWorkTest, ADowngradeEndsTheExclusiveWork) {
  acquire(1s, 7);
  report(Kind::downgrade, 2s, 7);
  report(Kind::release, 3s);
  EXPECT_THAT(times(), ElementsAre(Times(1s, 2s), Times(2s, 3s)));
  EXPECT_THAT(work_.spans().back().slots, IsEmpty());
}

TEST_F(CopyWorkTest, AHoldIsLeftIfItHasNoLeaseAndItsCopyHasCrashed) {
  has_lease_ = false;
  scripts_.holds().on_grant("a", lock::Token(7), 1s);
  acquire(1s, 7);
  report(Kind::request, 2s, 0, kShell + 1);
  EXPECT_FALSE(work_.find_left_hold(1min));
  work_.on_copy_end(kCopy, "has crashed", 3s);
  report(Kind::request, 4s, 0, kShell + 1);
  EXPECT_FALSE(work_.find_left_hold(2s));
  EXPECT_EQ(work_.find_left_hold(3s).value().name, "a");
  scripts_.holds().on_end("a", lock::Token(7), 5s);
  EXPECT_FALSE(work_.find_left_hold(1min));
}

}  // namespace
}  // namespace real::copy_work
