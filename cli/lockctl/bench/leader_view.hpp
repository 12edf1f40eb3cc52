// Derives the leader of a cluster from what some of its servers have reported.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace lockctl {

struct ServerView {
  std::string endpoint;
  bool has_replied = false;  // to the latest poll; the fields below are those of its last reply
  std::uint64_t node = 0;
  std::uint64_t term = 0;
  std::uint64_t leader = 0;  // 0 if it knows none
  std::size_t members = 0;
};

struct LeaderView {
  enum class Kind : std::uint8_t { unknown, none, known };

  Kind kind = Kind::unknown;
  std::string name = {};  // its endpoint, or "server 2" if it is not polled
  std::uint64_t term = 0;
  bool operator==(const LeaderView&) const = default;
};

// The cluster has no leader only if a majority of its members say so, because a single one may be cut off.
LeaderView leader_of(const std::vector<ServerView>& servers);

}  // namespace lockctl
