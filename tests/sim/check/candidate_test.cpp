// Tests that a proposed order spares the search, and never changes a verdict.
#include <gtest/gtest.h>

#include "sim/check/models/callers.hpp"
#include "sim/check/util/timestamps.hpp"
#include "tests/sim/check/story.hpp"

namespace check {
namespace {

Budget proposing(Candidate candidate) {
  Budget budget;
  budget.candidate = std::move(candidate);
  return budget;
}

// A refusal needs a search, because no value determines its place.
Story with_an_unknown_holder() {
  Story story;
  story.unknown(Acquire{}).then(Acquire{false, {}}, NotGranted{}).then(Acquire{}, Granted(9));
  return story;
}

TEST(Candidate, ThatIsWrongLeavesTheVerdictToTheSearch) {
  const auto story = with_an_unknown_holder();
  for (const std::int64_t moment : {std::int64_t{-1}, std::int64_t{1}, std::int64_t{22}, kNever}) {
    const auto budget = proposing([&](const Operation&) { return moment; });
    EXPECT_TRUE(base::holds_alternative<Linearizable>(check(story.history(), Model::lock, budget))) << moment;
  }
}

TEST(Candidate, CannotMoveAnOperationOutOfItsCall) {
  Story story;
  story.then(Acquire{false, {}}, NotGranted{}).then(Acquire{}, Granted(1));
  for (const std::int64_t moment : {std::int64_t{-1}, std::int64_t{2}, kNever}) {
    const auto budget = proposing([&](const Operation& operation) {
      return new_token(operation) || moment == kNever ? std::optional(moment) : std::nullopt;
    });
    EXPECT_TRUE(base::holds_alternative<NotLinearizable>(check(story.history(), Model::lock, budget)))
        << moment;
  }
}

}  // namespace
}  // namespace check
