// Tests the record of key requests, and the check of their replies against the past of the reference model.
#include "sim/client/key_history.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "sim/check/check_file.hpp"
#include "sim/world/checks/key_replies.hpp"
#include "sim/world/world.hpp"
#include "tests/sim/scenario_text.hpp"

namespace sim {
namespace {

// Entry 1 writes the keys a and b at time 10. Entry 2 erases a at time 20. The key b has a TTL of 100 ms.
class KeyReplies : public testing::Test {
 protected:
  KeyReplies() {
    past_.reached = {Time(0), Time(10), Time(20)};
    past_.rows["a"] = {{1, row(1, {})}, {2, std::nullopt}};
    past_.rows["b"] = {{1, row(2, lock::LogTime{100})}};
    past_.logs[{}] = {{{1, 1, {written_}}, {2, 2, {erased_}}}, {{Time(20), lock::LogTime{30}}}};
    past_.executions[{lock::Sequence(1), lock::SessionId(1)}] = {Time(20), erase_, committed_};
    past_.reply_limits = {{1'000, 1'000}};
  }

  static check::KeyRow row(std::uint64_t revision, std::optional<lock::LogTime> end) {
    return {base::Bytes("v"), lock::Revision(revision), lock::Revision(revision), 1, end, {}, {}, {}};
  }
  static lock::KeyView a() { return check::view_of("a", row(1, {}), {}); }
  static lock::KeyView b(std::uint64_t left = 70) {
    return check::view_of("b", row(2, lock::LogTime{left}), {});
  }

  bool accepts(const client::Question& request, std::int64_t start, client::Outcome outcome,
               lock::Consistency consistency = lock::Consistency::linearizable) const {
    KeyHistory history;
    history.begin(1, 1, request, Time(start), consistency);
    history.finish(1, {{}, std::move(outcome), {}, {}, lock::Sequence(1)}, Time(start + 2));
    return !check_key_replies(history, past_, {});
  }
  bool reads(std::int64_t start, const lock::Keys& found, std::uint32_t limit = 0) const {
    return accepts(lock::Query(lock::GetKeys{{}, limit}), start, lock::Reply(found));
  }
  bool watches(const char* name, std::optional<std::uint64_t> since,
               const std::vector<lock::Reply>& notices) const {
    KeyHistory history;
    history.begin(1, 1, lock::Query(lock::Watch{name, since}), Time(0), lock::Consistency::linearizable);
    for (const auto& notice : notices) history.noticed(1, notice, Time(30));
    return !check_key_replies(history, past_, {});
  }

  const lock::Change written_{1, "kv:a", "written", {}, "", "v", {}, lock::Revision(1)};
  const lock::Change erased_{2, "kv:a", "erased", {}, "", "", {}, lock::Revision(1)};
  const lock::Transaction erase_{{}, {}, {lock::EraseKey{"a"}}};
  const lock::Reply committed_ = lock::Committed{{}, 1, {}};
  check::KeyPast past_;
};

TEST_F(KeyReplies, AReadShowsAStateDuringTheRequest) {
  EXPECT_TRUE(reads(19, {{a(), b()}}));
  EXPECT_TRUE(reads(19, {{b()}}));
  EXPECT_FALSE(reads(21, {{a(), b()}}));
  EXPECT_FALSE(reads(17, {{b()}}));
  EXPECT_FALSE(reads(19, {{a()}}));
}

TEST_F(KeyReplies, AStaleReadShowsAnyEarlierState) {
  const lock::Query query = lock::GetKeys{};
  EXPECT_TRUE(accepts(query, 21, lock::Reply(lock::Keys{{a(), b(100)}}), lock::Consistency::stale));
  EXPECT_FALSE(accepts(query, 21, lock::Reply(lock::Keys{{a()}}), lock::Consistency::stale));
}

TEST_F(KeyReplies, AReadNeverOverstatesTheRemainingTtl) {
  EXPECT_TRUE(reads(21, {{b(70)}}));
  EXPECT_FALSE(reads(21, {{b(71)}}));
}

TEST_F(KeyReplies, AReadIsTruncatedOnlyByALimit) {
  EXPECT_TRUE(reads(11, {{a()}, true}, 1));
  EXPECT_FALSE(reads(11, {{a()}, true}, 2));
  EXPECT_FALSE(reads(11, {{a()}, false}, 1));
  EXPECT_FALSE(reads(11, {{a(), b()}}, 1));
  EXPECT_FALSE(reads(11, {{a(), b()}, true}, 2));
}

TEST_F(KeyReplies, ATransactionReturnsWhatItsEntryDid) {
  const lock::Operation erase = erase_;
  EXPECT_TRUE(accepts(erase, 19, committed_));
  EXPECT_TRUE(accepts(erase, 19, client::Unknown{}));
  EXPECT_FALSE(accepts(erase, 17, committed_)) << "before the entry was applied";
  EXPECT_FALSE(accepts(erase, 19, lock::Reply(lock::Committed{})));
  EXPECT_FALSE(accepts(erase, 19, client::TimedOut{}));
  EXPECT_FALSE(accepts(erase, 19, lock::Reply(lock::SessionExpired{})));
}

TEST_F(KeyReplies, AWatchReceivesEachChangeOfItsKeysOnce) {
  EXPECT_TRUE(watches("kv:a", 0, {lock::Changes{1, {written_}}, lock::Changes{2, {erased_}}}));
  EXPECT_FALSE(watches("kv:a", 0, {lock::Changes{2, {erased_}}}));
  EXPECT_FALSE(watches("kv:a", 0, {lock::Changes{1, {written_}}, lock::Changes{2, {written_, erased_}}}));
  EXPECT_FALSE(watches("kv:a/", 0, {lock::Changes{1, {written_}}}));
}

TEST_F(KeyReplies, AResetShowsTheStateAtItsPosition) {
  EXPECT_TRUE(watches("kv:", {}, {lock::Reset{1, {}, false, {a(), b()}}, lock::Changes{2, {erased_}}}));
  EXPECT_FALSE(watches("kv:", {}, {lock::Reset{2, {}, false, {a(), b()}}}));
}

TEST(KeyHistory, OfASimulatedRunPassesTheHistoryChecker) {
  auto scenario = standing("transactions");
  RunOptions options;
  options.until = std::chrono::seconds(3);
  const auto run = run_seed(scenario, 1, options);
  ASSERT_FALSE(run.violation);
  const auto text = run.keys.text();
  for (const char* part : {"ttl_ms", "keep", "exists", "range", "differs", "add"})
    EXPECT_THAT(text, testing::HasSubstr(part));
  const auto history = check::parse_json(text, "history");
  ASSERT_TRUE(history.ok()) << history.error();
  const auto report = check::check_history(history.value(), check::Model::txn);
  EXPECT_EQ(report->answer, check::Answer::pass) << report->lines.front();
}

}  // namespace
}  // namespace sim
