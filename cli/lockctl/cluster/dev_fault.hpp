// A network fault of the local cluster, and the links that it affects.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/base/time.hpp"

namespace lockctl {

// One end of a link: a server's id, a client's name, or kUnnamedClient.
using DevParty = std::string;
inline constexpr const char* kUnnamedClient = "";
// A fault can also name these two groups of parties.
inline constexpr const char* kAllServers = "servers";
inline constexpr const char* kAllClients = "clients";

inline constexpr base::Duration kDevDelayMax = std::chrono::hours(1);

bool is_server_party(const DevParty& party);
// Returns true if `party` is one of `parties`, or in one of their groups.
bool includes_party(const std::vector<DevParty>& parties, const DevParty& party);

struct DevFault {
  enum class Kind : std::uint8_t { partition, reset, delay };
  // `out` is what the targets send, and `in` what they receive.
  enum class Direction : std::uint8_t { both, out, in };

  Kind kind = Kind::partition;
  std::vector<DevParty> targets;
  // The other end of the links. If this is empty, it is the servers; a cut leaves out those that are listed
  // in `targets`.
  std::vector<DevParty> others = {};
  Direction direction = Direction::both;
  base::Duration delay{0}, jitter{0};  // of a round trip
  // These are times of net::now(). The first is in the future after `dev heal --for`.
  base::Instant resumes_at = {};
  base::Instant ends_at = base::kNever;

  bool is_cut() const { return kind != Kind::delay; }
  bool is_active(base::Instant now) const { return resumes_at <= now && now < ends_at; }
  bool affects(const DevParty& from, const DevParty& to) const;
  bool affects_link(const DevParty& one, const DevParty& other) const {
    return affects(one, other) || affects(other, one);
  }
  // Returns true if this fault replaces `earlier`, because it repeats its command with other values.
  bool replaces(const DevFault& earlier) const;
  // Returns a phrase such as `partition between 1,2 and the other servers`.
  std::string describe() const;
  // Returns the end of that phrase, from `between` on.
  std::string describe_links() const;
  bool operator==(const DevFault&) const = default;
};

// These are the names in JSON, in the order of the enumerators.
inline constexpr const char* kDevFaultKinds[] = {"partition", "reset", "delay"};
inline constexpr const char* kDevFaultDirections[] = {"both", "out", "in"};

}  // namespace lockctl
