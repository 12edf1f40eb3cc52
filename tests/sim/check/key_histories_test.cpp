// Records requests for keys as lockctl does, and checks the history. Each case has a correct history, and a
// wrong one that differs only in its last request or reply.
#include <gtest/gtest.h>

#include "core/history/history_keys.hpp"
#include "sim/check/check_file.hpp"

namespace check {
namespace {

// It starts at `at_ms` and takes one millisecond. Without a reply, its outcome is unknown.
struct KeyRequest {
  std::int64_t at_ms;
  client::Question question;
  std::optional<lock::Reply> reply;
};

lock::PutKey put_of(const char* key, const char* value, std::optional<std::int64_t> ttl_ms = {}) {
  return {key, base::Bytes(value), ttl_ms ? std::optional(lock::Millis(*ttl_ms)) : std::nullopt, {}};
}
lock::PutKey keeping(lock::PutKey put) {
  put.keeps_end = true;
  return put;
}
lock::PutKey in_session(lock::PutKey put) {
  put.session = lock::SessionId(7);
  return put;
}
lock::Reply committed_reply(std::uint64_t erased = 0, std::vector<std::int64_t> sums = {}) {
  return lock::Committed{lock::Revision(1), erased, std::move(sums)};
}
lock::Reply conflict_at(const char* key, std::uint64_t actual) {
  return lock::Conflict{key, lock::Revision(actual)};
}
KeyRequest writes_at(std::int64_t at_ms, std::vector<lock::KeyWrite> writes,
                     std::optional<lock::Reply> reply = committed_reply()) {
  return {at_ms, lock::Operation(lock::Transaction{{}, {}, std::move(writes)}), std::move(reply)};
}
// The transaction has only these conditions.
KeyRequest tests_at(std::int64_t at_ms, lock::Transaction conditions, lock::Reply reply) {
  return {at_ms, lock::Operation(std::move(conditions)), std::move(reply)};
}
lock::Transaction if_values(std::vector<lock::KeyIs> values) {
  return {{}, {}, {}, std::move(values)};
}
lock::Transaction if_revision(const char* key, std::uint64_t revision) {
  return {{{key, lock::Revision(revision)}}, {}, {}};
}
lock::Transaction if_empty(const char* prefix) {
  return {{}, {{lock::beginning_with(prefix), 0, {}}}, {}};
}
using KeysAndValues = std::vector<std::pair<const char*, const char*>>;
KeyRequest lists_at(std::int64_t at_ms, const lock::GetKeys& query, const KeysAndValues& found,
                    bool more = false) {
  lock::Keys keys{{}, more};
  for (const auto& [key, value] : found) keys.keys.push_back({key, base::Bytes(value), {}, {}, 1, {}, {}});
  return {at_ms, lock::Query(query), std::move(keys)};
}
// A null value is a missing key.
KeyRequest gets_at(std::int64_t at_ms, const char* key, const char* value) {
  return lists_at(at_ms, {lock::only(key)}, value ? KeysAndValues{{key, value}} : KeysAndValues());
}

struct KeyCase {
  const char* name;
  std::vector<KeyRequest> before;
  KeyRequest right;
  KeyRequest wrong;
};

std::vector<KeyCase> key_cases() {
  const auto plain = writes_at(0, {put_of("a", "1")});
  const auto timed = writes_at(0, {put_of("a", "1", 1'000)});
  const auto three = writes_at(0, {put_of("a", "1"), put_of("b", "2"), put_of("c", "3")});
  const auto lost = gets_at(5'000, "a", nullptr);
  const auto has_two = gets_at(5'000, "a", "2");
  const lock::EraseKey erase{"a"};
  const lock::GetKeys all{}, two{{}, 2}, names{{}, 0, true};
  const base::Bytes one("1"), other("2");
  return {
      {"AKeyWithoutATtlStays", {plain}, gets_at(5'000, "a", "1"), lost},
      {"AKeyLivesForItsTtl", {timed}, gets_at(999, "a", nullptr), gets_at(997, "a", nullptr)},
      {"AnExpiredKeyDoesNotReturn", {timed, gets_at(2'000, "a", nullptr)}, lost, gets_at(5'000, "a", "1")},
      {"ATtlEndsOnlyItsOwnKey",
       {writes_at(0, {put_of("a", "1"), put_of("b", "1", 10)})},
       gets_at(5'000, "b", nullptr),
       lost},
      {"ARewriteRemovesTheTtl", {timed, writes_at(10, {put_of("a", "2")})}, has_two, lost},
      {"ARewriteOfTheSameValueRemovesTheTtl",
       {timed, writes_at(10, {put_of("a", "1")})},
       gets_at(5'000, "a", "1"),
       lost},
      {"ARewriteExtendsTheTtl",
       {timed, writes_at(10, {put_of("a", "2", 9'000)})},
       gets_at(9'100, "a", nullptr),
       lost},
      {"ARenewalCountsFromItsOwnStart",
       {timed, writes_at(900, {put_of("a", "1", 1'000)})},
       lost,
       gets_at(1'500, "a", nullptr)},
      {"AnEraseRemovesTheTtl",
       {timed, writes_at(10, {erase}, committed_reply(1)), writes_at(20, {keeping(put_of("a", "2"))})},
       has_two,
       lost},
      {"ARewriteMayKeepTheTtl",
       {timed, writes_at(10, {keeping(put_of("a", "2"))})},
       lost,
       gets_at(500, "a", nullptr)},
      {"AKeptTtlIsNotReplaced",
       {timed, writes_at(10, {keeping(put_of("a", "2", 20))})},
       lost,
       gets_at(500, "a", nullptr)},
      {"AKeyThatKeepsItsExpiryGainsNone",
       {plain, writes_at(10, {keeping(put_of("a", "2", 20))})},
       has_two,
       lost},
      {"ANewKeyHasNoExpiryToKeep",
       {writes_at(0, {keeping(put_of("a", "2", 1'000))})},
       lost,
       gets_at(500, "a", nullptr)},
      {"AnAdditionKeepsTheTtl",
       {timed, writes_at(10, {lock::AddToKey{"a", 1}}, committed_reply(0, {2}))},
       lost,
       gets_at(500, "a", nullptr)},
      {"ACounterWithoutATtlDoesNotRestart",
       {timed, writes_at(10, {put_of("a", "5")})},
       writes_at(5'000, {lock::AddToKey{"a", 1}}, committed_reply(0, {6})),
       writes_at(5'000, {lock::AddToKey{"a", 1}}, committed_reply(0, {1}))},
      {"ARewriteUnbindsTheKeyFromItsSession",
       {writes_at(0, {in_session(put_of("a", "1"))}), gets_at(5, "a", "1"),
        writes_at(10, {put_of("a", "2")})},
       has_two,
       lost},
      {"ASessionEndsOnlyItsOwnKey",
       {writes_at(0, {put_of("a", "1"), in_session(put_of("b", "1"))})},
       gets_at(2, "b", nullptr),
       lost},
      {"TheTtlOfAWriteThatCannotHaveHappenedEndsNothing",
       {plain,
        {10, lock::Operation(lock::Transaction{{{"a", {}}}, {}, {put_of("a", "2", 10)}}), std::nullopt}},
       gets_at(5'000, "a", "1"),
       lost},
      {"TheTtlOfAnUnknownWriteEndsOnlyItsValue",
       {writes_at(0, {put_of("a", "1", 10)}, std::nullopt), gets_at(5, "a", "1"),
        writes_at(7, {put_of("a", "2")})},
       has_two,
       lost},
      {"AKeyWithoutATtlCannotBeCreatedAgain",
       {timed, writes_at(10, {put_of("a", "2")})},
       tests_at(5'000, if_revision("a", 0), conflict_at("a", 2)),
       tests_at(5'000, if_revision("a", 0), committed_reply())},
      {"AListingOmitsNoKey",
       {three},
       lists_at(10, all, {{"a", "1"}, {"b", "2"}, {"c", "3"}}),
       lists_at(10, all, {{"a", "1"}, {"c", "3"}})},
      {"AnEmptyListingHasNoKeyInItsRange",
       {three},
       lists_at(10, {{"bb", "c"}}, {}),
       lists_at(10, {{"bb", "cc"}}, {})},
      {"ATruncatedListingSaysSo",
       {three},
       lists_at(10, two, {{"a", "1"}, {"b", "2"}}, true),
       lists_at(10, two, {{"a", "1"}, {"b", "2"}})},
      {"ATruncatedListingSkipsNoKey",
       {three},
       lists_at(10, two, {{"a", "1"}, {"b", "2"}}, true),
       lists_at(10, two, {{"a", "1"}, {"c", "3"}}, true)},
      {"AListingOrdersKeysThatAreNotTextByTheirBytes",
       {writes_at(0, {put_of("b\xff", "1")})},
       lists_at(10, {{"", "b"}}, {}),
       lists_at(10, {{"b", "c"}}, {})},
      {"AListingWithoutValuesShowsNoErasedKey",
       {plain, writes_at(5, {erase}, committed_reply(1))},
       lists_at(10, names, {}),
       lists_at(10, names, {{"a", ""}})},
      {"AMissingKeyIsNotErased",
       {writes_at(0, {put_of("b", "1")})},
       writes_at(10, {erase}, committed_reply(0)),
       writes_at(10, {erase}, committed_reply(1))},
      {"AMissingKeyHasNoValue",
       {plain},
       tests_at(10, if_values({{"a", {}}}), committed_reply()),
       tests_at(10, if_values({{"b", {}}}), committed_reply())},
      {"AMissingKeyHasNoRevision",
       {plain},
       tests_at(10, if_revision("a", 1), committed_reply()),
       tests_at(10, if_revision("b", 1), committed_reply())},
      {"AConflictDoesNotReportAnExistingKeyAsMissing",
       {plain},
       tests_at(10, if_revision("a", 9), conflict_at("a", 1)),
       tests_at(10, if_revision("a", 9), conflict_at("a", 0))},
      {"AConflictDoesNotReportAMissingKeyAsExisting",
       {plain},
       tests_at(10, if_values({{"b", one}}), conflict_at("b", 0)),
       tests_at(10, if_values({{"b", one}}), conflict_at("b", 1))},
      {"AConflictNeedsOneFalseCondition",
       {plain},
       tests_at(10, if_values({{"a", one}, {"a", other}}), conflict_at("a", 1)),
       tests_at(10, if_values({{"a", one}, {"a", one}}), conflict_at("a", 1))},
      {"ARangeWithAKeyIsNotEmpty",
       {plain},
       tests_at(10, if_empty("b"), committed_reply()),
       tests_at(10, if_empty("a"), committed_reply())},
  };
}

std::string recorded_lines(std::vector<KeyRequest> requests, const KeyRequest& last) {
  requests.push_back(last);
  std::string text;
  std::uint64_t client = 0;
  for (const auto& [at_ms, question, reply] : requests) {
    const auto end = reply ? std::optional((at_ms + 1) * 1'000'000) : std::nullopt;
    for (const auto& line : client::transaction_lines({++client, question, at_ms * 1'000'000, end, reply}))
      text += line + "\n";
  }
  return text;
}

Answer answer_for(const std::string& lines) {
  const auto history = parse_json(lines, "history");
  EXPECT_TRUE(history.ok()) << history.error();
  return check_history(history.value(), Model::txn)->answer;
}

TEST(KeyHistories, PassIfCorrectAndFailIfOneReplyIsWrong) {
  for (const auto& [name, before, right, wrong] : key_cases()) {
    const auto correct = recorded_lines(before, right), incorrect = recorded_lines(before, wrong);
    EXPECT_EQ(answer_for(correct), Answer::pass) << name << "\n" << correct;
    EXPECT_EQ(answer_for(incorrect), Answer::violation) << name << "\n" << incorrect;
  }
}

TEST(KeyHistories, SurviveTheBinaryFormat) {
  for (const auto& one : key_cases()) {
    const auto history = parse_json(recorded_lines(one.before, one.right), "history").value();
    const auto read = parse_binary(to_binary(history, std::nullopt), "history");
    ASSERT_TRUE(read.ok()) << one.name << ": " << read.error();
    EXPECT_TRUE(read.value() == history) << one.name;
  }
}

TEST(KeyHistories, MayRecordAnExpiryAsAnEraseWithAnUnknownOutcome) {
  // Version 0.2.0 writes this form.
  EXPECT_EQ(
      answer_for(R"({"client": 1, "op": "txn", "args": {"txn": [["w", "a", "1"]]}, "start": 0, "end": 1, )"
                 R"("ret": {"txn": [["w", "a", "1"]]}})"
                 "\n"
                 R"({"client": 1, "op": "txn", "args": {"txn": [["w", "a", null]]}, "start": 9, "end": null})"
                 "\n" +
                 recorded_lines({}, gets_at(10, "a", nullptr))),
      Answer::pass);
}

TEST(KeyHistories, RefuseAMalformedStep) {
  for (const std::string step : {R"(["w", "a", null, {"ttl_ms": 1}])", R"(["w", "a", "1", {"ttl": 1}])",
                                 R"(["w", "a", "1", 1])", R"(["w", "a", "1", {"ttl_ms": -1}])",
                                 R"(["r", "a", "1", {}])", R"(["exists", "a", "1"])", R"(["range", "a"])"}) {
    const auto line =
        R"({"client": 1, "op": "txn", "args": {"txn": [)" + step + R"(]}, "start": 0, "end": null})";
    EXPECT_FALSE(parse_json(line, "history").ok()) << step;
  }
}

TEST(KeyHistories, AreUndecidedIfATransactionHasTooManyPossibleResults) {
  const auto answer_with = [](int keys) {
    std::vector<lock::KeyWrite> puts, additions;
    for (int i = 0; i < keys; ++i) {
      puts.emplace_back(put_of(std::to_string(i).c_str(), "5", 1));
      additions.emplace_back(lock::AddToKey{std::to_string(i), 1});
    }
    return answer_for(
        recorded_lines({writes_at(0, puts), writes_at(10, additions, std::nullopt)}, gets_at(20, "0", "6")));
  };
  EXPECT_EQ(answer_with(12), Answer::pass);
  EXPECT_EQ(answer_with(13), Answer::undecided);
}

}  // namespace
}  // namespace check
