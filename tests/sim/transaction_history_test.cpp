#include "sim/client/transaction_history.hpp"

#include <gtest/gtest.h>

#include "sim/check/history/history_file.hpp"

namespace sim {
namespace {

TEST(TransactionHistory, IsWrittenAsTheCheckerReadsIt) {
  const std::string text =
      R"({"client": 1, "op": "txn", "args": {"txn": [["r", "a"], ["r", "b", null], ["add", "n", 1]]}, )"
      R"("start": 1, "end": 2, "ret": {"txn": [["r", "a", "x"], ["r", "b", null], ["add", "n", 5]]}})"
      "\n"
      R"({"client": 2, "op": "txn", "args": {"txn": [["r", "a", "y"], ["w", "a", null]]}, )"
      R"("start": 3, "end": 4, "ret": {"differs": ["a", "y"]}})"
      "\n"
      R"({"client": 3, "op": "txn", "args": {"txn": [["r", "a"], ["w", "a", "z"]]}, "start": 5, "end": null})"
      "\n";
  const auto history = check::parse_json(text, "history");
  ASSERT_TRUE(history.ok()) << history.error();
  EXPECT_EQ(transaction_lines(history.value()), text);
}

}  // namespace
}  // namespace sim
