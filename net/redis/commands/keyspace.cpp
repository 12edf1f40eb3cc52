// Which keys there are, what time it is, and what is answered without any key.
#include <algorithm>

#include "net/redis/commands/commands.hpp"
#include "net/redis/protocol/pattern.hpp"

namespace net::redis {
namespace {

std::vector<std::string> names_like(Workspace& keys, const std::string& pattern) {
  if (auto mistake = mistake_in_pattern(pattern)) throw LimitExceeded{*mistake};
  auto names = keys.beginning_with(std::string(fixed_part(pattern)));
  std::erase_if(names, [&](const std::string& name) { return !matches(pattern, name); });
  return names;
}

Answer keys_like(Workspace& keys, const Words& words, const Moment&) {
  return texts(names_like(keys, words[1]));
}

Answer keys_scan(Workspace& keys, const Words& words, const Moment&) {
  std::string pattern = "*";
  for (std::size_t i = 2; i + 1 < words.size(); i += 2) {
    if (capitals(words[i]) == "MATCH") pattern = words[i + 1];
  }
  std::vector<Scanned> items;
  // Whoever asks for more has been told all.
  if (words[1].empty() || words[1] == "0") {
    for (auto& name : names_like(keys, pattern)) items.push_back({std::move(name)});
  }
  return scanned(words, 1, items);
}

Answer keys_count(Workspace& keys, const Words&, const Moment&) {
  return {static_cast<std::int64_t>(keys.beginning_with({}).size())};
}

Answer time_now(Workspace&, const Words&, const Moment& moment) {
  return texts({std::to_string(moment.now_ms / 1'000), std::to_string(moment.now_ms % 1'000 * 1'000)});
}

Answer pong(Workspace&, const Words& words, const Moment&) {
  return words.size() > 1 ? Answer{words[1]} : Answer{Status{"PONG"}};
}

constexpr Command kKeyspaceCommands[] = {
    {"KEYS", keys_like, 2, 0}, {"SCAN", keys_scan, -2, 0}, {"DBSIZE", keys_count, 1, 0},
    {"TIME", time_now, 1, 0},  {"PING", pong, -1, 0},      {"ECHO", pong, 2, 0},
};

}  // namespace

std::span<const Command> keyspace_commands() {
  return kKeyspaceCommands;
}

}  // namespace net::redis
