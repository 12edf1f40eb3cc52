// Commands on sorted sets.
#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <functional>
#include <iterator>

#include "core/redis/commands/commands.hpp"

namespace redis {
namespace {

// Members are ordered by score, and then by their bytes.
using Ranked = std::vector<const SortedSet::Item*>;
using RankedView = std::span<const SortedSet::Item* const>;

// An end of a range. One that begins with `(` is exclusive.
template <class Value>
struct Bound {
  Value value;
  bool is_open = false;
};
// Redis accepts more here than in a score: an empty text is 0, and a number that overflows is infinite.
std::optional<Bound<double>> score_bound(const std::string& text) {
  const bool is_open = text.starts_with('(');
  char* end = nullptr;
  const double value = std::strtod(text.c_str() + (is_open ? 1 : 0), &end);
  return *end == '\0' && !std::isnan(value) ? std::optional(Bound<double>{value, is_open}) : std::nullopt;
}
// `-` is before every string and `+` is after. All other bounds begin with `[` or `(`.
struct TextBound {
  int beyond = 0;  // -1: before all, 1: after all
  Bound<std::string> text = {};
};
std::optional<TextBound> text_bound(std::string_view text) {
  if (text == "-") return TextBound{-1};
  if (text == "+") return TextBound{1};
  if (!text.starts_with('[') && !text.starts_with('(')) return std::nullopt;
  return TextBound{0, {std::string(text.substr(1)), text.starts_with('(')}};
}

enum class By { rank, score, text };
struct Range {
  By by = By::rank;
  bool is_reversed = false;
  std::int64_t offset = 0;
  std::int64_t count = -1;  // negative: all
  bool with_scores = false;
};

std::optional<Reply> keep_ranks(RankedView& all, bool from_end, const std::string& first,
                                const std::string& last) {
  const auto from = integer_of(first), to = integer_of(last);
  if (!from || !to) return not_an_integer();
  const auto size = static_cast<std::int64_t>(all.size());
  const auto resolve_index = [&](std::int64_t index) {
    return index < 0 ? std::max<std::int64_t>(index + size, -1) : index;
  };
  const auto begin = std::clamp<std::int64_t>(resolve_index(*from), 0, size);
  const auto end = std::clamp<std::int64_t>(std::min(resolve_index(*to), size - 1) + 1, begin, size);
  all = from_end ? RankedView(all.end() - end, all.end() - begin)
                 : RankedView(all.begin() + begin, all.begin() + end);
  return std::nullopt;
}

// Requires that the members below the range come first, and those above it last.
template <class Below, class Above>
void keep_between(RankedView& all, const Below& is_below, const Above& is_above) {
  const auto begin = std::ranges::partition_point(all, is_below);
  all = {begin, std::partition_point(begin, all.end(), std::not_fn(is_above))};
}

std::optional<Reply> keep_scores(RankedView& all, const std::string& min, const std::string& max) {
  const auto from = score_bound(min), to = score_bound(max);
  if (!from || !to) return error("min or max is not a float");
  keep_between(
      all,
      [&](const auto* one) { return from->is_open ? one->second <= from->value : one->second < from->value; },
      [&](const auto* one) { return to->is_open ? one->second >= to->value : one->second > to->value; });
  return std::nullopt;
}

// If the scores differ, the members of the range need not be adjacent. `all` then refers to `scattered`.
std::optional<Reply> keep_texts(RankedView& all, Ranked& scattered, const std::string& min,
                                const std::string& max) {
  const auto from = text_bound(min), to = text_bound(max);
  if (!from || !to) return error("min or max not valid string range item");
  // The result is negative if the member is before the bound.
  const auto compared = [](const std::string& member, const TextBound& bound) {
    if (bound.beyond != 0) return -bound.beyond;
    return member.compare(bound.text.value);
  };
  const auto is_below = [&](const auto* one) {
    return compared(one->first, *from) < (from->text.is_open ? 1 : 0);
  };
  const auto is_above = [&](const auto* one) {
    return compared(one->first, *to) > (to->text.is_open ? -1 : 0);
  };
  if (all.empty() || all.front()->second == all.back()->second) {
    keep_between(all, is_below, is_above);
  } else {
    std::ranges::copy_if(all, std::back_inserter(scattered),
                         [&](const auto* one) { return !is_below(one) && !is_above(one); });
    all = scattered;
  }
  return std::nullopt;
}

// Returns up to `count` members after the first `offset`, in the order in which they are counted.
Ranked take(RankedView all, bool from_end, std::int64_t offset, std::int64_t count) {
  const auto size = static_cast<std::int64_t>(all.size());
  const auto from = offset < 0 ? size : std::min(offset, size);
  const auto to = count < 0 ? size : from + std::min(count, size - from);
  return from_end ? Ranked(all.rbegin() + from, all.rbegin() + to)
                  : Ranked(all.begin() + from, all.begin() + to);
}

// Puts the members in the range of a command `NAME key first last` into `found`. `first` is the greater score
// or text if the order is reversed. As in Redis, an invalid range is reported before a key of another type.
std::optional<Reply> select_range(TransactionBuffer& keys, const Arguments& args, const Range& range,
                                  Ranked& found) {
  const auto* set = value_of<SortedSet>(keys, args[1]);
  auto all = set ? set->ranked() : RankedView();
  const auto &low = args[range.is_reversed ? 3 : 2], &high = args[range.is_reversed ? 2 : 3];
  Ranked scattered;
  auto invalid = range.by == By::rank    ? keep_ranks(all, range.is_reversed, args[2], args[3])
                 : range.by == By::score ? keep_scores(all, low, high)
                                         : keep_texts(all, scattered, low, high);
  if (invalid) return invalid;
  if (!set) return wrong_type();
  found = take(all, range.is_reversed, range.offset, range.count);
  return std::nullopt;
}

Reply reply_of(const Ranked& all, bool with_scores) {
  std::vector<Reply> items;
  for (const auto* one : all) {
    items.push_back({one->first});
    if (with_scores) items.push_back({Double{one->second}});
  }
  return with_scores ? Reply{Pairs{std::move(items)}} : Reply{Array{std::move(items)}};
}

// A name such as ZREVRANGEBYSCORE implies options of ZRANGE.
Range range_of(const std::string& name) {
  Range range;
  range.is_reversed = name.starts_with("ZREVRANGE");
  if (name.ends_with("BYSCORE")) range.by = By::score;
  if (name.ends_with("BYLEX")) range.by = By::text;
  return range;
}

Reply sorted_range(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  const auto name = to_upper(args[0]);
  Range range = range_of(name);
  bool is_limited = false;
  for (std::size_t i = 4; i < args.size(); ++i) {
    const auto option = to_upper(args[i]);
    if (option == "WITHSCORES") {
      range.with_scores = true;
    } else if (option == "LIMIT" && i + 2 < args.size()) {
      const auto offset = integer_of(args[i + 1]), count = integer_of(args[i + 2]);
      if (!offset || !count) return not_an_integer();
      range.offset = *offset;
      range.count = *count;
      is_limited = *count != -1;
      i += 2;
    } else if (name == "ZRANGE" && option == "REV" && !range.is_reversed) {
      range.is_reversed = true;
    } else if (name == "ZRANGE" && option == "BYSCORE" && range.by == By::rank) {
      range.by = By::score;
    } else if (name == "ZRANGE" && option == "BYLEX" && range.by == By::rank) {
      range.by = By::text;
    } else {
      return syntax_error();
    }
  }
  if (is_limited && range.by == By::rank)
    return error("syntax error, LIMIT is only supported in combination with either BYSCORE or BYLEX");
  if (range.with_scores && range.by == By::text)
    return error("syntax error, WITHSCORES not supported in combination with BYLEX");
  if (range.by == By::rank) range.offset = 0;
  Ranked all;
  if (auto invalid = select_range(keys, args, range, all)) return *invalid;
  return reply_of(all, range.with_scores);
}

// ZCOUNT, ZLEXCOUNT.
Reply sorted_count(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  Range range;
  range.by = to_upper(args[0]) == "ZCOUNT" ? By::score : By::text;
  Ranked all;
  if (auto invalid = select_range(keys, args, range, all)) return *invalid;
  return {static_cast<std::int64_t>(all.size())};
}

// Returns the number of members that existed.
std::int64_t remove_members(TransactionBuffer& keys, const std::string& key,
                            std::span<const std::string> members, const char* event) {
  std::int64_t removed = 0;
  edit_key<SortedSet>(keys, key, event, [&](SortedSet& set) {
    for (const auto& member : members) removed += set.erase(member) ? 1 : 0;
    return removed > 0;
  });
  return removed;
}

Arguments names_of(const Ranked& all) {
  Arguments names;
  for (const auto* one : all) names.push_back(one->first);
  return names;
}

Reply sorted_remove_range(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  const auto range = range_of(to_upper(args[0]));
  Ranked all;
  if (auto invalid = select_range(keys, args, range, all)) return *invalid;
  const char* event = range.by == By::rank    ? "zremrangebyrank"
                      : range.by == By::score ? "zremrangebyscore"
                                              : "zremrangebylex";
  return {remove_members(keys, args[1], names_of(all), event)};
}

struct AddOptions {
  bool only_new = false, only_existing = false, only_greater = false, only_less = false;
  bool counts_changes = false, increments = false;
  std::size_t first = 2;  // the position of the first score
};

AddOptions add_options(const Arguments& args) {
  AddOptions options;
  for (; options.first < args.size(); ++options.first) {
    const auto option = to_upper(args[options.first]);
    bool* const flag = option == "NX"     ? &options.only_new
                       : option == "XX"   ? &options.only_existing
                       : option == "GT"   ? &options.only_greater
                       : option == "LT"   ? &options.only_less
                       : option == "CH"   ? &options.counts_changes
                       : option == "INCR" ? &options.increments
                                          : nullptr;
    if (!flag) break;
    *flag = true;
  }
  return options;
}

std::optional<Reply> check_add_options(const Arguments& args, const AddOptions& options) {
  const auto rest = args.size() - options.first;
  if (rest == 0 || rest % 2 != 0) return syntax_error();
  if (options.only_new && options.only_existing)
    return error("XX and NX options at the same time are not compatible");
  if ((options.only_greater && options.only_less) ||
      (options.only_new && (options.only_greater || options.only_less)))
    return error("GT, LT, and/or NX options at the same time are not compatible");
  if (options.increments && rest != 2) return error("INCR option supports a single increment-element pair");
  for (std::size_t i = options.first; i < args.size(); i += 2) {
    if (!number_of(args[i])) return not_a_float();
  }
  return std::nullopt;
}

// Returns the member's new score, or nullopt if the member is left unchanged.
std::optional<double> new_score(const AddOptions& options, const double* old, double score) {
  if (old ? options.only_new : options.only_existing) return std::nullopt;
  if (!old) return score;
  if (options.increments) score += *old;
  if ((options.only_greater && score <= *old) || (options.only_less && score >= *old)) return std::nullopt;
  return score;
}

Reply sorted_add(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  const auto options = add_options(args);
  if (auto invalid = check_add_options(args, options)) return *invalid;
  if (!value_of<SortedSet>(keys, args[1])) return wrong_type();
  std::int64_t added = 0, moved = 0;
  std::optional<double> last;
  edit_key<SortedSet>(keys, args[1], options.increments ? "zincr" : "zadd", [&](SortedSet& set) {
    for (std::size_t i = options.first; i < args.size(); i += 2) {
      const double* old = set.find(args[i + 1]);
      last = new_score(options, old, *number_of(args[i]));
      if (!last || std::isnan(*last) || (old && *old == *last)) continue;
      ++(old ? moved : added);
      set.set(args[i + 1], *last);
    }
    return added + moved > 0;
  });
  // Only an increment can have this result, and it has a single member.
  if (last && std::isnan(*last)) return error("resulting score is not a number (NaN)");
  if (options.increments) return last ? Reply{Double{*last}} : Reply{Nil{}};
  return {added + (options.counts_changes ? moved : 0)};
}

Reply sorted_increment(TransactionBuffer& keys, const Arguments& args, const Timing& timing) {
  return sorted_add(keys, {"ZADD", args[1], "INCR", args[2], args[3]}, timing);
}

Reply sorted_remove(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  if (!value_of<SortedSet>(keys, args[1])) return wrong_type();
  return {remove_members(keys, args[1], std::span(args).subspan(2), "zrem")};
}

Reply sorted_size(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  const auto* set = value_of<SortedSet>(keys, args[1]);
  return set ? Reply{static_cast<std::int64_t>(set->size())} : wrong_type();
}

Reply score_in(const SortedSet& set, const std::string& member) {
  const double* score = set.find(member);
  return score ? Reply{Double{*score}} : Reply{Nil{}};
}

Reply sorted_score(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  const auto* set = value_of<SortedSet>(keys, args[1]);
  return set ? score_in(*set, args[2]) : wrong_type();
}

Reply sorted_scores(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  const auto* set = value_of<SortedSet>(keys, args[1]);
  if (!set) return wrong_type();
  Array array;
  for (std::size_t i = 2; i < args.size(); ++i) array.items.push_back(score_in(*set, args[i]));
  return {std::move(array)};
}

Reply sorted_rank(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  const auto* set = value_of<SortedSet>(keys, args[1]);
  if (!set) return wrong_type();
  if (!set->find(args[2])) return {Nil{}};
  const auto rank = set->rank_of(args[2]);
  return {static_cast<std::int64_t>(to_upper(args[0]) == "ZREVRANK" ? set->size() - 1 - rank : rank)};
}

// Returns the members with their scores. `set` is the value of `key`.
Pairs pop(TransactionBuffer& keys, const std::string& key, const SortedSet& set, bool greatest,
          std::int64_t count) {
  const auto popped = take(set.ranked(), greatest, 0, count);
  auto reply = reply_of(popped, true);
  remove_members(keys, key, names_of(popped), greatest ? "zpopmax" : "zpopmin");
  return std::move(base::get<Pairs>(reply.value));
}

Reply sorted_pop(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  if (args.size() > 3) return syntax_error();
  const auto count = args.size() > 2 ? integer_of(args[2]) : 1;
  if (!count || *count < 0) return error("value is out of range, must be positive");
  const auto* set = value_of<SortedSet>(keys, args[1]);
  if (!set) return wrong_type();
  auto popped = pop(keys, args[1], *set, to_upper(args[0]) == "ZPOPMAX", *count);
  return args.size() > 2 ? Reply{std::move(popped)} : Reply{Array{std::move(popped.items)}};
}

// BZPOPMIN and BZPOPMAX pop from the first non-empty set.
Reply sorted_pop_blocking(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  if (auto invalid = check_timeout(args.back())) return *invalid;
  for (std::size_t i = 1; i + 1 < args.size(); ++i) {
    const auto* set = value_of<SortedSet>(keys, args[i]);
    if (!set) return wrong_type();
    if (set->empty()) continue;
    const auto popped = pop(keys, args[i], *set, to_upper(args[0]) == "BZPOPMAX", 1);
    return {Array{{{args[i]}, popped.items[0], popped.items[1]}}};
  }
  return {NilArray{}};
}

Reply sorted_scan(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  const auto* set = value_of<SortedSet>(keys, args[1]);
  if (!set) return scan_collection(keys, args, std::nullopt);
  std::vector<Scanned> items;
  for (const auto& [member, score] : *set) items.push_back({member, Reply{text_of(score)}});
  return scan_collection(keys, args, std::move(items));
}

constexpr Command kSortedSetCommands[] = {
    {"ZADD", sorted_add, Access::write, -4},
    {"ZINCRBY", sorted_increment, Access::write, 4},
    {"ZREM", sorted_remove, Access::write, -3},
    {"ZCARD", sorted_size, Access::read, 2},
    {"ZSCORE", sorted_score, Access::read, 3},
    {"ZMSCORE", sorted_scores, Access::read, -3},
    {"ZRANK", sorted_rank, Access::read, 3},
    {"ZREVRANK", sorted_rank, Access::read, 3},
    {"ZCOUNT", sorted_count, Access::read, 4},
    {"ZLEXCOUNT", sorted_count, Access::read, 4},
    {"ZRANGE", sorted_range, Access::read, -4},
    {"ZREVRANGE", sorted_range, Access::read, -4},
    {"ZRANGEBYSCORE", sorted_range, Access::read, -4},
    {"ZREVRANGEBYSCORE", sorted_range, Access::read, -4},
    {"ZRANGEBYLEX", sorted_range, Access::read, -4},
    {"ZREVRANGEBYLEX", sorted_range, Access::read, -4},
    {"ZREMRANGEBYRANK", sorted_remove_range, Access::write, 4},
    {"ZREMRANGEBYSCORE", sorted_remove_range, Access::write, 4},
    {"ZREMRANGEBYLEX", sorted_remove_range, Access::write, 4},
    {"ZPOPMIN", sorted_pop, Access::write, -2},
    {"ZPOPMAX", sorted_pop, Access::write, -2},
    {"ZSCAN", sorted_scan, Access::read, -3},
    {.name = "BZPOPMIN",
     .run = sorted_pop_blocking,
     .access = Access::write,
     .arity = -3,
     .last_key = -2,
     .timeout_at = -1},
    {.name = "BZPOPMAX",
     .run = sorted_pop_blocking,
     .access = Access::write,
     .arity = -3,
     .last_key = -2,
     .timeout_at = -1},
};

}  // namespace

Reply members_of(const Scores& scores, bool with_scores) {
  Ranked all;
  for (const auto& one : scores) all.push_back(&one);
  std::ranges::stable_sort(all, {}, &Scores::value_type::second);
  return reply_of(all, with_scores);
}

std::span<const Command> sorted_set_commands() {
  return kSortedSetCommands;
}

}  // namespace redis
