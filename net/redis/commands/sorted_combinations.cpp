// Unions and intersections of sorted sets, and of sets, whose members count 1.
#include <algorithm>
#include <cmath>
#include <functional>

#include "net/redis/commands/commands.hpp"

namespace net::redis {
namespace {

struct Combining {
  Words keys;
  std::vector<double> weights;
  std::function<double(double, double)> aggregate = std::plus<>();
  bool with_scores = false;
};

// Infinities of either sign add up to 0, as in Redis.
double weighed(double score, double weight) {
  const double product = score * weight;
  return std::isnan(product) ? 0 : product;
}

base::Variant<Combining, Answer> combining_of(const Words& words, int count_at, bool stores) {
  Combining combining;
  const auto keys = counted_keys(words, count_at);
  if (!keys) return error("at least 1 input key is needed for '" + words[0] + "' command");
  combining.keys = *keys;
  combining.weights.assign(keys->size(), 1);
  for (std::size_t i = static_cast<std::size_t>(count_at) + keys->size() + 1; i < words.size(); ++i) {
    const auto option = capitals(words[i]);
    if (option == "WEIGHTS" && words.size() - i > keys->size()) {
      for (auto& weight : combining.weights) {
        const auto number = number_of(words[++i]);
        if (!number) return error("weight value is not a float");
        weight = *number;
      }
    } else if (option == "AGGREGATE" && i + 1 < words.size()) {
      const auto how = capitals(words[++i]);
      if (how == "MIN") combining.aggregate = [](double a, double b) { return std::min(a, b); };
      if (how == "MAX") combining.aggregate = [](double a, double b) { return std::max(a, b); };
      if (how != "SUM" && how != "MIN" && how != "MAX") return syntax_error();
    } else if (option == "WITHSCORES" && !stores) {
      combining.with_scores = true;
    } else {
      return syntax_error();
    }
  }
  return combining;
}

// Nothing: the key holds something else.
std::optional<SortedSet> scores_of(Workspace& keys, const std::string& key) {
  const auto& value = keys.read(key).value;
  if (!value) return SortedSet();
  if (const auto* sorted = base::get_if<SortedSet>(&*value)) return *sorted;
  const auto* set = base::get_if<Set>(&*value);
  if (!set) return std::nullopt;
  SortedSet scores;
  for (const auto& member : *set) scores[member] = 1;
  return scores;
}

std::optional<SortedSet> combined(Workspace& keys, const Combining& combining, bool is_union) {
  SortedSet result;
  for (std::size_t i = 0; i < combining.keys.size(); ++i) {
    const auto scores = scores_of(keys, combining.keys[i]);
    if (!scores) return std::nullopt;
    if (!is_union && i > 0)
      std::erase_if(result, [&](const auto& one) { return !scores->contains(one.first); });
    for (const auto& [member, score] : *scores) {
      const double its = weighed(score, combining.weights[i]);
      const auto at = result.find(member);
      if (at != result.end()) {
        const double both = combining.aggregate(at->second, its);
        at->second = std::isnan(both) ? 0 : both;
      } else if (is_union || i == 0) {
        result[member] = its;
      }
    }
  }
  return result;
}

// ZUNION, ZINTER, and the same with STORE behind the name and a key for the result.
Answer sorted_combine(Workspace& keys, const Words& words, const Moment&) {
  const auto name = capitals(words[0]);
  const bool stores = name.ends_with("STORE");
  const auto read = combining_of(words, stores ? 2 : 1, stores);
  if (const auto* wrong = base::get_if<Answer>(&read)) return *wrong;
  const auto& combining = base::get<Combining>(read);
  auto result = combined(keys, combining, name.starts_with("ZUNION"));
  if (!result) return wrong_type();
  if (!stores) return members_of(*result, combining.with_scores);
  const auto size = static_cast<std::int64_t>(result->size());
  keys.read(words[1]);
  size == 0 ? keys.erase(words[1]) : keys.set(words[1], std::move(*result), {});
  return {size};
}

constexpr Command kCombinationCommands[] = {
    {.name = "ZUNION", .run = sorted_combine, .words = -3, .first_key = 0, .key_count_at = 1},
    {.name = "ZINTER", .run = sorted_combine, .words = -3, .first_key = 0, .key_count_at = 1},
    {.name = "ZUNIONSTORE", .run = sorted_combine, .words = -4, .key_count_at = 2},
    {.name = "ZINTERSTORE", .run = sorted_combine, .words = -4, .key_count_at = 2},
};

}  // namespace

std::span<const Command> combination_commands() {
  return kCombinationCommands;
}

}  // namespace net::redis
