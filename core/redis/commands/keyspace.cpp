// Commands that list keys, and commands that need no key.
#include <algorithm>

#include "core/redis/commands/commands.hpp"
#include "core/redis/protocol/pattern.hpp"

namespace redis {
namespace {

std::vector<std::string> names_like(TransactionBuffer& keys, const std::string& pattern) {
  if (auto invalid = check_pattern(pattern)) throw LimitExceeded{*invalid};
  auto names = keys.keys_with_prefix(std::string(literal_prefix(pattern)));
  std::erase_if(names, [&](const std::string& name) { return !matches(pattern, name); });
  return names;
}

Reply keys_like(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  return texts(names_like(keys, args[1]));
}

Reply keys_scan(TransactionBuffer& keys, const Arguments& args, const Timing&) {
  std::string pattern = "*";
  for (std::size_t i = 2; i + 1 < args.size(); i += 2) {
    if (to_upper(args[i]) == "MATCH") pattern = args[i + 1];
  }
  std::vector<Scanned> items;
  // Cursor 0 has returned all keys, so any other cursor finds none.
  if (args[1].empty() || args[1] == "0") {
    for (auto& name : names_like(keys, pattern)) items.push_back({std::move(name)});
  }
  return scanned(args, 1, items);
}

Reply keys_count(TransactionBuffer& keys, const Arguments&, const Timing&) {
  return {static_cast<std::int64_t>(keys.keys_with_prefix({}).size())};
}

Reply time_now(TransactionBuffer&, const Arguments&, const Timing& timing) {
  return texts({std::to_string(timing.now_ms / 1'000), std::to_string(timing.now_ms % 1'000 * 1'000)});
}

Reply pong(TransactionBuffer&, const Arguments& args, const Timing&) {
  return args.size() > 1 ? Reply{args[1]} : Reply{Status{"PONG"}};
}

constexpr Command kKeyspaceCommands[] = {
    {"KEYS", keys_like, 2, 0}, {"SCAN", keys_scan, -2, 0}, {"DBSIZE", keys_count, 1, 0},
    {"TIME", time_now, 1, 0},  {"PING", pong, -1, 0},      {"ECHO", pong, 2, 0},
};

}  // namespace

std::span<const Command> keyspace_commands() {
  return kKeyspaceCommands;
}

}  // namespace redis
