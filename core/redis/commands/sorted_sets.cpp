// Commands on sorted sets.
#include <algorithm>
#include <cmath>
#include <cstdlib>

#include "core/redis/commands/commands.hpp"

namespace redis {
namespace {

// Members are ordered by score, and then by their bytes.
using Ranked = std::vector<std::pair<double, std::string>>;
Ranked ranked(const SortedSet& set) {
  Ranked all;
  for (const auto& [member, score] : set) all.emplace_back(score, member);
  std::ranges::sort(all);
  return all;
}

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

std::optional<Reply> keep_ranks(Ranked& all, const std::string& first, const std::string& last) {
  const auto from = integer_of(first), to = integer_of(last);
  if (!from || !to) return not_an_integer();
  const auto size = static_cast<std::int64_t>(all.size());
  const auto resolve_index = [&](std::int64_t index) {
    return index < 0 ? std::max<std::int64_t>(index + size, -1) : index;
  };
  const auto begin = std::clamp<std::int64_t>(resolve_index(*from), 0, size);
  const auto end = std::clamp<std::int64_t>(std::min(resolve_index(*to), size - 1) + 1, begin, size);
  all = Ranked(all.begin() + begin, all.begin() + end);
  return std::nullopt;
}

std::optional<Reply> keep_scores(Ranked& all, const std::string& min, const std::string& max) {
  const auto from = score_bound(min), to = score_bound(max);
  if (!from || !to) return error("min or max is not a float");
  std::erase_if(all, [&](const auto& one) {
    const double score = one.first;
    return score < from->value || (from->is_open && score == from->value) || score > to->value ||
           (to->is_open && score == to->value);
  });
  return std::nullopt;
}

std::optional<Reply> keep_texts(Ranked& all, const std::string& min, const std::string& max) {
  const auto from = text_bound(min), to = text_bound(max);
  if (!from || !to) return error("min or max not valid string range item");
  // The result is negative if the member is before the bound.
  const auto compared = [](const std::string& member, const TextBound& bound) {
    if (bound.beyond != 0) return -bound.beyond;
    return member.compare(bound.text.value);
  };
  std::erase_if(all, [&](const auto& one) {
    const int low = compared(one.second, *from), high = compared(one.second, *to);
    return low < 0 || (low == 0 && from->text.is_open) || high > 0 || (high == 0 && to->text.is_open);
  });
  return std::nullopt;
}

// Keeps the members in the range, in its order. `first` is the greater bound if the order is reversed.
std::optional<Reply> keep(Ranked& all, const Range& range, const std::string& first,
                          const std::string& last) {
  const bool by_rank = range.by == By::rank;
  if (range.is_reversed && by_rank) std::ranges::reverse(all);
  const auto& low = range.is_reversed && !by_rank ? last : first;
  const auto& high = range.is_reversed && !by_rank ? first : last;
  auto invalid = by_rank                 ? keep_ranks(all, low, high)
                 : range.by == By::score ? keep_scores(all, low, high)
                                         : keep_texts(all, low, high);
  if (invalid) return invalid;
  if (range.is_reversed && !by_rank) std::ranges::reverse(all);
  const auto size = static_cast<std::int64_t>(all.size());
  const auto from = range.offset < 0 ? size : std::min(range.offset, size);
  const auto to = range.count < 0 ? size : from + std::min(range.count, size - from);
  all = Ranked(all.begin() + from, all.begin() + to);
  return std::nullopt;
}

// Puts the members in the range of a command `NAME key first last` into `found`. As in Redis, an invalid
// range is reported before a key of another type.
std::optional<Reply> select_range(TransactionBuffer& keys, const Arguments& args, const Range& range,
                                  Ranked& found) {
  const auto* set = value_of<SortedSet>(keys, args[1]);
  if (set) found = ranked(*set);
  if (auto invalid = keep(found, range, args[2], args[3])) return invalid;
  return set ? std::nullopt : std::optional(wrong_type());
}

Reply reply_of(const Ranked& all, bool with_scores) {
  std::vector<Reply> items;
  for (const auto& [score, member] : all) {
    items.push_back({member});
    if (with_scores) items.push_back({Double{score}});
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

void remove_members(TransactionBuffer& keys, const std::string& key, const Ranked& removed,
                    const char* event) {
  if (removed.empty()) return;
  SortedSet changed = *value_of<SortedSet>(keys, key);
  for (const auto& one : removed) changed.erase(one.second);
  update_key(keys, key, std::move(changed), event);
}

Reply sorted_remove_range(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  const auto range = range_of(to_upper(args[0]));
  Ranked all;
  if (auto invalid = select_range(keys, args, range, all)) return *invalid;
  const char* event = range.by == By::rank    ? "zremrangebyrank"
                      : range.by == By::score ? "zremrangebyscore"
                                              : "zremrangebylex";
  remove_members(keys, args[1], all, event);
  return {static_cast<std::int64_t>(all.size())};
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
  const auto* set = value_of<SortedSet>(keys, args[1]);
  if (!set) return wrong_type();
  SortedSet changed = *set;
  std::int64_t added = 0, moved = 0;
  std::optional<double> last;
  for (std::size_t i = options.first; i < args.size(); i += 2) {
    const auto at = changed.find(args[i + 1]);
    const double* old = at == changed.end() ? nullptr : &at->second;
    last = new_score(options, old, *number_of(args[i]));
    if (!last) continue;
    if (std::isnan(*last)) return error("resulting score is not a number (NaN)");
    added += old ? 0 : 1;
    moved += old && *old != *last ? 1 : 0;
    changed[args[i + 1]] = *last;
  }
  if (added + moved > 0) update_key(keys, args[1], std::move(changed), options.increments ? "zincr" : "zadd");
  if (options.increments) return last ? Reply{Double{*last}} : Reply{Nil{}};
  return {added + (options.counts_changes ? moved : 0)};
}

Reply sorted_increment(TransactionBuffer& keys, const Arguments& args, const Timing& timing) {
  return sorted_add(keys, {"ZADD", args[1], "INCR", args[2], args[3]}, timing);
}

Reply sorted_remove(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  const auto* set = value_of<SortedSet>(keys, args[1]);
  if (!set) return wrong_type();
  SortedSet changed = *set;
  std::int64_t removed = 0;
  for (std::size_t i = 2; i < args.size(); ++i) removed += static_cast<std::int64_t>(changed.erase(args[i]));
  if (removed > 0) update_key(keys, args[1], std::move(changed), "zrem");
  return {removed};
}

Reply sorted_size(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  const auto* set = value_of<SortedSet>(keys, args[1]);
  return set ? Reply{static_cast<std::int64_t>(set->size())} : wrong_type();
}

Reply score_in(const SortedSet& set, const std::string& member) {
  const auto at = set.find(member);
  return at == set.end() ? Reply{Nil{}} : Reply{Double{at->second}};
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
  const auto all = ranked(*set);
  const auto at = std::ranges::find(all, args[2], &Ranked::value_type::second);
  if (at == all.end()) return {Nil{}};
  const bool from_end = to_upper(args[0]) == "ZREVRANK";
  return {static_cast<std::int64_t>(from_end ? all.end() - at - 1 : at - all.begin())};
}

Ranked pop(TransactionBuffer& keys, const std::string& key, const SortedSet& set, bool greatest,
           std::int64_t count) {
  auto all = ranked(set);
  if (greatest) std::ranges::reverse(all);
  all.resize(std::min(all.size(), static_cast<std::size_t>(count)));
  remove_members(keys, key, all, greatest ? "zpopmax" : "zpopmin");
  return all;
}

Reply sorted_pop(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  if (args.size() > 3) return syntax_error();
  const auto count = args.size() > 2 ? integer_of(args[2]) : 1;
  if (!count || *count < 0) return error("value is out of range, must be positive");
  const auto* set = value_of<SortedSet>(keys, args[1]);
  if (!set) return wrong_type();
  auto reply = reply_of(pop(keys, args[1], *set, to_upper(args[0]) == "ZPOPMAX", *count), true);
  return args.size() > 2 ? reply : Reply{Array{base::get<Pairs>(reply.value).items}};
}

// BZPOPMIN and BZPOPMAX pop from the first non-empty set.
Reply sorted_pop_blocking(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  if (auto invalid = check_timeout(args.back())) return *invalid;
  for (std::size_t i = 1; i + 1 < args.size(); ++i) {
    const auto* set = value_of<SortedSet>(keys, args[i]);
    if (!set) return wrong_type();
    if (set->empty()) continue;
    const auto popped = pop(keys, args[i], *set, to_upper(args[0]) == "BZPOPMAX", 1);
    return {Array{{{args[i]}, {popped.front().second}, {Double{popped.front().first}}}}};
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

Reply members_of(const SortedSet& set, bool with_scores) {
  return reply_of(ranked(set), with_scores);
}

std::span<const Command> sorted_set_commands() {
  return kSortedSetCommands;
}

}  // namespace redis
