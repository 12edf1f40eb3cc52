// Compares the --members list of a server that has a store with its cluster, from one poll of the listed
// addresses. README.md in this directory explains the rules.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/raft/configuration.hpp"
#include "core/startup/health_poll.hpp"
#include "core/startup/settings.hpp"

namespace startup {

// What a running server knows about itself.
struct OwnView {
  base::ClusterId cluster;
  base::NodeId id;
  std::uint64_t process = 0;
  raft::Configuration configuration;
  std::set<base::NodeId> connected = {};
  bool is_restored = false;                       // A restore or a recovery has created the cluster.
  std::vector<std::string> unknown_members = {};  // See peers::Peers::unknown_members().
  std::uint64_t last_index = 0;

  bool is_single() const { return configuration.members.size() == 1; }
  // Returns true if the cluster has never had a second server.
  bool is_lone() const { return configuration.last_id == base::NodeId(1); }
};

// Returns the listed addresses and the member addresses that are not known to lead to the member that has
// them, and those of unknown members.
std::vector<std::string> addresses_to_poll(const Settings& settings, const OwnView& own);

// Returns the other member that has replied, if its member address is another one.
std::optional<base::NodeId> moved_member(const OwnView& own, const Answer& answer);

// Returns what to do if the server at a member's address belongs to a cluster that has replaced this one, or
// an empty text.
std::string describe_successor(const OwnView& own, const Answer& answer);
// Returns why the answer forbids new grants, and what to do, or an empty text.
std::string describe_rival(const Settings& settings, const OwnView& own, const Answer& answer);
// Returns why the server's store must not be used under its id any more, or an empty text.
std::string why_outdated(const Settings& settings, const OwnView& own, const std::vector<Answer>& answers);

// Returns one line for each difference between the settings and the cluster.
std::vector<std::string> find_differences(const Settings& settings, const OwnView& own,
                                          const std::vector<Answer>& answers);

}  // namespace startup
