// Commands on lists.
#include <algorithm>

#include "core/redis/commands/commands.hpp"

namespace redis {
namespace {

const char* push_event(bool to_left) {
  return to_left ? "lpush" : "rpush";
}

const char* pop_event(bool from_left) {
  return from_left ? "lpop" : "rpop";
}

// Removes up to `count` items from the list, and returns them.
Arguments pop_items(TransactionBuffer& keys, const std::string& key, bool from_left, std::int64_t count) {
  Arguments popped;
  edit_key<List>(keys, key, pop_event(from_left), [&](List& list) {
    for (; count > 0 && !list.empty(); --count) popped.push_back(list.pop(from_left));
    return !popped.empty();
  });
  return popped;
}

void push_items(TransactionBuffer& keys, const std::string& key, bool to_left,
                std::span<const std::string> items) {
  edit_key<List>(keys, key, push_event(to_left), [&](List& list) {
    for (const auto& item : items) list.push(item, to_left);
    return true;
  });
}

Reply list_push(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  const auto* list = value_of<List>(keys, args[1]);
  if (!list) return wrong_type();
  const auto name = to_upper(args[0]);
  if (name.ends_with('X') && list->empty()) return {std::int64_t{0}};
  const auto items = std::span(args).subspan(2);
  const auto size = static_cast<std::int64_t>(list->size() + items.size());
  push_items(keys, args[1], name.starts_with('L'), items);
  return {size};
}

Reply list_pop(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  if (args.size() > 3) return wrong_arity(args[0]);
  const auto count = args.size() > 2 ? integer_of(args[2]) : 1;
  if (!count || *count < 0) return error("value is out of range, must be positive");
  const auto* list = value_of<List>(keys, args[1]);
  if (!list) return wrong_type();
  if (list->empty()) return args.size() > 2 ? Reply{NilArray{}} : Reply{Nil{}};
  const auto popped = pop_items(keys, args[1], to_upper(args[0]) == "LPOP", *count);
  return args.size() > 2 ? texts(popped) : Reply{popped.front()};
}

Reply list_size(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  const auto* list = value_of<List>(keys, args[1]);
  return list ? Reply{static_cast<std::int64_t>(list->size())} : wrong_type();
}

// A negative index counts from the end.
std::int64_t resolve_index(std::int64_t index, std::int64_t size) {
  return index < 0 ? index + size : index;
}

// Returns the half-open range of the positions from `first` to `last`.
std::pair<std::size_t, std::size_t> positions_in(const List& list, std::int64_t first, std::int64_t last) {
  const std::int64_t size = std::ssize(list);
  const auto begin = std::clamp<std::int64_t>(resolve_index(first, size), 0, size);
  const auto end = std::clamp<std::int64_t>(resolve_index(last, size), begin - 1, size - 1) + 1;
  return {static_cast<std::size_t>(begin), static_cast<std::size_t>(end)};
}

Reply list_range(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  const auto first = integer_of(args[2]), last = integer_of(args[3]);
  if (!first || !last) return not_an_integer();
  const auto* list = value_of<List>(keys, args[1]);
  if (!list) return wrong_type();
  Array array;
  for (auto [at, end] = positions_in(*list, *first, *last); at < end; ++at)
    array.items.push_back({(*list)[at]});
  return {std::move(array)};
}

Reply list_at(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  const auto* list = value_of<List>(keys, args[1]);
  if (!list) return wrong_type();
  if (list->empty()) return {Nil{}};
  const auto index = integer_of(args[2]);
  if (!index) return not_an_integer();
  const auto count = static_cast<std::int64_t>(list->size());
  const auto i = resolve_index(*index, count);
  return i < 0 || i >= count ? Reply{Nil{}} : Reply{(*list)[static_cast<std::size_t>(i)]};
}

Reply list_remove(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  const auto count = integer_of(args[2]);
  if (!count) return not_an_integer();
  const auto* list = value_of<List>(keys, args[1]);
  if (!list) return wrong_type();
  const auto size = std::ssize(*list);
  const auto most = *count == 0 ? size : std::abs(std::max<std::int64_t>(*count, -size));
  std::size_t removed = 0;
  edit_key<List>(keys, args[1], "lrem", [&](List& changed) {
    removed = changed.remove(args[3], static_cast<std::size_t>(most), *count >= 0);
    return removed > 0;
  });
  return {static_cast<std::int64_t>(removed)};
}

Reply list_trim(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  const auto first = integer_of(args[2]), last = integer_of(args[3]);
  if (!first || !last) return not_an_integer();
  if (!value_of<List>(keys, args[1])) return wrong_type();
  // In Redis, LTRIM counts as a change of an existing list even if it removes nothing.
  if (!keys.read(args[1]).value) return ok();
  edit_key<List>(keys, args[1], "ltrim", [&](List& list) {
    const auto [begin, end] = positions_in(list, *first, *last);
    while (list.size() > end) list.pop(false);
    while (list.size() > end - begin) list.pop(true);
    return true;
  });
  return ok();
}

Reply list_set(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  const auto* list = value_of<List>(keys, args[1]);
  if (!list) return wrong_type();
  if (list->empty()) return error("no such key");
  const auto index = integer_of(args[2]);
  if (!index) return not_an_integer();
  const auto i = resolve_index(*index, static_cast<std::int64_t>(list->size()));
  if (i < 0 || i >= static_cast<std::int64_t>(list->size())) return error("index out of range");
  edit_key<List>(keys, args[1], "lset", [&](List& changed) {
    changed.replace(static_cast<std::size_t>(i), args[3]);
    return true;
  });
  return ok();
}

Reply list_insert(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  const auto where = to_upper(args[2]);
  if (where != "BEFORE" && where != "AFTER") return syntax_error();
  const auto* list = value_of<List>(keys, args[1]);
  if (!list) return wrong_type();
  if (list->empty()) return {std::int64_t{0}};
  const auto pivot = static_cast<std::size_t>(std::ranges::find(*list, args[3]) - list->begin());
  if (pivot == list->size()) return {std::int64_t{-1}};
  const std::int64_t size = std::ssize(*list) + 1;
  edit_key<List>(keys, args[1], "linsert", [&](List& changed) {
    changed.insert(pivot + (where == "AFTER" ? 1 : 0), args[4]);
    return true;
  });
  return {size};
}

// Moves an item between the ends of two lists, which may be the same list.
Reply move_item(TransactionBuffer& keys, const Arguments& args, bool from_left, bool to_left) {
  const auto *from = value_of<List>(keys, args[1]), *to = value_of<List>(keys, args[2]);
  if (!from) return wrong_type();
  if (from->empty()) return {Nil{}};
  if (!to) return wrong_type();
  const auto item = (*from)[from_left ? 0 : from->size() - 1];
  // As in Redis, the push is reported first. It also keeps a list that rotates from becoming empty.
  push_items(keys, args[2], to_left, {&item, 1});
  pop_items(keys, args[1], from_left, 1);
  return {item};
}

// LMOVE, BLMOVE.
Reply list_move(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  const auto from = to_upper(args[3]), to = to_upper(args[4]);
  for (const auto& side : {from, to}) {
    if (side != "LEFT" && side != "RIGHT") return syntax_error();
  }
  if (auto invalid = args.size() > 5 ? check_timeout(args[5]) : std::nullopt) return *invalid;
  return move_item(keys, args, from == "LEFT", to == "LEFT");
}

// RPOPLPUSH, BRPOPLPUSH.
Reply list_rotate(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  if (auto invalid = args.size() > 3 ? check_timeout(args[3]) : std::nullopt) return *invalid;
  return move_item(keys, args, false, true);
}

// BLPOP and BRPOP pop from the first non-empty list.
Reply list_pop_blocking(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  if (auto invalid = check_timeout(args.back())) return *invalid;
  for (std::size_t i = 1; i + 1 < args.size(); ++i) {
    const auto* list = value_of<List>(keys, args[i]);
    if (!list) return wrong_type();
    if (list->empty()) continue;
    return texts({args[i], pop_items(keys, args[i], to_upper(args[0]) == "BLPOP", 1).front()});
  }
  return {NilArray{}};
}

// LMPOP and BLMPOP pop several items from the first non-empty list.
Reply list_pop_several(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  const bool blocks = to_upper(args[0]) == "BLMPOP";
  const std::size_t count_at = blocks ? 2 : 1;
  if (integer_of(args[count_at]).value_or(0) < 1) return error("numkeys should be greater than 0");
  const auto names = counted_keys(args, static_cast<int>(count_at));
  if (!names) return syntax_error();
  const auto at = count_at + names->size() + 1;
  const auto side = at < args.size() ? to_upper(args[at]) : "";
  if (side != "LEFT" && side != "RIGHT") return syntax_error();
  const bool is_counted = args.size() >= at + 3 && to_upper(args[at + 1]) == "COUNT";
  const auto count = is_counted ? integer_of(args[at + 2]) : 1;
  if (!count || *count < 1) return error("count should be greater than 0");
  if (args.size() != at + (is_counted ? 3 : 1)) return syntax_error();
  if (auto invalid = blocks ? check_timeout(args[1]) : std::nullopt) return *invalid;
  for (const auto& name : *names) {
    const auto* list = value_of<List>(keys, name);
    if (!list) return wrong_type();
    if (!list->empty()) return {Array{{{name}, texts(pop_items(keys, name, side == "LEFT", *count))}}};
  }
  return {NilArray{}};
}

constexpr Command kListCommands[] = {
    {"LPUSH", list_push, Access::write, -3},
    {"RPUSH", list_push, Access::write, -3},
    {"LPUSHX", list_push, Access::write, -3},
    {"RPUSHX", list_push, Access::write, -3},
    {"LPOP", list_pop, Access::write, -2},
    {"RPOP", list_pop, Access::write, -2},
    {"LLEN", list_size, Access::read, 2},
    {"LRANGE", list_range, Access::read, 4},
    {"LINDEX", list_at, Access::read, 3},
    {"LREM", list_remove, Access::write, 4},
    {"LTRIM", list_trim, Access::write, 4},
    {"LSET", list_set, Access::write, 4},
    {"LINSERT", list_insert, Access::write, 5},
    {"LMOVE", list_move, Access::write, 5, 1, 2},
    {"RPOPLPUSH", list_rotate, Access::write, 3, 1, 2},
    {.name = "LMPOP",
     .run = list_pop_several,
     .access = Access::write,
     .arity = -4,
     .first_key = 0,
     .key_count_at = 1},
    {.name = "BLMPOP",
     .run = list_pop_several,
     .access = Access::write,
     .arity = -5,
     .first_key = 0,
     .key_count_at = 2,
     .timeout_at = 1},
    {.name = "BLPOP",
     .run = list_pop_blocking,
     .access = Access::write,
     .arity = -3,
     .last_key = -2,
     .timeout_at = -1},
    {.name = "BRPOP",
     .run = list_pop_blocking,
     .access = Access::write,
     .arity = -3,
     .last_key = -2,
     .timeout_at = -1},
    {.name = "BLMOVE",
     .run = list_move,
     .access = Access::write,
     .arity = 6,
     .last_key = 2,
     .timeout_at = -1},
    {.name = "BRPOPLPUSH",
     .run = list_rotate,
     .access = Access::write,
     .arity = 4,
     .last_key = 2,
     .timeout_at = -1},
};

}  // namespace

std::span<const Command> list_commands() {
  return kListCommands;
}

}  // namespace redis
