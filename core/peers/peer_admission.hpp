// Decides which certificates may act as a server of the cluster (docs/security.md).
#pragma once

#include <functional>
#include <map>
#include <string>

#include "core/api/identity.hpp"
#include "core/base/id.hpp"
#include "core/base/result.hpp"
#include "core/raft/types.hpp"

namespace lock {
class Policy;
}

namespace peers {

// A peer can read the whole log and forward requests in any account's name, so no access rule restricts it.
// A certificate that the rules restrict therefore must not become one.
class PeerAdmission {
 public:
  // This is what the server knows at one moment. The references are valid until the node's next step.
  struct State {
    const lock::Policy& policy;
    const raft::Configuration& configuration;
    raft::Index applied;
  };

  // `recovered` is the log that the server starts with.
  PeerAdmission(base::NodeId self, const raft::Recovered& recovered, std::function<State()> state);

  // Returns whether this is a server certificate whose name no access rule or group uses as an account.
  bool is_server(const lock::Identity& certificate) const;
  // Records that a caller with this certificate knows the member's incarnation, which only members know.
  void proved(base::NodeId member, const lock::Identity& certificate);
  // Checks whether messages may be exchanged with that peer now. The caller has checked the certificate's
  // usage and host (check_server). The result changes with the rules and the membership.
  base::Status check(base::NodeId peer, const lock::Identity& certificate) const;

 private:
  base::NodeId self_;
  raft::Index rules_known_at_;  // the last change of rules in the recovered log
  std::function<State()> state_;
  std::map<base::NodeId, std::string> proved_;  // the name in each member's certificate
};

}  // namespace peers
