// Unions and intersections of sorted sets. The members of a plain set have the score 1.
#include <algorithm>
#include <cmath>
#include <functional>

#include "core/redis/commands/commands.hpp"

namespace redis {
namespace {

struct CombineOptions {
  Arguments keys;
  std::vector<double> weights;
  std::function<double(double, double)> aggregate = std::plus<>();
  bool with_scores = false;
};

// Infinity times 0 is 0, as in Redis.
double weighted(double score, double weight) {
  const double product = score * weight;
  return std::isnan(product) ? 0 : product;
}

base::Variant<CombineOptions, Reply> combine_options(const Arguments& args, int count_at, bool stores) {
  CombineOptions options;
  const auto keys = counted_keys(args, count_at);
  if (!keys) return error("at least 1 input key is needed for '" + args[0] + "' command");
  options.keys = *keys;
  options.weights.assign(keys->size(), 1);
  for (std::size_t i = static_cast<std::size_t>(count_at) + keys->size() + 1; i < args.size(); ++i) {
    const auto option = to_upper(args[i]);
    if (option == "WEIGHTS" && args.size() - i > keys->size()) {
      for (auto& weight : options.weights) {
        const auto number = number_of(args[++i]);
        if (!number) return error("weight value is not a float");
        weight = *number;
      }
    } else if (option == "AGGREGATE" && i + 1 < args.size()) {
      const auto how = to_upper(args[++i]);
      if (how == "MIN") options.aggregate = [](double a, double b) { return std::min(a, b); };
      if (how == "MAX") options.aggregate = [](double a, double b) { return std::max(a, b); };
      if (how != "SUM" && how != "MIN" && how != "MAX") return syntax_error();
    } else if (option == "WITHSCORES" && !stores) {
      options.with_scores = true;
    } else {
      return syntax_error();
    }
  }
  return options;
}

// Returns nullopt if the key has another type.
std::optional<SortedSet> scores_of(TransactionBuffer& keys, const std::string& key) {
  const auto& value = keys.read(key).value;
  if (!value) return SortedSet();
  if (const auto* sorted = base::get_if<SortedSet>(&*value)) return *sorted;
  const auto* set = base::get_if<Set>(&*value);
  if (!set) return std::nullopt;
  SortedSet scores;
  for (const auto& member : *set) scores[member] = 1;
  return scores;
}

std::optional<SortedSet> combined(TransactionBuffer& keys, const CombineOptions& options, bool is_union) {
  SortedSet result;
  for (std::size_t i = 0; i < options.keys.size(); ++i) {
    const auto scores = scores_of(keys, options.keys[i]);
    if (!scores) return std::nullopt;
    if (!is_union && i > 0)
      std::erase_if(result, [&](const auto& one) { return !scores->contains(one.first); });
    for (const auto& [member, score] : *scores) {
      const double weighted_score = weighted(score, options.weights[i]);
      const auto at = result.find(member);
      if (at != result.end()) {
        const double both = options.aggregate(at->second, weighted_score);
        at->second = std::isnan(both) ? 0 : both;
      } else if (is_union || i == 0) {
        result[member] = weighted_score;
      }
    }
  }
  return result;
}

// ZUNION and ZINTER. Their STORE variants take the destination as the first key.
Reply sorted_combine(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  const auto name = to_upper(args[0]);
  const bool stores = name.ends_with("STORE");
  const auto read = combine_options(args, stores ? 2 : 1, stores);
  if (const auto* invalid = base::get_if<Reply>(&read)) return *invalid;
  const auto& options = base::get<CombineOptions>(read);
  auto result = combined(keys, options, name.starts_with("ZUNION"));
  if (!result) return wrong_type();
  if (!stores) return members_of(*result, options.with_scores);
  const auto size = static_cast<std::int64_t>(result->size());
  keys.read(args[1]);
  size == 0 ? keys.erase(args[1]) : keys.set(args[1], std::move(*result), {});
  return {size};
}

constexpr Command kCombinationCommands[] = {
    {.name = "ZUNION", .run = sorted_combine, .arity = -3, .first_key = 0, .key_count_at = 1},
    {.name = "ZINTER", .run = sorted_combine, .arity = -3, .first_key = 0, .key_count_at = 1},
    {.name = "ZUNIONSTORE", .run = sorted_combine, .arity = -4, .key_count_at = 2},
    {.name = "ZINTERSTORE", .run = sorted_combine, .arity = -4, .key_count_at = 2},
};

}  // namespace

std::span<const Command> combination_commands() {
  return kCombinationCommands;
}

}  // namespace redis
