// Checks everything that servers do for clients against the permissions of the clients' accounts.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/node/node.hpp"
#include "core/state/machine.hpp"
#include "core/wire/frame.hpp"
#include "core/wire/peer/codec.hpp"
#include "sim/engine/coverage.hpp"
#include "sim/invariants/permissions.hpp"
#include "sim/machine/connections.hpp"

namespace sim {

// Replays the committed log on a state machine of its own, one command at a time. A reply that depends only
// on a server's state is checked against the rules that this server knew.
class AccessChecker {
 public:
  // Requires the entries in log order, beginning with the first.
  void on_commit(const raft::Entry& entry);
  void on_request(Place server, ConnectionNumber from, const wire::Frame& frame, const lock::Identity& by);
  void on_reply(Place server, ConnectionNumber to, const std::string& frame);
  // Requires that on_commit() has seen all that the node has applied. Returns the first error so far.
  std::optional<std::string> after_step(Place server, const node::Node& node);

  void count_into(Coverage& coverage) const;

 private:
  struct RulesAtIndex {
    lock::LogTime stamp;
    std::shared_ptr<const check::PermissionRules> rules;
  };
  struct Call {
    lock::Identity by;
    lock::Request request;
    raft::Index applied_before;  // by the server, when the request arrived
    bool pass_on;
  };
  struct SentReply {
    Call call;
    lock::Reply reply;
  };

  raft::Index applied() const { return raft::Index(rules_.size()); }
  void apply(lock::LogTime stamp, const lock::Command* command);
  void check_reply(const SentReply& sent, raft::Index before, raft::Index now);
  void fail(std::string what);

  check::Permissions permissions_;
  lock::Machine machine_{{}, base::kLevelFirst};
  std::vector<RulesAtIndex> rules_;  // after each entry, from index 1
  // The commands that clients have sent, each signed with its sender.
  std::set<std::string> submitted_;
  std::map<std::pair<ConnectionNumber, std::uint64_t>, Call> calls_;
  std::map<Place, raft::Index> applied_;             // by each server, as of its last step
  std::map<Place, std::vector<SentReply>> replies_;  // that each server has sent in its current step
  raft::Index compared_;                             // when machine_ was last compared with a server
  std::optional<std::string> error_;
};

}  // namespace sim
