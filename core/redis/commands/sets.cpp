// Commands on sets.
#include <algorithm>
#include <limits>

#include "core/redis/commands/commands.hpp"

namespace redis {
namespace {

template <class Texts>
Reply members(const Texts& set) {
  std::vector<Reply> items;
  for (const auto& member : set) items.push_back({member});
  return {Members{std::move(items)}};
}

// Returns the number of members that were added or removed.
std::int64_t change_members(TransactionBuffer& keys, const std::string& key, bool adds,
                            std::span<const std::string> members, const char* event) {
  std::int64_t count = 0;
  edit_key<Set>(keys, key, event, [&](Set& set) {
    for (const auto& member : members) count += (adds ? set.insert(member) : set.erase(member)) ? 1 : 0;
    return count > 0;
  });
  return count;
}

Reply set_change(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  if (!value_of<Set>(keys, args[1])) return wrong_type();
  const bool adds = to_upper(args[0]) == "SADD";
  return {change_members(keys, args[1], adds, std::span(args).subspan(2), adds ? "sadd" : "srem")};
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
  change_members(keys, args[1], false, {&args[3], 1}, "srem");
  change_members(keys, args[2], true, {&args[3], 1}, "sadd");
  return {std::int64_t{1}};
}

// Draws up to `count` different members. A negative count draws exactly that many, and may repeat a member.
Arguments draw_members(const Set& set, std::int64_t count, const Timing& timing) {
  auto random = next_random(timing);
  const auto all = set.ranked();
  // The last member that is left takes the position of a drawn one (Fisher and Yates).
  std::map<std::size_t, const std::string*> moved;
  const auto member_at = [&](std::size_t position) {
    const auto at = moved.find(position);
    return at == moved.end() ? all[position] : at->second;
  };
  Arguments drawn;
  ReplySize reply_size;
  auto left = all.size();
  for (auto wanted = std::abs(count); wanted > 0 && left > 0; --wanted) {
    const auto position = random.below(left);
    drawn.push_back(*member_at(position));
    if (count < 0) {
      reply_size.add(drawn.back().size() + sizeof(std::string));
    } else {
      moved[position] = member_at(--left);
    }
  }
  return drawn;
}

Reply set_pop(TransactionBuffer& keys, const Arguments& args, const Timing& timing) {
  if (args.size() > 3) return syntax_error();
  const auto count = args.size() > 2 ? integer_of(args[2]) : 1;
  if (!count || *count < 0) return error("value is out of range, must be positive");
  const auto* set = value_of<Set>(keys, args[1]);
  if (!set) return wrong_type();
  const auto drawn = draw_members(*set, *count, timing);
  change_members(keys, args[1], false, drawn, "spop");
  if (args.size() > 2) return {Members{base::get<Array>(texts(drawn).value).items}};
  return drawn.empty() ? Reply{Nil{}} : Reply{drawn.front()};
}

Reply set_random(TransactionBuffer& keys, const Arguments& args, const Timing& timing) {
  if (args.size() > 3) return syntax_error();
  const auto count = args.size() > 2 ? integer_of(args[2]) : 1;
  if (!count) return not_an_integer();
  if (*count == std::numeric_limits<std::int64_t>::min())
    return error("value is out of range, value must between -9223372036854775807 and 9223372036854775807");
  const auto* set = value_of<Set>(keys, args[1]);
  if (!set) return wrong_type();
  const auto drawn = draw_members(*set, *count, timing);
  if (args.size() > 2) return texts(drawn);
  return drawn.empty() ? Reply{Nil{}} : Reply{drawn.front()};
}

// SUNION, SINTER and SDIFF. Their STORE variants take the destination as the first key.
Reply set_combine(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  const auto name = to_upper(args[0]);
  const bool stores = name.ends_with("STORE");
  const std::size_t first = stores ? 2 : 1;
  std::set<std::string> found;
  for (std::size_t i = first; i < args.size(); ++i) {
    const auto* set = value_of<Set>(keys, args[i]);
    if (!set) return wrong_type();
    if (i == first || name.starts_with("SUNION")) {
      found.insert(set->begin(), set->end());
    } else {
      const bool keeps = name.starts_with("SINTER");
      std::erase_if(found, [&](const std::string& member) { return set->contains(member) != keeps; });
    }
  }
  if (!stores) return members(found);
  Set result;
  while (!found.empty()) result.insert(std::move(found.extract(found.begin()).value()));
  const auto size = static_cast<std::int64_t>(result.size());
  const char* event = name == "SUNIONSTORE"   ? "sunionstore"
                      : name == "SINTERSTORE" ? "sinterstore"
                                              : "sdiffstore";
  replace_key(keys, args[1], std::move(result), event);
  return {size};
}

Reply set_scan(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  const auto* set = value_of<Set>(keys, args[1]);
  if (!set) return scan_collection(keys, args, std::nullopt);
  std::vector<Scanned> items;
  for (const auto& member : *set) items.push_back({member});
  return scan_collection(keys, args, std::move(items));
}

constexpr Command kSetCommands[] = {
    {"SADD", set_change, Access::write, -3},
    {"SREM", set_change, Access::write, -3},
    {"SISMEMBER", set_has, Access::read, 3},
    {"SMISMEMBER", set_has_several, Access::read, -3},
    {"SMEMBERS", set_all, Access::read, 2},
    {"SCARD", set_size, Access::read, 2},
    {"SMOVE", set_move, Access::write, 4, 1, 2},
    {"SPOP", set_pop, Access::write, -2},
    {"SRANDMEMBER", set_random, Access::read, -2},
    {"SUNION", set_combine, Access::read, -2, 1, -1},
    {"SINTER", set_combine, Access::read, -2, 1, -1},
    {"SDIFF", set_combine, Access::read, -2, 1, -1},
    {"SUNIONSTORE", set_combine, Access::write, -3, 1, -1},
    {"SINTERSTORE", set_combine, Access::write, -3, 1, -1},
    {"SDIFFSTORE", set_combine, Access::write, -3, 1, -1},
    {"SSCAN", set_scan, Access::read, -3},
};

}  // namespace

std::span<const Command> set_commands() {
  return kSetCommands;
}

}  // namespace redis
