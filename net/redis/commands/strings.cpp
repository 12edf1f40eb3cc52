// Commands on texts and numbers.
#include <algorithm>

#include "net/redis/commands/commands.hpp"

namespace net::redis {
namespace {

std::optional<Answer> string_at(Workspace& keys, const std::string& key) {
  const auto& value = keys.read(key).value;
  if (!value) return Answer{Nil{}};
  const auto* text = base::get_if<std::string>(&*value);
  return text ? std::optional(Answer{*text}) : std::nullopt;
}

Answer text_get(Workspace& keys, const Words& words, const Moment&) {
  return string_at(keys, words[1]).value_or(wrong_type());
}

// EX, PX, EXAT and PXAT with their number, as SET and GETEX take them.
struct Ending {
  std::optional<lock::Millis> ttl;
  std::optional<Answer> wrong;
};
Ending ending_of(const std::string& option, const std::string& number, const Moment& moment,
                 const std::string& command) {
  const auto value = integer_of(number);
  if (!value) return {{}, not_an_integer()};
  constexpr std::int64_t kMost = std::int64_t{1} << 52;
  const bool in_seconds = option == "EX" || option == "EXAT";
  if (*value <= 0) return {{}, error("invalid expire time in '" + command + "' command")};
  if (*value > kMost / (in_seconds ? 1000 : 1)) return {{}, invalid_expire_time(command, *value, in_seconds)};
  const auto ms = in_seconds ? *value * 1000 : *value;
  const bool is_moment = option.ends_with("AT");
  return {lock::Millis(std::max<std::int64_t>(is_moment ? ms - moment.now_ms : ms, 1)), {}};
}
bool is_ending(const std::string& option) {
  return option == "EX" || option == "PX" || option == "EXAT" || option == "PXAT";
}

struct SetOptions {
  bool only_new = false, only_there = false, gets = false, keeps = false;
  std::optional<lock::Millis> ttl;
  std::optional<Answer> wrong;
};

SetOptions set_options(const Words& words, const Moment& moment) {
  SetOptions options;
  std::string ended_by;
  for (std::size_t i = 3; i < words.size() && !options.wrong; ++i) {
    const auto option = capitals(words[i]);
    if (option == "NX") {
      options.only_new = true;
    } else if (option == "XX") {
      options.only_there = true;
    } else if (option == "GET") {
      options.gets = true;
    } else if (option == "KEEPTTL") {
      options.keeps = true;
    } else if (is_ending(option) && i + 1 < words.size() && (ended_by.empty() || ended_by == option)) {
      auto ending = ending_of(option, words[++i], moment, "set");
      options.ttl = ending.ttl;
      options.wrong = std::move(ending.wrong);
      ended_by = option;
    } else {
      options.wrong = syntax_error();
    }
  }
  if (!options.wrong && ((options.only_new && options.only_there) || (options.keeps && !ended_by.empty())))
    options.wrong = syntax_error();
  return options;
}

Answer text_set(Workspace& keys, const Words& words, const Moment& moment) {
  const auto options = set_options(words, moment);
  if (options.wrong) return *options.wrong;
  Answer before{Nil{}};
  if (options.gets) {
    const auto text = string_at(keys, words[1]);
    if (!text) return wrong_type();
    before = *text;
  }
  const bool is_there = keys.read(words[1]).value.has_value();
  if (options.only_new ? is_there : options.only_there && !is_there)
    return options.gets ? before : Answer{Nil{}};
  if (options.keeps) {
    keys.change(words[1], words[2]);
  } else {
    keys.set(words[1], words[2], options.ttl);
  }
  return options.gets ? before : ok();
}

Answer text_setnx(Workspace& keys, const Words& words, const Moment&) {
  if (keys.read(words[1]).value) return {std::int64_t{0}};
  keys.set(words[1], words[2], {});
  return {std::int64_t{1}};
}

Answer text_setex(Workspace& keys, const Words& words, const Moment& moment) {
  const auto name = capitals(words[0]);
  const auto ending =
      ending_of(name == "SETEX" ? "EX" : "PX", words[2], moment, name == "SETEX" ? "setex" : "psetex");
  if (ending.wrong) return *ending.wrong;
  keys.set(words[1], words[3], ending.ttl);
  return ok();
}

Answer text_getset(Workspace& keys, const Words& words, const Moment&) {
  const auto before = string_at(keys, words[1]);
  if (!before) return wrong_type();
  keys.set(words[1], words[2], {});
  return *before;
}

Answer text_getdel(Workspace& keys, const Words& words, const Moment&) {
  const auto before = string_at(keys, words[1]);
  if (!before) return wrong_type();
  keys.erase(words[1]);
  return *before;
}

Answer text_getex(Workspace& keys, const Words& words, const Moment& moment) {
  const auto text = string_at(keys, words[1]);
  if (!text) return wrong_type();
  const auto value = keys.read(words[1]).value;
  if (words.size() == 2 || !value) return *text;
  const auto option = capitals(words[2]);
  if (option == "PERSIST" && words.size() == 3) {
    keys.set(words[1], *value, {});
  } else if (is_ending(option) && words.size() == 4) {
    const auto ending = ending_of(option, words[3], moment, "getex");
    if (ending.wrong) return *ending.wrong;
    keys.set(words[1], *value, ending.ttl);
  } else {
    return syntax_error();
  }
  return *text;
}

Answer text_mget(Workspace& keys, const Words& words, const Moment&) {
  Array array;
  AnswerBytes told;
  for (std::size_t i = 1; i < words.size(); ++i) {
    array.items.push_back(string_at(keys, words[i]).value_or(Answer{Nil{}}));
    told.add(bytes_in(array.items.back()));
  }
  return {std::move(array)};
}

Answer text_mset(Workspace& keys, const Words& words, const Moment&) {
  const bool only_new = capitals(words[0]) == "MSETNX";
  if (words.size() % 2 == 0)
    return error(std::string("wrong number of arguments for '") + (only_new ? "msetnx" : "mset") +
                 "' command");
  bool any_there = false;
  for (std::size_t i = 1; i < words.size(); i += 2)
    any_there = keys.read(words[i]).value.has_value() || any_there;
  if (only_new && any_there) return {std::int64_t{0}};
  for (std::size_t i = 1; i < words.size(); i += 2) keys.set(words[i], words[i + 1], {});
  return only_new ? Answer{std::int64_t{1}} : ok();
}

Answer text_append(Workspace& keys, const Words& words, const Moment&) {
  const auto* text = value_of<std::string>(keys, words[1]);
  if (!text) return wrong_type();
  const std::string longer = *text + words[2];
  keys.change(words[1], longer);
  return {static_cast<std::int64_t>(longer.size())};
}

Answer text_length(Workspace& keys, const Words& words, const Moment&) {
  const auto* text = value_of<std::string>(keys, words[1]);
  return text ? Answer{static_cast<std::int64_t>(text->size())} : wrong_type();
}

Answer text_count(Workspace& keys, const Words& words, const Moment&) {
  const auto name = capitals(words[0]);
  const bool by_one = words.size() == 2;
  const auto number = by_one ? 1 : integer_of(words[2]);
  if (!number) return not_an_integer();
  auto by = *number;
  if (name.starts_with("DECR") && __builtin_sub_overflow(std::int64_t{0}, by, &by))
    return error("decrement would overflow");
  const auto& value = keys.read(words[1]).value;
  const auto* text = value_of<std::string>(keys, words[1]);
  if (!text) return wrong_type();
  const auto before = value ? integer_of(*text) : 0;
  if (!before) return not_an_integer();
  std::int64_t sum = 0;
  if (__builtin_add_overflow(*before, by, &sum)) return error("increment or decrement would overflow");
  keys.change(words[1], std::to_string(sum));
  return {sum};
}

Answer text_add_up(Workspace& keys, const Words& words, const Moment&) {
  const auto& value = keys.read(words[1]).value;
  const auto* text = value_of<std::string>(keys, words[1]);
  if (!text) return wrong_type();
  auto sum = sum_of(value ? *text : "0", words[2]);
  if (!sum) return error("value is not a valid float");
  keys.change(words[1], *sum);
  return {std::move(*sum)};
}

Answer text_range(Workspace& keys, const Words& words, const Moment&) {
  const auto first = integer_of(words[2]), last = integer_of(words[3]);
  if (!first || !last) return not_an_integer();
  const auto* text = value_of<std::string>(keys, words[1]);
  if (!text) return wrong_type();
  const auto size = static_cast<std::int64_t>(text->size());
  const auto place = [&](std::int64_t index) {
    return std::max<std::int64_t>(index < 0 ? index + size : index, 0);
  };
  const auto from = place(*first), to = std::min(place(*last), size - 1);
  if (from > to || (*last < 0 && *last < *first && *first < 0)) return {""};
  return {text->substr(static_cast<std::size_t>(from), static_cast<std::size_t>(to - from + 1))};
}

Answer text_replace(Workspace& keys, const Words& words, const Moment&) {
  const auto from = integer_of(words[2]);
  if (!from) return not_an_integer();
  if (*from < 0) return error("offset is out of range");
  const auto* text = value_of<std::string>(keys, words[1]);
  if (!text) return wrong_type();
  if (words[3].empty()) return {static_cast<std::int64_t>(text->size())};
  if (*from > std::int64_t{lock::kTransactionBytesMax}) throw LimitExceeded{too_much()};
  const auto at = static_cast<std::size_t>(*from);
  std::string changed = *text;
  changed.resize(std::max(changed.size(), at + words[3].size()));
  changed.replace(at, words[3].size(), words[3]);
  const auto size = static_cast<std::int64_t>(changed.size());
  keys.change(words[1], std::move(changed));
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
    {"INCR", text_count, 2},
    {"DECR", text_count, 2},
    {"INCRBY", text_count, 3},
    {"DECRBY", text_count, 3},
    {"INCRBYFLOAT", text_add_up, 3},
    {"GETRANGE", text_range, 4},
    {"SUBSTR", text_range, 4},
    {"SETRANGE", text_replace, 4},
};

}  // namespace

std::span<const Command> string_commands() {
  return kStringCommands;
}

}  // namespace net::redis
