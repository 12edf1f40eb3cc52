// Commands on sets.
#include <algorithm>
#include <random>

#include "net/redis/commands/commands.hpp"

namespace net::redis {
namespace {

Answer members(const Set& set) {
  std::vector<Answer> items;
  for (const auto& member : set) items.push_back({member});
  return {Members{std::move(items)}};
}

Answer set_change(Workspace& keys, const Words& words, const Moment&) {
  const auto* set = value_of<Set>(keys, words[1]);
  if (!set) return wrong_type();
  const bool adds = capitals(words[0]) == "SADD";
  Set changed = *set;
  std::int64_t count = 0;
  for (std::size_t i = 2; i < words.size(); ++i)
    count += adds ? std::int64_t{changed.insert(words[i]).second}
                  : static_cast<std::int64_t>(changed.erase(words[i]));
  if (count > 0) keys.change(words[1], std::move(changed));
  return {count};
}

Answer set_has(Workspace& keys, const Words& words, const Moment&) {
  const auto* set = value_of<Set>(keys, words[1]);
  return set ? Answer{std::int64_t{set->contains(words[2])}} : wrong_type();
}

Answer set_all(Workspace& keys, const Words& words, const Moment&) {
  const auto* set = value_of<Set>(keys, words[1]);
  return set ? members(*set) : wrong_type();
}

Answer set_size(Workspace& keys, const Words& words, const Moment&) {
  const auto* set = value_of<Set>(keys, words[1]);
  return set ? Answer{static_cast<std::int64_t>(set->size())} : wrong_type();
}

Answer set_has_several(Workspace& keys, const Words& words, const Moment&) {
  const auto* set = value_of<Set>(keys, words[1]);
  if (!set) return wrong_type();
  Array array;
  for (std::size_t i = 2; i < words.size(); ++i)
    array.items.push_back({std::int64_t{set->contains(words[i])}});
  return {std::move(array)};
}

Answer set_move(Workspace& keys, const Words& words, const Moment&) {
  const auto *from = value_of<Set>(keys, words[1]), *to = value_of<Set>(keys, words[2]);
  if (from && from->empty()) return {std::int64_t{0}};
  if (!from || !to) return wrong_type();
  if (!from->contains(words[3])) return {std::int64_t{0}};
  if (words[1] == words[2]) return {std::int64_t{1}};
  Set less = *from, more = *to;
  less.erase(words[3]);
  more.insert(words[3]);
  keys.change(words[1], std::move(less));
  keys.change(words[2], std::move(more));
  return {std::int64_t{1}};
}

// SPOP takes them out, SRANDMEMBER doesn't; of a negative count that one may tell a member several times.
Answer set_choose(Workspace& keys, const Words& words, const Moment& moment) {
  if (words.size() > 3) return syntax_error();
  const bool takes = capitals(words[0]) == "SPOP";
  const auto count = words.size() > 2 ? integer_of(words[2]) : 1;
  if (!count || (takes && *count < 0)) return error("value is out of range, must be positive");
  const auto* set = value_of<Set>(keys, words[1]);
  if (!set) return wrong_type();
  std::minstd_rand random(
      static_cast<std::uint32_t>(moment.now_ms + static_cast<std::int64_t>(keys.changes())));
  std::vector<std::string> all(set->begin(), set->end()), chosen;
  if (*count < 0 && !all.empty()) {
    AnswerBytes told;
    for (auto left = *count; left < 0; ++left) {
      chosen.push_back(all[random() % all.size()]);
      told.add(chosen.back().size() + sizeof(std::string));
    }
  } else {
    std::ranges::shuffle(all, random);
    all.resize(std::min(all.size(), static_cast<std::size_t>(std::max<std::int64_t>(*count, 0))));
    chosen = std::move(all);
  }
  if (takes && !chosen.empty()) {
    Set changed = *set;
    for (const auto& member : chosen) changed.erase(member);
    keys.change(words[1], std::move(changed));
  }
  if (words.size() > 2) return texts(chosen);
  return chosen.empty() ? Answer{Nil{}} : Answer{chosen.front()};
}

// SUNION, SINTER, SDIFF, and the same with STORE behind the name and a key for the result before the others.
Answer set_combine(Workspace& keys, const Words& words, const Moment&) {
  const auto name = capitals(words[0]);
  const bool stores = name.ends_with("STORE");
  const std::size_t first = stores ? 2 : 1;
  Set result;
  for (std::size_t i = first; i < words.size(); ++i) {
    const auto* set = value_of<Set>(keys, words[i]);
    if (!set) return wrong_type();
    if (i == first || name.starts_with("SUNION")) {
      result.insert(set->begin(), set->end());
    } else {
      const bool keeps = name.starts_with("SINTER");
      std::erase_if(result, [&](const std::string& member) { return set->contains(member) != keeps; });
    }
  }
  if (!stores) return members(result);
  const auto size = static_cast<std::int64_t>(result.size());
  keys.read(words[1]);
  result.empty() ? keys.erase(words[1]) : keys.set(words[1], std::move(result), {});
  return {size};
}

Answer set_scan(Workspace& keys, const Words& words, const Moment&) {
  const auto* set = value_of<Set>(keys, words[1]);
  if (!set) return wrong_type();
  std::vector<Scanned> items;
  for (const auto& member : *set) items.push_back({member});
  return scanned(words, 2, items);
}

constexpr Command kSetCommands[] = {
    {"SADD", set_change, -3},
    {"SREM", set_change, -3},
    {"SISMEMBER", set_has, 3},
    {"SMISMEMBER", set_has_several, -3},
    {"SMEMBERS", set_all, 2},
    {"SCARD", set_size, 2},
    {"SMOVE", set_move, 4, 1, 2},
    {"SPOP", set_choose, -2},
    {"SRANDMEMBER", set_choose, -2},
    {"SUNION", set_combine, -2, 1, -1},
    {"SINTER", set_combine, -2, 1, -1},
    {"SDIFF", set_combine, -2, 1, -1},
    {"SUNIONSTORE", set_combine, -3, 1, -1},
    {"SINTERSTORE", set_combine, -3, 1, -1},
    {"SDIFFSTORE", set_combine, -3, 1, -1},
    {"SSCAN", set_scan, -3},
};

}  // namespace

std::span<const Command> set_commands() {
  return kSetCommands;
}

}  // namespace net::redis
