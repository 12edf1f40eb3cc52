// Chooses the server that receives the requests for a group without a replica on this server.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "core/base/id.hpp"
#include "core/base/time.hpp"

namespace host {

class Routes {
 public:
  explicit Routes(base::Duration retry_after) : retry_after_(retry_after) {}

  // Returns the known leader, or else each of `servers` in turn. It avoids unresponsive servers while there
  // is a choice. `servers` must not be empty.
  base::NodeId choose(base::Instant now, base::GroupId group, const std::vector<base::NodeId>& servers);
  // Returns nullopt if the leader is unknown.
  std::optional<base::NodeId> leader(base::GroupId group) const;
  void set_leader(base::GroupId group, base::NodeId server) { guesses_[group] = {server, true}; }
  // Records that the server knows no leader of the group or has not replied.
  void skip(base::GroupId group, base::NodeId server);

  void on_request(base::Instant now, base::NodeId server) { waiting_since_.try_emplace(server, now); }
  void on_activity(base::NodeId server) { waiting_since_.erase(server); }
  void on_disconnect(base::Instant now, base::NodeId server);

 private:
  bool is_unresponsive(base::Instant now, base::NodeId server);

  struct Guess {
    base::NodeId server;
    bool is_leader = false;
    bool is_skipped = false;
  };
  base::Duration retry_after_;
  std::map<base::GroupId, Guess> guesses_;
  std::map<base::NodeId, base::Instant> waiting_since_;
};

}  // namespace host
