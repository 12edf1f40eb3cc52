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
  return subcommand == "COUNT" ? Reply{static_cast<std::int64_t>(commands)} : Reply{Array{}};
}

// The settings describe lockd's behavior in Redis's terms.
Reply config_reply(const Arguments& args) {
  static const std::map<std::string, std::string> kSettings = {{"appendfsync", "always"},
                                                               {"appendonly", "yes"},
                                                               {"databases", std::to_string(kDatabases)},
                                                               {"maxmemory", "0"},
                                                               {"maxmemory-policy", "noeviction"},
                                                               {"notify-keyspace-events", "AKE"},
                                                               {"save", ""}};
  const auto subcommand = args.size() > 2 ? subcommand_of(args) : "";
  if (subcommand == "SET" && args.size() == 4 && args[2] == "notify-keyspace-events") return ok();
  if (subcommand != "GET") return error("only CONFIG GET is supported; change limits with `lockctl limits`");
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

Reply info_reply(std::size_t clients, std::size_t blocked_clients, bool) {
  return {"# Server\r\nredis_version:" + std::string(kVersion) +
          "\r\nredis_mode:standalone\r\narch_bits:64\r\nlockd_version:" LOCKD_VERSION
          "\r\n\r\n"
          "# Clients\r\nconnected_clients:" +
          std::to_string(clients) + "\r\nblocked_clients:" + std::to_string(blocked_clients) +
          "\r\n\r\n# Memory\r\nmaxmemory:0\r\nmaxmemory_policy:noeviction\r\n\r\n"
          "# Persistence\r\nloading:0\r\n\r\n"
          "# Replication\r\nrole:master\r\nconnected_slaves:0\r\n\r\n"
          "# Cluster\r\ncluster_enabled:0\r\n\r\n# Keyspace\r\n"};
}

Reply role_reply(bool) {
  return {Array{{{"master"}, {std::int64_t{0}}, {Array{}}}}};
}

// Every server reaches the whole cluster, and the one that replies is alive, so it names itself as the
// master. The other servers are assumed to use the same port.
Reply sentinel_reply(const Arguments& args, const ServerAddress& server,
                     const std::vector<std::string>& members) {
  const auto describe = [&](const std::string& name, const std::string& host, const char* flags) {
    Map fields;
    for (const auto& text : Arguments{"name", name, "ip", host, "port", server.port, "runid", name, "flags",
                                      flags, "num-other-sentinels", "0", "num-slaves", "0", "quorum", "1"})
      fields.items.push_back({text});
    return Reply{std::move(fields)};
  };
  const auto master = [&](const std::string& name) { return describe(name, server.host, "master"); };
  const auto subcommand = subcommand_of(args);
  if (subcommand == "GET-MASTER-ADDR-BY-NAME") return texts({server.host, server.port});
  // Some clients search this list for their configured master, which must then have one of these names.
  if (subcommand == "MASTERS") return {Array{{master("lockd"), master("mymaster")}}};
  if (subcommand == "MASTER" && args.size() == 3) return master(args[2]);
  if (subcommand == "SLAVES" || subcommand == "REPLICAS") return {Array{}};
  if (subcommand != "SENTINELS") return unknown_subcommand(args);
  Array others;
  for (const auto& member : members) {
    const auto host = member.substr(0, member.rfind(':'));
    if (host != server.host) others.items.push_back(describe(member, host, "sentinel"));
  }
  return {std::move(others)};
}

}  // namespace redis
