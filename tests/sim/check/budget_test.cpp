// Tests the budget that a caller sets for a check.
#include <gtest/gtest.h>

#include "sim/check/linearizability.hpp"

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
  history.push_back(read(25, "k", "never"));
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

}  // namespace
}  // namespace check
