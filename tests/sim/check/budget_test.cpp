// Tests the budget that a caller sets for a check.
#include <gtest/gtest.h>

#include "sim/check/linearizability.hpp"
#include "tests/sim/check/story.hpp"

namespace check {
namespace {

Operation write(std::uint64_t client, const std::string& key, const std::string& value) {
  return {client, key, Write{value}, 0, 10, Done{}};
}
Operation read(std::uint64_t client, const std::string& key, const std::string& value) {
  return {client, key, Read{}, 20, 30, ValueSeen{value}};
}

// Twelve values are each written twice concurrently, so the values do not determine the order.
History hard() {
  History history;
  for (std::uint64_t i = 0; i < 24; ++i) history.push_back(write(i + 1, "k", std::to_string(i / 2)));
  history.push_back(read(25, "k", "0"));
  history.push_back(read(26, "k", "1"));
  return history;
}

TEST(Budget, LeavesItOpenWhenItsTimeIsOver) {
  Budget budget;
  budget.is_over = [] { return true; };
  EXPECT_TRUE(base::holds_alternative<Undecided>(check(hard(), Model::register_nil, budget)));
  budget.is_over = {};
  budget.configurations = 1'000;
  EXPECT_TRUE(base::holds_alternative<Undecided>(check(hard(), Model::register_nil, budget)));
}

TEST(Budget, IsNotSpentOnAHardKeyBeforeAnEasyViolation) {
  History history;
  for (std::uint64_t i = 0; i < 80; ++i) history.push_back(write(i + 1, "a", std::to_string(i / 2)));
  history.push_back(read(80, "a", "0"));
  history.push_back(read(81, "a", "1"));
  history.push_back(write(82, "z", "1"));
  history.push_back(read(83, "z", "2"));
  int polls = 0;
  const auto verdict = check(history, Model::register_nil, {.is_over = [&] { return ++polls > 2'000; }});
  ASSERT_TRUE(base::holds_alternative<NotLinearizable>(verdict));
  EXPECT_EQ(base::get<NotLinearizable>(verdict).key, "z");
  EXPECT_LT(polls, 2'000);
}

TEST(Budget, LeavesAHardKeyUndecidedInTheListOfFailingKeys) {
  auto history = hard();
  for (const auto* key : {"a", "b", "z"}) history.push_back(write(30, key, "1"));
  for (const auto* key : {"a", "z"}) history.push_back(read(31, key, "2"));
  const auto verdict = check(history, Model::register_nil, {.configurations = 1'000, .lists_keys = true});
  EXPECT_EQ(base::get<NotLinearizable>(verdict).failing_keys, (std::vector<std::string>{"a", "z"}));
  EXPECT_EQ(base::get<NotLinearizable>(verdict).undecided_keys, std::vector<std::string>{"k"});
}

TEST(Budget, EndsTheShrinkingOfACounterexampleButKeepsTheVerdict) {
  History history;
  for (std::uint64_t i = 0; i < 4; ++i) history.push_back(write(i + 1, "k", std::to_string(i / 2)));
  history.push_back(read(5, "k", "0"));
  history.push_back(read(6, "k", "1"));
  history.push_back(read(7, "k", "0"));
  const auto small = check(history, Model::register_nil);
  const auto whole = check(history, Model::register_nil, {.is_over = [] { return true; }});
  EXPECT_LT(base::get<NotLinearizable>(small).core.size(), history.size());
  EXPECT_EQ(base::get<NotLinearizable>(whole).core.size(), history.size());
}

TEST(Budget, LearnsOfAViolationBeforeItsCounterexampleIsShrunk) {
  History history;
  for (std::uint64_t i = 0; i < 4; ++i) history.push_back(write(i + 1, "k", std::to_string(i / 2)));
  for (std::uint64_t i = 0; i < 3; ++i) history.push_back(read(i + 5, "k", std::to_string(i % 2)));
  bool is_known = false;
  const auto verdict = check(history, Model::register_nil,
                             {.is_over = [&] { return is_known; }, .on_violation = [&] { is_known = true; }});
  EXPECT_EQ(base::get<NotLinearizable>(verdict).core.size(), history.size());
}

// Ten concurrent appends have 3,628,800 orders, but only 1,024 subsets.
TEST(Budget, IsNotSpentOnTheOrderOfAppendsThatNoGetShows) {
  History history{{1, "k", Put{"a"}, 0, 1, Done{}}, {1, "k", Put{"a"}, 20, 21, Done{}}};
  for (std::uint64_t i = 0; i < 10; ++i)
    history.push_back({i + 2, "k", Append{std::to_string(i)}, 2, 10, Done{}});
  history.push_back({1, "k", Append{"b"}, 22, 23, Done{}});
  history.push_back({1, "k", Append{"c"}, 24, 25, Done{}});
  history.push_back({1, "k", Get{}, 26, 27, ValueSeen{"ac"}});
  EXPECT_TRUE(base::holds_alternative<NotLinearizable>(check(history, Model::kv, {.configurations = 2'000})));
}

TEST(Budget, IsNotSpentOnAGetThatLacksTheLastAppend) {
  History history{{1, "k", Put{"a"}, 0, 1, Done{}}, {1, "k", Put{"a"}, 20, 21, Done{}}};
  for (std::uint64_t i = 0; i < 30; ++i)
    history.push_back({i + 2, "k", Append{std::to_string(i)}, 2, 10, Done{}});
  history.push_back({1, "k", Append{"b"}, 22, 23, Done{}});
  history.push_back({1, "k", Get{}, 24, 25, ValueSeen{"a"}});
  const auto verdict = check(history, Model::kv, {.configurations = 10});
  ASSERT_TRUE(base::holds_alternative<NotLinearizable>(verdict));
  EXPECT_EQ(base::get<NotLinearizable>(verdict).core.size(), 2u);
}

TEST(Budget, GivesTheSameVerdictForAnyOrderOfKeys) {
  History history;
  for (const auto* key : {"a", "b", "c"}) history.push_back(write(1, key, "1"));
  for (const auto* key : {"b", "c"}) history.push_back(read(2, key, "2"));
  Budget budget;
  std::vector<std::size_t> checked;
  budget.for_each_key = [&](std::size_t count, const std::function<bool(std::size_t)>& act) {
    for (auto i = count; i-- > 0;) {
      if (act(i)) checked.push_back(i);
    }
  };
  const auto verdict = check(history, Model::register_nil, budget);
  ASSERT_TRUE(base::holds_alternative<NotLinearizable>(verdict));
  EXPECT_EQ(base::get<NotLinearizable>(verdict).key, "b");
  EXPECT_EQ(checked, (std::vector<std::size_t>{2, 1}));
}

// The first reply has the last token, so every other grant must be placed before it.
TEST(Budget, SufficesForManyConcurrentGrantsOfASemaphore) {
  constexpr std::int64_t kSlots = 100;
  Story story;
  for (std::int64_t token = 1; token <= kSlots; ++token) {
    story.at(0, 1'000 - token, Acquire{true, {}, Mode::counted, kSlots}, Granted(static_cast<Token>(token)));
  }
  EXPECT_TRUE(base::holds_alternative<Linearizable>(check(story.history(), Model::lock, {2 * kSlots})));
}

}  // namespace
}  // namespace check
