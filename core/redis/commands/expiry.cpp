// Commands on keys of any type: existence and expiry.
#include <algorithm>

#include "core/redis/commands/commands.hpp"

namespace redis {
namespace {

Reply key_erase(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  std::int64_t erased = 0;
  for (std::size_t i = 1; i < args.size(); ++i) {
    if (!keys.read(args[i]).value) continue;
    keys.erase(args[i]);
    ++erased;
  }
  return {erased};
}

Reply key_exists(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  std::int64_t count = 0;
  for (std::size_t i = 1; i < args.size(); ++i) count += keys.read(args[i]).value ? 1 : 0;
  return {count};
}

Reply key_type(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  const auto& value = keys.read(args[1]).value;
  return {Status{value ? type_of(*value) : "none"}};
}

// Returns whether the option allows the new expiry, or nullopt for an unknown option.
std::optional<bool> allows_expiry(const std::string& option, const std::optional<lock::Millis>& old,
                                  lock::Millis ttl) {
  if (option == "NX") return !old;
  if (option == "XX") return old.has_value();
  if (option == "GT") return old && ttl > *old;
  if (option == "LT") return !old || ttl < *old;
  return std::nullopt;
}

Reply key_expire(TransactionBuffer& keys, const Arguments& args, const Timing& timing) {
  const auto name = to_upper(args[0]);
  const auto number = integer_of(args[2]);
  if (!number) return not_an_integer();
  const bool in_seconds = !name.starts_with('P');
  constexpr std::int64_t kMillisMax = std::int64_t{1} << 52;
  if (*number > kMillisMax / 1000 || *number < -kMillisMax / 1000)
    return invalid_expire_time(args[0], *number, in_seconds);
  const auto ms = in_seconds ? *number * 1000 : *number;
  const lock::Millis ttl(name.ends_with("AT") ? ms - timing.now_ms : ms);
  if (!keys.read(args[1]).value) return {std::int64_t{0}};
  for (std::size_t i = 3; i < args.size(); ++i) {
    const auto allowed = allows_expiry(to_upper(args[i]), keys.read_with_metadata(args[1]).left, ttl);
    if (!allowed) return error("Unsupported option " + args[i]);
    if (!*allowed) return {std::int64_t{0}};
  }
  if (ttl <= lock::Millis(0)) {
    keys.erase(args[1]);
  } else {
    keys.set(args[1], Value(*keys.read(args[1]).value), ttl);
  }
  return {std::int64_t{1}};
}

Reply key_ttl(TransactionBuffer& keys, const Arguments& args, const Timing& timing) {
  const auto& key = keys.read_with_metadata(args[1]);
  if (!key.value) return {std::int64_t{-2}};
  if (!key.left) return {std::int64_t{-1}};
  const auto name = to_upper(args[0]);
  const auto ms = key.left->count() + (name.ends_with("TIME") ? timing.now_ms : 0);
  return {name.starts_with('P') ? ms : (ms + 500) / 1000};
}

Reply key_persist(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  const auto& key = keys.read_with_metadata(args[1]);
  if (!key.value || !key.left) return {std::int64_t{0}};
  keys.set(args[1], Value(*key.value), {});
  return {std::int64_t{1}};
}

Reply key_rename(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  const auto& from = keys.read_with_metadata(args[1]);
  if (!from.value) return error("no such key");
  const bool only_new = to_upper(args[0]) == "RENAMENX";
  if (only_new && keys.read(args[2]).value) return {std::int64_t{0}};
  if (args[1] != args[2]) {
    keys.read(args[2]);
    const auto value = *from.value;
    keys.set(args[2], value, from.left);
    keys.erase(args[1]);
  }
  return only_new ? Reply{std::int64_t{1}} : ok();
}

// Returns a number that rises each time the key is created, which is a lock's fencing token. With a value as
// argument the key must have that value, so that a client does not mistake another client's token for its
// own.
Reply key_token(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  if (args.size() > 3) return syntax_error();
  const auto& key = keys.read_with_metadata(args[1]);
  if (!key.value || (args.size() == 3 && *key.value != Value(args[2]))) return {Nil{}};
  if (!key.created) return {PendingToken{args[1]}};
  return {static_cast<std::int64_t>(key.created.value)};
}

Reply key_copy(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  const bool replaces = args.size() == 4 && to_upper(args[3]) == "REPLACE";
  if (args.size() > 3 && !replaces) return syntax_error();
  if (args[1] == args[2]) return error("source and destination objects are the same");
  const auto& from = keys.read_with_metadata(args[1]);
  if (!from.value || (!replaces && keys.read(args[2]).value)) return {std::int64_t{0}};
  keys.read(args[2]);
  keys.set(args[2], Value(*from.value), from.left);
  return {std::int64_t{1}};
}

constexpr Command kExpiryCommands[] = {
    {"DEL", key_erase, -2, 1, -1},  {"UNLINK", key_erase, -2, 1, -1}, {"EXISTS", key_exists, -2, 1, -1},
    {"TYPE", key_type, 2},          {"EXPIRE", key_expire, -3},       {"PEXPIRE", key_expire, -3},
    {"EXPIREAT", key_expire, -3},   {"PEXPIREAT", key_expire, -3},    {"TTL", key_ttl, 2},
    {"PTTL", key_ttl, 2},           {"EXPIRETIME", key_ttl, 2},       {"PEXPIRETIME", key_ttl, 2},
    {"PERSIST", key_persist, 2},    {"RENAME", key_rename, 3, 1, 2},  {"RENAMENX", key_rename, 3, 1, 2},
    {"LOCKD.TOKEN", key_token, -2}, {"TOUCH", key_exists, -2, 1, -1}, {"COPY", key_copy, -3, 1, 2},
};

}  // namespace

std::span<const Command> expiry_commands() {
  return kExpiryCommands;
}

}  // namespace redis
