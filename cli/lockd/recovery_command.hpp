// What `lockd recover` and `lockd restore` share: one server goes on alone, as a new cluster.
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

// Nothing: it can be gone on with. Else the exit code; whatever there is to say has been said.
std::optional<int> parse(CLI::App& app, int argc, char** argv);

// In one line, before it the name of the program and what it does, such as `restore`.
int fail(const std::string& doing, const std::string& line, int code);
int fail(const std::string& doing, const Failed& why);

void describe_grant_after(CLI::App& app, std::string& word);
// The words of --grant-after: for how long nothing is granted. Nothing: not given.
base::Result<std::optional<lock::Millis>> read_grant_after(const std::string& word);
// For people who choose: what is granted when, and what that risks. `lost`: what the new cluster doesn't
// know of, such as "after the backup".
std::string tell_of_grants(const node::Remains& remains, lock::Millis grant_after, const std::string& lost);

// No other cluster has the same; the epoch is node::epoch_at this moment.
struct NewCluster {
  base::ClusterId id;
  lock::Token epoch;
};
base::Variant<NewCluster, Failed> draw_cluster(lock::Token last);

// UTC, to the second; `ms` since 1970.
std::string date_of(std::int64_t ms);
std::int64_t now_ms();

// "12 names held or waited for, …"
std::string describe_state(const node::Remains& remains);

}  // namespace lockd
