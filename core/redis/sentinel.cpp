#include "core/redis/sentinel.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <utility>

#include "core/redis/commands/commands.hpp"

namespace redis {
namespace {

// redis-py searches SENTINEL MASTERS for its master, which must therefore have one of these names.
constexpr std::array kListedNames = {"lockd", "mymaster"};
constexpr std::size_t kMasterNamesMax = 256;
constexpr std::size_t kMasterNameBytesMax = 256;
constexpr std::size_t kRunIdBytes = 40;

Reply describe(const std::string& name, std::uint64_t id, const ServerAddress& address,
               const std::string& flags, const Arguments& more) {
  auto run_id = std::to_string(id);
  run_id.insert(0, kRunIdBytes - run_id.size(), '0');
  Map fields;
  for (const auto& text :
       Arguments{"name", name, "ip", address.host, "port", address.port, "runid", run_id, "flags", flags})
    fields.items.push_back({text});
  for (const auto& text : more) fields.items.push_back({text});
  return {std::move(fields)};
}

Reply describe_peer(const Sentinel::Peer& peer, const std::string& role, const Arguments& more = {}) {
  return describe(to_string(peer.address), peer.id, peer.address,
                  peer.is_up ? role : "s_down," + role + ",disconnected", more);
}

Reply describe_replica(const Sentinel::Peer& peer, const ServerAddress& master) {
  return describe_peer(
      peer, "slave",
      {"role-reported", "slave", "master-link-status", peer.is_up ? "ok" : "err", "master-host", master.host,
       "master-port", master.port, "slave-priority", "100", "slave-repl-offset", "0"});
}

}  // namespace

Reply Sentinel::reply(const Arguments& args, const ServerAddress& reached, Asker asker) {
  if (!asker.account.empty()) asker.client = 0;
  const auto subcommand = subcommand_of(args);
  const auto& master = view_.master && !view_.master->is_where_reached ? view_.master->address : reached;
  if (subcommand == "GET-MASTER-ADDR-BY-NAME" || subcommand == "MASTER") {
    if (args.size() != 3) return error("wrong number of arguments for 'sentinel' command");
    remember(args[2], asker);
    if (subcommand == "MASTER") return describe_master(args[2], master);
    if (view_.stands_in) owes_announcement_ = true;
    if (names_master()) return texts({master.host, master.port});
    // Clients try the next sentinel after either reply. Jedis subscribes only after nil, and Redisson fails
    // to start on it, but skips an unhealthy server because of its PING.
    if (view_.is_healthy) return error("no master is known at the moment; try another sentinel");
    owes_announcement_ = true;
    return {NilArray{}};
  }
  Array list;
  if (subcommand == "MASTERS") {
    for (const char* name : kListedNames) list.items.push_back(describe_master(name, master));
  } else if (subcommand == "SENTINELS") {
    for (const auto& peer : view_.peers) list.items.push_back(describe_peer(peer, "sentinel"));
  } else if (subcommand == "REPLICAS" || subcommand == "SLAVES") {
    for (const auto& peer : replicas()) list.items.push_back(describe_replica(peer, master));
  } else {
    return unknown_subcommand(args);
  }
  return {std::move(list)};
}

// redis-py treats an error as fatal, so only the flags can send it to the next sentinel.
Reply Sentinel::describe_master(const std::string& name, const ServerAddress& master) const {
  const auto others = view_.peers.size();
  return describe(
      name, view_.master ? view_.master->id : view_.id, master,
      names_master() ? "master" : "s_down,o_down,master,disconnected",
      {"role-reported", "master", "num-slaves", std::to_string(replicas().size()), "num-other-sentinels",
       std::to_string(others), "quorum", std::to_string((others + 1) / 2 + 1)});
}

// Every server runs every command, so a client may use any other than the master as a replica.
std::vector<Sentinel::Peer> Sentinel::replicas() const {
  if (!view_.master) return {};
  auto servers = view_.peers;
  servers.push_back({view_.id, view_.address, view_.is_healthy});
  std::erase_if(servers, [&](const Peer& server) { return server.address == view_.master->address; });
  std::ranges::sort(servers, {}, &Peer::id);
  return servers;
}

// Clients split a message at spaces, so a name that contains one could forge an address for another name.
void Sentinel::remember(const std::string& name, const Asker& asker) {
  const auto is_separator = [](unsigned char byte) { return byte <= ' '; };
  if (name.empty() || name.size() > kMasterNameBytesMax || std::ranges::any_of(name, is_separator)) return;
  if (std::ranges::find(kListedNames, name) != kListedNames.end()) return;
  const auto known = std::ranges::find(names_, name, &std::pair<std::string, Asker>::first);
  if (known != names_.end()) {
    // Otherwise a client could take over another's name, and then displace it.
    const bool takes_over = known->second.account.empty() && !asker.account.empty();
    if (known->second != asker && !takes_over) return;
    names_.erase(known);
  }
  names_.emplace_back(name, asker);
  if (names_.size() > kMasterNamesMax) forget_one_name();
}

// Anonymous clients lose a name before accounts do. Among them, the one that has the most loses its oldest.
// If each has one, the newest goes, so that many connections displace no more than a single one.
void Sentinel::forget_one_name() {
  std::map<Asker, std::size_t> counts;
  for (const auto& [name, asker] : names_) ++counts[asker];
  const auto rank = [&](const auto& entry) {
    return std::pair(entry.second.account.empty(), counts.at(entry.second));
  };
  const auto oldest = std::ranges::max_element(names_, {}, rank);
  if (rank(*oldest).second > 1) return void(names_.erase(oldest));
  names_.erase(std::next(std::ranges::max_element(names_.rbegin(), names_.rend(), {}, rank)).base());
}

std::optional<Reply> Sentinel::refusal(const std::string& name) const {
  if (view_.is_healthy) return std::nullopt;
  // These need no cluster. MULTI is among them because the rest of a pipeline must not run outside of it.
  static const std::set<std::string> kAllowed = {
      "HELLO",   "AUTH",     "QUIT",      "RESET",      "SELECT",      "CLIENT",
      "COMMAND", "CONFIG",   "INFO",      "ROLE",       "MULTI",       "DISCARD",
      "UNWATCH", "SENTINEL", "SUBSCRIBE", "PSUBSCRIBE", "UNSUBSCRIBE", "PUNSUBSCRIBE"};
  if (kAllowed.contains(name)) return std::nullopt;
  const auto& fault = view().fault;
  const auto why = (fault.empty() ? "this server has no leader" : "this server is out of service: " + fault) +
                   "; use another server";
  // Redisson repeats the PING of a new connection without end after errors such as MASTERDOWN and LOADING.
  return name == "PING" ? error(why) : Reply{Failure{"CLUSTERDOWN " + why}};
}

std::vector<std::string> Sentinel::update(View view) {
  const auto former = std::exchange(view_, std::move(view)).master;
  const auto& master = view_.master;
  if (!master || !view_.is_master_known || master->is_where_reached) return {};
  const bool has_changed = former && former->address != master->address;
  if (!std::exchange(owes_announcement_, false) && !has_changed) return {};
  const auto& from = former ? former->address : view_.address;
  const auto change =
      " " + from.host + " " + from.port + " " + master->address.host + " " + master->address.port;
  std::vector<std::string> messages;
  messages.reserve(kListedNames.size() + names_.size());
  for (const char* name : kListedNames) messages.push_back(name + change);
  for (const auto& [name, asker] : names_) messages.push_back(name + change);
  return messages;
}

}  // namespace redis
