// Tests the search on registers with repeated values and many operations of unknown outcome.
#include <gtest/gtest.h>

#include "sim/check/linearizability.hpp"
#include "sim/check/models/model_register.hpp"
#include "sim/check/search/breadth_first.hpp"
#include "sim/check/search/depth_first.hpp"

namespace check::unknown_outcomes {
namespace {

struct Load {
  std::int64_t operations;
  std::uint64_t values;
  std::int64_t unknown_every;
};

// About five operations overlap. Half of those with an unknown outcome have taken effect.
History register_history(base::Random& random, const Load& load) {
  History history;
  Value value;
  const auto any_value = [&] { return Value(std::to_string(random.below(load.values))); };
  for (std::int64_t i = 0; i < load.operations; ++i) {
    const bool is_unknown = i % load.unknown_every == 0;
    const auto kind = random.below(is_unknown ? 2 : 3);
    const auto to = any_value();
    const auto from = random.below(2) == 0 ? value : any_value();
    Operation one{static_cast<std::uint64_t>(i),
                  "",
                  Read{},
                  i * 10 - random.between(0, 50),
                  i * 10 + random.between(1, 50),
                  ValueSeen{value}};
    if (kind == 0) one.op = Write{to}, one.ret = Done{};
    if (kind == 1) one.op = Cas{from, to}, one.ret = Swapped{from == value};
    const bool writes = kind == 0 || (kind == 1 && from == value);
    if (writes && (!is_unknown || random.below(2) == 0)) value = to;
    if (is_unknown) one.end = OptionalTime(), one.ret.reset();
    history.push_back(std::move(one));
  }
  return history;
}

TEST(UnknownOutcomes, GetTheSameVerdictFromAllSearches) {
  base::Random random(1);
  int orderable = 0;
  constexpr int kCases = 1'500;
  for (int i = 0; i < kCases; ++i) {
    auto history = register_history(random, {40, 5, 4});
    std::vector<Item> items;
    for (auto& one : history) {
      if (outcome<ValueSeen>(one) && random.below(3) == 0)
        one.ret = ValueSeen{std::to_string(random.below(5))};
      items.push_back({&one});
    }
    const RegisterModel model(items, Value());
    const Timeline timeline(items, model.traits());
    Configurations graph(model, model.traits(), timeline);
    const auto expected = DepthFirst(graph).run({}).index();
    for (const auto excess : {Excess::drop, Excess::merge})
      ASSERT_EQ(BreadthFirst(graph, excess).run({}).index(), expected) << "case " << i;
    orderable += expected == Found(Ordered{}).index() ? 1 : 0;
  }
  EXPECT_GT(orderable, kCases / 10);
  EXPECT_LT(orderable, kCases * 9 / 10);
}

TEST(UnknownOutcomes, DoNotPreventAPass) {
  for (const std::uint64_t values : {3, 5, 20, 50}) {
    base::Random random(values);
    const auto verdict = check(register_history(random, {1'000, values, 10}), Model::register_nil,
                               {.configurations = 500'000});
    EXPECT_TRUE(base::holds_alternative<Linearizable>(verdict)) << values << " values";
  }
}

// Each read alone could have seen one of the two concurrent writes.
TEST(UnknownOutcomes, DoNotHideReadsThatDisagree) {
  for (const std::uint64_t values : {3, 5, 20}) {
    base::Random random(values);
    auto history = register_history(random, {1'000, values, 10});
    std::int64_t at = 20'000;
    for (const auto* value : {"a", "b"}) history.push_back({1, "", Write{value}, at, 30'000, Done{}});
    for (const auto* value : {"a", "b", "a"})
      history.push_back({2, "", Read{}, at += 2, at + 1, ValueSeen{value}});
    const auto verdict = check(history, Model::register_nil, {.configurations = 500'000});
    ASSERT_TRUE(base::holds_alternative<NotLinearizable>(verdict)) << values << " values";
  }
}

TEST(UnknownOutcomes, DoNotHideAStaleRead) {
  base::Random random(1);
  auto history = register_history(random, {1'000, 5, 10});
  history.push_back({1, "", Write{"a"}, 20'000, 20'001, Done{}});
  history.push_back({1, "", Write{"b"}, 20'002, 20'003, Done{}});
  history.push_back({2, "", Read{}, 20'004, 20'005, ValueSeen{"a"}});
  const auto verdict = check(history, Model::register_nil, {.configurations = 0});
  EXPECT_EQ(base::get<NotLinearizable>(verdict).core, History(history.end() - 2, history.end()));
}

}  // namespace
}  // namespace check::unknown_outcomes
