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

// EX, PX, EXAT and PXAT with their number, as SET and GETEX take them.
struct Expiry {
  std::optional<lock::Millis> ttl;
  std::optional<Reply> invalid;
};
Expiry parse_expiry(const std::string& option, const std::string& number, const Timing& timing,
                    const std::string& command) {
  const auto value = integer_of(number);
  if (!value) return {{}, not_an_integer()};
  constexpr std::int64_t kMillisMax = std::int64_t{1} << 52;
  const bool in_seconds = option == "EX" || option == "EXAT";
  if (*value <= 0) return {{}, error("invalid expire time in '" + command + "' command")};
  if (*value > kMillisMax / (in_seconds ? 1000 : 1))
    return {{}, invalid_expire_time(command, *value, in_seconds)};
  const auto ms = in_seconds ? *value * 1000 : *value;
  const bool is_absolute = option.ends_with("AT");
  return {lock::Millis(std::max<std::int64_t>(is_absolute ? ms - timing.now_ms : ms, 1)), {}};
}
bool is_expiry_option(const std::string& option) {
  return option == "EX" || option == "PX" || option == "EXAT" || option == "PXAT";
}

struct SetOptions {
  bool only_new = false, only_existing = false, gets = false, keeps = false;
  std::optional<lock::Millis> ttl;
  std::optional<Reply> invalid;
};

SetOptions set_options(const Arguments& args, const Timing& timing) {
  SetOptions options;
  std::string expiry_option;
  for (std::size_t i = 3; i < args.size() && !options.invalid; ++i) {
    const auto option = to_upper(args[i]);
    if (option == "NX") {
      options.only_new = true;
    } else if (option == "XX") {
      options.only_existing = true;
    } else if (option == "GET") {
      options.gets = true;
    } else if (option == "KEEPTTL") {
      options.keeps = true;
    } else if (is_expiry_option(option) && i + 1 < args.size() &&
               (expiry_option.empty() || expiry_option == option)) {
      auto expiry = parse_expiry(option, args[++i], timing, "set");
      options.ttl = expiry.ttl;
      options.invalid = std::move(expiry.invalid);
      expiry_option = option;
    } else {
      options.invalid = syntax_error();
    }
  }
  if (!options.invalid &&
      ((options.only_new && options.only_existing) || (options.keeps && !expiry_option.empty())))
    options.invalid = syntax_error();
  return options;
}

Reply text_set(TransactionBuffer& keys, const Arguments& args, const Timing& timing) {
  const auto options = set_options(args, timing);
  if (options.invalid) return *options.invalid;
  Reply before{Nil{}};
  if (options.gets) {
    const auto text = string_at(keys, args[1]);
    if (!text) return wrong_type();
    before = *text;
  }
  const bool exists = keys.read(args[1]).value.has_value();
  if (options.only_new ? exists : options.only_existing && !exists)
    return options.gets ? before : Reply{Nil{}};
  if (options.keeps) {
    keys.change(args[1], args[2]);
  } else {
    keys.set(args[1], args[2], options.ttl);
  }
  return options.gets ? before : ok();
}

Reply text_setnx(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  if (keys.read(args[1]).value) return {std::int64_t{0}};
  keys.set(args[1], args[2], {});
  return {std::int64_t{1}};
}

Reply text_setex(TransactionBuffer& keys, const Arguments& args, const Timing& timing) {
  const auto name = to_upper(args[0]);
  const auto expiry =
      parse_expiry(name == "SETEX" ? "EX" : "PX", args[2], timing, name == "SETEX" ? "setex" : "psetex");
  if (expiry.invalid) return *expiry.invalid;
  keys.set(args[1], args[3], expiry.ttl);
  return ok();
}

Reply text_getset(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  const auto before = string_at(keys, args[1]);
  if (!before) return wrong_type();
  keys.set(args[1], args[2], {});
  return *before;
}

Reply text_getdel(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  const auto before = string_at(keys, args[1]);
  if (!before) return wrong_type();
  keys.erase(args[1]);
  return *before;
}

Reply text_getex(TransactionBuffer& keys, const Arguments& args, const Timing& timing) {
  const auto text = string_at(keys, args[1]);
  if (!text) return wrong_type();
  const auto value = keys.read(args[1]).value;
  if (args.size() == 2 || !value) return *text;
  const auto option = to_upper(args[2]);
  if (option == "PERSIST" && args.size() == 3) {
    keys.set(args[1], *value, {});
  } else if (is_expiry_option(option) && args.size() == 4) {
    const auto expiry = parse_expiry(option, args[3], timing, "getex");
    if (expiry.invalid) return *expiry.invalid;
    keys.set(args[1], *value, expiry.ttl);
  } else {
    return syntax_error();
  }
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
  if (args.size() % 2 == 0)
    return error(std::string("wrong number of arguments for '") + (only_new ? "msetnx" : "mset") +
                 "' command");
  bool any_exists = false;
  for (std::size_t i = 1; i < args.size(); i += 2)
    any_exists = keys.read(args[i]).value.has_value() || any_exists;
  if (only_new && any_exists) return {std::int64_t{0}};
  for (std::size_t i = 1; i < args.size(); i += 2) keys.set(args[i], args[i + 1], {});
  return only_new ? Reply{std::int64_t{1}} : ok();
}

Reply text_append(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  const auto* text = value_of<std::string>(keys, args[1]);
  if (!text) return wrong_type();
  const std::string longer = *text + args[2];
  keys.change(args[1], longer);
  return {static_cast<std::int64_t>(longer.size())};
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
  keys.change(args[1], std::to_string(sum));
  return {sum};
}

Reply text_increment_float(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  const auto& value = keys.read(args[1]).value;
  const auto* text = value_of<std::string>(keys, args[1]);
  if (!text) return wrong_type();
  auto sum = sum_of(value ? *text : "0", args[2]);
  if (!sum) return error("value is not a valid float");
  keys.change(args[1], *sum);
  return {std::move(*sum)};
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
  if (*from > std::int64_t{lock::kTransactionBytesMax}) throw LimitExceeded{transaction_too_large()};
  const auto at = static_cast<std::size_t>(*from);
  std::string changed = *text;
  changed.resize(std::max(changed.size(), at + args[3].size()));
  changed.replace(at, args[3].size(), args[3]);
  const auto size = static_cast<std::int64_t>(changed.size());
  keys.change(args[1], std::move(changed));
  return {size};
}

constexpr Command kStringCommands[] = {
    {"GET", text_get, 2},
    {"SET", text_set, -3},
    {"SETNX", text_setnx, 3},
    {"SETEX", text_setex, 4},
    {"PSETEX", text_setex, 4},
    {"GETSET", text_getset, 3},
    {"GETDEL", text_getdel, 2},
    {"GETEX", text_getex, -2},
    {"MGET", text_mget, -2, 1, -1},
    {"MSET", text_mset, -3, 1, -1, 2},
    {"MSETNX", text_mset, -3, 1, -1, 2},
    {"APPEND", text_append, 3},
    {"STRLEN", text_length, 2},
    {"INCR", text_increment, 2},
    {"DECR", text_increment, 2},
    {"INCRBY", text_increment, 3},
    {"DECRBY", text_increment, 3},
    {"INCRBYFLOAT", text_increment_float, 3},
    {"GETRANGE", text_range, 4},
    {"SUBSTR", text_range, 4},
    {"SETRANGE", text_replace, 4},
};

}  // namespace

std::span<const Command> string_commands() {
  return kStringCommands;
}

}  // namespace redis
