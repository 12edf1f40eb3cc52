// Tests the check of moved rows. A move is imitated by one machine, which changes between export and import.
#include "sim/invariants/moved_locks.hpp"

#include <cstdint>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <string>

namespace check {
namespace {

// A job is running, and a caller waits for its next period when the name leaves.
class MovedJob : public testing::Test {
 protected:
  MovedJob() {
    lock::OpenSession open;
    open.ttl = lock::Millis(10'000);
    machine_.apply({}, {open});
    machine_.apply({}, {open});
    request(kRunner, 1, claim(60'000));
    request(kWaiter, 1, claim(120'000));
    EXPECT_EQ(machine_.locks().at("job").queue.size(), 1U);
    lock::Applied leaving;
    leaving.left = {lock::only("job")};
    EXPECT_FALSE(check_.follow({nullptr, leaving, machine_, machine_}));
  }

  static lock::Once claim(std::int64_t begins) {
    lock::Once once;
    once.name = "job";
    once.period = lock::Period{begins, begins + 60'000, begins + 60'000, "every 1m"};
    once.called_at = begins;
    once.claim = lock::PeriodClaim{};
    return once;
  }
  void request(lock::SessionId session, std::uint64_t sequence, const auto& operation) {
    machine_.apply({}, {lock::Sequenced{session, lock::Sequence{sequence}, {}, operation}});
  }
  void withdraw_waiter() {
    const auto periods = machine_.jobs().at("job").periods;
    request(kWaiter, 2, lock::Cancel{lock::Sequence{1}, "job"});
    EXPECT_NE(machine_.jobs().at("job").periods, periods);
  }
  std::string difference_on_arrival() {
    lock::Applied arriving;
    arriving.came = {lock::only("job")};
    return check_.follow({nullptr, arriving, machine_, machine_}).value_or("");
  }

  static constexpr lock::SessionId kRunner{1};
  static constexpr lock::SessionId kWaiter{2};
  lock::Machine machine_;
  MovedLocks check_;
};

TEST_F(MovedJob, MayChangeItsPeriodsIfAWaiterLeaves) {
  withdraw_waiter();
  EXPECT_EQ(difference_on_arrival(), "");
}

TEST_F(MovedJob, MayChangeNothingElseIfAWaiterLeaves) {
  withdraw_waiter();
  request(kRunner, 2, lock::PauseJob{"job", lock::JobPause{}, {}});
  EXPECT_THAT(difference_on_arrival(), testing::HasSubstr("a job that is missing or has changed"));
}

}  // namespace
}  // namespace check
