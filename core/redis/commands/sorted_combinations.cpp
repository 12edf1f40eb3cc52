// Unions and intersections of sorted sets. The members of a plain set have the score 1.
#include <algorithm>
#include <cmath>

#include "core/redis/commands/commands.hpp"

namespace redis {
namespace {

struct Source {
  const Scores* scores;
  double weight = 1;
};

struct Combination {
  std::vector<Source> sources;
  std::string aggregate = "SUM";
  bool with_scores = false;
};

// Infinity times 0, and the sum of opposite infinities, are 0 in Redis.
double zero_if_nan(double score) {
  return std::isnan(score) ? 0 : score;
}

double aggregated(const std::string& how, double so_far, double score) {
  if (how == "SUM") return zero_if_nan(so_far + score);
  return how == "MIN" ? std::min(so_far, score) : std::max(so_far, score);
}

// Reads the options, which begin at `first`.
std::optional<Reply> read_options(const Arguments& args, std::size_t first, bool stores,
                                  Combination& combination) {
  for (std::size_t i = first; i < args.size(); ++i) {
    const auto option = to_upper(args[i]);
    if (option == "WEIGHTS" && args.size() - i > combination.sources.size()) {
      for (auto& source : combination.sources) {
        const auto number = number_of(args[++i]);
        if (!number) return error("weight value is not a float");
        source.weight = *number;
      }
    } else if (option == "AGGREGATE" && i + 1 < args.size()) {
      const auto& how = combination.aggregate = to_upper(args[++i]);
      if (how != "SUM" && how != "MIN" && how != "MAX") return syntax_error();
    } else if (option == "WITHSCORES" && !stores) {
      combination.with_scores = true;
    } else {
      return syntax_error();
    }
  }
  return std::nullopt;
}

// Returns nullopt if the key has another type.
std::optional<Scores> scores_of(TransactionBuffer& keys, const std::string& key) {
  const auto& value = keys.read(key).value;
  if (!value) return Scores();
  if (const auto* sorted = base::get_if<SortedSet>(&*value)) return Scores(sorted->begin(), sorted->end());
  const auto* set = base::get_if<Set>(&*value);
  if (!set) return std::nullopt;
  Scores scores;
  for (const auto& member : *set) scores[member] = 1;
  return scores;
}

Scores combined(const TransactionBuffer& keys, Combination& combination, bool is_union) {
  // Redis begins with the smallest set, and the order decides how sums are rounded.
  std::ranges::stable_sort(combination.sources, {},
                           [](const Source& source) { return source.scores->size(); });
  Scores result;
  for (const auto& source : combination.sources) {
    keys.check_time();
    const bool adds = is_union || &source == &combination.sources.front();
    if (!adds) std::erase_if(result, [&](const auto& one) { return !source.scores->contains(one.first); });
    for (const auto& [member, score] : *source.scores) {
      const double weighted = adds ? zero_if_nan(score * source.weight) : score * source.weight;
      if (const auto at = result.find(member); at != result.end()) {
        at->second = aggregated(combination.aggregate, at->second, weighted);
      } else if (adds) {
        result[member] = weighted;
      }
    }
  }
  return result;
}

// ZUNION and ZINTER. Their STORE variants take the destination as the first key.
Reply sorted_combine(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  const auto name = to_lower(args[0]);
  const bool stores = name.ends_with("store");
  const std::size_t count_at = stores ? 2 : 1;
  const auto count = integer_of(args[count_at]);
  if (!count) return not_an_integer();
  if (*count < 1) return error("at least 1 input key is needed for '" + name + "' command");
  const auto names = counted_keys(args, static_cast<int>(count_at));
  if (!names) return syntax_error();
  // A key that is named many times is copied once.
  std::map<std::string, std::optional<Scores>> sets;
  Combination combination;
  for (const auto& key : *names) {
    auto& scores = sets[key];
    if (!scores) scores = scores_of(keys, key);
    if (!scores) return wrong_type();
    combination.sources.push_back({&*scores});
  }
  if (auto invalid = read_options(args, count_at + names->size() + 1, stores, combination)) return *invalid;
  const bool is_union = name.starts_with("zunion");
  const auto scores = combined(keys, combination, is_union);
  if (!stores) return members_of(scores, combination.with_scores);
  SortedSet result;
  for (const auto& [member, score] : scores) result.set(member, score);
  const auto size = static_cast<std::int64_t>(result.size());
  replace_key(keys, args[1], std::move(result), is_union ? "zunionstore" : "zinterstore");
  return {size};
}

constexpr Command kCombinationCommands[] = {
    {.name = "ZUNION",
     .run = sorted_combine,
     .access = Access::read,
     .arity = -3,
     .first_key = 0,
     .key_count_at = 1},
    {.name = "ZINTER",
     .run = sorted_combine,
     .access = Access::read,
     .arity = -3,
     .first_key = 0,
     .key_count_at = 1},
    {.name = "ZUNIONSTORE", .run = sorted_combine, .access = Access::write, .arity = -4, .key_count_at = 2},
    {.name = "ZINTERSTORE", .run = sorted_combine, .access = Access::write, .arity = -4, .key_count_at = 2},
};

}  // namespace

std::span<const Command> combination_commands() {
  return kCombinationCommands;
}

}  // namespace redis
