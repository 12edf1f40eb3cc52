// What changes the groups of a cluster. Each answers the exit code and says what it has done.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "cli/lockctl/args/global.hpp"
#include "core/api/reply.hpp"

namespace lockctl {

// For each step; nothing: Global::timeout.
using Within = std::optional<base::Duration>;

int list_groups(const Global& global, lock::Groups& groups,
                lock::Consistency consistency = lock::Consistency::linearizable);

int add_groups(const Global& global, std::uint32_t count, Within within);
int move_names(const Global& global, const lock::MoveNames& move, Within within);
// Into `parts` groups, about as many in each. Groups that are missing are added.
int spread_names(const Global& global, std::uint32_t parts, Within within);
// The group that has `name` gives what it has from there on to one without names, which is added where there
// is none.
int split_group(const Global& global, const std::string& name, Within within);
int merge_groups(const Global& global, base::GroupId from, base::GroupId into, Within within);
// Ends when the group is there.
int place_group(const Global& global, const lock::PlaceReplicas& place, Within within);
int lead_group(const Global& global, const lock::TransferLeadership& transfer, Within within);

}  // namespace lockctl
