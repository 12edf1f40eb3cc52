// Operations that change the groups of a cluster. Each prints what it has done and returns the exit code.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "cli/lockctl/args/global.hpp"
#include "core/api/request.hpp"

namespace lockctl {

// Ends the help of each subcommand that changes the groups.
inline constexpr const char* kGroupChangeExitCodes = R"(

Exit codes:
  0    The change was applied, or was already in effect
  1    The servers refused the change
  120  Outcome unknown: the change may or may not have been applied
  124  Timed out)";

// The timeout of each step. nullopt means Global::timeout.
using Within = std::optional<base::Duration>;

int list_groups(const Global& global, lock::Groups& groups,
                lock::Consistency consistency = lock::Consistency::linearizable);

int add_groups(const Global& global, std::uint32_t count, Within within);
// Adds the groups that the cluster lacks to have `total`.
int add_groups_up_to(const Global& global, std::uint32_t total, Within within);
// Waits as long as the move makes progress.
int move_names(const Global& global, const lock::MoveNames& move, Within within);
int abort_move(const Global& global, std::uint64_t move, Within within);
// Spreads the names evenly over `parts` groups, and adds groups as needed.
int spread_names(const Global& global, std::uint32_t parts, Within within);
// Moves the names from `name` on out of their group into an empty group, which is added if there is none.
int split_group(const Global& global, const std::string& name, Within within);
int merge_groups(const Global& global, base::GroupId from, base::GroupId into, Within within);
// Returns when the group runs on the requested servers.
int place_group(const Global& global, const lock::PlaceReplicas& place, Within within);
int lead_group(const Global& global, const lock::TransferLeadership& transfer, Within within);

}  // namespace lockctl
