// Decides which cluster a client's endpoints refer to. If some of them belong to another cluster, such as a
// server that was bootstrapped alone by mistake, both clusters would grant the same locks.
//
// The intended cluster is the one that has more than half of the endpoints, so the result does not depend on
// which server is reached first. That server's hello lists its members, and endpoints in the list need no
// probe. The others, which are aliases or out of date, must be probed.
//
// A server that is the only one to reply may be the survivor of a cluster, or it may have been bootstrapped
// by mistake while the real cluster is unreachable. In the second case it has never had another member.
//
// Two processes that have the same server id run on copies of one data directory, which is a mismatch too. To
// find them, the check waits for the endpoints at which a copy is likely: all of them if the cluster has
// one member, and otherwise the member address of the server that was reached.
//
// A cluster that a restore or a recovery has created outranks its ancestors, whichever has more endpoints.
// Their hellos show that they are relatives, and their health shows which is the successor.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/base/id.hpp"
#include "core/client/types.hpp"

namespace client {

struct EndpointCluster {
  std::string endpoint;
  base::ClusterId cluster;  // 0 if the endpoint reported none
  base::NodeId node = {};
  std::uint64_t process = 0;                     // See wire::ServerHello.
  std::optional<std::uint64_t> last_index = {};  // Only the server's health has this.
  bool operator==(const EndpointCluster&) const = default;
};

// Returns one line that names the endpoints and says what to do, or nullopt if there is at most one cluster
// and no two processes have the same id.
std::optional<std::string> describe_mismatch(const std::vector<EndpointCluster>& servers);

// A driver creates one for each hello that it receives. It probes the pending endpoints until there is a
// verdict, and passes connected() to the client only if the server is accepted.
class ClusterIdCheck {
 public:
  // These are the fields of the hello of the server that was reached.
  struct Hello {
    base::ClusterId cluster;
    std::vector<std::string> members;
    bool is_lone = false;  // The cluster has never had another member.
    bool is_full = false;
    base::NodeId node = {};
    std::uint64_t process = 0;
    std::string address = {};
    std::optional<lock::SessionId> last_session = {};
  };
  // `previous` is the cluster that the client has used before, or 0. No other cluster replaces it while any
  // endpoint belongs to it.
  ClusterIdCheck(const std::vector<std::string>& endpoints, const Connect& connect, const Hello& hello,
                 base::ClusterId previous);

  const Connected& connected() const { return connected_; }

  // Returns the endpoints to probe. There are none once there is a verdict.
  std::vector<std::string> pending() const;
  // Returns the endpoints that an accepted cluster has outvoted before they replied. One of them may belong
  // to its successor, so a driver probes them too, and waits a short time for them.
  std::vector<std::string> stragglers() const;
  // Returns true if a probe must request the server's health. A pending endpoint may then be one that has
  // already replied without it.
  bool needs_health() const;
  void add(const EndpointCluster& reply);
  // Treats every pending endpoint as part of no cluster. After that there is a verdict.
  void time_out();

  enum class Verdict {
    pending,
    accepted,
    other_cluster,  // The endpoints refer to a cluster other than this server's.
    mismatch,       // The endpoints refer to no single cluster.
  };
  Verdict verdict() const;
  // Requires the verdict `mismatch`.
  std::string mismatch_message() const;

 private:
  Verdict verdict_by_clusters() const;
  std::set<std::string> unranked() const;

  Connected connected_;
  base::ClusterId previous_;
  bool is_lone_;
  bool is_exempt_;
  std::map<std::string, std::optional<base::ClusterId>> clusters_;  // by endpoint; nullopt while pending
  std::vector<EndpointCluster> replies_;
  std::set<std::string> possible_copies_;  // These endpoints have not replied yet.
  std::set<std::string> silent_;           // The probes of these endpoints have failed.
};

}  // namespace client
