// The search and every order tried out must agree on tiny histories: it is symmetry rules and short cuts that
// are wrong first. LOCKD_FUZZ_CASES sets the number of cases for each model.
#include <cstdlib>
#include <gtest/gtest.h>

#include "brute_force.hpp"
#include "generate.hpp"
#include "sim/check/history/history_file.hpp"
#include "sim/check/history/key_ranges.hpp"
#include "sim/check/models/callers.hpp"
#include "sim/check/search/model_table.hpp"
#include "tests/sim/check/blame.hpp"
#include "tests/sim/check/writer/history_write.hpp"

namespace check {
namespace {

std::uint64_t cases() {
  const char* text = std::getenv("LOCKD_FUZZ_CASES");
  return text ? std::strtoull(text, nullptr, 10) : 20'000;
}
std::uint64_t seed() {
  const char* text = std::getenv("LOCKD_FUZZ_SEED");
  return text ? std::strtoull(text, nullptr, 10) : 1;
}

std::string printed(const History& history) {
  std::string out;
  for (const auto& operation : history) out += to_json(operation) + "\n";
  return out;
}

class Differential : public testing::TestWithParam<Model> {};

TEST_P(Differential, AgreesWithEveryOrderTriedOut) {
  base::Random random(seed(), name_of(GetParam()));
  std::uint64_t orderable = 0;
  for (std::uint64_t i = 0; i < cases(); ++i) {
    const auto history = test::some_history(random, GetParam(), 7);
    ASSERT_EQ(misfit(history, GetParam()), std::nullopt);
    const bool expected = test::has_an_order(history, GetParam());
    const auto verdict = check(history, GetParam());
    ASSERT_FALSE(base::holds_alternative<Undecided>(verdict));
    ASSERT_EQ(base::holds_alternative<Linearizable>(verdict), expected) << "case " << i << "\n"
                                                                        << printed(history);
    orderable += expected;
  }
  // Neither answer may be the rare one.
  EXPECT_GT(orderable, cases() / 10);
  EXPECT_LT(orderable, cases() * 19 / 20);
}

// An expiry that was recorded before the request for a hold says nothing about that hold.
bool precedes_its_hold(const Operation& operation, const History& history) {
  const auto* expire = get_if<Expire>(&operation.op);
  return expire != nullptr && std::ranges::any_of(history, [&](const Operation& grant) {
           return granted_token(grant) == expire->token && operation.start < grant.start;
         });
}

TEST_P(Differential, KeepsOnlyWhatCannotBeOrderedInACounterExample) {
  base::Random random(seed() + 1, name_of(GetParam()));
  for (std::uint64_t i = 0; i < cases() / 20; ++i) {
    auto history = test::some_history(random, GetParam(), 7);
    // A counterexample shows the keys that a range stands for.
    if (GetParam() == Model::txn) history = *expand_ranges(history);
    const auto verdict = check(history, GetParam());
    const auto* found = base::get_if<NotLinearizable>(&verdict);
    if (!found) continue;
    ASSERT_FALSE(found->core.empty());
    ASSERT_LE(found->core.size(), history.size());
    ASSERT_FALSE(found->drawing.empty());
    for (const auto& operation : found->core) {
      ASSERT_NE(std::find(history.begin(), history.end(), operation), history.end());
    }
    // The core is that of the history up to the blamed reply, whatever the other calls did, and when.
    ASSERT_TRUE(found->blamed && found->blamed->end);
    const auto known = test::known_at(history, *found->blamed->end);
    const auto core = test::known_at(found->core, *found->blamed->end);
    std::vector<Item> items;
    for (const auto& operation : known) {
      const bool is_core = std::ranges::find(core, operation) != core.end();
      // A record that may have been written at any time may have ended at any time.
      if (!is_core && holds_alternative<StatusSet>(operation.op)) continue;
      if (!is_core && precedes_its_hold(operation, known)) continue;
      items.emplace_back(Item{&operation}).*kind_of(GetParam()).weakened = !is_core;
    }
    const auto judged = search(items, GetParam(), Budget{});
    ASSERT_TRUE(base::holds_alternative<Unorderable>(judged.found)) << found->why << "\n" << printed(history);
  }
}

TEST_P(Differential, BlamesTheFirstReplyAfterWhichNoOrderExists) {
  base::Random random(seed() + 2, name_of(GetParam()));
  std::uint64_t violations = 0;
  for (std::uint64_t i = 0; i < cases() / 20; ++i) {
    const auto history = test::some_history(random, GetParam(), 7);
    const auto verdict = check(history, GetParam());
    const auto* found = base::get_if<NotLinearizable>(&verdict);
    // Without sessions, a prefix would let a client whose call is open continue under another number.
    const auto lacks_session = [](const Operation& one) {
      return !one.asker && !holds_alternative<Expire>(one.op);
    };
    if (!found || (GetParam() == Model::lock && std::ranges::any_of(history, lacks_session))) continue;
    ++violations;
    ASSERT_TRUE(test::blames_first_wrong_reply(
        *found, history, [&](const History& known) { return test::has_an_order(known, GetParam()); }))
        << printed(history);
  }
  EXPECT_GT(violations, cases() / 1'000);
}

// Random histories reach this rule only once in tens of thousands.
TEST(DifferentialCase, ABreakAtLevel1BlocksEveryModeAfterTheLevelHasRisen) {
  for (const std::string level : {"1", "2"}) {
    const std::string acquire =
        R"("key": "k", "op": "acquire", "args": {"mode": "counted", "limit": 2, "wait": false})";
    const auto history = parse_json(
        R"({"client": 1, "session": 1, "start": 0, "end": 1, "ret": {"granted": true, "token": 1}, )" +
            acquire + "}\n" +
            R"({"client": 2, "session": 2, "start": 2, "end": 3, "ret": {"broken": true}, "level": )" +
            level + R"(, "key": "k", "op": "break", "args": {"token": 1, "now": false}})" + "\n" +
            R"({"client": 3, "session": 3, "start": 4, "end": 5, "ret": {"granted": false}, "level": 2, )" +
            acquire + "}\n",
        "h.json");
    ASSERT_TRUE(history.ok()) << history.error();
    EXPECT_EQ(test::has_an_order(history.value(), Model::lock), level == "1");
    EXPECT_EQ(base::holds_alternative<Linearizable>(check(history.value(), Model::lock)), level == "1");
  }
}

INSTANTIATE_TEST_SUITE_P(Models, Differential,
                         testing::Values(Model::lock, Model::once, Model::register_nil, Model::register_zero,
                                         Model::kv, Model::txn),
                         [](const auto& model) {
                           std::string name = name_of(model.param);
                           for (auto& c : name) c = c == '-' ? '_' : c;
                           return name;
                         });

}  // namespace
}  // namespace check
