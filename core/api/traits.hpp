// What the servers need to know about a request in order to deliver it. Each request states it as `kTraits`.
#pragma once

namespace lock {

struct Traits {
  bool needs_leader = false;     // Only the leader of its group serves it.
  bool is_urgent = false;        // It keeps or frees a hold, so a connection delivers it first.
  bool is_standing = false;      // It stays open until something changes.
  bool is_local = false;         // It describes the server that receives it, and is never routed.
  bool is_of_session = false;    // It opens, uses or closes a client's session.
  bool may_grant = false;        // It can create a hold.
  bool exports_names = false;    // It can move names to another group.
  bool has_small_reply = false;  // This query needs no share of the budget for large replies.
};

}  // namespace lock
