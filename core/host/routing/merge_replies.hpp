// Combines the replies of several groups to one query. Every reply must be of the type that is returned.
#pragma once

#include <utility>
#include <vector>

#include "core/api/request.hpp"
#include "core/host/ports/tuning.hpp"

namespace host {

using GroupReplies = std::vector<std::pair<base::GroupId, lock::Reply>>;

// These end at the last element up to which every group's reply is complete, and are no larger than the
// reply of one group may be.
lock::Listing merge_listings(const GroupReplies& replies, const Tuning& tuning = {});
lock::Reset merge_resets(const GroupReplies& replies, const Tuning& tuning = {});
// If `oldest_first`, the result also has the number of each group's last entry in it.
lock::AuditTrail merge_audit_trails(const GroupReplies& replies, bool oldest_first,
                                    const Tuning& tuning = {});

lock::Groups merge_group_views(const GroupReplies& replies);
// Returns the first group's policy. The usage of a quota is the sum if it is cluster-wide, or else the
// highest.
lock::PolicyView merge_policies(const GroupReplies& replies);

}  // namespace host
