#include "core/startup/list_check.hpp"

#include <algorithm>

#include "core/base/advice.hpp"
#include "core/base/cluster_family.hpp"
#include "core/base/hex.hpp"

namespace startup {

namespace {

const raft::Member* member_at(const OwnView& own, const std::string& address) {
  const auto& members = own.configuration.members;
  const auto found = std::ranges::find(members, address, &raft::Member::address);
  return found == members.end() ? nullptr : &*found;
}

std::string server_named(std::uint64_t id) {
  return "server " + std::to_string(id);
}

// Returns null unless the answer is from a server with a store.
const lock::Health* stored_health(const Answer& answer) {
  return answer.health && !answer.health->empty ? &answer.health.value() : nullptr;
}

base::ClusterLog log_of(const lock::Health& health) {
  return {base::ClusterId(health.cluster), health.last_index};
}

// A peer is dialed wherever it connects from, so a connection proves nothing once members have swapped
// places.
bool is_at_address_of_other(const Settings& settings, const OwnView& own) {
  const auto* member = member_at(own, settings.self);
  return member != nullptr && member->id != own.id;
}

// Returns true if another process has the id of this server.
bool is_twin(const OwnView& own, const Answer& answer) {
  const auto* health = stored_health(answer);
  return health != nullptr && health->cluster == own.cluster.value && health->node == own.id.value &&
         health->process != own.process;
}

// A single server commits a member before that member can have a store. So this server lacks that entry,
// unless a clone has added the member.
bool is_unknown_member(const OwnView& own, const Answer& answer) {
  const auto* health = stored_health(answer);
  return own.is_single() && own.configuration.find(own.id) != nullptr && health != nullptr &&
         health->cluster == own.cluster.value && health->node > own.configuration.last_id.value;
}

bool proves_growth(const Settings& settings, const OwnView& own, const Answer& answer) {
  if (!is_unknown_member(own, answer)) return false;
  const auto& health = answer.health.value();
  return health.leader != 0 && health.leader != own.id.value &&
         std::ranges::count(health.members, settings.self) != 0;
}

// A twin that is not caught up may lack entries that this process has acknowledged. A leader then makes the
// twin discard its data, and this process has the only valid copy.
bool is_current_twin(const OwnView& own, const Answer& answer) {
  return is_twin(own, answer) && answer.health->caught_up.value_or(true);
}

std::string describe_listed(const Settings& settings, const OwnView& own, const Answer& answer) {
  const auto* member = member_at(own, answer.address);
  const auto* health = stored_health(answer);
  const auto listed = settings.flag + " lists " + answer.address;
  if (health != nullptr && base::is_successor({own.cluster, own.last_index}, log_of(*health))) {
    return listed +
           ", which runs an earlier form of this cluster. If this server is a trial, start it without " +
           settings.flag + ". Otherwise, " + base::kKeepOneClusterAdvice;
  }
  if (health != nullptr && health->cluster != own.cluster.value)
    return listed + ", which belongs to another cluster, " + base::hex(health->cluster);
  const auto* found = health != nullptr ? own.configuration.find(base::NodeId(health->node)) : nullptr;
  if (found == nullptr) return member != nullptr ? "" : listed + ", which is not a member";
  if (is_twin(own, answer)) return listed + ", where another process has this server's id; stop the copy";
  if (found->address == answer.address) return {};
  return listed + ", which leads to " + server_named(health->node) + ", whose member address is " +
         found->address + "; if that server has moved, run `lockctl members address " +
         std::to_string(health->node) + " " + answer.address + "`";
}

}  // namespace

std::vector<std::string> addresses_to_poll(const Settings& settings, const OwnView& own) {
  auto addresses = settings.members;
  const auto add = [&](const std::string& address) {
    if (std::ranges::count(addresses, address) == 0) addresses.push_back(address);
  };
  std::ranges::for_each(own.unknown_members, add);
  for (const auto& member : own.configuration.members) {
    if (!own.is_single() && !member.address.empty()) add(member.address);
  }
  std::erase_if(addresses, [&](const std::string& address) {
    return std::ranges::count(settings.loopback, address) != 0;
  });
  if (is_at_address_of_other(settings, own)) return addresses;
  std::erase_if(addresses, [&](const std::string& address) {
    const auto* member = member_at(own, address);
    if (member == nullptr) return false;
    if (member->id != own.id) return own.connected.contains(member->id);
    return address == settings.self && !settings.must_check_self;
  });
  return addresses;
}

std::optional<base::NodeId> moved_member(const OwnView& own, const Answer& answer) {
  const auto* health = stored_health(answer);
  if (health == nullptr || health->cluster != own.cluster.value) return std::nullopt;
  const auto* member = own.configuration.find(base::NodeId(health->node));
  if (member == nullptr || member->id == own.id || member->address == answer.address) return std::nullopt;
  return member->id;
}

// Only a member's address counts. An address that is merely listed may have been reused for a trial restore.
std::string describe_successor(const OwnView& own, const Answer& answer) {
  const auto* health = stored_health(answer);
  if (health == nullptr || member_at(own, answer.address) == nullptr ||
      !base::is_successor(log_of(*health), {own.cluster, own.last_index}))
    return {};
  return "the member address " + answer.address + " belongs to cluster " + base::hex(health->cluster) +
         ", which a restore or recovery has made of this one. If that was a trial or a mistake, stop it, and "
         "start the member there again or remove it with `lockctl members remove`. Otherwise, once it has a "
         "leader, stop this server, move its data directory away and start it with --members";
}

std::string describe_rival(const Settings& settings, const OwnView& own, const Answer& answer) {
  const auto* health = stored_health(answer);
  if (!own.is_single() || health == nullptr || health->process == own.process) return {};
  if (is_unknown_member(own, answer)) {
    return server_named(health->node) + " at " + answer.address +
           " has joined this cluster, but this server's data does not show that, so it may be an old copy; " +
           base::kReplaceStoreAdvice;
  }
  // The list of a cluster that has shrunk may be outdated. One backup may have been restored several times.
  const bool is_second_restore = own.is_restored && health->members.size() == 1;
  if (!own.is_lone() && !is_twin(own, answer) && !is_second_restore) return {};
  const auto what = health->cluster != own.cluster.value
                        ? " belongs to another cluster, " + base::hex(health->cluster)
                        : std::string(" runs on a copy of this server's data");
  return "the listed address " + answer.address + what + ", and could grant the same locks; correct " +
         settings.flag + " if either is a trial. Otherwise, " + base::kKeepOneClusterAdvice;
}

// The other members of a larger cluster talk to the process at the member address, so that one is the member.
std::string why_outdated(const Settings& settings, const OwnView& own, const std::vector<Answer>& answers) {
  const auto* self = own.configuration.find(own.id);
  const auto has_twin = std::ranges::any_of(answers, [&](const Answer& one) { return is_twin(own, one); });
  for (const auto& answer : answers) {
    if (!has_twin && proves_growth(settings, own, answer))
      return answer.address + " has joined this server's cluster after this data directory was copied";
    if (!own.is_single() && self != nullptr && answer.address == self->address &&
        is_current_twin(own, answer))
      return server_named(own.id.value) + " runs at " + answer.address + ", so this data directory is a copy";
  }
  return {};
}

std::vector<std::string> find_differences(const Settings& settings, const OwnView& own,
                                          const std::vector<Answer>& answers) {
  if (settings.members.empty()) return {};
  std::vector<std::string> lines;
  for (const auto& address : settings.members) {
    const auto polled = std::ranges::find(answers, address, &Answer::address);
    auto line =
        describe_listed(settings, own, polled != answers.end() ? *polled : Answer{address, base::Error{}});
    if (!line.empty()) lines.push_back(std::move(line));
  }
  const auto& members = own.configuration.members;
  for (const auto& member : members) {
    // The list has room for the voters only.
    const bool fits = members.size() <= lock::kVotersMax || own.configuration.is_voter(member.id);
    if (fits && std::ranges::count(settings.members, member.address) == 0)
      lines.push_back(settings.flag + " lacks " + member.address + ", the address of " +
                      server_named(member.id.value));
  }
  const auto& name = own.configuration.name;
  if (!name.empty() && !settings.explicit_name.empty() && name != settings.explicit_name)
    lines.push_back("--cluster is '" + settings.explicit_name + "', but the cluster is named '" + name + "'");
  return lines;
}

}  // namespace startup
