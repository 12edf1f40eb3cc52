#include "sim/check/search/rounds.hpp"

#include <algorithm>
#include <vector>

namespace check {

namespace {

// Each round restarts its searches. The limits of all earlier rounds add up to a seventh of its own.
constexpr std::uint64_t kFirstConfigurations = 40'000, kGrowth = 8;

bool has_found_order(const PartResult& result) {
  return base::holds_alternative<Ordered>(result.judged.found);
}

}  // namespace

std::optional<PartResult> check_in_rounds(std::size_t parts, const Budget& budget,
                                          const CheckPart& check_part) {
  std::vector<PartResult> open;
  for (std::size_t part = 0; part < parts; ++part) open.push_back({part, {GaveUp{}}});
  for (auto limit = kFirstConfigurations; !open.empty(); limit *= kGrowth) {
    const auto round = open.size() == 1 ? budget : at_most(budget, limit);
    const auto has_no_order = [](const PartResult& result) {
      return base::holds_alternative<Unorderable>(result.judged.found);
    };
    budget.for_each_key(open.size(), [&](std::size_t i) {
      auto judged = check_part(open[i].part, round);
      // A search that the clock has ended may not have come as far as that of the round before.
      judged.configurations = std::max(judged.configurations, open[i].judged.configurations);
      open[i].judged = std::move(judged);
      return has_no_order(open[i]);
    });
    std::erase_if(open, has_found_order);
    if (const auto wrong = std::ranges::find_if(open, has_no_order); wrong != open.end()) {
      for (const auto& other : open) {
        if (other.part != wrong->part) wrong->open.push_back(other.part);
      }
      wrong->next_limit = limit * kGrowth;
      return std::move(*wrong);
    }
    if (round.configurations == budget.configurations || has_ended(budget)) break;
  }
  return open.empty() ? std::nullopt : std::optional(open.front());
}

std::vector<PartResult> check_remaining(const PartResult& violation, const Budget& budget,
                                        const CheckPart& check_part) {
  std::vector<PartResult> results;
  for (const auto part : violation.open) results.push_back({part, {GaveUp{}}});
  const auto round = at_most(budget, violation.next_limit);
  budget.for_each_key(results.size(), [&](std::size_t i) {
    if (!has_ended(budget)) results[i].judged = check_part(results[i].part, round);
    return false;
  });
  std::erase_if(results, has_found_order);
  return results;
}

}  // namespace check
