// Commands on sorted sets.
#include <algorithm>
#include <cmath>
#include <limits>

#include "net/redis/commands/commands.hpp"

namespace net::redis {
namespace {

// By score, those of one score by their bytes.
using Ranked = std::vector<std::pair<double, std::string>>;
Ranked ranked(const SortedSet& set) {
  Ranked all;
  for (const auto& [member, score] : set) all.emplace_back(score, member);
  std::ranges::sort(all);
  return all;
}

// A bound of a range; one that begins with `(` is not itself in it.
template <class Value>
struct Bound {
  Value value;
  bool is_open = false;
};
std::optional<Bound<double>> score_bound(std::string_view text) {
  const bool is_open = text.starts_with('(');
  const auto value = number_of(is_open ? text.substr(1) : text);
  return value ? std::optional(Bound<double>{*value, is_open}) : std::nullopt;
}
// `-` is before every text and `+` behind; all others begin with `[` or `(`.
struct TextBound {
  int beyond = 0;  // -1: before all, 1: behind all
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

std::optional<Answer> keep_ranks(Ranked& all, const std::string& first, const std::string& last) {
  const auto from = integer_of(first), to = integer_of(last);
  if (!from || !to) return not_an_integer();
  const auto size = static_cast<std::int64_t>(all.size());
  const auto place = [&](std::int64_t index) {
    return index < 0 ? std::max<std::int64_t>(index + size, -1) : index;
  };
  const auto begin = std::clamp<std::int64_t>(place(*from), 0, size);
  const auto end = std::clamp<std::int64_t>(std::min(place(*to), size - 1) + 1, begin, size);
  all = Ranked(all.begin() + begin, all.begin() + end);
  return std::nullopt;
}

std::optional<Answer> keep_scores(Ranked& all, const std::string& least, const std::string& most) {
  const auto from = score_bound(least), to = score_bound(most);
  if (!from || !to) return error("min or max is not a float");
  std::erase_if(all, [&](const auto& one) {
    const double score = one.first;
    return score < from->value || (from->is_open && score == from->value) || score > to->value ||
           (to->is_open && score == to->value);
  });
  return std::nullopt;
}

std::optional<Answer> keep_texts(Ranked& all, const std::string& least, const std::string& most) {
  const auto from = text_bound(least), to = text_bound(most);
  if (!from || !to) return error("min or max not valid string range item");
  // Less than 0: the member is before the bound.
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

// What of the set is in the range, in its order. `first` is the greater bound where the order is reversed.
std::optional<Answer> keep(Ranked& all, const Range& range, const std::string& first,
                           const std::string& last) {
  const bool by_rank = range.by == By::rank;
  if (range.is_reversed && by_rank) std::ranges::reverse(all);
  const auto& low = range.is_reversed && !by_rank ? last : first;
  const auto& high = range.is_reversed && !by_rank ? first : last;
  auto wrong = by_rank                 ? keep_ranks(all, low, high)
               : range.by == By::score ? keep_scores(all, low, high)
                                       : keep_texts(all, low, high);
  if (wrong) return wrong;
  if (range.is_reversed && !by_rank) std::ranges::reverse(all);
  const auto size = static_cast<std::int64_t>(all.size());
  const auto from = range.offset < 0 ? size : std::min(range.offset, size);
  const auto to = range.count < 0 ? size : from + std::min(range.count, size - from);
  all = Ranked(all.begin() + from, all.begin() + to);
  return std::nullopt;
}

Answer told(const Ranked& all, bool with_scores) {
  std::vector<Answer> items;
  for (const auto& [score, member] : all) {
    items.push_back({member});
    if (with_scores) items.push_back({Double{score}});
  }
  return with_scores ? Answer{Pairs{std::move(items)}} : Answer{Array{std::move(items)}};
}

// ZREVRANGEBYSCORE: the name says what stands behind ZRANGE as options.
Range range_of(const std::string& name) {
  Range range;
  range.is_reversed = name.starts_with("ZREVRANGE");
  if (name.ends_with("BYSCORE")) range.by = By::score;
  if (name.ends_with("BYLEX")) range.by = By::text;
  return range;
}

Answer sorted_range(Workspace& keys, const Words& words, const Moment&) {
  const auto name = capitals(words[0]);
  Range range = range_of(name);
  bool is_limited = false;
  for (std::size_t i = 4; i < words.size(); ++i) {
    const auto option = capitals(words[i]);
    if (option == "WITHSCORES") {
      range.with_scores = true;
    } else if (option == "LIMIT" && i + 2 < words.size()) {
      const auto offset = integer_of(words[i + 1]), count = integer_of(words[i + 2]);
      if (!offset || !count) return not_an_integer();
      range.offset = *offset;
      range.count = *count;
      is_limited = *count != -1;
      i += 2;
    } else if (name == "ZRANGE" && option == "REV") {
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
  const auto* set = value_of<SortedSet>(keys, words[1]);
  if (!set) return wrong_type();
  if (range.by == By::rank) range.offset = 0;
  auto all = ranked(*set);
  if (auto wrong = keep(all, range, words[2], words[3])) return *wrong;
  return told(all, range.with_scores);
}

// ZCOUNT, ZLEXCOUNT.
Answer sorted_count(Workspace& keys, const Words& words, const Moment&) {
  Range range;
  range.by = capitals(words[0]) == "ZCOUNT" ? By::score : By::text;
  const auto* set = value_of<SortedSet>(keys, words[1]);
  if (!set) return wrong_type();
  auto all = ranked(*set);
  if (auto wrong = keep(all, range, words[2], words[3])) return *wrong;
  return {static_cast<std::int64_t>(all.size())};
}

void take_out(Workspace& keys, const std::string& key, const SortedSet& set, const Ranked& gone) {
  if (gone.empty()) return;
  SortedSet changed = set;
  for (const auto& one : gone) changed.erase(one.second);
  keys.change(key, std::move(changed));
}

Answer sorted_remove_range(Workspace& keys, const Words& words, const Moment&) {
  const auto* set = value_of<SortedSet>(keys, words[1]);
  if (!set) return wrong_type();
  auto all = ranked(*set);
  if (auto wrong = keep(all, range_of(capitals(words[0])), words[2], words[3])) return *wrong;
  take_out(keys, words[1], *set, all);
  return {static_cast<std::int64_t>(all.size())};
}

struct Adding {
  bool only_new = false, only_there = false, only_greater = false, only_less = false;
  bool counts_changes = false, adds_up = false;
  std::size_t first = 2;  // of the scores and members
};

Adding adding_of(const Words& words) {
  Adding adding;
  for (; adding.first < words.size(); ++adding.first) {
    const auto option = capitals(words[adding.first]);
    bool* const flag = option == "NX"     ? &adding.only_new
                       : option == "XX"   ? &adding.only_there
                       : option == "GT"   ? &adding.only_greater
                       : option == "LT"   ? &adding.only_less
                       : option == "CH"   ? &adding.counts_changes
                       : option == "INCR" ? &adding.adds_up
                                          : nullptr;
    if (!flag) break;
    *flag = true;
  }
  return adding;
}

std::optional<Answer> mistake_in_adding(const Words& words, const Adding& adding) {
  const auto rest = words.size() - adding.first;
  if (rest == 0 || rest % 2 != 0) return syntax_error();
  if (adding.only_new && adding.only_there)
    return error("XX and NX options at the same time are not compatible");
  if ((adding.only_greater && adding.only_less) ||
      (adding.only_new && (adding.only_greater || adding.only_less)))
    return error("GT, LT, and/or NX options at the same time are not compatible");
  if (adding.adds_up && rest != 2) return error("INCR option supports a single increment-element pair");
  for (std::size_t i = adding.first; i < words.size(); i += 2) {
    if (!number_of(words[i])) return error("value is not a valid float");
  }
  return std::nullopt;
}

// The member's new score; nothing: it stays as it is.
std::optional<double> new_score(const Adding& adding, const double* old, double score) {
  if (old ? adding.only_new : adding.only_there) return std::nullopt;
  if (!old) return score;
  if (adding.adds_up) score += *old;
  if ((adding.only_greater && score <= *old) || (adding.only_less && score >= *old)) return std::nullopt;
  return score;
}

Answer sorted_add(Workspace& keys, const Words& words, const Moment&) {
  const auto adding = adding_of(words);
  if (auto mistake = mistake_in_adding(words, adding)) return *mistake;
  const auto* set = value_of<SortedSet>(keys, words[1]);
  if (!set) return wrong_type();
  SortedSet changed = *set;
  std::int64_t added = 0, moved = 0;
  std::optional<double> last;
  for (std::size_t i = adding.first; i < words.size(); i += 2) {
    const auto at = changed.find(words[i + 1]);
    const double* old = at == changed.end() ? nullptr : &at->second;
    last = new_score(adding, old, *number_of(words[i]));
    if (!last) continue;
    if (std::isnan(*last)) return error("resulting score is not a number (NaN)");
    added += old ? 0 : 1;
    moved += old && *old != *last ? 1 : 0;
    changed[words[i + 1]] = *last;
  }
  if (added + moved > 0) keys.change(words[1], std::move(changed));
  if (adding.adds_up) return last ? Answer{Double{*last}} : Answer{Nil{}};
  return {added + (adding.counts_changes ? moved : 0)};
}

Answer sorted_add_up(Workspace& keys, const Words& words, const Moment& moment) {
  return sorted_add(keys, {"ZADD", words[1], "INCR", words[2], words[3]}, moment);
}

Answer sorted_remove(Workspace& keys, const Words& words, const Moment&) {
  const auto* set = value_of<SortedSet>(keys, words[1]);
  if (!set) return wrong_type();
  SortedSet changed = *set;
  std::int64_t removed = 0;
  for (std::size_t i = 2; i < words.size(); ++i)
    removed += static_cast<std::int64_t>(changed.erase(words[i]));
  if (removed > 0) keys.change(words[1], std::move(changed));
  return {removed};
}

Answer sorted_size(Workspace& keys, const Words& words, const Moment&) {
  const auto* set = value_of<SortedSet>(keys, words[1]);
  return set ? Answer{static_cast<std::int64_t>(set->size())} : wrong_type();
}

Answer score_in(const SortedSet& set, const std::string& member) {
  const auto at = set.find(member);
  return at == set.end() ? Answer{Nil{}} : Answer{Double{at->second}};
}

Answer sorted_score(Workspace& keys, const Words& words, const Moment&) {
  const auto* set = value_of<SortedSet>(keys, words[1]);
  return set ? score_in(*set, words[2]) : wrong_type();
}

Answer sorted_scores(Workspace& keys, const Words& words, const Moment&) {
  const auto* set = value_of<SortedSet>(keys, words[1]);
  if (!set) return wrong_type();
  Array array;
  for (std::size_t i = 2; i < words.size(); ++i) array.items.push_back(score_in(*set, words[i]));
  return {std::move(array)};
}

Answer sorted_rank(Workspace& keys, const Words& words, const Moment&) {
  const auto* set = value_of<SortedSet>(keys, words[1]);
  if (!set) return wrong_type();
  const auto all = ranked(*set);
  const auto at = std::ranges::find(all, words[2], &Ranked::value_type::second);
  if (at == all.end()) return {Nil{}};
  const bool from_end = capitals(words[0]) == "ZREVRANK";
  return {static_cast<std::int64_t>(from_end ? all.end() - at - 1 : at - all.begin())};
}

Ranked pop(Workspace& keys, const std::string& key, const SortedSet& set, bool greatest, std::int64_t count) {
  auto all = ranked(set);
  if (greatest) std::ranges::reverse(all);
  all.resize(std::min(all.size(), static_cast<std::size_t>(count)));
  take_out(keys, key, set, all);
  return all;
}

Answer sorted_pop(Workspace& keys, const Words& words, const Moment&) {
  if (words.size() > 3) return syntax_error();
  const auto count = words.size() > 2 ? integer_of(words[2]) : 1;
  if (!count || *count < 0) return error("value is out of range, must be positive");
  const auto* set = value_of<SortedSet>(keys, words[1]);
  if (!set) return wrong_type();
  auto answer = told(pop(keys, words[1], *set, capitals(words[0]) == "ZPOPMAX", *count), true);
  return words.size() > 2 ? answer : Answer{Array{base::get<Pairs>(answer.value).items}};
}

// BZPOPMIN, BZPOPMAX: of the first key that has any.
Answer sorted_pop_waiting(Workspace& keys, const Words& words, const Moment&) {
  for (std::size_t i = 1; i + 1 < words.size(); ++i) {
    const auto* set = value_of<SortedSet>(keys, words[i]);
    if (!set) return wrong_type();
    if (set->empty()) continue;
    const auto popped = pop(keys, words[i], *set, capitals(words[0]) == "BZPOPMAX", 1);
    return {Array{{{words[i]}, {popped.front().second}, {Double{popped.front().first}}}}};
  }
  return {NilArray{}};
}

Answer sorted_scan(Workspace& keys, const Words& words, const Moment&) {
  const auto* set = value_of<SortedSet>(keys, words[1]);
  if (!set) return wrong_type();
  std::vector<Scanned> items;
  for (const auto& [member, score] : *set) items.push_back({member, Answer{text_of(score)}});
  return scanned(words, 2, items);
}

constexpr Command kSortedSetCommands[] = {
    {"ZADD", sorted_add, -4},
    {"ZINCRBY", sorted_add_up, 4},
    {"ZREM", sorted_remove, -3},
    {"ZCARD", sorted_size, 2},
    {"ZSCORE", sorted_score, 3},
    {"ZMSCORE", sorted_scores, -3},
    {"ZRANK", sorted_rank, 3},
    {"ZREVRANK", sorted_rank, 3},
    {"ZCOUNT", sorted_count, 4},
    {"ZLEXCOUNT", sorted_count, 4},
    {"ZRANGE", sorted_range, -4},
    {"ZREVRANGE", sorted_range, -4},
    {"ZRANGEBYSCORE", sorted_range, -4},
    {"ZREVRANGEBYSCORE", sorted_range, -4},
    {"ZRANGEBYLEX", sorted_range, -4},
    {"ZREVRANGEBYLEX", sorted_range, -4},
    {"ZREMRANGEBYRANK", sorted_remove_range, 4},
    {"ZREMRANGEBYSCORE", sorted_remove_range, 4},
    {"ZREMRANGEBYLEX", sorted_remove_range, 4},
    {"ZPOPMIN", sorted_pop, -2},
    {"ZPOPMAX", sorted_pop, -2},
    {"ZSCAN", sorted_scan, -3},
    {.name = "BZPOPMIN", .run = sorted_pop_waiting, .words = -3, .last_key = -2, .timeout_at = -1},
    {.name = "BZPOPMAX", .run = sorted_pop_waiting, .words = -3, .last_key = -2, .timeout_at = -1},
};

}  // namespace

Answer members_of(const SortedSet& set, bool with_scores) {
  return told(ranked(set), with_scores);
}

std::span<const Command> sorted_set_commands() {
  return kSortedSetCommands;
}

}  // namespace net::redis
