// Commands that list keys, and commands that need no key.
#include <algorithm>

#include "core/redis/commands/commands.hpp"
#include "core/redis/protocol/pattern.hpp"

namespace redis {
namespace {

std::vector<std::string> names_like(TransactionBuffer& keys, const std::string& pattern) {
  if (auto invalid = check_pattern(pattern)) throw LimitExceeded{*invalid};
  auto names = keys.keys_with_prefix(std::string(literal_prefix(pattern)));
  std::erase_if(names, [&](const std::string& name) {
    keys.check_time();
    return !matches(pattern, name);
  });
  return names;
}

Reply keys_like(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  return texts(names_like(keys, args[1]));
}

// The type of a key is in its value, and a command can read only a limited number of values. SCAN with TYPE
// therefore returns pages in the order of the names' hashes, and its cursor is the next hash. That order does
// not depend on the server or on other keys, so an iteration finds every key that exists throughout.
Reply scan_by_type(TransactionBuffer& keys, const ScanOptions& options) {
  constexpr std::size_t kPageKeys = 64;
  std::vector<std::pair<std::uint64_t, std::string>> rest;
  for (auto& name : names_like(keys, options.pattern)) {
    // Lua and JavaScript hold 53 bits exactly, and cursor 0 ends an iteration.
    const auto hash = (base::Random(0, name).next() >> 12) + 1;
    if (hash >= options.cursor) rest.emplace_back(hash, std::move(name));
  }
  std::ranges::sort(rest);
  auto end = std::min(rest.size(), kPageKeys);
  while (end < rest.size() && rest[end].first == rest[end - 1].first) ++end;
  Arguments page;
  for (std::size_t i = 0; i < end; ++i) page.push_back(rest[i].second);
  for (const auto& name : page) {
    if (!keys.has(name)) throw TransactionBuffer::Missing{.key = name, .others = page};
  }
  std::erase_if(page, [&](const std::string& name) {
    const auto& value = keys.read(name).value;
    return !value || options.type != type_of(*value);
  });
  return {Array{{{std::to_string(end < rest.size() ? rest[end].first : 0)}, texts(page)}}};
}

Reply keys_scan(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  const auto parsed = scan_options(args, 1);
  if (const auto* invalid = base::get_if<Reply>(&parsed)) return *invalid;
  const auto& options = base::get<ScanOptions>(parsed);
  if (options.type) return scan_by_type(keys, options);
  // Cursor 0 has returned all keys, so any other cursor finds none.
  return {Array{{{"0"}, texts(options.cursor == 0 ? names_like(keys, options.pattern) : Arguments())}}};
}

Reply keys_count(TransactionBuffer& keys, const Arguments&, const Timing&) {
  return {static_cast<std::int64_t>(keys.keys_with_prefix({}).size())};
}

Reply time_now(TransactionBuffer&, const Arguments&, const Timing& timing) {
  const auto time_us = timing.now_ms * 1'000 + timing.offset_us;
  return texts({std::to_string(time_us / 1'000'000), std::to_string(time_us % 1'000'000)});
}

Reply pong(TransactionBuffer&, const Arguments& args, const Timing&) {
  if (args.size() > 2) return wrong_arity(args[0]);
  return args.size() > 1 ? Reply{args[1]} : Reply{Status{"PONG"}};
}

constexpr Command kKeyspaceCommands[] = {
    {"KEYS", keys_like, Access::read, 2, 0},    {"SCAN", keys_scan, Access::read, -2, 0},
    {"DBSIZE", keys_count, Access::read, 1, 0}, {"TIME", time_now, Access::read, 1, 0},
    {"PING", pong, Access::read, -1, 0},        {"ECHO", pong, Access::read, 2, 0},
};

}  // namespace

std::span<const Command> keyspace_commands() {
  return kKeyspaceCommands;
}

}  // namespace redis
