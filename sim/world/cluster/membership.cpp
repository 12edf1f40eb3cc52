#include "sim/world/cluster/membership.hpp"

#include <algorithm>

#include "sim/invariants/configurations.hpp"
#include "sim/invariants/raft_rules.hpp"

namespace sim {

namespace {

// The log with the higher last term is newer; with equal terms, the longer one is (Raft §5.4.1).
bool is_newer(const raft::Recovered& a, const raft::Recovered& b) {
  const auto end = [](const raft::Recovered& log) {
    return log.entries.empty() ? log.snapshot.at : log.entries.back().at;
  };
  const auto mine = end(a), other = end(b);
  return mine.term != other.term ? mine.term > other.term : mine.index > other.index;
}

}  // namespace

raft::Configuration Membership::commit_configuration(const raft::Configuration& configuration) {
  for (const auto& member : configuration_.members) {
    if (!configuration.find(member.id)) wiped_.erase(address_in(member.address).place);
  }
  return std::exchange(configuration_, configuration);
}

void Membership::lose_disk(const Server& server, bool reserve) {
  lost_disks_[server.id()] = server.disk().kept();
  if (reserve) wiped_[server.place()] = server.id();
}

void Membership::replace_cluster(Time now, const node::Remains& remains) {
  if (!recovered_at_) recovered_at_ = now;
  configuration_ = remains.members;
  used_ids_ = {remains.self};
  unreadable_.clear();
  wiped_.clear();
  lost_disks_.clear();
}

const raft::Recovered* Membership::disk_of(host::NodeId id) const {
  if (const auto place = servers_.place_of(id)) return &servers_.at(*place).disk().kept();
  const auto lost = lost_disks_.find(id);
  return lost == lost_disks_.end() ? nullptr : &lost->second;
}

std::vector<Place> Membership::places_of(bool learners) const {
  std::vector<Place> places;
  for (const auto& member : configuration_.members) {
    const auto place = address_in(member.address).place;
    const bool learns = member.suffrage == raft::Suffrage::learner;
    if (learns == learners && servers_.at(place).id() == member.id) places.push_back(place);
  }
  std::sort(places.begin(), places.end());
  return places;
}

std::vector<Place> Membership::inhabited() const {
  std::vector<Place> places;
  for (const auto& server : servers_) {
    if (server->id()) places.push_back(server->place());
  }
  return places;
}

std::vector<Place> Membership::vacant() const {
  std::vector<Place> places;
  for (const auto& server : servers_) {
    if (!server->id() && !wiped_.contains(server->place())) places.push_back(server->place());
  }
  return places;
}

host::NodeId Membership::resident(Place place) const {
  const auto lost = wiped_.find(place);
  return lost == wiped_.end() ? servers_.at(place).id() : lost->second;
}

bool Membership::may_rot(Place place) const {
  if (check::is_joint(configuration_)) return false;
  std::size_t voting = 0, bad = 0;
  bool votes = false;
  for (const auto& member : configuration_.members) {
    if (member.suffrage != raft::Suffrage::voter) continue;
    const auto at = address_in(member.address).place;
    ++voting;
    votes |= at == place && servers_.at(at).id() == member.id;
    if (at == place || wiped_.contains(at) || servers_.at(at).disk().is_rotten()) ++bad;
  }
  return votes && bad <= (voting - 1) / 2 && groups_survive(place);
}

// The members of the other groups lag behind those of the first, and may be fewer.
bool Membership::groups_survive(Place place) const {
  const auto is_other_bad = [&](const auto& server) {
    return server->place() != place && (wiped_.contains(server->place()) || server->disk().is_rotten());
  };
  for (const auto& server : servers_) {
    if (!server->is_up()) continue;
    const auto& groups = server->node().machine().map().groups;
    if (!groups.empty() && std::ranges::any_of(servers_, is_other_bad)) return false;
    const auto is_fragile = [](const auto& group) {
      return !group.second.is_placed || group.second.wanted.size() < 3;
    };
    if (std::ranges::any_of(groups, is_fragile)) return false;
  }
  return true;
}

bool Membership::can_decide() const {
  const auto is_left = [&](host::NodeId id) {
    const auto has_id = [&](const auto& server) { return server->id() == id; };
    return !unreadable_.contains(id) && std::ranges::any_of(servers_, has_id);
  };
  // A server whose log has the end of a joint change can be elected without the former voters.
  const auto can_end_change = [&](const auto& server) {
    const auto& logged = in_logs_[server->place()];
    return is_readable(*server) && check::is_joint(configuration_) &&
           logged == raft::settled(configuration_) && check::has_quorum(logged, is_left);
  };
  return (check::has_quorum(configuration_, is_left) || std::ranges::any_of(servers_, can_end_change)) &&
         can_elect([&](const Server& server) { return is_readable(server); });
}

// A server may be lost just when a membership change that needs it begins. Then no server with the change in
// its log can be elected, and no other candidate gets the vote of such a server.
bool Membership::can_elect(const std::function<bool(const Server&)>& is_available) const {
  const auto is_left = [&](const auto& server) { return is_available(*server); };
  const auto last = [](const auto& server) { return server->node().raft().log().last(); };
  for (const auto& server : servers_) {
    if (is_left(server) && !server->is_up()) return true;
  }
  return std::ranges::any_of(servers_, [&](const auto& candidate) {
    return is_left(candidate) && check::has_quorum(in_logs_[candidate->place()], [&](host::NodeId id) {
             return std::ranges::any_of(servers_, [&](const auto& voter) {
               return voter->id() == id && is_left(voter) && check::reaches(last(candidate), last(voter));
             });
           });
  });
}

bool Membership::can_decide_alone(const std::vector<Place>& core) const {
  return !core.empty() && std::ranges::all_of(core, [&](Place place) {
    return check::has_quorum(in_logs_[place], [&](raft::NodeId id) {
      return std::ranges::any_of(core, [&](Place other) { return servers_.at(other).id() == id; });
    });
  });
}

bool Membership::may_learn_that_it_left(const Server& server) const {
  if (!server.is_up() || server.node().raft().knows_that_it_left()) return false;
  const auto& known = server.node().raft().configuration();
  return std::ranges::any_of(servers_, [&](const auto& other) {
    const auto id = other->id();
    return id && other->is_up() && known.find(id) && known.is_voter(id) && configuration_.find(id);
  });
}

Server* Membership::newest_readable() const {
  Server* newest = nullptr;
  for (const auto& server : servers_) {
    if (!is_readable(*server) || !is_member(server->id())) continue;
    if (pauses_.is_dead(server->place())) continue;
    // A server that has joined but has received nothing knows of no cluster.
    const auto& kept = server->disk().kept();
    if (kept.entries.empty() && kept.snapshot.configuration.members.empty()) continue;
    if (!newest || is_newer(server->disk().kept(), newest->disk().kept())) newest = server.get();
  }
  return newest;
}

// Only one server at a time is wiped, and only in a healthy cluster: none survives the loss of a majority.
bool Membership::may_be_wiped(Place place) const {
  const bool rotten = std::any_of(servers_.begin(), servers_.end(),
                                  [](const auto& other) { return other->disk().is_rotten(); });
  // A joint configuration may need this server, and may be in the log of a server that can still be elected.
  const bool is_changing = std::ranges::any_of(
      servers_, [&](const auto& other) { return other->id() && check::is_joint(in_logs_[other->place()]); });
  return wiped_.empty() && !rotten && !is_changing && voters().size() >= 3 && groups_survive(place) &&
         configuration_.find(servers_.at(place).id()) != nullptr;
}

}  // namespace sim
