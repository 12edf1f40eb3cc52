#include "sim/world/cluster/membership.hpp"

#include <algorithm>

#include "sim/invariants/configurations.hpp"
#include "sim/invariants/raft_rules.hpp"

namespace sim {

namespace {

// Of two logs that of the higher last term is the newer one, then the longer (Raft §5.4.1).
bool is_newer(const raft::Recovered& a, const raft::Recovered& b) {
  const auto end = [](const raft::Recovered& log) {
    return log.entries.empty() ? log.snapshot.at : log.entries.back().at;
  };
  const auto mine = end(a), other = end(b);
  return mine.term != other.term ? mine.term > other.term : mine.index > other.index;
}

}  // namespace

std::vector<Place> Membership::places_of(bool learners) const {
  std::vector<Place> places;
  for (const auto& member : configuration.members) {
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
    if (!server->id() && !wiped.contains(server->place())) places.push_back(server->place());
  }
  return places;
}

host::NodeId Membership::resident(Place place) const {
  const auto lost = wiped.find(place);
  return lost == wiped.end() ? servers_.at(place).id() : lost->second;
}

bool Membership::may_rot(Place place) const {
  if (check::is_joint(configuration)) return false;
  std::size_t voting = 0, bad = 0;
  bool votes = false;
  for (const auto& member : configuration.members) {
    if (member.suffrage != raft::Suffrage::voter) continue;
    const auto at = address_in(member.address).place;
    ++voting;
    votes |= at == place && servers_.at(at).id() == member.id;
    if (at == place || wiped.contains(at) || servers_.at(at).disk().is_rotten()) ++bad;
  }
  return votes && bad <= (voting - 1) / 2 && groups_outlive(place);
}

// Their members lag behind those of the first, and may be fewer.
bool Membership::groups_outlive(Place place) const {
  const auto is_other_bad = [&](const auto& server) {
    return server->place() != place && (wiped.contains(server->place()) || server->disk().is_rotten());
  };
  for (const auto& server : servers_) {
    if (!server->is_up()) continue;
    const auto& groups = server->node().machine().map().groups;
    if (!groups.empty() && std::ranges::any_of(servers_, is_other_bad)) return false;
    const auto is_frail = [](const auto& group) {
      return !group.second.is_placed || group.second.wanted.size() < 3;
    };
    if (std::ranges::any_of(groups, is_frail)) return false;
  }
  return true;
}

bool Membership::can_decide() const {
  const auto is_left = [&](host::NodeId id) {
    const auto lives = [&](const auto& server) { return server->id() == id; };
    return !unreadable.contains(id) && std::ranges::any_of(servers_, lives);
  };
  const auto is_readable = [&](const Server& server) {
    return server.id() && !unreadable.contains(server.id());
  };
  return check::has_quorum(configuration, is_left) && can_elect(is_readable);
}

// A server may be lost in the very moment in which a change of the members begins that needs it: then nobody
// who has the change in his log is elected any more, nor anybody else by his vote.
bool Membership::can_elect(const std::function<bool(const Server&)>& is_there) const {
  const auto is_left = [&](const auto& server) { return is_there(*server); };
  const auto last = [](const auto& server) { return server->node().raft().log().last(); };
  for (const auto& server : servers_) {
    if (is_left(server) && !server->is_up()) return true;
  }
  return std::ranges::any_of(servers_, [&](const auto& candidate) {
    return is_left(candidate) && check::has_quorum(in_logs[candidate->place()], [&](host::NodeId id) {
             return std::ranges::any_of(servers_, [&](const auto& voter) {
               return voter->id() == id && is_left(voter) && check::reaches(last(candidate), last(voter));
             });
           });
  });
}

bool Membership::can_decide_alone(const std::vector<Place>& core) const {
  return !core.empty() && std::ranges::all_of(core, [&](Place place) {
    return check::has_quorum(in_logs[place], [&](raft::NodeId id) {
      return std::ranges::any_of(core, [&](Place other) { return servers_.at(other).id() == id; });
    });
  });
}

bool Membership::may_learn_that_it_left(const Server& server) const {
  if (!server.is_up() || server.node().raft().knows_that_it_left()) return false;
  const auto& known = server.node().raft().configuration();
  return std::ranges::any_of(servers_, [&](const auto& other) {
    const auto id = other->id();
    return id && other->is_up() && known.find(id) && known.is_voter(id) && configuration.find(id);
  });
}

Server* Membership::newest_readable() const {
  Server* newest = nullptr;
  for (const auto& server : servers_) {
    if (!server->id() || unreadable.contains(server->id()) || !configuration.find(server->id())) continue;
    if (pauses_.is_buried(server->place())) continue;
    // One that has joined and has been sent nothing knows of no cluster.
    const auto& kept = server->disk().kept();
    if (kept.entries.empty() && kept.snapshot.configuration.members.empty()) continue;
    if (!newest || is_newer(server->disk().kept(), newest->disk().kept())) newest = server.get();
  }
  return newest;
}

// One at a time, of a cluster that is whole: more than its minority lost for ever no cluster outlives.
bool Membership::may_be_wiped(Place place) const {
  const bool rotten = std::any_of(servers_.begin(), servers_.end(),
                                  [](const auto& other) { return other->disk().is_rotten(); });
  // One that is joint may need the server that would be lost, and be in the log of one that can still win.
  const bool is_changing = std::ranges::any_of(
      servers_, [&](const auto& other) { return other->id() && check::is_joint(in_logs[other->place()]); });
  return wiped.empty() && !rotten && !is_changing && voters().size() >= 3 && groups_outlive(place) &&
         configuration.find(servers_.at(place).id()) != nullptr;
}

}  // namespace sim
