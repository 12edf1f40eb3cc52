// Commands on hashes.
#include <cmath>

#include "core/redis/commands/commands.hpp"

namespace redis {
namespace {

void set_field(TransactionBuffer& keys, const Arguments& args, const std::string& text, const char* event) {
  edit_key<Hash>(keys, args[1], event, [&](Hash& hash) {
    hash.set(args[2], text);
    return true;
  });
}

Reply hash_get(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  const auto* hash = value_of<Hash>(keys, args[1]);
  if (!hash) return wrong_type();
  const auto* text = hash->find(args[2]);
  return text ? Reply{*text} : Reply{Nil{}};
}

Reply hash_get_several(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  const auto* hash = value_of<Hash>(keys, args[1]);
  if (!hash) return wrong_type();
  Array array;
  ReplySize reply_size;
  for (std::size_t i = 2; i < args.size(); ++i) {
    const auto* text = hash->find(args[i]);
    if (text) reply_size.add(text->size());
    array.items.push_back(text ? Reply{*text} : Reply{Nil{}});
  }
  return {std::move(array)};
}

Reply hash_set(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  const auto name = to_upper(args[0]);
  if (args.size() % 2 != 0) return wrong_arity(name);
  if (!value_of<Hash>(keys, args[1])) return wrong_type();
  std::int64_t added = 0;
  edit_key<Hash>(keys, args[1], "hset", [&](Hash& hash) {
    for (std::size_t i = 2; i < args.size(); i += 2) added += hash.set(args[i], args[i + 1]) ? 1 : 0;
    return true;
  });
  return name == "HMSET" ? ok() : Reply{added};
}

Reply hash_set_new(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  const auto* hash = value_of<Hash>(keys, args[1]);
  if (!hash) return wrong_type();
  if (hash->find(args[2])) return {std::int64_t{0}};
  set_field(keys, args, args[3], "hset");
  return {std::int64_t{1}};
}

Reply hash_erase(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  if (!value_of<Hash>(keys, args[1])) return wrong_type();
  std::int64_t erased = 0;
  edit_key<Hash>(keys, args[1], "hdel", [&](Hash& hash) {
    for (std::size_t i = 2; i < args.size(); ++i) erased += hash.erase(args[i]) ? 1 : 0;
    return erased > 0;
  });
  return {erased};
}

Reply hash_exists(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  const auto* hash = value_of<Hash>(keys, args[1]);
  return hash ? Reply{std::int64_t{hash->find(args[2]) != nullptr}} : wrong_type();
}

Reply hash_increment(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  const auto by = integer_of(args[3]);
  if (!by) return not_an_integer();
  const auto* hash = value_of<Hash>(keys, args[1]);
  if (!hash) return wrong_type();
  const auto* text = hash->find(args[2]);
  const auto before = text ? integer_of(*text) : 0;
  if (!before) return error("hash value is not an integer");
  std::int64_t sum = 0;
  if (__builtin_add_overflow(*before, *by, &sum)) return error("increment or decrement would overflow");
  set_field(keys, args, std::to_string(sum), "hincrby");
  return {sum};
}

Reply hash_all(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  const auto* hash = value_of<Hash>(keys, args[1]);
  if (!hash) return wrong_type();
  const auto name = to_upper(args[0]);
  std::vector<Reply> items;
  for (const auto& [field, text] : *hash) {
    if (name != "HVALS") items.push_back({field});
    if (name != "HKEYS") items.push_back({text});
  }
  if (name == "HGETALL") return {Map{std::move(items)}};
  return {Array{std::move(items)}};
}

Reply hash_size(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  const auto* hash = value_of<Hash>(keys, args[1]);
  return hash ? Reply{static_cast<std::int64_t>(hash->size())} : wrong_type();
}

Reply hash_increment_float(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  const auto by = long_number_of(args[3]);
  if (!by) return not_a_float();
  if (std::isinf(*by)) return error("value is NaN or Infinity");
  const auto* hash = value_of<Hash>(keys, args[1]);
  if (!hash) return wrong_type();
  const auto* text = hash->find(args[2]);
  const auto before = long_number_of(text ? *text : "0");
  if (!before) return error("hash value is not a float");
  auto sum = sum_of(*before, *by);
  if (!sum.is_failure()) set_field(keys, args, base::get<std::string>(sum.value), "hincrbyfloat");
  return sum;
}

Reply hash_length(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  const auto* hash = value_of<Hash>(keys, args[1]);
  if (!hash) return wrong_type();
  const auto* text = hash->find(args[2]);
  return {std::int64_t{text ? std::ssize(*text) : 0}};
}

Reply hash_scan(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  const auto* hash = value_of<Hash>(keys, args[1]);
  if (!hash) return scan_collection(keys, args, std::nullopt);
  std::vector<Scanned> items;
  for (const auto& [field, text] : *hash) items.push_back({field, Reply{text}});
  return scan_collection(keys, args, std::move(items));
}

constexpr Command kHashCommands[] = {
    {"HGET", hash_get, Access::read, 3},
    {"HMGET", hash_get_several, Access::read, -3},
    {"HSET", hash_set, Access::write, -4},
    {"HMSET", hash_set, Access::write, -4},
    {"HSETNX", hash_set_new, Access::write, 4},
    {"HDEL", hash_erase, Access::write, -3},
    {"HEXISTS", hash_exists, Access::read, 3},
    {"HINCRBY", hash_increment, Access::write, 4},
    {"HGETALL", hash_all, Access::read, 2},
    {"HKEYS", hash_all, Access::read, 2},
    {"HVALS", hash_all, Access::read, 2},
    {"HLEN", hash_size, Access::read, 2},
    {"HINCRBYFLOAT", hash_increment_float, Access::write, 4},
    {"HSTRLEN", hash_length, Access::read, 3},
    {"HSCAN", hash_scan, Access::read, -3},
};

}  // namespace

std::span<const Command> hash_commands() {
  return kHashCommands;
}

}  // namespace redis
