#include "core/startup/decision.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "core/base/advice.hpp"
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

// The result must never change: founders that have recorded one another derive their cluster id from it.
std::uint64_t hash_of(const std::string& cluster_name, const Founders& founders, std::uint64_t extra) {
  std::string text;
  base::Encoder encoder(text);
  encoder.text(cluster_name);
  for (const auto& [address, directory] : founders) {
    encoder.text(address);
    encoder.text(std::to_string(directory));
  }
  if (extra != 0) encoder.varint(extra);
  return base::Random(base::fnv1a<std::uint64_t>(text)).next();
}

bool has_store(const Answer& answer) {
  return answer.health && !answer.health->empty;
}

// Requires has_store().
std::optional<std::string> why_foreign(const Answer& answer, const Settings& settings, const Record& record) {
  const auto& health = answer.health.value();
  if (record.cluster && health.cluster != record.cluster.value) {
    return answer.address + " belongs to cluster " + base::hex(health.cluster) +
           ", but this server's former data belongs to cluster " + base::hex(record.cluster.value) +
           "; to join another cluster, use an empty data directory";
  }
  const auto& name = settings.explicit_name;
  if (name.empty() || health.cluster_name.empty() || health.cluster_name == name) return std::nullopt;
  return answer.address + " belongs to the cluster '" + health.cluster_name + "', not to '" + name +
         "'; correct " + settings.flag + " or --cluster";
}

// Returns the answers of the clusters that this server may join. A server that is not listed counts only
// while a listed one reports its cluster. A cluster that has the expected name excludes those that have none.
std::vector<Answer> possible_clusters(const Settings& settings, const Record& record,
                                      std::vector<Answer> answers) {
  std::set<std::uint64_t> listed, named;
  for (const auto& answer : answers) {
    if (!is_from_possible_cluster(answer, settings, record)) continue;
    listed.insert(answer.health->cluster);
    if (!settings.explicit_name.empty() && !answer.health->cluster_name.empty())
      named.insert(answer.health->cluster);
  }
  // A server that lags may not know its cluster's name yet.
  for (const auto& answer : answers) {
    if (has_store(answer) && why_foreign(answer, settings, record) && !named.contains(answer.health->cluster))
      listed.erase(answer.health->cluster);
  }
  const auto& possible = named.empty() ? listed : named;
  std::erase_if(answers, [&](const Answer& answer) {
    return !has_store(answer) || !possible.contains(answer.health->cluster);
  });
  return answers;
}

// `members` is not empty.
std::optional<Wait> check_one_cluster(const std::vector<Answer>& members) {
  std::map<std::uint64_t, const Answer*> leaders;
  for (const auto& answer : members) {
    const auto& health = answer.health.value();
    if (health.cluster != members.front().health->cluster) {
      return Wait{members.front().address + " and " + answer.address +
                      " belong to different clusters; list the servers of one cluster only",
                  true};
    }
    if (health.role != "leader") continue;
    const auto* first = leaders.emplace(health.node, &answer).first->second;
    if (first->health->process == health.process) continue;
    return Wait{first->address + " and " + answer.address + " run on copies of one data directory; " +
                    base::kKeepOneClusterAdvice,
                true};
  }
  return std::nullopt;
}

// The only server of a cluster may be a clone if it does not run at its member address. The original may have
// newer data, and only be restarting.
std::optional<Wait> check_not_displaced(const Settings& settings, const std::vector<Answer>& members) {
  for (const auto& [address, health] : members) {
    if (health->members.size() != 1 || !contains(settings.members, health->members.front())) continue;
    const auto& recorded = health->members.front();
    if (std::ranges::count(members, recorded, &Answer::address) != 0) continue;
    return Wait{
        address + " has the data of the server at " + recorded +
            ", and may be its clone; start that server, or if it has moved, run `lockctl --endpoints " +
            address + " members address " + std::to_string(health->node) + " " + address + "`",
        true};
  }
  return std::nullopt;
}

// Returns true if the server cannot have taken part in an election. A store with an epoch begins in term 1.
bool is_before_first_election(const Answer& answer, const Record& record) {
  return answer.health && (answer.health->empty || answer.health->term <= (record.epoch != 0 ? 1U : 0U));
}

// A record that was there at the start of the process may be a copy whose founder has run elsewhere. That
// founder cannot have voted or stored an entry without another one, which then has a later term on its disk.
bool finds_own_founding(const Settings& settings, const Record& record, const std::vector<Answer>& answers,
                        bool has_seen_all_empty) {
  if (!founder_id(record, settings.self)) return false;
  const auto cluster = cluster_id(settings.founding_terms(), record.founders, record.epoch);
  const auto is_own = [&](const Answer& answer) {
    return has_store(answer) && answer.health->cluster == cluster.value;
  };
  const auto has_removed_self = [&](const Answer& answer) {
    return is_own(answer) && !answer.health->members.empty() &&
           !contains(answer.health->members, settings.self);
  };
  if (std::ranges::none_of(answers, is_own) || std::ranges::any_of(answers, has_removed_self)) return false;
  return has_seen_all_empty || std::ranges::all_of(answers, [&](const Answer& answer) {
           return is_before_first_election(answer, record);
         });
}

// Returns nullopt if no listed server that has answered has a store.
std::optional<Decision> enter_cluster(const Settings& settings, const Record& record,
                                      const std::vector<Answer>& answers) {
  const auto members = possible_clusters(settings, record, answers);
  if (members.empty()) {
    for (const auto& answer : answers) {
      if (!has_store(answer)) continue;
      if (auto why = why_foreign(answer, settings, record)) return Wait{std::move(*why), true};
    }
    return std::nullopt;
  }
  if (auto wait = check_one_cluster(members)) return *wait;
  if (auto wait = check_not_displaced(settings, members)) return *wait;
  // Under another address, this server would be added beside the member that it should replace.
  for (const auto& answer : answers) {
    if (answer.address == settings.self || !is_from(answer, record)) continue;
    return Wait{answer.address + " is this server, but its own address is " + settings.self +
                    "; set --advertise " + answer.address,
                true};
  }
  const base::ClusterId cluster(members.front().health->cluster);
  std::optional<Join> join;
  for (const auto& [address, health] : members) {
    if (health->role == "leader" && (!join || health->term > join->term))
      join = Join{address, health->term, cluster};
  }
  if (join) return *join;
  return Wait{members.front().address + " belongs to cluster " + base::hex(cluster.value) +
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
    if (server.cluster) {
      return Wait{address + " has belonged to cluster " + base::hex(server.cluster.value) +
                      ", so no new cluster is founded; if all its data is lost, empty that data directory",
                  true};
    }
    if (server.list != list_hash(settings)) {
      return Wait{
          address + " has another " + settings.flag +
              " list or --cluster name, or differs in --clock-tokens or --administrator; use the same "
              "on all",
          true};
    }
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
    if (!server.founders.empty()) return Adopt{server.founders, server.epoch};
  }
  Founders founders;
  for (const auto& address : settings.members) {
    if (servers.contains(address)) founders.push_back({address, servers.at(address).directory});
  }
  return Adopt{founders, settings.epoch};
}

Decision found_cluster(const Settings& settings, const Record& record, const EmptyServers& servers) {
  const auto& [chooser, choice] = *servers.begin();
  if (choice.founders.empty()) {
    if (chooser == settings.self) return choose_founders(settings, servers);
    return Wait{chooser + " has not chosen the founders of the new cluster yet"};
  }
  if (record.founders != choice.founders || record.epoch != choice.epoch)
    return Adopt{choice.founders, choice.epoch};
  for (const auto& [address, server] : servers) {
    if (server.founders != record.founders || server.epoch != record.epoch)
      return Wait{address + " has not recorded the founders yet"};
  }
  if (const auto id = founder_id(record, settings.self)) return Found{id};
  return Wait{
      "a cluster was being founded with an earlier data directory of this server, and none of its founders "
      "has started; if all their data is lost, stop all servers and empty their data directories"};
}

// The other founders can finish a founding that began with an earlier directory of this server.
bool supports_other_founders(const Decision& decision, const Settings& settings, const Record& record) {
  const auto* adopt = base::get_if<Adopt>(&decision);
  return adopt != nullptr && !founder_id({record.directory, 0, adopt->founders}, settings.self);
}

}  // namespace

bool is_from(const Answer& answer, const Record& record) {
  return answer.health && answer.health->empty && answer.health->empty->directory == record.directory;
}

bool is_from_possible_cluster(const Answer& answer, const Settings& settings, const Record& record) {
  return has_store(answer) && contains(settings.members, answer.address) &&
         !why_foreign(answer, settings, record);
}

Decision decide(const Settings& settings, const Record& record, const std::vector<Answer>& answers,
                bool has_seen_all_empty) {
  if (finds_own_founding(settings, record, answers, has_seen_all_empty))
    return Found{founder_id(record, settings.self)};
  if (auto decision = enter_cluster(settings, record, answers)) return *decision;
  if (record.cluster) {
    return Wait{"no listed server has replied as a member of cluster " + base::hex(record.cluster.value) +
                    ", to which this server's former data belongs; " + settings.flag +
                    " must list its running servers",
                true};
  }
  if (!contains(settings.members, settings.self)) {
    return Wait{"no listed server has replied as a member of a cluster, and " + settings.self +
                " cannot found one because " + settings.flag + " does not list it"};
  }
  if (auto wait = check_all_replied(answers)) return *wait;
  EmptyServers servers{
      {settings.self, {record.directory, list_hash(settings), record.founders, {}, record.epoch}}};
  for (const auto& [address, health] : answers) {
    if (health && health->empty && contains(settings.members, address)) servers[address] = *health->empty;
  }
  if (auto wait = check_lists(settings, servers)) return *wait;
  auto decision = found_cluster(settings, record, servers);
  if (settings.reset_command.empty() || supports_other_founders(decision, settings, record)) return decision;
  return Wait{
      "this server has belonged to a cluster, but no listed server has its data; mount the data "
      "directory and restart the server, or use `lockd restore`. To start again without any locks or "
      "keys, run `" +
          settings.reset_command + "` for each server and restart it",
      true};
}

std::optional<std::string> why_copy_cannot_join(const Settings& settings) {
  if (contains(settings.members, settings.self)) return std::nullopt;
  return "this data directory is a copy, and " + settings.flag + " does not list its address " +
         settings.self +
         ", so it does not join: the cluster would then depend on this server. To add a voter, add the "
         "address to " +
         settings.flag + "; for a test, restore a backup instead";
}

std::uint64_t list_hash(const Settings& settings) {
  Founders sorted;
  for (const auto& address : std::set(settings.members.begin(), settings.members.end()))
    sorted.push_back({address, 0});
  return hash_of(settings.founding_terms(), sorted, settings.epoch != 0 ? 1 : 0);
}

base::ClusterId cluster_id(const std::string& cluster_name, const Founders& founders, std::uint64_t epoch) {
  return base::ClusterId(std::max<std::uint64_t>(hash_of(cluster_name, founders, epoch), 1));
}

}  // namespace startup
