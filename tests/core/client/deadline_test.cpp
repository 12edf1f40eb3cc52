// Until when a client believes in what.
#include <rapidcheck.h>

#include "core/base/random.hpp"
#include "tests/core/client/script.hpp"

namespace client {
namespace {

// A session whose opening was sent at `sent`, with the stamp 1000.
struct ClientDeadline : testing::Test {
  Script s;
  Instant sent = s.now;

  ClientDeadline() {
    s.operate(acquire());
    s.connected();
    s.open_session();
    s.reply(s.newest_operation<lock::Acquire>(), granted(1));
  }
  void take(std::uint64_t token, std::uint64_t stamp, std::uint64_t ends_by) {
    s.operate(acquire());
    s.reply(s.newest_operation<lock::Acquire>(),
            lock::Granted{lock::Token(token), lease(stamp, ends_by), false, lock::LogTime{ends_by}});
  }
  std::optional<Instant> end_of(std::uint64_t token, std::uint64_t ends_by) const {
    return s.client.hold_deadline(lock::Token(token), lock::LogTime{ends_by});
  }
  // A renewal that is sent `after` now and stamped so.
  Instant renew(std::uint64_t stamp, std::vector<lock::Taken> taken = {}) {
    s.pass(5s);
    const auto at = s.now;
    s.reply(s.newest<lock::KeepAlive>(), lock::KeptAlive{lease(stamp, stamp + 15'000), std::move(taken)});
    return at;
  }
};

TEST(ClientDeadlineWithoutASession, IsNothing) {
  Script s;
  EXPECT_FALSE(s.client.hold_deadline({}, std::nullopt));
}

TEST_F(ClientDeadline, OfAHoldIsTheEarlierOfItsSessionsEndAndItsOwn) {
  EXPECT_EQ(s.client.hold_deadline({}, std::nullopt), s.client.session_deadline());
  take(2, 1000, 4000);
  take(3, 1000, 400'000);
  EXPECT_EQ(end_of(2, 4000), sent + believed(lease(1000, 4000), 500));
  const auto before = end_of(3, 400'000);
  EXPECT_EQ(before, s.client.session_deadline());
  renew(6000);
  EXPECT_GT(end_of(3, 400'000), before);
}

// The hold may have been in another group, whose clock kept running, and no renewal need show that.
TEST_F(ClientDeadline, OfAHoldWithAMaximumGainsNothingFromALaterRenewal) {
  take(2, 1000, 12'000);
  const auto end = end_of(2, 12'000);
  renew(1001);
  EXPECT_EQ(end_of(2, 12'000), end);
}

TEST_F(ClientDeadline, OfAWaiterWithAMaximumCountsFromTheLastRenewalBeforeItsGrant) {
  s.operate(acquire());
  const auto request = s.newest_operation<lock::Acquire>();
  s.reply(request, lock::Queued{});
  const auto before = renew(6000);
  renew(6500);
  s.reply(s.newest_operation<lock::Acquire>(),
          lock::Granted{lock::Token(2), lease(6400, 9000), true, lock::LogTime{9000}});
  EXPECT_EQ(end_of(2, 9000), before + believed(lease(6000, 9000), 500));
}

TEST_F(ClientDeadline, OfAHoldWhoseMaximumWasNeverReportedHasPassed) {
  EXPECT_LE(end_of(7, 400'000), s.now);
}

// The grant of token 9 may still be on its way.
TEST_F(ClientDeadline, OfAHoldIsNotExtendedOnceARenewalReportsItsLoss) {
  const auto before = s.client.session_deadline();
  for (std::uint64_t stamp = 6000; stamp < 30'000; stamp += 5000) {
    renew(stamp, {{lock::Token(9), "broken"}});
    EXPECT_EQ(s.client.hold_deadline(lock::Token(9), std::nullopt), before);
  }
  EXPECT_GT(s.client.hold_deadline(lock::Token(1), std::nullopt), before);
  renew(31'000);
  EXPECT_EQ(s.client.loss_of(lock::Token(9)), nullptr);
}

TEST_F(ClientDeadline, OfAHoldIsNothingWithoutItsSession) {
  s.pass(5s);
  s.reply(s.newest<lock::KeepAlive>(), lock::SessionExpired{});
  EXPECT_FALSE(s.client.hold_deadline({}, lock::LogTime{400'000}));
}

TEST_F(ClientDeadline, AHoldThatWasEndedIsToldLostWithEveryRenewal) {
  renew(6000);
  EXPECT_TRUE(s.lost.empty());
  renew(11'000, {{lock::Token(1), "broken by an operator"}});
  renew(16'000, {{lock::Token(1), "broken by an operator"}, {lock::Token(4), "over its maximum"}});
  ASSERT_EQ(s.lost.size(), 3u);
  EXPECT_EQ(s.lost[0].token, lock::Token(1));
  EXPECT_EQ(s.lost[0].why, "broken by an operator");
  EXPECT_EQ(s.lost[1].token, lock::Token(1)) << "the grant may have been told only now";
  EXPECT_EQ(s.lost[2].token, lock::Token(4));
}

TEST(ClientSessionParent, IsNamedWhenTheSessionIsOpened) {
  auto c = config();
  c.under[base::ClusterId()].sessions = {lock::SessionId(41)};
  Script s(c);
  s.operate(acquire());
  s.connected();
  EXPECT_EQ(Script::as<lock::OpenSession>(*s.newest<lock::OpenSession>())->parent, lock::SessionId(41));
}

// Real time in nanoseconds; the log's clock and the client's each run at a rate within the bound, and a stamp
// is made anywhere between a request's send and its answer.
TEST(ClientDeadlineProperty, IsNeverAfterTheLogClockReachesTheTime) {
  EXPECT_TRUE(rc::check([] {
    const auto seed = *rc::gen::arbitrary<std::uint64_t>();
    const std::int64_t log_ppm = *rc::gen::inRange(-500, 501), local_ppm = *rc::gen::inRange(-500, 501);
    base::Random random(seed);
    const auto local = [&](std::int64_t real_us) {
      return Instant{Duration(real_us * (1'000'000 + local_ppm) / 1000)};
    };
    const auto stamp = [&](std::int64_t real_us) {
      return static_cast<std::uint64_t>(real_us * (1'000'000 + log_ppm) / 1'000'000'000);
    };
    Session session(config());
    session.begin_opening();
    std::int64_t real_us = 1'000'000;
    for (int renewals = 0; renewals < 8; ++renewals) {
      const auto sent = local(real_us);
      real_us += random.between(0, 3'000'000);
      const auto at = stamp(real_us);
      if (session.opening()) {
        session.opened(lock::SessionId(1), lease(at, at + 15'000), sent);
      } else {
        session.kept_alive({lease(at, at + 15'000)}, sent);
      }
      real_us += random.between(0, 5'000'000);
      const auto time = at + static_cast<std::uint64_t>(random.between(1, 3'600'000));
      const auto reached = [&](std::uint64_t ms) {
        return local(static_cast<std::int64_t>(ms) * 1'000'000'000 / (1'000'000 + log_ppm) + 1);
      };
      RC_ASSERT(session.end_of(lease(at + 1, time), sent) <= reached(time));
      RC_ASSERT(*session.deadline() <= reached(at + 15'000));
    }
  }));
}

// A hold is counted by another group's clock than its session's, which stands still in between. What is told: that
// clock's time, and what was left after it had been read.
TEST(ClientDeadlineProperty, OfAHoldOfAnotherGroupIsNeverAfterItsEnd) {
  EXPECT_TRUE(rc::check([] {
    base::Random random(*rc::gen::arbitrary<std::uint64_t>());
    const auto at = [](std::int64_t ms) { return Instant{Duration(ms * 1'000'000)}; };
    Session session(config());
    session.begin_opening();
    std::int64_t now = 1'000;
    std::uint64_t home = 1'000;
    const auto pass = [&](std::int64_t ms) {
      now += ms;
      if (random.between(0, 1) == 1) home += static_cast<std::uint64_t>(ms);
    };
    session.opened(lock::SessionId(1), lease(home, home + 15'000), at(now));
    struct Hold {
      lock::Token token;
      lock::LogTime told;
      std::int64_t end;
    };
    std::vector<Hold> holds;
    for (int i = 0; i < 30; ++i) {
      const auto sent = now;
      pass(random.between(0, 3'000));
      const auto stamp = home;
      if (random.between(0, 2) > 0) {
        session.kept_alive({lease(stamp, stamp + 15'000)}, at(sent));
      } else {
        pass(random.between(0, 1'000));
        const auto left = random.between(1, 60'000);
        const lock::LogTime told{stamp + static_cast<std::uint64_t>(left)};
        holds.push_back({lock::Token(holds.size() + 1), told, now + left});
        // Renewals overtake the answer.
        for (auto renewals = random.between(0, 5); renewals > 0; --renewals) {
          const auto before = now;
          pass(random.between(0, 4'000));
          session.kept_alive({lease(home, home + 15'000)}, at(before));
        }
        session.note_end(holds.back().token, {{stamp}, told}, at(sent));
      }
      for (const auto& hold : holds) RC_ASSERT(session.noted_end(hold.token, hold.told) <= at(hold.end));
    }
  }));
}

TEST(ClientDeadlineInGroups, OfAnExpiredHoldIsNotExtendedByALaterHoldWithTheSameEnd) {
  const auto at = [](std::int64_t seconds) { return Instant{std::chrono::seconds(seconds)}; };
  const lock::Token first(1), second(2);
  Session session(config());
  session.begin_opening();
  session.opened(lock::SessionId(1), lease(1'000, 16'000), at(1));
  session.kept_alive({lease(2'000, 17'000), {}, {base::GroupId(1)}}, at(2));
  session.note_end(first, lease(3'000, 5'000), at(3));
  // The clock of the session's group has stood still for a minute.
  session.kept_alive({lease(3'500, 18'500), {}, {base::GroupId(1)}}, at(63));
  session.note_end(second, lease(4'000, 5'000), at(64));
  EXPECT_LE(session.noted_end(first, {5'000}), at(5));
  EXPECT_GT(session.noted_end(second, {5'000}), at(64));
}

}  // namespace
}  // namespace client
