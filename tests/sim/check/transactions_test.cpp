// Tests the transaction checker on serializable and non-serializable histories.
#include "sim/check/transactions.hpp"

#include <gtest/gtest.h>

#include "core/base/random.hpp"
#include "sim/check/check_file.hpp"
#include "sim/check/util/value_tree.hpp"

namespace check {
namespace {

MicroOp r(const char* key, Value value) {
  return {MicroOp::What::read, key, value};
}
MicroOp w(const char* key, Value value) {
  return {MicroOp::What::write, key, value};
}
// In an outcome, `number` is the sum.
MicroOp add(const char* key, const char* number) {
  return {MicroOp::What::add, key, Value(number)};
}
constexpr std::nullopt_t nil = std::nullopt;

Operation txn(std::uint64_t client, std::int64_t start, std::int64_t end, const MicroOps& ops) {
  return {client, "", Txn{ops}, start, end, Committed{ops}};
}
Operation unknown(std::uint64_t client, std::int64_t start, MicroOps ops) {
  return {client, "", Txn{std::move(ops)}, start, {}, {}};
}

bool is_serializable(const History& history) {
  return base::holds_alternative<Linearizable>(check_transactions(history, Model::txn));
}
NotLinearizable violation_in(const History& history) {
  auto verdict = check_transactions(history, Model::txn);
  auto* found = base::get_if<NotLinearizable>(&verdict);
  return found ? std::move(*found) : NotLinearizable();
}

TEST(Transactions, MayOverlapAndComeInAnyOrderMeanwhile) {
  EXPECT_TRUE(
      is_serializable({txn(1, 0, 10, {r("a", nil), w("a", "7")}), txn(2, 5, 15, {r("a", nil), w("b", "8")}),
                       txn(3, 20, 30, {r("a", "7"), r("b", "8")})}));
}

TEST(Transactions, NeverLoseAnUpdate) {
  const auto found =
      violation_in({txn(1, 0, 10, {r("a", nil), w("a", "7")}), txn(2, 5, 15, {r("a", nil), w("a", "8")})});
  EXPECT_EQ(found.why,
            "transactions: client 2's txn r a=nil, w a=8 returned \"a=nil\" at 15, which conflicts with: "
            "client 1's txn r a=nil, w a=7 returned \"a=nil\" at 10");
  EXPECT_EQ(found.core.size(), 2u);
}

TEST(Transactions, NeverSkew) {
  // Each transaction has read what the other writes.
  EXPECT_FALSE(is_serializable(
      {txn(1, 0, 10, {r("b", nil), w("a", "7")}), txn(2, 5, 15, {r("a", nil), w("b", "8")})}));
}

TEST(Transactions, AreSeenWholeAndAtOnce) {
  const auto both = txn(1, 0, 10, {w("a", "7"), w("b", "8")});
  EXPECT_TRUE(is_serializable({both, txn(2, 5, 6, {r("a", nil), r("b", nil)})}));
  EXPECT_FALSE(is_serializable({both, txn(2, 5, 6, {r("a", "7"), r("b", nil)})})) << "a half of it";
  EXPECT_FALSE(is_serializable({both, txn(2, 11, 12, {r("a", nil), r("b", nil)})})) << "it had returned";
}

TEST(Transactions, SeeWhatTheirOwnEarlierStepsDid) {
  EXPECT_TRUE(is_serializable({txn(1, 0, 10, {w("a", "7"), r("a", "7"), w("a", "8"), r("a", "8")})}));
  EXPECT_FALSE(is_serializable({txn(1, 0, 10, {w("a", "7"), r("a", nil)})}));
}

TEST(Transactions, OfUnknownOutcomeMayHappenLateOrNever) {
  const auto late = unknown(1, 0, {w("a", "7")});
  EXPECT_TRUE(is_serializable({late, txn(2, 5, 6, {r("a", nil)}), txn(2, 50, 60, {r("a", "7")})}));
  EXPECT_TRUE(is_serializable({late, txn(2, 50, 60, {r("a", nil)})}));
  EXPECT_FALSE(is_serializable({late, txn(2, 5, 6, {r("a", "7")}), txn(2, 50, 60, {r("a", nil)})}))
      << "it went back";
}

TEST(Transactions, OfUnknownOutcomeHappenOnlyWhereTheirConditionsHold) {
  const auto conditional = unknown(1, 0, {r("a", "7"), w("b", "8")});
  EXPECT_FALSE(is_serializable({conditional, txn(2, 5, 6, {r("b", "8")})}));
  EXPECT_TRUE(is_serializable({conditional, txn(2, 5, 6, {w("a", "7")}), txn(2, 7, 8, {r("b", "8")})}));
}

TEST(Transactions, CountEachOnce) {
  const auto counted = [](std::uint64_t client, std::int64_t at, const char* sum) {
    return Operation{client, "", Txn{{add("n", "1")}}, at, at + 10, Committed{{add("n", sum)}}};
  };
  EXPECT_TRUE(is_serializable({counted(1, 0, "2"), counted(2, 0, "1"), txn(3, 20, 30, {r("n", "2")})}));
  EXPECT_FALSE(is_serializable({counted(1, 0, "1"), counted(2, 0, "1")}));
  EXPECT_FALSE(is_serializable({counted(1, 0, "2"), counted(2, 20, "1")})) << "the first had returned";
}

TEST(Transactions, AreRefusedOnlyWhereSomethingIsAnother) {
  const Operation refused{2, "", Txn{{r("a", "7"), w("b", "1")}}, 20, 30, ValueDiffers{"a", "7"}};
  const auto write = txn(1, 0, 10, {w("a", "7")});
  EXPECT_FALSE(is_serializable({write, refused}));
  EXPECT_TRUE(is_serializable({write, refused, txn(3, 5, 25, {w("a", "9")})}));
}

TEST(Transactions, ThatRequireTwoValuesOfAKeyMayBeRefusedForEither) {
  const auto write = txn(1, 0, 10, {w("a", "7")});
  const auto refused = [](const char* key) {
    return Operation{2, "", Txn{{r("a", "7"), r(key, "8")}}, 20, 30, ValueDiffers{"a", "7"}};
  };
  EXPECT_TRUE(is_serializable({write, refused("a")}));
  EXPECT_FALSE(is_serializable({write, refused("b")}));
}

// Builds a chain over thousands of keys, in which each transaction shares one key with the previous one.
History chain(std::uint64_t count) {
  History history;
  for (std::uint64_t i = 0; i < count; ++i) {
    const auto at = static_cast<std::int64_t>(i) * 10;
    const auto key = "k" + std::to_string(i), next = "k" + std::to_string(i + 1);
    history.push_back(txn(i % 20, at, at + 150,
                          {r(key.c_str(), i == 0 ? Value() : Value("1")), w(next.c_str(), "1"),
                           w(key.c_str(), std::to_string(i + 2))}));
  }
  return history;
}

TEST(Transactions, MayHaveThousandsOfKeysInCommon) {
  auto history = chain(5'000);
  EXPECT_TRUE(is_serializable(history));
  history.push_back(txn(30, 60'000, 60'010, {r("k4000", "1")}));
  const auto found = violation_in(history);
  EXPECT_GE(found.core.size(), 2u);
  EXPECT_LE(found.core.size(), 3u) << found.drawing;
}

TEST(Transactions, WithoutACommonKeyAreCheckedSeparately) {
  // Checked together, they would exceed the budget below.
  History history;
  for (int i = 0; i < 200; ++i) {
    const auto key = "k" + std::to_string(i);
    history.push_back(txn(1 + static_cast<std::uint64_t>(i), 0, 10, {w(key.c_str(), "1")}));
    history.push_back(txn(500 + static_cast<std::uint64_t>(i), 0, 10, {r(key.c_str(), nil)}));
  }
  Budget budget;
  budget.configurations = 4;
  EXPECT_TRUE(base::holds_alternative<Linearizable>(check_transactions(history, Model::txn, budget)));
}

TEST(Transactions, AreCheckedBesideOtherOperations) {
  const Operation grant{1, "lock", Acquire{}, 0, 10, Granted{1}};
  const auto good = txn(1, 20, 30, {w("a", "7")});
  const auto bad = txn(1, 40, 50, {r("a", "8")});
  const auto pass = check_history({grant, good}, std::nullopt);
  ASSERT_TRUE(pass.ok()) << pass.error();
  EXPECT_EQ(pass->lines,
            (std::vector<std::string>{"linearizable: 1 operation on 1 key, model lock",
                                      "strictly serializable: 1 operation on 1 key, model txn"}));
  const auto wrong = check_history({grant, good, bad}, Model::lock);
  ASSERT_TRUE(wrong.ok()) << wrong.error();
  EXPECT_EQ(wrong->answer, Answer::violation);
  EXPECT_EQ(wrong->check, "serializable");
  const Operation second{2, "lock", Acquire{}, 20, 30, Granted{2}};
  const auto other = check_history({grant, second, good}, std::nullopt);
  ASSERT_TRUE(other.ok()) << other.error();
  EXPECT_EQ(other->answer, Answer::violation);
  EXPECT_EQ(other->check, "linearizable");
}

TEST(ValueTree, HasANumberForEachState) {
  base::Random random(1, "value tree");
  ValueTree tree(1'000);
  std::map<std::uint64_t, std::uint64_t> values;
  auto root = ValueTree::kEmpty;
  std::map<std::map<std::uint64_t, std::uint64_t>, ValueTree::Root> known{{values, root}};
  for (int i = 0; i < 5'000; ++i) {
    const auto key = random.below(3) * 499, value = random.below(3);
    root = tree.with(root, key, value);
    value == 0 ? void(values.erase(key)) : void(values[key] = value);
    ASSERT_EQ(tree.value(root, key), value);
    ASSERT_EQ(known.try_emplace(values, root).first->second, root);
  }
  EXPECT_EQ(known.size(), 27u);
}

}  // namespace
}  // namespace check
