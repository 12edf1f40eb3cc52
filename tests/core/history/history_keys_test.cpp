#include "core/history/history_keys.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace client {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

constexpr std::int64_t kCalled = 1'000'000'000;

std::vector<std::string> lines_for(Question question, lock::Reply reply) {
  return transaction_lines(Recorded{3, std::move(question), kCalled, kCalled + 5, std::move(reply)});
}
std::vector<std::string> unknown_lines_for(Question question) {
  return transaction_lines(Recorded{3, std::move(question), kCalled, std::nullopt, std::nullopt});
}
std::string line_of(const std::string& steps, const std::string& ret) {
  return R"({"client": 3, "op": "txn", "args": {"txn": [)" + steps +
         R"(]}, "start": 1000000000, "end": 1000000005, "ret": )" + ret + "}";
}
std::string open_line_of(const std::string& steps) {
  return R"({"client": 3, "op": "txn", "args": {"txn": [)" + steps +
         R"(]}, "start": 1000000000, "end": null})";
}

lock::PutKey put_key(const char* key, const char* value, std::optional<lock::Millis> ttl = {}) {
  lock::PutKey put;
  put.key = key;
  put.value = base::Bytes(value);
  put.ttl = ttl;
  return put;
}
lock::Committed committed_with(std::uint64_t erased = 0, std::vector<std::int64_t> sums = {}) {
  return {lock::Revision(9), erased, std::move(sums)};
}

TEST(HistoryOfKeys, RecordsTheConditionsAndWritesOfATransaction) {
  lock::Transaction transaction;
  transaction.values = {{"owner", base::Bytes("alice")}, {"there", {}}};
  transaction.keys = {{"new", {}}, {"old", lock::Revision(7)}};
  transaction.writes = {put_key("owner", "bob"), lock::AddToKey{"moves", 2}, lock::EraseKey{"color"}};
  const std::string begin = R"(["r", "new", null], ["exists", "old"], ["r", "owner", "alice"], )"
                            R"(["exists", "there"], ["w", "owner", "bob"], )";
  const std::string end = R"(, ["w", "color", null])";
  const std::string erased = R"(, ["exists", "color"])" + end;
  EXPECT_THAT(lines_for(lock::Operation(transaction), committed_with(1, {5})),
              ElementsAre(line_of(begin + R"(["add", "moves", 2])" + erased,
                                  R"({"txn": [)" + begin + R"(["add", "moves", 5])" + erased + "]}")));
  EXPECT_THAT(unknown_lines_for(lock::Operation(transaction)),
              ElementsAre(open_line_of(begin + R"(["add", "moves", 2])" + end)));
}

TEST(HistoryOfKeys, RecordsThatAnErasedKeyDidNotExist) {
  lock::Transaction transaction;
  transaction.writes = {lock::EraseKey{"a"}};
  EXPECT_THAT(lines_for(lock::Operation(transaction), committed_with()),
              ElementsAre(line_of(R"(["r", "a"], ["w", "a", null])",
                                  R"({"txn": [["r", "a", null], ["w", "a", null]]})")));
}

TEST(HistoryOfKeys, RecordsWhatAConflictShowsOfItsKey) {
  lock::Transaction transaction;
  transaction.values = {{"a", base::Bytes("7")}};
  transaction.keys = {{"b", {}}, {"c", lock::Revision(7)}};
  transaction.writes = {lock::AddToKey{"n", 1}};
  const lock::Operation operation = transaction;
  const std::string steps = R"(["r", "b", null], ["exists", "c"], ["r", "a", "7"], ["add", "n", 1])";
  const lock::Revision other(8);
  EXPECT_THAT(lines_for(operation, lock::Conflict{"a", other}),
              ElementsAre(line_of(steps, R"({"differs": ["a", null]})"),
                          line_of(steps, R"({"differs": ["a", "7"]})")));
  EXPECT_THAT(lines_for(operation, lock::Conflict{"a", {}}),
              ElementsAre(line_of(R"(["r", "a"])", R"({"txn": [["r", "a", null]]})")));
  EXPECT_THAT(lines_for(operation, lock::Conflict{"b", other}),
              ElementsAre(line_of(steps, R"({"differs": ["b", null]})")));
  EXPECT_THAT(lines_for(operation, lock::Conflict{"c", other}),
              ElementsAre(line_of(steps, R"({"differs": ["c", null]})")));
  EXPECT_THAT(lines_for(operation, lock::from_released_text("no number")), IsEmpty());
  transaction.ranges = {{lock::beginning_with("a"), 1, lock::Revision(3)}};
  EXPECT_THAT(lines_for(lock::Operation(transaction), lock::Conflict{"a", other}), IsEmpty())
      << "perhaps another key of that range";
}

TEST(HistoryOfKeys, RecordsTheEarliestExpiryOfAKey) {
  lock::Transaction transaction;
  auto bound = put_key("b", "2", lock::Millis(10'000));
  bound.session = lock::SessionId(4);
  transaction.writes = {put_key("a", "1", lock::Millis(10'000)), bound, put_key("c", "3")};
  base::get<lock::PutKey>(transaction.writes.back()).keeps_end = true;
  // A session may end at any time.
  const std::string steps = R"(["w", "a", "1", {"ttl_ms": 10000}], ["w", "b", "2", {"ttl_ms": 0}], )"
                            R"(["w", "c", "3", {"keep": true}])";
  EXPECT_THAT(lines_for(lock::Operation(transaction), committed_with()),
              ElementsAre(line_of(steps, R"({"txn": [)" + steps + "]}")));
  EXPECT_THAT(unknown_lines_for(lock::Operation(transaction)), ElementsAre(open_line_of(steps)));
  EXPECT_THAT(lines_for(lock::Operation(transaction), lock::from_released_text("no")), IsEmpty());
}

TEST(HistoryOfKeys, RecordsWhatAReaderFound) {
  const auto view = [](const char* key, const char* value) {
    lock::KeyView its;
    its.key = key;
    its.value = base::Bytes(value);
    return its;
  };
  const lock::Keys found{{view("a", "1"), view("b", "")}, false};
  const auto range = lock::beginning_with("");
  EXPECT_THAT(lines_for(lock::Query(lock::GetKeys{range}), found),
              ElementsAre(line_of(R"(["r", "a"], ["r", "b"], ["range", "", null])",
                                  R"({"txn": [["r", "a", "1"], ["r", "b", ""], ["range", "", null]]})")));
  const std::string first_two = R"(["exists", "a"], ["exists", "b"], ["range", "", "b"])";
  EXPECT_THAT(lines_for(lock::Query(lock::GetKeys{range, 2, true}), lock::Keys{found.keys, true}),
              ElementsAre(line_of(first_two, R"({"txn": [)" + first_two + "]}")));
  EXPECT_THAT(lines_for(lock::Query(lock::GetKeys{lock::only("a")}), lock::Keys()),
              ElementsAre(line_of(R"(["r", "a"])", R"({"txn": [["r", "a", null]]})")));
  EXPECT_THAT(unknown_lines_for(lock::Query(lock::GetKeys{range})), IsEmpty());
}

TEST(HistoryOfKeys, WritesDifferentBytesAsDifferentTexts) {
  lock::Transaction transaction;
  const std::string bytes("\0ff", 3);
  transaction.writes = {put_key("\xff", "\xc3\xa9"), lock::PutKey{"b", base::Bytes(bytes), {}, {}}};
  EXPECT_THAT(
      unknown_lines_for(lock::Operation(transaction)),
      ElementsAre(open_line_of("[\"w\", \"\\u0000ff\", \"\xc3\xa9\"], [\"w\", \"b\", \"\\u0000006666\"]")));
}

TEST(HistoryOfKeys, HasNoLinesForOtherRequests) {
  EXPECT_THAT(unknown_lines_for(lock::Operation(lock::Release{"a", lock::Token(1)})), IsEmpty());
  EXPECT_THAT(lines_for(CloseSession{}, lock::SessionClosed{}), IsEmpty());
}

}  // namespace
}  // namespace client
