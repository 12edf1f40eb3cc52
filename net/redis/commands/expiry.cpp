// Commands on keys of any kind: whether they are there, and for how long.
#include <algorithm>

#include "net/redis/commands/commands.hpp"

namespace net::redis {
namespace {

Answer key_erase(Workspace& keys, const Words& words, const Moment&) {
  std::int64_t erased = 0;
  for (std::size_t i = 1; i < words.size(); ++i) {
    if (!keys.read(words[i]).value) continue;
    keys.erase(words[i]);
    ++erased;
  }
  return {erased};
}

Answer key_exists(Workspace& keys, const Words& words, const Moment&) {
  std::int64_t there = 0;
  for (std::size_t i = 1; i < words.size(); ++i) there += keys.read(words[i]).value ? 1 : 0;
  return {there};
}

Answer key_type(Workspace& keys, const Words& words, const Moment&) {
  const auto& value = keys.read(words[1]).value;
  return {Status{value ? type_of(*value) : "none"}};
}

// Whether the option lets the new end take the place of the old one; nothing: there is no such option.
std::optional<bool> lets(const std::string& option, const std::optional<lock::Millis>& old,
                         lock::Millis ttl) {
  if (option == "NX") return !old;
  if (option == "XX") return old.has_value();
  if (option == "GT") return old && ttl > *old;
  if (option == "LT") return !old || ttl < *old;
  return std::nullopt;
}

Answer key_expire(Workspace& keys, const Words& words, const Moment& moment) {
  const auto name = capitals(words[0]);
  const auto number = integer_of(words[2]);
  if (!number) return not_an_integer();
  const bool in_seconds = !name.starts_with('P');
  constexpr std::int64_t kMost = std::int64_t{1} << 52;
  if (*number > kMost / 1000 || *number < -kMost / 1000)
    return invalid_expire_time(words[0], *number, in_seconds);
  const auto ms = in_seconds ? *number * 1000 : *number;
  const lock::Millis ttl(name.ends_with("AT") ? ms - moment.now_ms : ms);
  if (!keys.read(words[1]).value) return {std::int64_t{0}};
  for (std::size_t i = 3; i < words.size(); ++i) {
    const auto allowed = lets(capitals(words[i]), keys.read_whole(words[1]).left, ttl);
    if (!allowed) return error("Unsupported option " + words[i]);
    if (!*allowed) return {std::int64_t{0}};
  }
  if (ttl <= lock::Millis(0)) {
    keys.erase(words[1]);
  } else {
    keys.set(words[1], Value(*keys.read(words[1]).value), ttl);
  }
  return {std::int64_t{1}};
}

Answer key_left(Workspace& keys, const Words& words, const Moment& moment) {
  const auto& key = keys.read_whole(words[1]);
  if (!key.value) return {std::int64_t{-2}};
  if (!key.left) return {std::int64_t{-1}};
  const auto name = capitals(words[0]);
  const auto ms = key.left->count() + (name.ends_with("TIME") ? moment.now_ms : 0);
  return {name.starts_with('P') ? ms : (ms + 500) / 1000};
}

Answer key_persist(Workspace& keys, const Words& words, const Moment&) {
  const auto& key = keys.read_whole(words[1]);
  if (!key.value || !key.left) return {std::int64_t{0}};
  keys.set(words[1], Value(*key.value), {});
  return {std::int64_t{1}};
}

Answer key_rename(Workspace& keys, const Words& words, const Moment&) {
  const auto& from = keys.read_whole(words[1]);
  if (!from.value) return error("no such key");
  const bool only_new = capitals(words[0]) == "RENAMENX";
  if (only_new && keys.read(words[2]).value) return {std::int64_t{0}};
  if (words[1] != words[2]) {
    keys.read(words[2]);
    const auto value = *from.value;
    keys.set(words[2], value, from.left);
    keys.erase(words[1]);
  }
  return only_new ? Answer{std::int64_t{1}} : ok();
}

// A number that rises each time the key is made anew: of a lock, its fencing token. With a value behind the
// key only where that is what it has: else somebody else's token would be taken for one's own.
Answer key_token(Workspace& keys, const Words& words, const Moment&) {
  if (words.size() > 3) return syntax_error();
  const auto& key = keys.read_whole(words[1]);
  if (!key.value || (words.size() == 3 && *key.value != Value(words[2]))) return {Nil{}};
  if (!key.created) return {TokenToCome{words[1]}};
  return {static_cast<std::int64_t>(key.created.value)};
}

Answer key_copy(Workspace& keys, const Words& words, const Moment&) {
  const bool replaces = words.size() == 4 && capitals(words[3]) == "REPLACE";
  if (words.size() > 3 && !replaces) return syntax_error();
  if (words[1] == words[2]) return error("source and destination objects are the same");
  const auto& from = keys.read_whole(words[1]);
  if (!from.value || (!replaces && keys.read(words[2]).value)) return {std::int64_t{0}};
  keys.read(words[2]);
  keys.set(words[2], Value(*from.value), from.left);
  return {std::int64_t{1}};
}

constexpr Command kExpiryCommands[] = {
    {"DEL", key_erase, -2, 1, -1},  {"UNLINK", key_erase, -2, 1, -1}, {"EXISTS", key_exists, -2, 1, -1},
    {"TYPE", key_type, 2},          {"EXPIRE", key_expire, -3},       {"PEXPIRE", key_expire, -3},
    {"EXPIREAT", key_expire, -3},   {"PEXPIREAT", key_expire, -3},    {"TTL", key_left, 2},
    {"PTTL", key_left, 2},          {"EXPIRETIME", key_left, 2},      {"PEXPIRETIME", key_left, 2},
    {"PERSIST", key_persist, 2},    {"RENAME", key_rename, 3, 1, 2},  {"RENAMENX", key_rename, 3, 1, 2},
    {"LOCKD.TOKEN", key_token, -2}, {"TOUCH", key_exists, -2, 1, -1}, {"COPY", key_copy, -3, 1, 2},
};

}  // namespace

std::span<const Command> expiry_commands() {
  return kExpiryCommands;
}

}  // namespace net::redis
