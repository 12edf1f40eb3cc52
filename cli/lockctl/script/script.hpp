// Finds the holds that this process runs under, from /proc, the environment, the sockets of lease renewers
// and the notes of `acquire`. docs/nesting.md has the rules.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "core/client/ancestry.hpp"
#include "core/client/types.hpp"

namespace lockctl {

// Returns the sessions and holds that enclose this process, and that it may therefore re-acquire. Entries
// that name no cluster and may belong to `endpoints` are stored under cluster 0.
client::AncestryMap ancestry_of_this_process(const std::vector<std::string>& endpoints);
// Returns the known holds of `acquire` and `flock` that this process runs under, on any cluster.
std::vector<lock::Token> detached_holds_above();
// Returns client::Config::renewed_here for these ancestries.
std::map<base::ClusterId, std::vector<lock::Token>> tokens_renewed_at(
    const std::vector<std::string>& endpoints, const client::AncestryMap& ancestries);
// Adds the holds without any of these names that this process runs under, and that a plain `acquire` has
// taken with the same client_hash(). A session that shows them re-acquires none, and lets the servers see a
// deadlock.
void add_plain_holds_beside(const std::vector<std::string>& names, std::uint64_t client,
                            client::AncestryMap& ancestries);
// Returns true if an ancestor keeps the hold with this token for a subshell that has exited.
bool is_left_by_subshell(lock::Token token);

}  // namespace lockctl
