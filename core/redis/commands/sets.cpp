// Commands on sets.
#include <algorithm>

#include "core/base/random.hpp"
#include "core/redis/commands/commands.hpp"

namespace redis {
namespace {

Reply members(const Set& set) {
  std::vector<Reply> items;
  for (const auto& member : set) items.push_back({member});
  return {Members{std::move(items)}};
}

Reply set_change(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  const auto* set = value_of<Set>(keys, args[1]);
  if (!set) return wrong_type();
  const bool adds = to_upper(args[0]) == "SADD";
  Set changed = *set;
  std::int64_t count = 0;
  for (std::size_t i = 2; i < args.size(); ++i)
    count += adds ? std::int64_t{changed.insert(args[i]).second}
                  : static_cast<std::int64_t>(changed.erase(args[i]));
  if (count > 0) keys.change(args[1], std::move(changed));
  return {count};
}

Reply set_has(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  const auto* set = value_of<Set>(keys, args[1]);
  return set ? Reply{std::int64_t{set->contains(args[2])}} : wrong_type();
}

Reply set_all(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  const auto* set = value_of<Set>(keys, args[1]);
  return set ? members(*set) : wrong_type();
}

Reply set_size(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  const auto* set = value_of<Set>(keys, args[1]);
  return set ? Reply{static_cast<std::int64_t>(set->size())} : wrong_type();
}

Reply set_has_several(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  const auto* set = value_of<Set>(keys, args[1]);
  if (!set) return wrong_type();
  Array array;
  for (std::size_t i = 2; i < args.size(); ++i) array.items.push_back({std::int64_t{set->contains(args[i])}});
  return {std::move(array)};
}

Reply set_move(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  const auto *from = value_of<Set>(keys, args[1]), *to = value_of<Set>(keys, args[2]);
  if (from && from->empty()) return {std::int64_t{0}};
  if (!from || !to) return wrong_type();
  if (!from->contains(args[3])) return {std::int64_t{0}};
  if (args[1] == args[2]) return {std::int64_t{1}};
  Set less = *from, more = *to;
  less.erase(args[3]);
  more.insert(args[3]);
  keys.change(args[1], std::move(less));
  keys.change(args[2], std::move(more));
  return {std::int64_t{1}};
}

// SPOP removes the members. SRANDMEMBER keeps them, and may repeat one if the count is negative.
Reply set_choose(TransactionBuffer& keys, const Arguments& args, const Timing& timing) {
  if (args.size() > 3) return syntax_error();
  const bool takes = to_upper(args[0]) == "SPOP";
  const auto count = args.size() > 2 ? integer_of(args[2]) : 1;
  if (!count || (takes && *count < 0)) return error("value is out of range, must be positive");
  const auto* set = value_of<Set>(keys, args[1]);
  if (!set) return wrong_type();
  base::Random random(static_cast<std::uint64_t>(timing.now_ms) + keys.changes());
  std::vector<std::string> all(set->begin(), set->end()), chosen;
  if (*count < 0 && !all.empty()) {
    ReplySize reply_size;
    for (auto left = *count; left < 0; ++left) {
      chosen.push_back(all[random.below(all.size())]);
      reply_size.add(chosen.back().size() + sizeof(std::string));
    }
  } else {
    for (auto left = all.size(); left > 1; --left) all[left - 1].swap(all[random.below(left)]);
    all.resize(std::min(all.size(), static_cast<std::size_t>(std::max<std::int64_t>(*count, 0))));
    chosen = std::move(all);
  }
  if (takes && !chosen.empty()) {
    Set changed = *set;
    for (const auto& member : chosen) changed.erase(member);
    keys.change(args[1], std::move(changed));
  }
  if (args.size() > 2) return texts(chosen);
  return chosen.empty() ? Reply{Nil{}} : Reply{chosen.front()};
}

// SUNION, SINTER and SDIFF. Their STORE variants take the destination as the first key.
Reply set_combine(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  const auto name = to_upper(args[0]);
  const bool stores = name.ends_with("STORE");
  const std::size_t first = stores ? 2 : 1;
  Set result;
  for (std::size_t i = first; i < args.size(); ++i) {
    const auto* set = value_of<Set>(keys, args[i]);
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
  keys.read(args[1]);
  result.empty() ? keys.erase(args[1]) : keys.set(args[1], std::move(result), {});
  return {size};
}

Reply set_scan(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  const auto* set = value_of<Set>(keys, args[1]);
  if (!set) return wrong_type();
  std::vector<Scanned> items;
  for (const auto& member : *set) items.push_back({member});
  return scanned(args, 2, items);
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

}  // namespace redis
