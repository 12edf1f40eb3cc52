// Describes what blocks a request for a lock.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "cli/lockctl/cluster/client.hpp"
#include "cli/lockctl/run/lock_options.hpp"

namespace lockctl {

struct Blocker {
  std::string name;
  bool is_one_of_several = false;  // several names were requested
  std::string holder;              // empty if the name has no holder
  std::string note;                // the holder's note
  std::string kept_for;            // See lock::Renew.
  std::uint64_t others = 0;        // the number of further holders
  base::Instant since;
  std::optional<base::Instant> blocked_until;
  std::string blocked_by;  // the cause, such as `a lock delay`
  // This is set if the request is compatible with the holders, so that an earlier waiter is what blocks it.
  std::optional<std::string> first_waiter;
  std::optional<std::uint64_t> ahead;   // the number of earlier waiters
  bool is_for_members = false;          // `name` is a member of the requested pool, or the pool itself
  std::string drained;                  // the result of drained_members()
  std::optional<lock::Holder> endless;  // the holder, if its hold has no expiry
  std::string full_name;
};

Blocker blocker_in(const Global& global, const LockOptions& options, const lock::NameView& view);

// Returns the query for the members of the requested pool.
lock::Query members_query(const Global& global, const LockOptions& options);
// Returns text such as `rig2 is drained (fan is broken)` for the members that match the request, or "".
std::string drained_members(const Global& global, const LockOptions& options, const lock::Listing& members);

// Returns text such as `held for 3m by ci-7:411 make (note: moving house)`.
std::string text_of(const Blocker& blocker);
// Returns the parts whose change is worth reporting, that is, all but the times.
std::string identity_of(const Blocker& blocker);

// Queries the holders of the requested names. `holder` is the blocker from the last reply. Returns nullopt if
// nothing blocks them any longer or no server replies soon.
std::optional<Blocker> find_blocker(ClusterClient& cluster, const Global& global, const LockOptions& options,
                                    const std::string& holder);

// These return `lockctl SUBCOMMAND NAME` in a form that can be pasted into a shell.
std::string command_for(const Global& global, const char* subcommand, const std::string& name);
std::string status_command(const Global& global, const std::string& name);

}  // namespace lockctl
