// Sends a query to every group that owns some of its names, and gives the client one combined reply.
#pragma once

#include <set>
#include <utility>
#include <vector>

#include "core/host/routing/merge_replies.hpp"
#include "core/host/routing/routed_call.hpp"

namespace host {

// Returns true if the request may concern names of several groups.
bool spans_groups(const lock::GroupMap& map, const lock::Request& request);
// Makes a watch begin with a Reset. It leaves other requests unchanged.
void drop_watch_position(lock::Request& request);

class ScatterGather {
 public:
  explicit ScatterGather(RoutedCall& call) : call_(call) {}

  void start();
  // Cancels the call's requests and starts again, which counts as a retry.
  void restart();
  void on_reply(GroupId group, lock::Reply reply);

 private:
  // The state since the last start.
  struct Attempt {
    std::size_t groups_in_map = 0;
    std::set<GroupId> awaited = {};
    GroupReplies replies = {};
    std::set<GroupId> missing = {};  // These are unavailable, and the client accepts a reply without them.
    // Only a watch uses the following members.
    lock::Positions positions = {};  // The client has received the changes up to these.
    bool is_resumed = false;         // The watch continues from the client's positions, without a Reset.
    std::vector<std::pair<GroupId, lock::Changes>> buffered = {};
  };

  const lock::Query& query() const { return base::get<lock::Query>(call_.request()); }
  void scatter(const std::vector<lock::KeyRange>& names);
  void submit_to(GroupId group);
  void restart_with_reset();
  void on_changes(GroupId group, lock::Changes changes);
  void flush_changes();
  void finish();
  void finish_listing(const lock::List& list);
  void finish_audit(const lock::GetAudit& audit);
  void raise_audit_floors(const std::vector<GroupId>& groups, std::uint64_t floor);

  RoutedCall& call_;
  Attempt attempt_;
  bool has_later_entries_ = false;  // An audit query was shortened to end before them.
};

}  // namespace host
