// Code shared by `lockd recover` and `lockd restore`, which both start a new cluster from one server.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "cli/lockd/failed.hpp"
#include "core/recovery/recovery.hpp"

namespace CLI {
class App;
}

namespace lockd {

// Prints one line, prefixed with the program and the subcommand, such as `restore`.
int fail(const std::string& subcommand, const std::string& line, int code);
int fail(const std::string& subcommand, const Failed& why);

void describe_grant_after(CLI::App& app, std::string& argument);
// Parses --grant-after, the grace period in which nothing is granted. Returns nullopt if it was not given.
// Prints a warning if the value seems to lack its unit.
base::Result<std::optional<lock::Millis>> read_grant_after(const std::string& subcommand,
                                                           const std::string& argument);
// Explains to the operator when grants resume and what that risks. `lost` describes the grants that the new
// cluster does not know, such as "after the backup".
std::string describe_grants(const node::Remains& remains, lock::Millis grant_after, const std::string& lost);
// This follows the item about lost writes.
inline constexpr const char* kAddOtherServers =
    "* Once this server leads, move the data directory of each other server away, and start it with\n"
    "  --members.\n";
inline constexpr const char* kKeysGoBack =
    "* Keys and counters go back to the values that were kept, so `lockctl kv next` and Redis INCR can "
    "return\n"
    "  a number a second time. Raise such counters with `lockctl kv put` before clients use them.\n"
    "* Access rules and access keys go back too. Check `lockctl access`, and repeat any later revocation.\n";

// Returns node::epoch_at() for the current time.
base::Result<lock::Token> current_epoch(lock::Token last);

// The id is a new one of the predecessor's family (cluster_family.hpp).
struct NewCluster {
  base::ClusterId id;
  lock::Token epoch;
};
base::Variant<NewCluster, Failed> draw_cluster(base::ClusterId predecessor, lock::Token last);

// Formats milliseconds since 1970 as UTC, to the second.
std::string date_of(std::int64_t ms);
std::int64_t now_ms();

// Returns text such as "12 names held or waited for, …".
std::string describe_state(const node::Remains& remains);

}  // namespace lockd
