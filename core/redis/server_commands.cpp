#include "core/redis/server_commands.hpp"

#include <algorithm>
#include <map>

#include "core/redis/commands/commands.hpp"
#include "core/redis/commands/databases.hpp"
#include "core/redis/protocol/pattern.hpp"

namespace redis {
namespace {

// Clients check the version before they use a command. Every supported command behaves as in this one.
constexpr const char* kVersion = "7.0.0";

}  // namespace

std::string to_string(const ServerAddress& address) {
  const bool is_ipv6 = address.host.find(':') != std::string::npos;
  return (is_ipv6 ? "[" + address.host + "]" : address.host) + ":" + address.port;
}

std::optional<ServerAddress> parse_address(const std::string& text) {
  const auto colon = text.rfind(':');
  if (colon == std::string::npos) return std::nullopt;
  ServerAddress address{text.substr(0, colon), text.substr(colon + 1)};
  auto& host = address.host;
  if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
  if (host.empty() || host.find(' ') != std::string::npos || !integer_of(address.port)) return std::nullopt;
  return address;
}

Reply hello_reply(int protocol) {
  return {Map{{{"server"},
               {"redis"},
               {"version"},
               {kVersion},
               {"proto"},
               {std::int64_t{protocol}},
               {"id"},
               {std::int64_t{1}},
               {"mode"},
               {"standalone"},
               {"role"},
               {"master"},
               {"modules"},
               {Array{}}}}};
}

Reply command_reply(const Arguments& args, std::size_t commands) {
  const auto subcommand = subcommand_of(args);
  if (subcommand == "DOCS") return {Map{}};
  if (subcommand == "COUNT")
    return args.size() == 2 ? Reply{static_cast<std::int64_t>(commands)} : wrong_arity("command|count");
  const bool lists = args.size() == 1 || subcommand == "INFO" || subcommand == "LIST";
  return lists || subcommand.starts_with("GETKEYS") ? Reply{Array{}} : unknown_subcommand(args);
}

// The settings describe lockd's behavior in Redis's terms.
Reply config_reply(const Arguments& args) {
  static const std::map<std::string, std::string> kSettings = {{"appendfsync", "always"},
                                                               {"appendonly", "yes"},
                                                               {"databases", std::to_string(kDatabases)},
                                                               {"maxmemory", "0"},
                                                               {"maxmemory-policy", "noeviction"},
                                                               {"notify-keyspace-events", "g$lshzxKE"},
                                                               {"save", ""}};
  const auto subcommand = subcommand_of(args);
  if (subcommand == "SET" && args.size() == 4 && args[2] == "notify-keyspace-events") return ok();
  if (subcommand == "SET") return error("only CONFIG GET is supported; change limits with `lockctl limits`");
  if (subcommand != "GET") return unknown_subcommand(args);
  if (args.size() == 2) return wrong_arity("config|get");
  Map found;
  for (const auto& setting : kSettings) {
    const auto selects = [&](const std::string& pattern) {
      return !check_pattern(pattern) && matches(pattern, setting.first);
    };
    if (std::any_of(args.begin() + 2, args.end(), selects))
      found.items.insert(found.items.end(), {Reply{setting.first}, Reply{setting.second}});
  }
  return {std::move(found)};
}

Reply info_reply(std::size_t clients, std::size_t blocked_clients, bool is_healthy) {
  return {"# Server\r\nredis_version:" + std::string(kVersion) +
          "\r\nredis_mode:standalone\r\narch_bits:64\r\nlockd_version:" LOCKD_VERSION
          "\r\n\r\n"
          "# Clients\r\nconnected_clients:" +
          std::to_string(clients) + "\r\nblocked_clients:" + std::to_string(blocked_clients) +
          "\r\n\r\n# Memory\r\nmaxmemory:0\r\nmaxmemory_policy:noeviction\r\n\r\n"
          "# Persistence\r\nloading:0\r\n\r\n# Replication\r\n" +
          (is_healthy ? "role:master" : "role:slave\r\nmaster_link_status:down") +
          "\r\nconnected_slaves:0\r\n\r\n"
          "# Cluster\r\ncluster_enabled:0\r\n\r\n# Keyspace\r\n"};
}

Reply role_reply(bool is_healthy) {
  if (is_healthy) return {Array{{{"master"}, {std::int64_t{0}}, {Array{}}}}};
  return {Array{{{"slave"}, {"?"}, {std::int64_t{0}}, {"connect"}, {std::int64_t{-1}}}}};
}

}  // namespace redis
