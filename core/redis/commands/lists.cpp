// Commands on lists.
#include <algorithm>

#include "core/redis/commands/commands.hpp"

namespace redis {
namespace {

std::string take(List& list, bool from_left) {
  auto item = std::move(from_left ? list.front() : list.back());
  from_left ? list.pop_front() : list.pop_back();
  return item;
}

const char* push_event(bool to_left) {
  return to_left ? "lpush" : "rpush";
}

const char* pop_event(bool from_left) {
  return from_left ? "lpop" : "rpop";
}

// Removes up to `count` items from `list`, which is the value of `key`, and returns them.
Arguments pop_items(TransactionBuffer& keys, const std::string& key, List list, bool from_left,
                    std::int64_t count) {
  Arguments popped;
  for (; count > 0 && !list.empty(); --count) popped.push_back(take(list, from_left));
  if (!popped.empty()) update_key(keys, key, std::move(list), pop_event(from_left));
  return popped;
}

Reply list_push(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  const auto* list = value_of<List>(keys, args[1]);
  if (!list) return wrong_type();
  const auto name = to_upper(args[0]);
  if (name.ends_with('X') && list->empty()) return {std::int64_t{0}};
  List changed = *list;
  for (std::size_t i = 2; i < args.size(); ++i)
    name.starts_with('L') ? changed.push_front(args[i]) : changed.push_back(args[i]);
  const auto size = static_cast<std::int64_t>(changed.size());
  update_key(keys, args[1], std::move(changed), push_event(name.starts_with('L')));
  return {size};
}

Reply list_pop(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  if (args.size() > 3) return wrong_arity(args[0]);
  const auto count = args.size() > 2 ? integer_of(args[2]) : 1;
  if (!count || *count < 0) return error("value is out of range, must be positive");
  const auto* list = value_of<List>(keys, args[1]);
  if (!list) return wrong_type();
  if (list->empty()) return args.size() > 2 ? Reply{NilArray{}} : Reply{Nil{}};
  const auto popped = pop_items(keys, args[1], *list, to_upper(args[0]) == "LPOP", *count);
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

Reply list_range(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  const auto first = integer_of(args[2]), last = integer_of(args[3]);
  if (!first || !last) return not_an_integer();
  const auto* list = value_of<List>(keys, args[1]);
  if (!list) return wrong_type();
  const auto count = static_cast<std::int64_t>(list->size());
  Array array;
  const auto to = std::min(resolve_index(*last, count), count - 1);
  for (auto i = std::max<std::int64_t>(resolve_index(*first, count), 0); i <= to; ++i)
    array.items.push_back({(*list)[static_cast<std::size_t>(i)]});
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
  List changed = *list;
  if (*count < 0) std::ranges::reverse(changed);
  const auto size = std::ssize(changed);
  const auto most = *count == 0 ? size : std::abs(std::max<std::int64_t>(*count, -size));
  std::int64_t removed = 0;
  std::erase_if(changed,
                [&](const std::string& item) { return item == args[3] && removed < most && ++removed > 0; });
  if (*count < 0) std::ranges::reverse(changed);
  if (removed > 0) update_key(keys, args[1], std::move(changed), "lrem");
  return {removed};
}

Reply list_trim(TransactionBuffer& keys, const Arguments& args, const Timing& timing) {
  auto kept = list_range(keys, args, timing);
  auto* array = base::get_if<Array>(&kept.value);
  if (!array) return kept;
  // In Redis, LTRIM counts as a change of an existing list even if it removes nothing.
  if (!keys.read(args[1]).value) return ok();
  List changed;
  for (auto& item : array->items) changed.push_back(std::move(base::get<std::string>(item.value)));
  update_key(keys, args[1], std::move(changed), "ltrim");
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
  List changed = *list;
  changed[static_cast<std::size_t>(i)] = args[3];
  update_key(keys, args[1], std::move(changed), "lset");
  return ok();
}

Reply list_insert(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  const auto where = to_upper(args[2]);
  if (where != "BEFORE" && where != "AFTER") return syntax_error();
  const auto* list = value_of<List>(keys, args[1]);
  if (!list) return wrong_type();
  if (list->empty()) return {std::int64_t{0}};
  List changed = *list;
  const auto at = std::ranges::find(changed, args[3]);
  if (at == changed.end()) return {std::int64_t{-1}};
  changed.insert(at + (where == "AFTER" ? 1 : 0), args[4]);
  const auto size = static_cast<std::int64_t>(changed.size());
  update_key(keys, args[1], std::move(changed), "linsert");
  return {size};
}

// Moves an item between the ends of two lists, which may be the same list.
Reply move_item(TransactionBuffer& keys, const Arguments& args, bool from_left, bool to_left) {
  const auto *from = value_of<List>(keys, args[1]), *to = value_of<List>(keys, args[2]);
  if (!from) return wrong_type();
  if (from->empty()) return {Nil{}};
  if (!to) return wrong_type();
  List less = *from;
  const auto item = take(less, from_left);
  List more = args[1] == args[2] ? less : *to;
  to_left ? more.push_front(item) : more.push_back(item);
  update_key(keys, args[2], std::move(more), push_event(to_left));
  if (args[1] == args[2]) {
    keys.notify(args[1], pop_event(from_left));
  } else {
    update_key(keys, args[1], std::move(less), pop_event(from_left));
  }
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
    return texts({args[i], pop_items(keys, args[i], *list, to_upper(args[0]) == "BLPOP", 1).front()});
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
    if (!list->empty()) return {Array{{{name}, texts(pop_items(keys, name, *list, side == "LEFT", *count))}}};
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
