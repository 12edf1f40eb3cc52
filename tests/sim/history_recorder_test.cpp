// Tests what the simulator records of its clients' calls, and the order that it proposes to the checker.
#include "sim/client/history_recorder.hpp"

#include <gtest/gtest.h>

#include "sim/check/linearizability.hpp"
#include "sim/check/util/timestamps.hpp"
#include "sim/world/checks/log_order.hpp"

namespace sim {
namespace {

// Returns whether the history has the release of a hold that says "not held".
bool has_failed_release(bool is_pinned) {
  const Queue queue;
  Trace trace(nullptr);
  History history(queue, trace);
  const auto client = history.new_client("client 1");
  const auto call = [&](const lock::Operation& operation, const lock::Reply& reply) {
    client::Finished finished{};
    finished.outcome = reply;
    history.finish(history.begin(client, operation, Time(1)), finished, Time(2), {});
  };
  lock::Acquire acquire;
  acquire.locks = {{"a"}};
  acquire.detached = lock::Millis(1'000);
  acquire.terms.is_pinned = is_pinned;
  lock::Granted granted;
  granted.token = lock::Token(7);
  call(acquire, granted);
  call(lock::Release{"a", granted.token}, lock::NotHeld{});
  return history.text().find("release") != std::string::npos;
}

TEST(RecordedHistory, OmitsAReleaseThatHasSkippedAPinnedEntry) {
  EXPECT_TRUE(has_failed_release(false));
  EXPECT_FALSE(has_failed_release(true));
}

TEST(LogOrder, DatesEachGrantAndOmitsTheRequestsThatGotNone) {
  LogOrder order;
  order.add(lock::LockGranted{{}, lock::Token(1), lock::SessionId(1), {}}, Time(15));
  order.add(lock::LockGranted{{}, lock::Token(1), lock::SessionId(1), {}}, Time(18));
  order.add(lock::LockGranted{{}, lock::Token(2), lock::SessionId(2), {}}, Time(40));
  check::History history;
  for (std::uint64_t session = 1; session <= 3; ++session) {
    history.push_back({session, "a", check::Acquire{}, 10, {}, {}});
    history.back().asker = check::Asker{session};
  }
  history[0].end = 20;
  history[0].ret = check::Granted(1);
  const auto moment_of = order.candidate_for(history);
  EXPECT_EQ(moment_of(history[0]), 15);
  EXPECT_EQ(moment_of(history[1]), 40);
  EXPECT_EQ(moment_of(history[2]), check::kNever);
}

// The servers apply each batch at one time, and the replies arrive in the opposite order.
TEST(LogOrder, SparesTheSearchForManyHoldersOfASemaphore) {
  for (const std::uint64_t slots : {10, 100}) {
    LogOrder order;
    check::History history;
    const auto call = [&](std::uint64_t token, check::Op op, check::Ret ret, std::int64_t start,
                          std::int64_t applied) {
      const auto end = applied + 900 - static_cast<std::int64_t>(token);
      history.push_back({token, "a", std::move(op), start, end, std::move(ret), {}, {}, check::Asker{token}});
    };
    const check::Acquire acquire{.detached_ms = {}, .mode = check::Mode::counted, .limit = slots};
    const auto grant = [&](std::uint64_t token, std::int64_t at) {
      order.add(lock::LockGranted{{}, lock::Token(token), lock::SessionId(token), {}}, Time(at));
      call(token, acquire, check::Granted(token), 0, at);
    };
    for (std::uint64_t token = 1; token <= slots; ++token) grant(token, 1'000);
    for (std::uint64_t token = 1; token <= slots; ++token) {
      order.add(lock::HoldEnded{{}, lock::Token(token), {}, lock::EndReason::released, {}}, Time(5'000));
      call(token, check::Release{token}, check::Stood{true}, 2'000, 5'000);
      grant(slots + token, 5'000);
    }
    // It rules out every order in which the first hold ends early.
    history.push_back({0, "a", check::CheckHold{slots}, 4'000, 4'001, check::Stood{true}});
    check::Budget budget{.configurations = 2 * history.size()};
    budget.candidate = order.candidate_for(history);
    EXPECT_TRUE(
        base::holds_alternative<check::Linearizable>(check::check(history, check::Model::lock, budget)))
        << slots;
  }
}

}  // namespace
}  // namespace sim
