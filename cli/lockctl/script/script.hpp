// What lockctl finds out about the script that runs it, from /proc, the environment and the sockets of lease
// renewers. docs/scripts.md has the rules. Only the lease renewer, which is the other end of those
// sockets, includes further headers of this folder.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "cli/common/process.hpp"
#include "core/base/variant.hpp"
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
// Returns the holds without any of these names that this process runs under, and that a plain `acquire` has
// taken with the same client_hash(). A session that shows them re-acquires none, and lets the servers see a
// deadlock.
std::vector<lock::Token> plain_holds_beside(const std::vector<std::string>& names, std::uint64_t client);
// Returns true if this process runs under the hold with this token, which a plain `acquire` has taken.
bool runs_under_plain_hold(lock::Token token);
// Returns true if an ancestor keeps the hold with this token for a subshell that has exited.
bool is_left_by_subshell(lock::Token token);

struct EntryClient {
  std::function<client::Outcome(client::Question)> ask;
  std::function<base::ClusterId()> cluster;  // It is 0 until a server has replied.
  const std::vector<std::string>& endpoints;
};

// Returns the entries of the hold, as an EntryList with its token, or else the outcome of the request.
client::Outcome list_entries(const EntryClient& servers, const std::string& name, lock::Token token);
// Does the same for the hold that the calling script has acquired, or else for that of `inherited`, which may
// be 0. With `of_ancestors`, the scripts above the caller count too.
client::Outcome find_own_hold(const EntryClient& servers, const std::string& name, lock::Token inherited,
                              bool of_ancestors);

// Returns the entry of an `acquire` that a `release` or `downgrade` of this process means, or why there is
// none.
base::Variant<lock::ListedEntry, lock::Code> choose_entry(const lock::EntryList& list);
// Dismisses the lease renewer of the entry, and sends its release. Returns NotHeld instead while the renewer
// is stopping the script, because a trap for that SIGTERM does not end the script.
client::Outcome release_entry(const EntryClient& servers, const std::string& name, lock::Token token,
                              const lock::ListedEntry& entry);

// Returns the foreground commands that the shell of the entry has left running, because a signal has made it
// run a trap from which this process descends.
std::vector<cli::Process> interrupted_commands(const lock::ListedEntry& entry);

}  // namespace lockctl
