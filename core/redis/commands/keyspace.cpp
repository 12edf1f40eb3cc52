// Commands that list keys, and commands that need no key.
#include <algorithm>

#include "core/redis/commands/commands.hpp"
#include "core/redis/protocol/pattern.hpp"

namespace redis {
namespace {

std::vector<std::string> names_like(TransactionBuffer& keys, const std::string& pattern,
                                    const std::optional<std::string>& type = {}) {
  if (auto invalid = check_pattern(pattern)) throw LimitExceeded{*invalid};
  auto names = keys.keys_with_prefix(std::string(literal_prefix(pattern)), type);
  std::erase_if(names, [&](const std::string& name) {
    keys.check_time();
    return !matches(pattern, name);
  });
  return names;
}

Reply keys_like(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  return texts(names_like(keys, args[1]));
}

Reply keys_scan(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  const auto parsed = scan_options(args, 1);
  if (const auto* invalid = base::get_if<Reply>(&parsed)) return *invalid;
  const auto& options = base::get<ScanOptions>(parsed);
  // Cursor 0 has returned all keys, so any other cursor finds none.
  return {Array{
      {{"0"}, texts(options.cursor != 0 ? Arguments() : names_like(keys, options.pattern, options.type))}}};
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
