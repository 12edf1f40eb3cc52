// Commands on hashes.
#include "net/redis/commands/commands.hpp"

namespace net::redis {
namespace {

Answer hash_get(Workspace& keys, const Words& words, const Moment&) {
  const auto* hash = value_of<Hash>(keys, words[1]);
  if (!hash) return wrong_type();
  const auto field = hash->find(words[2]);
  return field == hash->end() ? Answer{Nil{}} : Answer{field->second};
}

Answer hash_get_several(Workspace& keys, const Words& words, const Moment&) {
  const auto* hash = value_of<Hash>(keys, words[1]);
  if (!hash) return wrong_type();
  Array array;
  AnswerBytes told;
  for (std::size_t i = 2; i < words.size(); ++i) {
    const auto field = hash->find(words[i]);
    if (field != hash->end()) told.add(field->second.size());
    array.items.push_back(field == hash->end() ? Answer{Nil{}} : Answer{field->second});
  }
  return {std::move(array)};
}

Answer hash_set(Workspace& keys, const Words& words, const Moment&) {
  const auto name = capitals(words[0]);
  if (words.size() % 2 != 0)
    return error(std::string("wrong number of arguments for '") + (name == "HMSET" ? "hmset" : "hset") +
                 "' command");
  const auto* hash = value_of<Hash>(keys, words[1]);
  if (!hash) return wrong_type();
  Hash changed = *hash;
  for (std::size_t i = 2; i < words.size(); i += 2) changed[words[i]] = words[i + 1];
  const auto added = static_cast<std::int64_t>(changed.size() - hash->size());
  keys.change(words[1], std::move(changed));
  return name == "HMSET" ? ok() : Answer{added};
}

Answer hash_set_new(Workspace& keys, const Words& words, const Moment&) {
  const auto* hash = value_of<Hash>(keys, words[1]);
  if (!hash) return wrong_type();
  Hash changed = *hash;
  if (!changed.emplace(words[2], words[3]).second) return {std::int64_t{0}};
  keys.change(words[1], std::move(changed));
  return {std::int64_t{1}};
}

Answer hash_erase(Workspace& keys, const Words& words, const Moment&) {
  const auto* hash = value_of<Hash>(keys, words[1]);
  if (!hash) return wrong_type();
  Hash changed = *hash;
  std::int64_t erased = 0;
  for (std::size_t i = 2; i < words.size(); ++i) erased += static_cast<std::int64_t>(changed.erase(words[i]));
  if (erased > 0) keys.change(words[1], std::move(changed));
  return {erased};
}

Answer hash_exists(Workspace& keys, const Words& words, const Moment&) {
  const auto* hash = value_of<Hash>(keys, words[1]);
  return hash ? Answer{std::int64_t{hash->contains(words[2])}} : wrong_type();
}

Answer hash_count(Workspace& keys, const Words& words, const Moment&) {
  const auto by = integer_of(words[3]);
  if (!by) return not_an_integer();
  const auto* hash = value_of<Hash>(keys, words[1]);
  if (!hash) return wrong_type();
  Hash changed = *hash;
  const auto [field, is_new] = changed.try_emplace(words[2], "0");
  const auto before = integer_of(field->second);
  if (!before) return error("hash value is not an integer");
  std::int64_t sum = 0;
  if (__builtin_add_overflow(*before, *by, &sum)) return error("increment or decrement would overflow");
  field->second = std::to_string(sum);
  keys.change(words[1], std::move(changed));
  return {sum};
}

Answer hash_all(Workspace& keys, const Words& words, const Moment&) {
  const auto* hash = value_of<Hash>(keys, words[1]);
  if (!hash) return wrong_type();
  const auto name = capitals(words[0]);
  std::vector<Answer> items;
  for (const auto& [field, text] : *hash) {
    if (name != "HVALS") items.push_back({field});
    if (name != "HKEYS") items.push_back({text});
  }
  if (name == "HGETALL") return {Map{std::move(items)}};
  return {Array{std::move(items)}};
}

Answer hash_size(Workspace& keys, const Words& words, const Moment&) {
  const auto* hash = value_of<Hash>(keys, words[1]);
  return hash ? Answer{static_cast<std::int64_t>(hash->size())} : wrong_type();
}

Answer hash_add_up(Workspace& keys, const Words& words, const Moment&) {
  const auto* hash = value_of<Hash>(keys, words[1]);
  if (!hash) return wrong_type();
  if (!number_of(words[3])) return error("value is not a valid float");
  Hash changed = *hash;
  auto& text = changed.try_emplace(words[2], "0").first->second;
  auto sum = sum_of(text, words[3]);
  if (!sum) return error("hash value is not a float");
  text = *sum;
  keys.change(words[1], std::move(changed));
  return {std::move(*sum)};
}

Answer hash_length(Workspace& keys, const Words& words, const Moment&) {
  const auto* hash = value_of<Hash>(keys, words[1]);
  if (!hash) return wrong_type();
  const auto field = hash->find(words[2]);
  return {field == hash->end() ? std::int64_t{0} : static_cast<std::int64_t>(field->second.size())};
}

Answer hash_scan(Workspace& keys, const Words& words, const Moment&) {
  const auto* hash = value_of<Hash>(keys, words[1]);
  if (!hash) return wrong_type();
  std::vector<Scanned> items;
  for (const auto& [field, text] : *hash) items.push_back({field, Answer{text}});
  return scanned(words, 2, items);
}

constexpr Command kHashCommands[] = {
    {"HGET", hash_get, 3},
    {"HMGET", hash_get_several, -3},
    {"HSET", hash_set, -4},
    {"HMSET", hash_set, -4},
    {"HSETNX", hash_set_new, 4},
    {"HDEL", hash_erase, -3},
    {"HEXISTS", hash_exists, 3},
    {"HINCRBY", hash_count, 4},
    {"HGETALL", hash_all, 2},
    {"HKEYS", hash_all, 2},
    {"HVALS", hash_all, 2},
    {"HLEN", hash_size, 2},
    {"HINCRBYFLOAT", hash_add_up, 4},
    {"HSTRLEN", hash_length, 3},
    {"HSCAN", hash_scan, -3},
};

}  // namespace

std::span<const Command> hash_commands() {
  return kHashCommands;
}

}  // namespace net::redis
