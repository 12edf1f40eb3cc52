#include "sim/campaign/boundary.hpp"

#include <functional>
#include <gmock/gmock.h>

namespace sim::boundary_search {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

struct Finished {
  VerdictsByValue tried;
  SearchResult result;
};

Finished search(const SearchRange& range, const std::function<Verdict(std::int64_t)>& verdict_at) {
  VerdictsByValue tried;
  for (std::vector<std::int64_t> values; !(values = values_to_try(range, tried)).empty();) {
    for (const auto value : values) {
      EXPECT_TRUE(value >= range.low && value <= range.high) << value;
      EXPECT_TRUE(tried.emplace(value, verdict_at(value)).second) << value << " was tried twice";
    }
  }
  return {tried, result_of_search(range, tried)};
}

Verdict passes_if(bool condition) {
  return condition ? Verdict::pass : Verdict::violation;
}

TEST(BoundarySearch, FindsEveryThresholdInBothDirections) {
  for (std::int64_t first = -49; first <= 70; ++first) {
    const auto rising = search({-50, 70, 1}, [&](auto value) { return passes_if(value >= first); });
    EXPECT_THAT(rising.result.boundaries, ElementsAre(Boundary{first, first - 1}));
    EXPECT_EQ(rising.result.verdict, Verdict::pass);
    EXPECT_LE(rising.tried.size(), 17u);
    const auto falling = search({-50, 70, 1}, [&](auto value) { return passes_if(value < first); });
    EXPECT_THAT(falling.result.boundaries, ElementsAre(Boundary{first - 1, first}));
  }
}

TEST(BoundarySearch, TriesOnlyTheEndsAndTheMultiplesOfItsStep) {
  const SearchRange range{-1250, 19'500, 1000};
  const std::pair<std::int64_t, Boundary> cases[] = {
      {-1100, {-1000, -1250}}, {7300, {8000, 7000}}, {19'400, {19'500, 19'000}}};
  for (const auto& one : cases) {
    EXPECT_THAT(search(range, [&](auto value) { return passes_if(value >= one.first); }).result.boundaries,
                ElementsAre(one.second));
  }
}

TEST(BoundarySearch, FinishesTheWidestRange) {
  const auto found = search({-kSearchedMagnitudeMax, kSearchedMagnitudeMax, 1},
                            [](auto value) { return passes_if(value >= 12'345); });
  EXPECT_THAT(found.result.boundaries, ElementsAre(Boundary{12'345, 12'344}));
  EXPECT_TRUE(found.result.is_finished);
}

TEST(BoundarySearch, WithoutAChangeHasTheVerdictOfAllValues) {
  for (const auto verdict : {Verdict::pass, Verdict::violation, Verdict::inconclusive, Verdict::error,
                             Verdict::not_deterministic}) {
    const auto found = search({1, 1000, 1}, [&](auto) { return verdict; });
    EXPECT_THAT(found.result.boundaries, IsEmpty());
    EXPECT_EQ(found.result.verdict, verdict);
  }
}

TEST(BoundarySearch, IsInconclusiveIfFailuresLieOnBothSides) {
  const auto found = search({0, 800, 1}, [](auto value) { return passes_if(value >= 250 && value <= 420); });
  EXPECT_THAT(found.result.boundaries, ElementsAre(Boundary{250, 249}, Boundary{420, 421}));
  EXPECT_EQ(found.result.verdict, Verdict::inconclusive);
}

TEST(BoundarySearch, NoticesAFailureJustBeyondTheBoundary) {
  for (std::int64_t first = 1; first < 98; ++first) {
    const auto found =
        search({0, 100, 1}, [&](auto value) { return passes_if(value >= first && value != first + 1); });
    EXPECT_EQ(found.result.boundaries.size(), 3u) << first;
  }
}

TEST(BoundarySearch, CountsAnInconclusiveValueForNeitherSide) {
  const auto found = search({0, 800, 1}, [](auto value) {
    return value == 330 || value == 331 ? Verdict::inconclusive : passes_if(value > 331);
  });
  EXPECT_THAT(found.result.boundaries, ElementsAre(Boundary{332, 329}));
  EXPECT_THAT(found.result.undecided, ElementsAre(330, 331));
  EXPECT_EQ(found.result.verdict, Verdict::inconclusive);
}

TEST(BoundarySearch, StopsAtItsLimitIfTheVerdictsKeepAlternating) {
  const auto found = search({0, 1001, 1}, [](auto value) { return passes_if(value % 2 == 0); });
  EXPECT_EQ(found.tried.size(), kSearchedValuesMax);
  EXPECT_FALSE(found.result.is_finished);
  EXPECT_EQ(found.result.verdict, Verdict::inconclusive);
}

}  // namespace
}  // namespace sim::boundary_search
