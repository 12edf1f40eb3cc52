// Commands on strings and numbers.
#include <algorithm>

#include "core/redis/commands/commands.hpp"

namespace redis {
namespace {

std::optional<Reply> string_at(TransactionBuffer& keys, const std::string& key) {
  const auto& value = keys.read(key).value;
  if (!value) return Reply{Nil{}};
  const auto* text = base::get_if<std::string>(&*value);
  return text ? std::optional(Reply{*text}) : std::nullopt;
}

Reply text_get(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  return string_at(keys, args[1]).value_or(wrong_type());
}

// The options of SET and GETEX.
struct TextOptions {
  std::string condition = {};  // NX or XX
  std::string expiry = {};     // EX, PX, EXAT, PXAT, KEEPTTL or PERSIST
  std::optional<std::string> time = {};
  bool gets = false;
};

// An option may be repeated, but excludes the others of its kind. Returns nullopt for a syntax error.
std::optional<TextOptions> text_options(const Arguments& args, bool is_set) {
  TextOptions options;
  for (std::size_t i = is_set ? 3 : 2; i < args.size(); ++i) {
    const auto option = to_upper(args[i]);
    if (is_set && option == "GET") {
      options.gets = true;
      continue;
    }
    const bool is_condition = is_set && (option == "NX" || option == "XX");
    if (option == "EX" || option == "PX" || option == "EXAT" || option == "PXAT") {
      if (++i == args.size()) return std::nullopt;
      options.time = args[i];
    } else if (!is_condition && option != (is_set ? "KEEPTTL" : "PERSIST")) {
      return std::nullopt;
    }
    auto& chosen = is_condition ? options.condition : options.expiry;
    if (!chosen.empty() && chosen != option) return std::nullopt;
    chosen = option;
  }
  return options;
}

struct Expiry {
  std::optional<lock::Millis> ttl;
  std::optional<Reply> invalid;
};
Expiry parse_expiry(const TextOptions& options, const Timing& timing, const std::string& command) {
  if (!options.time) return {};
  const auto time = integer_of(*options.time);
  if (!time) return {{}, not_an_integer()};
  const auto ttl = ttl_until(*time, options.expiry.starts_with('E'), options.expiry.ends_with("AT"), timing);
  if (*time <= 0 || !ttl) return {{}, invalid_expire_time(command)};
  return {ttl, {}};
}

void set_text(TransactionBuffer& keys, const std::string& key, const std::string& text,
              std::optional<lock::Millis> ttl = {}) {
  replace_key(keys, key, text, "set", ttl);
  if (ttl) keys.notify(key, "expire");
  if (ttl != lock::Millis(0)) return;
  keys.erase(key);
  keys.notify(key, "expired");
}

Reply text_set(TransactionBuffer& keys, const Arguments& args, const Timing& timing) {
  const auto options = text_options(args, true);
  if (!options) return syntax_error();
  const auto expiry = parse_expiry(*options, timing, args[0]);
  if (expiry.invalid) return *expiry.invalid;
  const auto reply = options->gets ? string_at(keys, args[1]) : ok();
  if (!reply) return wrong_type();
  if (options->condition == (keys.read(args[1]).value ? "NX" : "XX"))
    return options->gets ? *reply : Reply{Nil{}};
  if (options->expiry == "KEEPTTL") {
    update_key(keys, args[1], args[2], "set");
  } else {
    set_text(keys, args[1], args[2], expiry.ttl);
  }
  return *reply;
}

Reply text_setnx(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  if (keys.read(args[1]).value) return {std::int64_t{0}};
  set_text(keys, args[1], args[2]);
  return {std::int64_t{1}};
}

Reply text_setex(TransactionBuffer& keys, const Arguments& args, const Timing& timing) {
  const TextOptions options{.expiry = to_upper(args[0]) == "SETEX" ? "EX" : "PX", .time = args[2]};
  const auto expiry = parse_expiry(options, timing, args[0]);
  if (expiry.invalid) return *expiry.invalid;
  set_text(keys, args[1], args[3], expiry.ttl);
  return ok();
}

Reply text_getset(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  const auto before = string_at(keys, args[1]);
  if (!before) return wrong_type();
  set_text(keys, args[1], args[2]);
  return *before;
}

Reply text_getdel(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  const auto before = string_at(keys, args[1]);
  if (!before) return wrong_type();
  erase_key(keys, args[1]);
  return *before;
}

Reply text_getex(TransactionBuffer& keys, const Arguments& args, const Timing& timing) {
  const auto options = text_options(args, false);
  if (!options) return syntax_error();
  const auto text = string_at(keys, args[1]);
  if (!text) return wrong_type();
  if (!keys.read(args[1]).value) return *text;
  const auto expiry = parse_expiry(*options, timing, args[0]);
  if (expiry.invalid) return *expiry.invalid;
  if (expiry.ttl || (options->expiry == "PERSIST" && keys.read_with_metadata(args[1]).left))
    expire_key(keys, args[1], expiry.ttl);
  return *text;
}

Reply text_mget(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  Array array;
  ReplySize reply_size;
  for (std::size_t i = 1; i < args.size(); ++i) {
    array.items.push_back(string_at(keys, args[i]).value_or(Reply{Nil{}}));
    reply_size.add(bytes_in(array.items.back()));
  }
  return {std::move(array)};
}

Reply text_mset(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  const bool only_new = to_upper(args[0]) == "MSETNX";
  if (args.size() % 2 == 0) return wrong_arity(args[0]);
  bool any_exists = false;
  for (std::size_t i = 1; i < args.size(); i += 2) any_exists = keys.read(args[i]).value || any_exists;
  if (only_new && any_exists) return {std::int64_t{0}};
  for (std::size_t i = 1; i < args.size(); i += 2) set_text(keys, args[i], args[i + 1]);
  return only_new ? Reply{std::int64_t{1}} : ok();
}

Reply text_append(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  const auto* text = value_of<std::string>(keys, args[1]);
  if (!text) return wrong_type();
  const auto size = std::ssize(*text) + std::ssize(args[2]);
  edit_key<std::string>(keys, args[1], "append", [&](std::string& changed) {
    changed += args[2];
    return true;
  });
  return {std::int64_t{size}};
}

Reply text_length(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  const auto* text = value_of<std::string>(keys, args[1]);
  return text ? Reply{static_cast<std::int64_t>(text->size())} : wrong_type();
}

Reply text_increment(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  const auto name = to_upper(args[0]);
  const bool by_one = args.size() == 2;
  const auto number = by_one ? 1 : integer_of(args[2]);
  if (!number) return not_an_integer();
  auto by = *number;
  if (name.starts_with("DECR") && __builtin_sub_overflow(std::int64_t{0}, by, &by))
    return error("decrement would overflow");
  const auto& value = keys.read(args[1]).value;
  const auto* text = value_of<std::string>(keys, args[1]);
  if (!text) return wrong_type();
  const auto before = value ? integer_of(*text) : 0;
  if (!before) return not_an_integer();
  std::int64_t sum = 0;
  if (__builtin_add_overflow(*before, by, &sum)) return error("increment or decrement would overflow");
  update_key(keys, args[1], std::to_string(sum), "incrby");
  return {sum};
}

Reply text_increment_float(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  const auto& value = keys.read(args[1]).value;
  const auto* text = value_of<std::string>(keys, args[1]);
  if (!text) return wrong_type();
  const auto before = long_number_of(value ? *text : "0"), by = long_number_of(args[2]);
  if (!before || !by) return not_a_float();
  auto sum = sum_of(*before, *by);
  if (!sum.is_failure()) update_key(keys, args[1], base::get<std::string>(sum.value), "incrbyfloat");
  return sum;
}

Reply text_range(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  const auto first = integer_of(args[2]), last = integer_of(args[3]);
  if (!first || !last) return not_an_integer();
  const auto* text = value_of<std::string>(keys, args[1]);
  if (!text) return wrong_type();
  const auto size = static_cast<std::int64_t>(text->size());
  const auto resolve_index = [&](std::int64_t index) {
    return std::max<std::int64_t>(index < 0 ? index + size : index, 0);
  };
  const auto from = resolve_index(*first), to = std::min(resolve_index(*last), size - 1);
  if (from > to || (*last < 0 && *last < *first && *first < 0)) return {""};
  return {text->substr(static_cast<std::size_t>(from), static_cast<std::size_t>(to - from + 1))};
}

Reply text_replace(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  const auto from = integer_of(args[2]);
  if (!from) return not_an_integer();
  if (*from < 0) return error("offset is out of range");
  const auto* text = value_of<std::string>(keys, args[1]);
  if (!text) return wrong_type();
  if (args[3].empty()) return {static_cast<std::int64_t>(text->size())};
  constexpr std::int64_t kRedisBytesMax = 512 << 20;
  if (*from > kRedisBytesMax - std::ssize(args[3]))
    return error("string exceeds maximum allowed size (proto-max-bulk-len)");
  if (*from > std::int64_t{lock::kTransactionBytesMax}) throw LimitExceeded{transaction_too_large()};
  const auto at = static_cast<std::size_t>(*from);
  const auto size = std::max(text->size(), at + args[3].size());
  edit_key<std::string>(keys, args[1], "setrange", [&](std::string& changed) {
    changed.resize(size);
    changed.replace(at, args[3].size(), args[3]);
    return true;
  });
  return {static_cast<std::int64_t>(size)};
}

constexpr Command kStringCommands[] = {
    {"GET", text_get, Access::read, 2},
    {"SET", text_set, Access::write, -3},
    {"SETNX", text_setnx, Access::write, 3},
    {"SETEX", text_setex, Access::write, 4},
    {"PSETEX", text_setex, Access::write, 4},
    {"GETSET", text_getset, Access::write, 3},
    {"GETDEL", text_getdel, Access::write, 2},
    {"GETEX", text_getex, Access::write, -2},
    {"MGET", text_mget, Access::read, -2, 1, -1},
    {"MSET", text_mset, Access::write, -3, 1, -1, 2},
    {"MSETNX", text_mset, Access::write, -3, 1, -1, 2},
    {"APPEND", text_append, Access::write, 3},
    {"STRLEN", text_length, Access::read, 2},
    {"INCR", text_increment, Access::write, 2},
    {"DECR", text_increment, Access::write, 2},
    {"INCRBY", text_increment, Access::write, 3},
    {"DECRBY", text_increment, Access::write, 3},
    {"INCRBYFLOAT", text_increment_float, Access::write, 3},
    {"GETRANGE", text_range, Access::read, 4},
    {"SUBSTR", text_range, Access::read, 4},
    {"SETRANGE", text_replace, Access::write, 4},
};

}  // namespace

std::span<const Command> string_commands() {
  return kStringCommands;
}

}  // namespace redis
