#include "core/startup/decision.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "core/base/bytes.hpp"
#include "core/base/fnv1a.hpp"
#include "core/base/hex.hpp"
#include "core/base/random.hpp"

namespace startup {

namespace {

// The listed servers that have no store, by address.
using EmptyServers = std::map<std::string, lock::EmptyServer>;

bool contains(const std::vector<std::string>& addresses, const std::string& address) {
  return std::ranges::find(addresses, address) != addresses.end();
}

std::uint64_t hash_of(const std::string& cluster_name, const Founders& founders) {
  std::string text;
  base::Encoder encoder(text);
  encoder.text(cluster_name);
  for (const auto& [address, directory] : founders) {
    encoder.text(address);
    encoder.text(std::to_string(directory));
  }
  return base::Random(base::fnv1a<std::uint64_t>(text)).next();
}

// Returns 0 unless this very data directory is one of the recorded founders.
base::NodeId founder_id(const Settings& settings, const Record& record) {
  base::NodeId id;
  for (const auto& founder : record.founders) {
    id = id.next();
    if (founder.address == settings.self && founder.directory == record.directory) return id;
  }
  return {};
}

// Returns nullopt if no server that has answered has a store.
std::optional<Decision> enter_cluster(const Settings& settings, const Record& record,
                                      const std::vector<Answer>& answers) {
  std::map<std::uint64_t, std::string> clusters;  // each with the address of one server
  std::optional<Join> join;
  for (const auto& [address, health] : answers) {
    if (!health || health->empty) continue;
    clusters.emplace(health->cluster, address);
    if (health->role == "leader" && (!join || health->term > join->term)) join = Join{address, health->term};
  }
  if (clusters.empty()) return std::nullopt;
  const auto id = founder_id(settings, record);
  if (id && clusters.contains(cluster_id(settings.cluster_name, record.founders).value)) return Found{id};
  const auto& [cluster, address] = *clusters.begin();
  if (clusters.size() > 1) {
    return Wait{address + " and " + clusters.rbegin()->second +
                    " belong to different clusters; list the servers of one cluster only",
                true};
  }
  // Under another address, this server would be added beside the member that it should replace.
  for (const auto& answer : answers) {
    if (answer.address == settings.self || !is_from(answer, record)) continue;
    return Wait{answer.address + " is this server, but its own address is " + settings.self +
                    "; set --advertise " + answer.address,
                true};
  }
  if (join) return *join;
  return Wait{address + " belongs to cluster " + base::hex(cluster) +
              ", but no leader replies, and joining needs a majority; start the other servers, or use `lockd "
              "recover` if most of them have lost their data"};
}

std::optional<Wait> check_all_replied(const std::vector<Answer>& answers) {
  std::string silent;
  for (const auto& [address, health] : answers) {
    if (!health) silent += (silent.empty() ? "" : ", ") + address + " (" + health.error() + ")";
  }
  if (silent.empty()) return std::nullopt;
  return Wait{"no reply from " + silent + "; a cluster is founded only when every listed server is empty"};
}

std::optional<Wait> check_lists(const Settings& settings, const EmptyServers& servers) {
  std::map<std::uint64_t, std::string> directories;
  for (const auto& [address, server] : servers) {
    if (server.list != list_hash(settings))
      return Wait{address + " has another --members list or --cluster name; use the same on all", true};
    if (const auto [first, is_new] = directories.emplace(server.directory, address); !is_new) {
      return Wait{first->second + " and " + address +
                      " are the same server, or have copies of one data directory; list each server once",
                  true};
    }
  }
  return std::nullopt;
}

// Only the server with the lowest address chooses the founders.
Decision choose_founders(const Settings& settings, const EmptyServers& servers) {
  // This server has lost its directory since it chose them, and their cluster may have run.
  for (const auto& [address, server] : servers) {
    if (!server.founders.empty()) return Adopt{server.founders};
  }
  Founders founders;
  for (const auto& address : settings.members) {
    if (servers.contains(address)) founders.push_back({address, servers.at(address).directory});
  }
  return Adopt{founders};
}

Decision found_cluster(const Settings& settings, const Record& record, const EmptyServers& servers) {
  const auto& [chooser, choice] = *servers.begin();
  if (choice.founders.empty()) {
    if (chooser == settings.self) return choose_founders(settings, servers);
    return Wait{chooser + " has not chosen the founders of the new cluster yet"};
  }
  if (record.founders != choice.founders) return Adopt{choice.founders};
  for (const auto& [address, server] : servers) {
    if (server.founders != record.founders) return Wait{address + " has not recorded the founders yet"};
  }
  if (const auto id = founder_id(settings, record)) return Found{id};
  return Wait{
      "a cluster was being founded with an earlier data directory of this server, and none of its founders "
      "has started; if all their data is lost, stop all servers and empty their data directories"};
}

}  // namespace

bool is_from(const Answer& answer, const Record& record) {
  return answer.health && answer.health->empty && answer.health->empty->directory == record.directory;
}

Decision decide(const Settings& settings, const Record& record, const std::vector<Answer>& answers) {
  if (auto decision = enter_cluster(settings, record, answers)) return *decision;
  if (!contains(settings.members, settings.self)) {
    return Wait{"no listed server has replied as a member of a cluster, and " + settings.self +
                " cannot found one because --members does not list it"};
  }
  if (auto wait = check_all_replied(answers)) return *wait;
  EmptyServers servers{{settings.self, {record.directory, list_hash(settings), record.founders, {}}}};
  for (const auto& [address, health] : answers) {
    if (health && health->empty && contains(settings.members, address)) servers[address] = *health->empty;
  }
  if (auto wait = check_lists(settings, servers)) return *wait;
  return found_cluster(settings, record, servers);
}

std::uint64_t list_hash(const Settings& settings) {
  Founders sorted;
  for (const auto& address : std::set(settings.members.begin(), settings.members.end()))
    sorted.push_back({address, 0});
  return hash_of(settings.cluster_name, sorted);
}

base::ClusterId cluster_id(const std::string& cluster_name, const Founders& founders) {
  return base::ClusterId(std::max<std::uint64_t>(hash_of(cluster_name, founders), 1));
}

std::optional<std::string> find_witness(base::ClusterId cluster, const std::string& self,
                                        const std::vector<Answer>& answers) {
  for (const auto& [address, health] : answers) {
    if (!health) continue;
    if (contains(health->started, self)) return address;
    if (health->cluster != cluster.value) continue;
    // Version 0.2.0 does not report `started`, but a level is raised only when every member has run.
    if (health->level > base::kLevelFirst) return address;
    // The member was removed or has moved.
    if (!health->members.empty() && !contains(health->members, self)) return address;
  }
  return std::nullopt;
}

}  // namespace startup
