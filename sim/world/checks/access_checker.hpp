// Holds everything that servers do for clients against the accounts of those who ask.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/raft/types.hpp"
#include "core/state/machine.hpp"
#include "core/wire/frame.hpp"
#include "core/wire/peer/codec.hpp"
#include "sim/engine/coverage.hpp"
#include "sim/invariants/permissions.hpp"
#include "sim/machine/connections.hpp"

namespace sim {

// Sees the log as it is committed, and carries it out a second time, command by command. What rests on a
// server's state alone is judged by the rules as that server knew them.
class AccessWatch {
 public:
  // In the order of the log, from its first entry on.
  void committed(const raft::Entry& entry);
  void asked(Place server, ConnectionNumber from, const wire::Frame& frame, const lock::Identity& by);
  void answered(Place server, ConnectionNumber to, const std::string& frame);
  // After each step of a server, when all is committed here that it has applied.
  void stepped(Place server, raft::Index applied);

  // The first wrong answer; one sentence.
  const std::optional<std::string>& wrong() const { return wrong_; }
  void count_into(Coverage& coverage) const;
  raft::Index applied() const { return raft::Index(moments_.size()); }
  std::uint64_t digest() const { return machine_.digest(); }

 private:
  // After an entry.
  struct Moment {
    lock::LogTime stamp;
    std::shared_ptr<const check::PermissionRules> rules;
  };
  struct Call {
    lock::Identity by;
    lock::Request request;
    raft::Index asked_at;  // what the server had applied then
    bool pass_on;
  };
  struct Told {
    Call call;
    lock::Reply reply;
  };

  void carry_out(lock::LogTime stamp, const lock::Command* command);
  void judge(const Told& told, raft::Index before, raft::Index now);
  void complain(std::string what);

  check::Permissions permissions_;
  lock::Machine machine_{{}, base::kLevelFirst};
  std::vector<Moment> moments_;  // from index 1
  // Commands as they were asked for, in the name of who asked.
  std::set<std::string> submitted_;
  std::map<std::pair<ConnectionNumber, std::uint64_t>, Call> calls_;
  std::map<Place, raft::Index> applied_;     // by each server, as of its last step
  std::map<Place, std::vector<Told>> told_;  // in its present step
  std::optional<std::string> wrong_;
};

}  // namespace sim
